// The options and the answer of Store::watch_group (docs/watch.md).
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

// Each key belongs to one of so many slices, by its hash.
inline constexpr uint32_t kGroupSlices = 64;

struct GroupWatchOptions {
  std::string bucket = {};
  std::string prefix = {};  // It must contain the bucket's separator.
  std::string after = {};   // the cursor of an earlier answer; empty: all keys are reported
  std::chrono::milliseconds wait = kWaitDefault;
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;  // It counts from the end of the wait.
};

struct GroupChange {
  ScanEntry entry;  // A deleted or expired key has no values.
  uint32_t slice = 0;

  bool deleted() const { return entry.values.empty(); }
};

struct GroupChanges {
  std::vector<GroupChange> changes;  // in the order of their keys
  // `changes` has all keys of these slices, changed or not. Their other keys are gone.
  std::vector<uint32_t> replaced;
  std::string after;  // This cursor works at every node, and never expires.
  bool more = false;  // The answer is full, and the next call returns further changes at once.
};

}  // namespace ringkv
#pragma GCC visibility pop
