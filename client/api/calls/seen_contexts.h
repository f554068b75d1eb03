// What one client has seen of each key: the contexts of its last answers. Its next blind put of that key
// carries them (ClientPut::seen), so that its own writes follow each other through whatever coordinator.
//
// Bounded: the least recently used key goes first. A put of a key that went may leave a sibling of the
// client's own earlier write, when it comes to a coordinator that has not heard of that one.
//
// A joined context names every boot that any answer has named, and only a node knows which of them a mark
// covers. So a long one is sent along with a request, and the context in the reply then takes its place.
//
// No thread of its own: called on one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "base/requests/client_message.h"
#include "base/ring/token.h"

namespace ringkv {

class SeenContexts {
 public:
  struct Limits {
    size_t keys_max = 65'536;
    size_t bytes_max = size_t{16} << 20;  // of contexts
  };

  SeenContexts() : SeenContexts(Limits()) {}
  explicit SeenContexts(const Limits& limits);

  struct Key {
    KeyIdentity identity;
    KeyTag tag{};
  };
  // Returns the key of a put, a get or a watch, and nothing for any other request.
  static std::optional<Key> key_of(const ClientRequest& request);

  // Call before such a request is first sent. If the key's context is long and has got a new mark, this
  // returns it, and puts it into a get. A blind put carries it anyway. Otherwise the result is empty.
  std::string offer(const KeyIdentity& key, ClientRequest& request);

  // What an answer to such a request shows. `offered` is what offer() has returned for that request.
  void note(const Key& key, const ClientReply& reply, std::string_view offered = {});

  // `context`: encoded, from an answer about the key. Joined with what is there, since a late answer of a
  // replica that was behind must not take anything back; what is empty or doesn't decode changes nothing.
  // Nothing is remembered of a key in a consistent bucket, whose writes follow each other anyway.
  void note(const KeyIdentity& key, KeyTag tag, std::string_view context);

  // Encoded; empty: nothing that is remembered.
  std::string seen(const KeyIdentity& key);

  size_t keys() const { return entries_.size() - free_.size(); }
  size_t bytes() const { return bytes_; }

 private:
  using Index = uint32_t;  // of an entry
  static constexpr Index kNone = ~Index{0};

  // In a list by use.
  struct Entry {
    KeyIdentity key;
    std::string context;
    Index newer = kNone;
    Index older = kNone;
  };

  static uint32_t hash_of(const KeyIdentity& key);
  size_t home_of(uint64_t slot) const { return (slot >> 32) & (slots_.size() - 1); }
  size_t slot_of(const KeyIdentity& key) const;
  Index find(const KeyIdentity& key) const;
  Index add(const KeyIdentity& key);
  void grow();
  void empty_slot(size_t slot);
  void take_out(const Entry& entry);
  void make_newest(Index index);
  void replace(Entry& entry, std::string_view context);
  Index drop_oldest();
  void exchange(const Key& key, std::string_view offered, std::string_view shortened);

  const Limits limits_;
  // Every request comes by here, so the table is made for few cache misses: linear probing over words that
  // hold hash and index + 1; zero: empty.
  std::vector<uint64_t> slots_;
  std::vector<Entry> entries_;
  std::vector<Index> free_;
  Index newest_ = kNone;
  Index oldest_ = kNone;
  size_t bytes_ = 0;
  std::unordered_set<KeyIdentity> to_offer_;  // some of the remembered keys
};

}  // namespace ringkv
