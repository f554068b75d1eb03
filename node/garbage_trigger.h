// Decides when a store is rewritten because much of its data has expired or was deleted.
//
// The engine frees that space only when new writes push it on, so an idle node would keep it for good. A
// rewrite is due once a tenth of the data is gone. It therefore writes at most nine bytes for each byte that
// it frees.
//
// Pure. Loop thread.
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

  // An earlier process may have ended before its rewrite. Only the size of the files tells that.
  GarbageTrigger(const Live& live, uint64_t stored_bytes);

  // Call at least once a second, also during a rewrite. Stays true until on_rewrite().
  bool is_due(const Live& live, Time now);
  // A rewrite has begun, for whatever reason.
  void on_rewrite(const Live& live);

 private:
  uint64_t size_ = 0;  // at the last look
  // Since the last rewrite began:
  uint64_t peak_ = 0;
  uint64_t gone_ = 0;  // the sum of all decreases
  std::optional<Time> shrank_at_;
  std::optional<Time> below_peak_since_;
};

}  // namespace ringkv
