#include "tools/kvctl/text/plain_text.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <sstream>

#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/text/table.h"

namespace ringkv::tools {
namespace {

constexpr size_t kValueBytesShown = 64;

template <class T>
std::string or_dash(const std::optional<T>& value) {
  return value ? std::to_string(*value) : "-";
}

std::string text_or_dash(const std::string& text) { return text.empty() ? "-" : text; }

std::string value_text(const VersionInfo& version) {
  if (version.tombstone) return "deleted";
  if (version.value.size() <= kValueBytesShown) return escaped(version.value);
  return escaped(std::string_view(version.value).substr(0, kValueBytesShown)) + "... (" +
         human_bytes(version.value.size()) + ")";
}

// A delete in a consistent bucket writes an empty value that expired in the first millisecond of 1970.
bool is_delete_marker(const VersionInfo& version) {
  return version.expires_at_ms == uint64_t{1} && version.value.empty();
}

Row version_row(const VersionInfo& version) {
  const bool is_marker = is_delete_marker(version);
  return {"  " + version.dot, utc_text(version.time_us / 1000), version.source,
          version.expires_at_ms && !is_marker ? "expires " + utc_text(*version.expires_at_ms) : "",
          is_marker ? "deleted (marker)" : value_text(version)};
}

std::string versions_text(const std::vector<VersionInfo>& versions) {
  std::vector<Row> rows;
  for (const VersionInfo& version : versions) rows.push_back(version_row(version));
  std::istringstream lines(table(rows));
  std::string text;
  for (const VersionInfo& version : versions) {
    std::string line;
    std::getline(lines, line);
    text += line + '\n';
    if (!version.type.empty()) text += "    type " + version.type + '\n';
    for (const std::string& part : version.state) text += "    " + part + '\n';
  }
  return text;
}

// The end of a line that sums up.
std::string not_asked(const std::vector<std::string>& names) {
  return names.empty() ? "\n" : "; no answer from " + short_list(names) + '\n';
}

std::string replica_text(const ReplicaInfo& replica) {
  std::string text = replica.node + " (" + (replica.site.empty() ? "" : "site " + replica.site + ", ") +
                     "rack " + replica.rack + "): ";
  if (!replica.hint_for.empty()) {
    text += "keeps a hint for " + replica.hint_for;
  } else {
    text += !replica.alive ? "down" : replica.versions.empty() ? "holds nothing" : "holds";
  }
  if (!replica.whole) text += "; it is catching up on this partition and serves no reads for it yet";
  text += '\n' + versions_text(replica.versions);
  // A marker is not yet a tombstone, so these reasons are not what keeps it.
  if (std::any_of(replica.versions.begin(), replica.versions.end(), is_delete_marker)) return text;
  for (const std::string& why : replica.blocked_by) text += "  the tombstone stays: " + why + '\n';
  return text;
}

// The problems that the summary leaves out. It names at most one.
std::string further_problems(const ClusterHealth& health) {
  std::string text;
  const auto add = [&](const char* label, const std::vector<std::string>& problems) {
    for (const std::string& problem : problems) {
      if (!health.summary.ends_with(" " + problem + ".")) text += label + problem + '\n';
    }
  };
  add("problem: ", health.reasons);
  add("warning: ", health.warnings);
  return text;
}

// Adds the columns SITE and HOST around RACK, as far as the members have such labels. There must be a
// heading, followed by one row for each member.
void add_site_and_host(const std::vector<MemberInfo>& members, std::vector<Row>& rows) {
  const std::ptrdiff_t rack = std::find(rows[0].begin(), rows[0].end(), "RACK") - rows[0].begin();
  const auto add = [&](std::ptrdiff_t column, const char* heading, std::string MemberInfo::* label) {
    for (size_t i = 0; i < rows.size(); ++i)
      rows[i].insert(rows[i].begin() + column, i == 0 ? heading : text_or_dash(members[i - 1].*label));
  };
  const auto has_host = [](const MemberInfo& member) {
    return !member.host.empty() && member.host != member.name;
  };
  if (std::any_of(members.begin(), members.end(), has_host)) add(rack + 1, "HOST", &MemberInfo::host);
  if (has_named_site(members)) add(rack, "SITE", &MemberInfo::site);
}

std::string round_trip_cell(const SiteInfo& site) {
  if (site.is_own) return "own site";
  return site.round_trip_seconds ? decimal(*site.round_trip_seconds * 1000, 1) + "ms" : "-";
}

std::string several_sites_text(const ClusterStatus& status) {
  return status.sites.size() > 1 ? '\n' + to_text(status.sites) : "";
}

std::string ring_sites_text(const RingInfo& ring) {
  if (ring.sites.size() < 2) return "";
  std::vector<std::string> counts;
  for (const RingSite& site : ring.sites)
    counts.push_back(std::to_string(site.replicas) + " in " + site.name);
  return "replicas by site: " + listed(counts) + '\n';
}

std::string owners_text(const RingInfo& ring) {
  if (ring.sites.size() < 2 || ring.owners.empty()) {
    std::string text;
    for (size_t i = 0; i < ring.owners.size(); ++i) text += std::to_string(i) + ' ' + ring.owners[i] + '\n';
    return text;
  }
  std::vector<Row> rows = {{"PARTITION"}};
  for (const RingSite& site : ring.sites) rows.front().push_back(site.name);
  for (size_t i = 0; i < ring.owners.size(); ++i) {
    Row row = {std::to_string(i)};
    for (const RingSite& site : ring.sites) row.push_back(i < site.owners.size() ? site.owners[i] : "-");
    rows.push_back(std::move(row));
  }
  return table(rows);
}

Row member_row(const MemberInfo& member, bool verbose) {
  const auto marked = [&](const std::string& figure) {
    return member.stale && figure != "-" ? figure + "*" : figure;
  };
  // The lag of a member that is down comes from the hints that the others hold for it, so it is current.
  const std::string lag = lag_text(member.lag_seconds);
  Row row = {member.name,
             member.cut_off ? "cut-off" : member.state,
             member.rack,
             decimal(member.weight, 2),
             decimal(member.share * 100, 1) + "%",
             marked(or_dash(member.keys)),
             marked(member.bytes ? human_bytes(*member.bytes) : "-"),
             marked(or_dash(member.hints)),
             member.state == "down" ? lag : marked(lag)};
  if (verbose) {
    row.insert(row.end(), {marked(member.hint_bytes ? human_bytes(*member.hint_bytes) : "-"),
                           member.skew_seconds ? decimal(*member.skew_seconds, 3) + "s" : "-",
                           marked(or_dash(member.incomplete_partitions)), marked(or_dash(member.epoch)),
                           text_or_dash(member.peer_address), text_or_dash(member.client_address)});
  }
  row.push_back(marked(text_or_dash(escaped(member.version))));
  return row;
}

std::string status_heading(const ClusterStatus& status, bool verbose) {
  std::string text = status.health ? status.health->summary : "The cluster's health was not checked.";
  text += "\nepoch " + std::to_string(status.epoch);
  if (verbose && status.lineage != 1) text += ", lineage " + std::to_string(status.lineage);
  if (status.cluster_id) text += ", cluster " + hex(*status.cluster_id);
  if (status.last_backup_ms) text += ", last backup " + utc_text(*status.last_backup_ms);
  return text + (status.change_under_way ? ", a change is under way\n" : "\n");
}

std::string status_notes(const ClusterStatus& status) {
  std::string text;
  const auto has_stale_figures = [](const MemberInfo& member) { return member.stale && member.keys; };
  if (std::any_of(status.members.begin(), status.members.end(), has_stale_figures))
    text += "* stale: the member does not answer, and this is the last figure that it reported\n";
  if (status.health) text += further_problems(*status.health);
  if (status.retirement && !status.retirement->held_up_by.empty()) {
    text += "the retirement of ended boots waits for " + short_list(status.retirement->held_up_by) +
            "; contexts and counters grow with each restart until every absent member is back or removed\n";
  }
  if (status.stage == "planned") {
    text += "drafted plan: " + short_list(status.steps) +
            "; `kvctl plan commit` begins it, and `kvctl plan cancel` drops it\n";
  } else if (!status.steps.empty()) {
    text += "under way: " + short_list(status.steps) + '\n';
  }
  if (!status.waiting.empty()) {
    text +=
        "waiting to join: " + short_list(status.waiting) +
        (status.stage == "none" ? "; use `kvctl plan join NAME` or `kvctl plan replace OLD NAME`\n" : "\n");
  }
  return text;
}

// What nobody should have to find in a table.
std::string warnings(const ClusterStatus& status) {
  std::string text;
  for (const MemberInfo& member : status.members) {
    if (member.takeover_partitions) {
      text += member.name + " takes over " + counted(*member.takeover_partitions, "partition") + ": " +
              std::to_string(member.takeover_ready.value_or(0)) + " done; see `kvctl transfers`\n";
    }
    if (member.incomplete_partitions.value_or(0) > 0) {
      text += member.name + " has " + counted(*member.incomplete_partitions, "partition") +
              " to refill, and serves no reads for them until it has caught up\n";
    }
    if (member.status == "normal" && member.share == 0) {
      text += member.name + " has no partition and holds no data, so keys may have fewer than N copies: " +
              "`kvctl plan weight " + member.name + " W` raises its weight\n";
    }
    if (std::fabs(member.skew_seconds.value_or(0)) > kSkewSecondsMax)
      text += member.name + "'s clock is " + decimal(*member.skew_seconds, 1) +
              "s off the clock of the node asked\n";
  }
  if (status.voters == 2)
    text += "there are only two voters, so both must be up for any change of the ring\n";
  return text;
}

// Shows the separator as --separator takes it. A blank would be invisible in a table.
std::string separator_cell(const std::string& separator) {
  if (separator.empty()) return "none";
  return separator == " " ? "\\x20" : escaped(separator);
}

}  // namespace

std::string to_text(const Explanation& explanation) {
  std::string text = "token " + hex(explanation.token) + ", partition " +
                     std::to_string(explanation.partition) + ", epoch " + std::to_string(explanation.epoch) +
                     '\n';
  for (const ReplicaInfo& replica : explanation.replicas) text += replica_text(replica);
  for (size_t i = 0; i < explanation.would_answer.size(); ++i)
    text += "R = " + std::to_string(i + 1) + " would answer: " + explanation.would_answer[i] + '\n';
  return text;
}

std::string to_text(const LocalRecord& record) {
  return (record.found ? "found\n" : "not found\n") + versions_text(record.versions);
}

bool has_named_site(const std::vector<MemberInfo>& members) {
  return std::any_of(members.begin(), members.end(), [](const MemberInfo& member) {
    return !member.site.empty() && member.site != "default";
  });
}

std::string to_text(const std::vector<SiteInfo>& sites) {
  std::vector<Row> rows = {{"SITE", "STATE", "NODES UP", "VOTERS", "COPIES", "ROUND TRIP", "LAG"}};
  for (const SiteInfo& site : sites) {
    rows.push_back({site.name, site.state,
                    std::to_string(site.nodes_up) + " of " + std::to_string(site.nodes),
                    std::to_string(site.voters), std::to_string(site.replicas), round_trip_cell(site),
                    lag_text(site.lag_seconds)});
  }
  return table(rows);
}

std::vector<Row> member_rows(const std::vector<MemberInfo>& members, bool verbose) {
  std::vector<Row> rows = {{"NAME", "STATE", "RACK", "WEIGHT", "SHARE", "KEYS", "BYTES", "HINTS", "LAG"}};
  if (verbose)
    rows.front().insert(rows.front().end(), {"HINT BYTES", "SKEW", "TO REFILL", "EPOCH", "PEER", "CLIENT"});
  rows.front().emplace_back("VERSION");
  for (const MemberInfo& member : members) rows.push_back(member_row(member, verbose));
  add_site_and_host(members, rows);
  return rows;
}

std::string status_around(const ClusterStatus& status, const std::string& tables) {
  const std::string notes = status_notes(status);
  return status_heading(status, false) + tables + several_sites_text(status) +
         (notes.empty() ? "" : '\n' + notes);
}

std::string to_text(const ClusterStatus& status, bool verbose) {
  const std::string notes = status_notes(status) + warnings(status);
  return status_heading(status, verbose) + table(member_rows(status.members, verbose)) +
         several_sites_text(status) + (notes.empty() ? "" : '\n' + notes);
}

std::string to_text(const ClusterHealth& health) { return health.summary + '\n' + further_problems(health); }

std::string to_text(const RingInfo& ring) {
  std::string text = "epoch " + std::to_string(ring.epoch) +
                     (ring.lineage == 1 ? "" : ", lineage " + std::to_string(ring.lineage) + " (forced)") +
                     ", digest " + ring.digest + ", " + counted(ring.replicas, "replica") + ", " +
                     counted(ring.partitions, "partition") + ", " + ring.placer + " placer\n";
  std::vector<Row> rows = {{"NAME", "ID", "RACK", "WEIGHT", "STATUS"}};
  for (const MemberInfo& member : ring.members)
    rows.push_back({member.name, hex(member.id), member.rack, decimal(member.weight, 2), member.status});
  add_site_and_host(ring.members, rows);
  text += table(rows) + ring_sites_text(ring);
  if (ring.stage != "none") text += ring.stage + ": " + listed(ring.steps) + "; see `kvctl plan show`\n";
  if (!ring.features.empty()) text += "features that every member needs: " + listed(ring.features) + '\n';
  if (!ring.waiting.empty()) text += "waiting to join: " + listed(ring.waiting) + '\n';
  return text + owners_text(ring);
}

std::string to_text(const std::vector<BucketInfo>& buckets) {
  const auto quorum_or = [](uint32_t count) {
    return count == 0 ? std::string("quorum") : std::to_string(count);
  };
  std::vector<Row> rows = {{"NAME", "CONFLICT", "R", "W", "TTL", "SEPARATOR"}};
  const bool has_local = std::any_of(buckets.begin(), buckets.end(),
                                     [](const BucketInfo& bucket) { return bucket.scope == Scope::kLocal; });
  if (has_local) rows.front().emplace_back("SCOPE");
  const bool has_limit = std::any_of(buckets.begin(), buckets.end(),
                                     [](const BucketInfo& bucket) { return bucket.max_bytes != 0; });
  if (has_limit) rows.front().emplace_back("MAX-SIZE");
  const bool has_index = std::any_of(buckets.begin(), buckets.end(),
                                     [](const BucketInfo& bucket) { return !bucket.indexes.empty(); });
  if (has_index) rows.front().emplace_back("INDEXES");
  for (const BucketInfo& bucket : buckets) {
    rows.push_back({bucket.name, bucket.conflict, quorum_or(bucket.r), quorum_or(bucket.w),
                    bucket.ttl_ms == 0 ? "none" : duration_text(std::chrono::milliseconds(bucket.ttl_ms)),
                    separator_cell(bucket.separator)});
    if (has_local) rows.back().emplace_back(bucket.scope == Scope::kLocal ? "local" : "global");
    if (has_limit) rows.back().push_back(bucket.max_bytes == 0 ? "none" : size_text(bucket.max_bytes));
    std::vector<std::string> indexes;
    for (const auto& index : bucket.indexes) indexes.push_back(index.first);
    if (has_index) rows.back().push_back(listed(indexes));
  }
  return table(rows);
}

std::string to_text(const HintsOfAll& hints) {
  std::string text =
      counted(hints.hints, "hint") + ", " + human_bytes(hints.bytes) + not_asked(hints.unknown);
  if (hints.peers.empty()) return text;
  std::vector<Row> rows = {{"FOR", "HELD BY", "HINTS", "BYTES"}};
  for (const HintInfo& peer : hints.peers)
    rows.push_back({peer.intended, peer.held_by, std::to_string(peer.hints), human_bytes(peer.bytes)});
  return text + table(rows);
}

std::string to_text(const LagOfAll& lag) {
  std::vector<Row> rows = {{"FROM", "TO", "LAG", "COMPARED", "PARTITIONS THAT DIFFERED", "WRITES BEHIND",
                            "HINT BYTES", "PROBLEM"}};
  for (const auto& [pair, hint_bytes] : lag.pairs) {
    rows.push_back({pair.from, pair.to, lag_text(pair.lag_seconds),
                    pair.compared_seconds ? decimal(*pair.compared_seconds, 1) + "s ago" : "not yet",
                    std::to_string(pair.differing_partitions), std::to_string(pair.behind),
                    hint_bytes ? human_bytes(*hint_bytes) : "-", text_or_dash(pair.problem)});
  }
  return table(rows);
}

std::string to_text(const RepairOfAll& repair, bool accept_loss) {
  const RepairReport& sum = repair.sum;
  if (accept_loss) {
    std::string text = counted(sum.accepted_loss.size(), "partition") + " marked as complete";
    constexpr size_t kListedMax = 32;
    for (size_t i = 0; i < std::min(sum.accepted_loss.size(), kListedMax); ++i)
      text += (i == 0 ? ": " : " ") + std::to_string(sum.accepted_loss[i]);
    if (sum.accepted_loss.size() > kListedMax) text += " and more";
    return text + not_asked(repair.unknown);
  }
  return counted(sum.differences, "difference") + " in " + counted(sum.partitions, "comparison") +
         " of partitions; " + counted(sum.keys_sent, "key") + ", " + human_bytes(sum.bytes_sent) + " sent" +
         (sum.partial ? "; partial: not all owners could be compared" : "") + not_asked(repair.unknown);
}

std::string to_text(const PurgeOfAll& purge) {
  std::string text = counted(purge.sum.erased, "record") + " erased, " + std::to_string(purge.sum.blocked) +
                     " kept for now" + not_asked(purge.unknown);
  for (const std::string& why : purge.sum.blocked_by) text += "  " + why + '\n';
  return text;
}

std::string to_text(const CompactOfAll& compact) {
  return "compacted from " + human_bytes(compact.sum.bytes_before) + " to " +
         human_bytes(compact.sum.bytes_after) + not_asked(compact.unknown);
}

std::string to_text(const ScrubOfAll& scrub) {
  std::string text = counted(scrub.sum.records, "record") + " in " +
                     counted(scrub.sum.partitions, "partition") + " read, " +
                     counted(scrub.sum.wrong_leaves, "wrong digest") + ", " +
                     counted(scrub.sum.problems.size(), "problem") + not_asked(scrub.unknown);
  if (scrub.sum.index_corrections != 0) {
    text += "  " + counted(scrub.sum.index_corrections, "index correction") +
            ", for entries that were missing or stray\n";
  }
  if (scrub.sum.busy_leaves == 0) return text;
  return text + "  " + counted(scrub.sum.busy_leaves, "digest") +
         " not compared, because their keys were being written throughout the scrub; scrub again when there "
         "is less load\n";
}

}  // namespace ringkv::tools
