// The conditions of wait_until_converged. Each function returns nothing once its condition is true,
// else one line that names what is missing.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "ringkv/admin_reports.h"

namespace ringkv {

// All members are up, none is joining or leaving, and all have the ring.
std::optional<std::string> missing_for_comparison(const ClusterStatus& status);

// Every member has compared itself with every other owner of what it owns, and found nothing.
std::optional<std::string> missing_for_equality(const Asked<RepairReport>& asked);

// The same, for comparisons that the members have begun by themselves in the last `seconds`.
std::optional<std::string> missing_for_recent_equality(const Asked<std::vector<LagInfo>>& asked,
                                                       double seconds);

}  // namespace ringkv
