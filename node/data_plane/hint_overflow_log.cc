#include "node/data_plane/hint_overflow_log.h"

#include <utility>

#include "base/text.h"

namespace ringkv {

void HintOverflowLog::look(const std::map<NodeId, uint64_t>& overflows, const HintCounts& kept,
                           const RingView& view) {
  for (const auto& [node, total] : overflows) {
    Logged& logged = logged_[node];
    const uint64_t refused = total - logged.earlier_overflows;
    if (refused == 0) continue;
    if (!std::exchange(logged.is_overflowing, true)) {
      log_.warning("hints", cat("the hints for ", view.name_of(node), " have filled their budget of ",
                                human_bytes(budget_bytes_),
                                " (--hint-budget): further hints are refused, and anti-entropy will deliver "
                                "the writes that it misses"));
    }
    if (kept.contains(node)) continue;
    log_.info("hints", cat("the hints for ", view.name_of(node), " have drained; ", refused,
                           " were refused while the budget was full"));
    logged = {.is_overflowing = false, .earlier_overflows = total};
  }
}

}  // namespace ringkv
