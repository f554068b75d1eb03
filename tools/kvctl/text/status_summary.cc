// `kvctl status` of a large cluster: a line for each rack, and the members that need attention.
#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>

#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/text/plain_text.h"
#include "tools/kvctl/text/summary_text.h"
#include "tools/kvctl/text/table.h"

namespace ringkv::tools {
namespace {

constexpr double kLagSecondsUsualMax = 10;  // A shorter lag is normal while clients write.

// The most urgent comes first.
enum class Urgency : uint8_t { kAbsent, kFaulty, kChanging };

struct Concern {
  Urgency urgency;
  std::string text;
};

bool has_cut_link(const ClusterStatus& status, const std::string& name) {
  return status.health &&
         std::any_of(status.health->cut_links.begin(), status.health->cut_links.end(),
                     [&](const CutLink& link) { return link.one == name || link.other == name; });
}

// Returns the member's most urgent concern. Holding hints is none, because their recipient is at fault.
std::optional<Concern> concern_of(const ClusterStatus& status, const MemberInfo& member) {
  using enum Urgency;
  if (member.status == "lost") return Concern{kAbsent, "declared lost"};
  if (member.never_started) return Concern{kAbsent, "has never come up"};
  if (member.cut_off) return Concern{kAbsent, "cut off from the node asked"};
  if (member.state == "down")
    return Concern{kAbsent,
                   member.down_seconds ? "down for " + decimal(*member.down_seconds, 0) + "s" : "down"};
  if (member.stale) return Concern{kAbsent, "does not respond"};
  if (has_cut_link(status, member.name)) return Concern{kFaulty, "has a cut link"};
  if (const double skew = member.skew_seconds.value_or(0); std::fabs(skew) > kSkewSecondsMax)
    return Concern{kFaulty, "its clock is " + decimal(skew, 1) + "s off"};
  if (member.takeover_partitions) {
    return Concern{kChanging, "has taken over " + std::to_string(member.takeover_ready.value_or(0)) + " of " +
                                  counted(*member.takeover_partitions, "partition")};
  }
  if (const uint32_t incomplete = member.incomplete_partitions.value_or(0); incomplete > 0)
    return Concern{kFaulty, counted(incomplete, "partition") + " to refill"};
  if (member.state != "up") return Concern{kChanging, member.state};
  if (member.share == 0) return Concern{kFaulty, "has no partition; raise its weight"};
  if (member.lag_seconds.value_or(0) >= kLagSecondsUsualMax) return Concern{kFaulty, "lags behind"};
  if (!member.voter.value_or(true)) return Concern{kChanging, "has no vote yet"};
  return std::nullopt;
}

// The figures of one rack, or of the whole cluster.
struct RackSum {
  void add(const MemberInfo& member, bool needs_attention) {
    ++members;
    if (member.state != "down" && !member.stale) ++up;
    if (needs_attention) ++concerns;
    share += member.share;
    keys += member.keys.value_or(0);
    bytes += member.bytes.value_or(0);
    hints += member.hints.value_or(0);
    lag_seconds = std::max(lag_seconds, member.lag_seconds);
    is_stale = is_stale || (member.stale && member.keys);
    if (!member.version.empty()) versions.insert(member.version);
  }

  Row row(const std::string& name) const {
    const std::string mark = is_stale ? "*" : "";
    std::string version = versions.empty() ? "-" : escaped(*versions.begin());
    if (versions.size() > 1) version = counted(versions.size(), "version");
    return {name,
            std::to_string(up) + " of " + std::to_string(members),
            decimal(share * 100, 1) + "%",
            std::to_string(keys) + mark,
            human_bytes(bytes) + mark,
            std::to_string(hints),
            lag_text(lag_seconds),
            version};
  }

  size_t members = 0;
  size_t up = 0;
  size_t concerns = 0;
  double share = 0;
  uint64_t keys = 0;
  uint64_t bytes = 0;
  uint64_t hints = 0;
  std::optional<double> lag_seconds;  // the longest
  bool is_stale = false;
  std::set<std::string> versions;
};

std::string racks_text(const ClusterStatus& status) {
  const bool has_sites = has_named_site(status.members);
  std::map<std::string, RackSum> by_name;
  RackSum all;
  for (const MemberInfo& member : status.members) {
    const bool needs_attention = concern_of(status, member).has_value();
    by_name[has_sites ? member.site + '/' + member.rack : member.rack].add(member, needs_attention);
    all.add(member, needs_attention);
  }
  std::vector<std::pair<std::string, RackSum>> racks(by_name.begin(), by_name.end());
  if (racks.size() > kSummaryRowsMax) {
    std::stable_partition(racks.begin(), racks.end(),
                          [](const auto& rack) { return rack.second.concerns > 0; });
    racks.resize(kSummaryRowsMax);
  }
  std::vector<Row> rows = {
      {has_sites ? "SITE/RACK" : "RACK", "UP", "SHARE", "KEYS", "BYTES", "HINTS", "LAG", "VERSION"}};
  for (const auto& [name, sum] : racks) rows.push_back(sum.row(name));
  if (racks.size() < by_name.size())
    rows.push_back({"(" + std::to_string(by_name.size() - racks.size()) + " more)"});
  rows.push_back(all.row("(all)"));
  return table(rows);
}

std::string attention_text(const ClusterStatus& status) {
  std::multimap<Urgency, std::pair<const MemberInfo*, std::string>> concerns;
  for (const MemberInfo& member : status.members) {
    if (const std::optional<Concern> concern = concern_of(status, member))
      concerns.emplace(concern->urgency, std::pair(&member, concern->text));
  }
  const std::string how_to_list = "; `kvctl status --all` lists every member\n";
  if (concerns.empty()) return "no member needs attention" + how_to_list;
  std::vector<MemberInfo> shown;
  Row reasons = {"WHY"};
  std::vector<std::string> others;
  for (const auto& [urgency, entry] : concerns) {
    if (shown.size() < kSummaryRowsMax) {
      shown.push_back(*entry.first);
      reasons.push_back(entry.second);
    } else {
      others.push_back(entry.first->name + " (" + entry.second + ")");
    }
  }
  std::vector<Row> rows = member_rows(shown, false);
  for (size_t i = 0; i < rows.size(); ++i) rows[i].back() = reasons[i];  // in place of the version
  return counted(concerns.size(), "member") + (concerns.size() == 1 ? " needs" : " need") + " attention" +
         how_to_list + table(rows) + (others.empty() ? "" : "also: " + short_list(others) + '\n');
}

}  // namespace

std::string summary_text(const ClusterStatus& status) {
  return status_around(status, racks_text(status) + '\n' + attention_text(status));
}

}  // namespace ringkv::tools
