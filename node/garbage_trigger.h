// Decides when a store is rewritten because much of its data has expired or was deleted.
//
// The engine frees that space only when new writes cause compactions, so an idle node would never free it. A
// rewrite is due once a tenth of the data is gone. It therefore writes at most nine bytes for each byte that
// it frees.
//
// This class is pure. All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.h"

namespace ringkv {

class GarbageTrigger {
 public:
  struct Live {
    uint64_t keys = 0;
    uint64_t bytes = 0;  // of keys and values
  };

  // An earlier process may have ended before its rewrite. Only `stored_bytes`, the size of the files, reveals
  // that garbage.
  GarbageTrigger(const Live& live, uint64_t stored_bytes);

  // Call at least once a second, also during a rewrite. The result stays true until on_rewrite().
  bool is_due(const Live& live, Time now);
  // A rewrite has begun, for whatever reason.
  void on_rewrite(const Live& live);

 private:
  uint64_t size_ = 0;  // at the last call of is_due()
  // Since the last rewrite began:
  uint64_t peak_ = 0;
  uint64_t gone_ = 0;  // the sum of all decreases
  std::optional<Time> shrank_at_;
  std::optional<Time> below_peak_since_;
};

}  // namespace ringkv
