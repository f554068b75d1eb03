// A few keys that atomic writes change together, and all calls on them. A shop draws its requests, and turns
// the replies into a history for check_serializable(). No call touches two shops, so each is judged alone.
//
// Accounts take transfers within bounds. Items are put and deleted, often on a condition, and one of them
// expires. Some writes also add a key to the shop's outbox, which is one group of an ordered bucket.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/requests/client_message.h"
#include "ringkv/atomic.h"
#include "tools/simulation/checkers/atomic_checker.h"
#include "tools/simulation/history/history.h"
#include "tools/simulation/world/world.h"

namespace ringkv::simulation {

inline constexpr std::string_view kShopBucket = "shop";
// It is dropped and made again. Its keys are written together with the others, and are never read.
inline constexpr std::string_view kScratchBucket = "scratch";

class AtomicShop {
 public:
  struct Key {
    std::string bucket;
    std::string name;
    uint64_t revision = 0;  // the last one that a client has learned
    std::optional<WatchResult> watched = {};
  };

  struct Call {
    AtomicCall facts;
    ClientRequest request = {};
    uint64_t ttl_ms = 0;            // of its put of the expiring item
    uint64_t watched_revision = 0;  // Its cursor stands for this one.
  };

  static constexpr size_t kExpiringItem = 5;

  AtomicShop(std::string name, History& history, uint64_t seed);

  // All keys of the shop begin with its name and a slash.
  const std::string& name() const { return name_; }
  const std::vector<Key>& keys() const { return keys_; }
  const std::vector<Call>& calls() const { return calls_; }  // by id
  // Counts the writes that are under way or unknown.
  size_t open_writes() const;
  std::string text_of_call(size_t id) const;

  // These three add a call, and return its id.
  size_t any_call();
  size_t read_all();
  size_t read_one(size_t key) { return add_single({.key = key}); }
  // Returns what is wrong with the reply in itself. If the call can be repeated, its request gets the
  // operation id.
  std::optional<std::string> take_reply(size_t id, const ClientReply& reply);

 private:
  using Accesses = std::vector<KeyAccess>;

  KeyAccess any_write_of(size_t key);
  KeyAccess any_read_of(size_t key);
  Accesses any_transfer();
  Accesses any_mixture(bool writes);
  void add_outbox_write(Accesses& accesses);
  AtomicEntry entry_of(const KeyAccess& access, Call& call);
  Call& add_call(Accesses accesses);
  size_t add_atomic(Accesses accesses);
  size_t add_single(const KeyAccess& access);
  size_t add_watch();
  size_t add_scan();
  std::optional<std::string> take_result(Call& call, const ClientReply& reply);
  std::optional<std::string> take_page(Call& call, const ScanPage& page) const;

  const std::string name_;
  History& history_;
  SeededRandom random_;
  std::vector<Key> keys_;  // accounts, items, outbox
  size_t outbox_used_ = 0;
  std::vector<Call> calls_;
};

}  // namespace ringkv::simulation
