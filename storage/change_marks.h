// Tells any thread whether a key may have been changed since a batch was committed. Keys share marks by their
// hash, so a change of one key also marks a few others. Only the loop writes.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <functional>

#include "base/ring/token.h"
#include "storage/merkle/leaf_journal.h"

namespace ringkv {

class ChangeMarks {
 public:
  // Call before the batch is handed to the engine.
  void mark(const KeyIdentity& key, BatchNumber batch) {
    marks_[slot_of(key)].store(batch, std::memory_order_release);
  }
  void mark_all(BatchNumber batch) {
    for (std::atomic<BatchNumber>& mark : marks_) mark.store(batch, std::memory_order_release);
  }
  void set_committed(BatchNumber batch) { committed_.store(batch, std::memory_order_release); }

  BatchNumber committed() const { return committed_.load(std::memory_order_acquire); }
  bool changed_after(const KeyIdentity& key, BatchNumber batch) const {
    return marks_[slot_of(key)].load(std::memory_order_acquire) > batch;
  }

 private:
  // This is many more than the keys that change during one read.
  static constexpr size_t kSlots = 4096;

  static size_t slot_of(const KeyIdentity& key) { return std::hash<KeyIdentity>()(key) % kSlots; }

  std::atomic<BatchNumber> committed_ = 0;
  std::array<std::atomic<BatchNumber>, kSlots> marks_{};
};

}  // namespace ringkv
