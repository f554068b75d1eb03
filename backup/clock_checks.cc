#include "backup/clock_checks.h"

#include "base/text.h"
#include "ringkv/json.h"

namespace ringkv::backup {

std::string clock_warning(const SurveyedClock& cluster) {
  const uint64_t cluster_ms = cluster.now_ms();
  const uint64_t own_ms = SurveyedClock().now_ms();
  if (!lies_in_future(cluster_ms, own_ms) && !lies_in_future(own_ms, cluster_ms)) return {};
  return cat("this machine's clock says ", utc_text(own_ms), ", but the cluster's says ",
             utc_text(cluster_ms), "; the cluster's time is used. Correct the clock that is wrong");
}

}  // namespace ringkv::backup
