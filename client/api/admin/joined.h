// The conditions of wait_until_joined.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "ringkv/admin_reports.h"

namespace ringkv {

// Nothing once no member is joining or leaving, no change of the ring is under way, and a majority of the
// members has the ring of the node asked, of which no newer one is known. Else one line that names what is
// missing.
std::optional<std::string> missing_for_stable_ring(const ClusterStatus& status);

// Like missing_for_stable_ring, and every member that stays must also have its vote. Until a wiped member has
// its vote back, wiping another one can cost the cluster its majority.
std::optional<std::string> missing_for_joined(const ClusterStatus& status);

// Nothing once this one node is a member that answers, has all its copies and votes. It and a majority must
// also have the latest ring. Other members may still be joining or leaving.
std::optional<std::string> missing_for_joined(const ClusterStatus& status, const std::string& name);

// Nothing once at least `wanted` members have joined the ring. Those that are leaving or lost don't count.
std::optional<std::string> missing_members(const ClusterStatus& status, uint32_t wanted);

}  // namespace ringkv
