// Tells the log of refused greetings, which come again every second or two: once, until the reason is
// another. UNAVAILABLE is part of each start and join, and STALE_EPOCH of each restore, so they are logged at
// debug level. They become a warning when they last, as where two nodes advertise one address.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/environment/log.h"
#include "base/ids.h"
#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

class RefusalLog {
 public:
  static constexpr Duration kLastsAfter = std::chrono::seconds(10);

  // `room`: a literal.
  RefusalLog(Log& log, std::string_view room) : log_(log), room_(room) {}

  // The line is `what`, a colon and the reason.
  void tell(NodeId node, std::string_view what, const Status& why, Time now);
  void forget(NodeId node) { told_.erase(node); }

 private:
  struct Told {
    std::string reason;
    Time first{};
    Time last{};
    bool warned = false;
  };

  Log& log_;
  const std::string_view room_;
  std::map<NodeId, Told> told_;
};

}  // namespace ringkv
