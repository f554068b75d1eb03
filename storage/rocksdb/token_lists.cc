#include "storage/rocksdb/token_lists.h"

#include <endian.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <memory>
#include <new>
#include <string_view>
#include <utility>

#include "base/bytes.h"

namespace ringkv {
namespace {

constexpr size_t kSequenceBytes = 8;  // They end each internal key.
constexpr size_t kListsAWord = 64;

// A short key is padded with zeros, which keeps the order.
uint64_t token_of_internal_key(const rocksdb::Slice& key) {
  uint64_t token = 0;
  if (key.size() >= kSequenceBytes + sizeof token) {
    std::memcpy(&token, key.data(), sizeof token);
  } else {
    std::memcpy(&token, key.data(), key.size() - kSequenceBytes);
  }
  return be64toh(token);
}

}  // namespace

TokenLists::TokenLists(const rocksdb::MemTableRep::KeyComparator& compare, Allocate allocate, int index_bits)
    : compare_(compare),
      allocate_(std::move(allocate)),
      lists_(size_t{1} << index_bits),
      shift_(64 - index_bits) {
  heads_ = reinterpret_cast<Link*>(aligned(lists_ * kHeight * sizeof(Link), kHeight * sizeof(Link)));
  std::uninitialized_value_construct_n(heads_, lists_ * kHeight);
  const size_t words = (lists_ + kListsAWord - 1) / kListsAWord;
  used_ = reinterpret_cast<std::atomic<uint64_t>*>(aligned(words * sizeof(uint64_t), sizeof(uint64_t)));
  std::uninitialized_value_construct_n(used_, words);
}

// An entry begins with the size of its key as a varint, and RocksDB has frozen that format. We can't call
// KeyComparator::decode_key(). GCC inlines it, and current releases don't export the function that it calls.
rocksdb::Slice TokenLists::key_of(const char* entry) {
  // No key is shorter than kSequenceBytes, and no varint of a size is longer.
  ByteReader reader(std::string_view(entry, kSequenceBytes));
  const uint64_t size = reader.varint();
  return {reader.rest().data(), size};
}

char* TokenLists::aligned(size_t bytes, size_t alignment) {
  size_t room = bytes + alignment - 1;
  void* memory = allocate_(room);
  return static_cast<char*>(std::align(alignment, bytes, memory, room));
}

// One node in four reaches each further level.
int TokenLists::random_height() {
  random_ ^= random_ << 13;
  random_ ^= random_ >> 7;
  random_ ^= random_ << 17;
  return std::min(1 + std::countr_zero(random_) / 2, kHeight);
}

// Until the node is inserted, its token holds its height.
TokenLists::Node* TokenLists::new_node(size_t entry_bytes) {
  const auto height = static_cast<size_t>(random_height());
  char* memory = aligned(height * sizeof(Link) + sizeof(Node) + entry_bytes, alignof(Node));
  std::uninitialized_value_construct_n(reinterpret_cast<Link*>(memory), height);
  return new (memory + height * sizeof(Link)) Node{height};
}

void TokenLists::insert(Node* node) {
  const auto height = static_cast<int>(node->token);
  const rocksdb::Slice key = key_of(node->entry());
  node->token = token_of_internal_key(key);
  std::array<const void*, kHeight> before{};
  find(node->token, key, before.data());
  for (int level = 0; level < height; ++level) {
    Link& link = link_of(before[static_cast<size_t>(level)], level);
    link_of(node, level).store(link.load(std::memory_order_relaxed), std::memory_order_relaxed);
    link.store(node, std::memory_order_release);
  }
  const size_t list = list_of(node->token);
  std::atomic<uint64_t>& word = used_[list / kListsAWord];
  const uint64_t bit = uint64_t{1} << list % kListsAWord;
  const uint64_t bits = word.load(std::memory_order_relaxed);
  if ((bits & bit) == 0) word.store(bits | bit, std::memory_order_release);
}

TokenLists::Node* TokenLists::find(uint64_t token, const rocksdb::Slice& key, const void** before) const {
  const void* place = head_of(list_of(token));
  Node* behind = nullptr;
  for (int level = kHeight - 1; level >= 0; --level) {
    const Node* known_not_below = behind;
    for (;;) {
      behind = link_of(place, level).load(std::memory_order_acquire);
      if (behind == nullptr || behind == known_not_below || behind->token > token) break;
      if (behind->token == token && compare_(behind->entry(), key) >= 0) break;
      place = behind;
    }
    before[level] = place;
  }
  return behind;
}

const TokenLists::Node* TokenLists::first_not_below_in_list(const rocksdb::Slice& key) const {
  std::array<const void*, kHeight> before{};
  return find(token_of_internal_key(key), key, before.data());
}

const TokenLists::Node* TokenLists::first_not_below(const rocksdb::Slice& key) const {
  const Node* found = first_not_below_in_list(key);
  return found != nullptr ? found : first_from(list_of(token_of_internal_key(key)) + 1);
}

const TokenLists::Node* TokenLists::last_below(const rocksdb::Slice& key) const {
  const uint64_t token = token_of_internal_key(key);
  std::array<const void*, kHeight> before{};
  find(token, key, before.data());
  return before[0] != head_of(list_of(token)) ? static_cast<const Node*>(before[0])
                                              : last_before(list_of(token));
}

const TokenLists::Node* TokenLists::next_in_list(const Node* node) {
  return link_of(node, 0).load(std::memory_order_acquire);
}

const TokenLists::Node* TokenLists::next(const Node* node) const {
  const Node* found = next_in_list(node);
  return found != nullptr ? found : first_from(list_of(node->token) + 1);
}

// The trail has the node itself on its lowest levels, so the node is linked on each of them. There we walk
// up to it from the nearest earlier place that the trail has.
const TokenLists::Node* TokenLists::previous(const Node* node, Trail& trail) const {
  const size_t list = list_of(node->token);
  if (trail[0] == node) {
    size_t level = 1;
    while (level < trail.size() && trail[level] == node) ++level;
    const void* place = level < trail.size() ? trail[level] : head_of(list);
    while (level-- > 0) {
      for (;;) {
        const Node* behind = link_of(place, static_cast<int>(level)).load(std::memory_order_acquire);
        if (behind == node) break;
        place = behind;
      }
      trail[level] = place;
    }
  } else {
    find(node->token, key_of(node->entry()), trail.data());
  }
  return trail[0] != head_of(list) ? static_cast<const Node*>(trail[0]) : last_before(list);
}

const TokenLists::Node* TokenLists::first_from(size_t list) const {
  for (; list < lists_; list += kListsAWord - list % kListsAWord) {
    const uint64_t bits = used_[list / kListsAWord].load(std::memory_order_acquire) >> list % kListsAWord;
    if (bits != 0)
      return link_of(head_of(list + static_cast<size_t>(std::countr_zero(bits))), 0)
          .load(std::memory_order_acquire);
  }
  return nullptr;
}

const TokenLists::Node* TokenLists::last_before(size_t list) const {
  while (list > 0) {
    const size_t word = (list - 1) / kListsAWord;
    const size_t lists_in_word = list - word * kListsAWord;
    const uint64_t bits =
        used_[word].load(std::memory_order_acquire) & ~uint64_t{0} >> (kListsAWord - lists_in_word);
    list = word * kListsAWord;
    if (bits == 0) continue;
    const void* place = head_of(list + static_cast<size_t>(std::bit_width(bits)) - 1);
    for (int level = kHeight - 1; level >= 0; --level) {
      while (const Node* behind = link_of(place, level).load(std::memory_order_acquire)) place = behind;
    }
    return static_cast<const Node*>(place);
  }
  return nullptr;
}

}  // namespace ringkv
