#include "storage/rocksdb/token_memtable.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <new>

#include "storage/rocksdb/token_lists.h"

namespace ringkv {
namespace {

using MemTableRep = rocksdb::MemTableRep;

// RocksDB's arena and its LookupKey are not public, which shapes how iterators are allocated:
//
// - An iterator that was asked for with an arena is destroyed, but never deleted. It is allocated on the heap
//   all the same, and its destructor leaves the memory to be freed when the thread ends its next iterator.
// - MemTableRep::Get() asks for an iterator and drops it. That one lives in a buffer of the thread.
class TokenIterator : public MemTableRep::Iterator {
 public:
  TokenIterator(const TokenLists& lists, const MemTableRep::KeyComparator& compare)
      : lists_(lists), compare_(compare) {}

  bool Valid() const override { return node_ != nullptr; }
  const char* key() const override { return node_->entry(); }
  void Next() override { node_ = lists_.next(node_); }
  void Prev() override { node_ = lists_.previous(node_, trail_); }
  void Seek(const rocksdb::Slice& key, const char*) override { node_ = lists_.first_not_below(key); }
  void SeekForPrev(const rocksdb::Slice& key, const char*) override {
    node_ = lists_.first_not_below_in_list(key);
    if (node_ == nullptr || compare_(node_->entry(), key) != 0) node_ = lists_.last_below(key);
  }
  void SeekToFirst() override { node_ = lists_.first(); }
  void SeekToLast() override { node_ = lists_.last(); }

 protected:
  const TokenLists& lists_;
  const MemTableRep::KeyComparator& compare_;
  const TokenLists::Node* node_ = nullptr;
  TokenLists::Trail trail_{};
};

class ArenaIterator final : public TokenIterator {
 public:
  using TokenIterator::TokenIterator;
  ~ArenaIterator() override {
    thread_local std::unique_ptr<void, void (*)(void*)> ended(
        nullptr, [](void* memory) { ::operator delete(memory); });
    ended.reset(this);
  }
};

class LookupIterator final : public TokenIterator {
 public:
  using TokenIterator::TokenIterator;

  static void* operator new(size_t) {
    alignas(LookupIterator) thread_local std::array<std::byte, sizeof(LookupIterator)> buffer;
    return buffer.data();
  }
  static void operator delete(void*) {}

  void Next() override { node_ = TokenLists::next_in_list(node_); }
  void Seek(const rocksdb::Slice& key, const char*) override { node_ = lists_.first_not_below_in_list(key); }
};

class TokenMemtable final : public MemTableRep {
 public:
  TokenMemtable(const KeyComparator& compare, rocksdb::Allocator* allocator, int index_bits)
      : MemTableRep(allocator),
        compare_(compare),
        lists_(compare, [this](size_t bytes) { return from_arena(bytes); }, index_bits) {}

  rocksdb::KeyHandle Allocate(size_t bytes, char** entry) override {
    TokenLists::Node* node = lists_.new_node(bytes);
    *entry = node->entry();
    return node;
  }
  void Insert(rocksdb::KeyHandle handle) override { lists_.insert(static_cast<TokenLists::Node*>(handle)); }

  bool Contains(const char* entry) const override {
    const TokenLists::Node* found = lists_.first_not_below_in_list(TokenLists::key_of(entry));
    return found != nullptr && compare_(found->entry(), entry) == 0;
  }
  size_t ApproximateMemoryUsage() override { return 0; }  // The arena counts all of it.

  Iterator* GetIterator(rocksdb::Arena* arena) override {
    if (arena != nullptr) return new ArenaIterator(lists_, compare_);
    return new TokenIterator(lists_, compare_);
  }
  Iterator* GetDynamicPrefixIterator(rocksdb::Arena* arena) override {
    return arena != nullptr ? GetIterator(arena) : new LookupIterator(lists_, compare_);
  }

 private:
  char* from_arena(size_t bytes) {
    char* memory = nullptr;
    MemTableRep::Allocate(bytes, &memory);
    return memory;
  }

  const KeyComparator& compare_;
  TokenLists lists_;
};

class TokenMemtableFactory final : public rocksdb::MemTableRepFactory {
 public:
  explicit TokenMemtableFactory(int index_bits) : index_bits_(index_bits) {}

  const char* Name() const override { return "RingkvTokenMemtable"; }
  using MemTableRepFactory::CreateMemTableRep;
  MemTableRep* CreateMemTableRep(const MemTableRep::KeyComparator& compare, rocksdb::Allocator* allocator,
                                 const rocksdb::SliceTransform*, rocksdb::Logger*) override {
    return new TokenMemtable(compare, allocator, index_bits_);
  }

 private:
  const int index_bits_;
};

}  // namespace

// One list for each 2 KiB, so that the index takes at most 3 % of the memtable.
// The smallest index fits into the first 2 KiB of an arena, so an empty memtable takes no block of 1 MiB.
std::shared_ptr<rocksdb::MemTableRepFactory> token_memtable_factory(uint64_t memtable_bytes) {
  const int index_bits = static_cast<int>(std::bit_width(memtable_bytes / 2048)) - 1;
  return std::make_shared<TokenMemtableFactory>(std::clamp(index_bits, 2, 16));
}

}  // namespace ringkv
