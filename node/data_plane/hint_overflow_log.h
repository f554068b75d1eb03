// Logs when the hints for a member fill their budget, and again when they have drained. An outage gives two
// lines, however many hints are refused.
#pragma once

#include <cstdint>
#include <map>

#include "base/environment/log.h"
#include "base/ids.h"
#include "replication/protocol/ring_view.h"
#include "storage/hint_store.h"

namespace ringkv {

class HintOverflowLog {
 public:
  HintOverflowLog(Log& log, uint64_t budget_bytes) : log_(log), budget_bytes_(budget_bytes) {}

  // `overflows` has the total of refused hints for each member, and `kept` the hints that are stored now.
  void look(const std::map<NodeId, uint64_t>& overflows, const HintCounts& kept, const RingView& view);

 private:
  struct Logged {
    bool is_overflowing = false;
    uint64_t earlier_overflows = 0;  // up to the last time that the hints drained
  };

  Log& log_;
  const uint64_t budget_bytes_;
  std::map<NodeId, Logged> logged_;
};

}  // namespace ringkv
