// The entries of a token memtable, in order: an array of skip lists, indexed by the first bits of the key.
//
// Each list is a skip list because keys are not always spread evenly. A hot key has many versions, the keys
// of a group share a token, a node of a large cluster owns few partitions, and a transfer writes one
// partition after the other.
//
// One thread inserts, and any number may read meanwhile. Nothing is ever removed.
#pragma once

#include <rocksdb/memtablerep.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>

namespace ringkv {

class TokenLists {
 public:
  static constexpr int kHeight = 8;  // The head of a list fills one cache line.

  // Its links lie in front of it in memory, the lowest last, and its entry lies behind it.
  struct Node {
    uint64_t token = 0;  // the first 8 bytes of the key, which decide nearly every comparison

    const char* entry() const { return reinterpret_cast<const char*>(this + 1); }
    char* entry() { return reinterpret_cast<char*>(this + 1); }
  };
  // The memory must live as long as the lists. It need not be aligned.
  using Allocate = std::function<char*(size_t bytes)>;
  // What a backward walk remembers between its steps: for each level, a place at or before its node.
  using Trail = std::array<const void*, kHeight>;

  // There are 2^`index_bits` lists, and `index_bits` is 2 to 16.
  TokenLists(const rocksdb::MemTableRep::KeyComparator& compare, Allocate allocate, int index_bits);

  static rocksdb::Slice key_of(const char* entry);

  // The caller writes the entry and then inserts the node.
  Node* new_node(size_t entry_bytes);
  void insert(Node* node);

  // A key is an internal key of RocksDB. These return nullptr if there is no such node.
  const Node* first() const { return first_from(0); }
  const Node* last() const { return last_before(lists_); }
  const Node* next(const Node* node) const;
  // If `node` is what the last call with this trail returned, no keys are compared. A new trail is all zero.
  const Node* previous(const Node* node, Trail& trail) const;
  const Node* first_not_below(const rocksdb::Slice& key) const;
  const Node* last_below(const rocksdb::Slice& key) const;
  // These two stay within one list, which has all versions of a key.
  const Node* first_not_below_in_list(const rocksdb::Slice& key) const;
  static const Node* next_in_list(const Node* node);

 private:
  using Link = std::atomic<Node*>;

  // A place in a list is given by the address behind its links, so that a head and a node look alike.
  static Link& link_of(const void* place, int level) {
    return *(static_cast<Link*>(const_cast<void*>(place)) - 1 - level);
  }
  const void* head_of(size_t list) const { return heads_ + (list + 1) * kHeight; }
  size_t list_of(uint64_t token) const { return token >> shift_; }
  char* aligned(size_t bytes, size_t alignment);
  int random_height();
  // Fills `before` with the last place below the key on each level. Returns the node behind before[0].
  Node* find(uint64_t token, const rocksdb::Slice& key, const void** before) const;
  const Node* first_from(size_t list) const;
  const Node* last_before(size_t list) const;

  const rocksdb::MemTableRep::KeyComparator& compare_;
  const Allocate allocate_;
  const size_t lists_;
  const int shift_;
  Link* heads_ = nullptr;
  std::atomic<uint64_t>* used_ = nullptr;  // one bit for each list that has a node
  uint64_t random_ = 0x9E37'79B9'7F4A'7C15;
};

}  // namespace ringkv
