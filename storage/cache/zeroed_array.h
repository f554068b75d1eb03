// A table of fixed size whose bytes are all zero at first. What is never used is never touched, and takes no
// memory: an idle node is small whatever its caches may grow to.
#pragma once

#include <cstdlib>
#include <memory>
#include <type_traits>

#include "base/check.h"

namespace ringkv {

template <class Item>
class ZeroedArray {
  static_assert(std::is_trivially_copyable_v<Item>);

 public:
  explicit ZeroedArray(size_t size) : size_(size) { zero(); }

  size_t size() const { return size_; }
  Item& operator[](size_t index) const { return items_[index]; }

  // Gives back what was touched.
  void zero() {
    memory_.reset();
    memory_.reset(std::calloc(size_ + 1, sizeof(Item)));  // one more, to be aligned
    CHECK(memory_ != nullptr);
    void* first = memory_.get();
    size_t bytes = (size_ + 1) * sizeof(Item);
    items_ = static_cast<Item*>(std::align(alignof(Item), size_ * sizeof(Item), first, bytes));
  }

 private:
  struct Free {
    void operator()(void* memory) const { std::free(memory); }
  };

  size_t size_;
  std::unique_ptr<void, Free> memory_;
  Item* items_ = nullptr;  // in it
};

}  // namespace ringkv
