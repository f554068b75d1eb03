// The reports of a large cluster, cut down to totals and to what needs attention. Their length has a bound
// that does not depend on the number of members.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "ringkv/admin_reports.h"
#include "ringkv/cluster_reports.h"
#include "ringkv/plan.h"

namespace ringkv::tools {

// No table or list of a summary has more entries. A rack of 20 that is down still fits.
inline constexpr size_t kSummaryRowsMax = 20;

// The reports of a smaller cluster are shown in full.
constexpr bool is_large_cluster(size_t members) { return members > 12; }

// status_summary.cc
std::string summary_text(const ClusterStatus& status);

std::string summary_text(const LagOfAll& lag);
std::string summary_text(const HintsOfAll& hints);
std::string summary_text(const TransfersOfAll& transfers);
// A plan that moves data between few members, and has few warnings, is shown in full.
std::string summary_text(const PlanReport& report);

// Keeps the first kSummaryRowsMax lines. A last line counts the others, and says that `flag` lists them.
std::vector<std::string> first_lines(std::vector<std::string> lines, const std::string& flag);

// The messages about the members that gave no answer. In a large cluster, only the first few get their own.
std::vector<std::string> unanswered_lines(const std::vector<Unanswered>& unanswered, size_t members);

}  // namespace ringkv::tools
