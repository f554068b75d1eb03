// The same documents for a person at a terminal: tables, with bytes outside printable ASCII as \xHH.
#pragma once

#include <string>
#include <vector>

#include "ringkv/admin_reports.h"
#include "ringkv/cluster_reports.h"
#include "ringkv/plan.h"

namespace ringkv::tools {

inline constexpr double kSkewSecondsMax = 5;  // what nodes tolerate of each other

std::string to_text(const Explanation& explanation);
std::string to_text(const LocalRecord& record);
std::string to_text(const ClusterStatus& status, bool verbose);
std::string to_text(const ClusterHealth& health);
std::string to_text(const RingInfo& ring);
std::string to_text(const std::vector<BucketInfo>& buckets);
std::string to_text(const std::vector<SiteInfo>& sites);

// Returns true if one of the members is in a site that has been given a name.
bool has_named_site(const std::vector<MemberInfo>& members);

// The table of `kvctl status`, with its headings.
std::vector<std::vector<std::string>> member_rows(const std::vector<MemberInfo>& members, bool verbose);
// Puts `tables` between the heading of `kvctl status` and its notes on the whole cluster.
std::string status_around(const ClusterStatus& status, const std::string& tables);

// plan_text.cc
std::string to_text(const PlanReport& report);
std::string to_text(const ForceReport& report);

// Of all members.
std::string to_text(const HintsOfAll& hints);
std::string to_text(const LagOfAll& lag);
std::string to_text(const TransfersOfAll& transfers);
std::string to_text(const RepairOfAll& repair, bool accept_loss);
std::string to_text(const PurgeOfAll& purge);
std::string to_text(const CompactOfAll& compact);
std::string to_text(const ScrubOfAll& scrub);

}  // namespace ringkv::tools
