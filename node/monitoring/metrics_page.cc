#include "node/monitoring/metrics_page.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "node/data_plane/life_metrics.h"
#include "node/monitoring/views.h"
#include "ports/bucket_counts.h"
#include "ringkv/version.h"

namespace ringkv {
namespace {

// A metric whose series are figures of `kvctl stats`. It is a counter if its name ends in _total.
struct RenamedFamily {
  struct Series {
    std::string statistic;
    MetricLabels labels = {};
  };

  std::string name;
  std::string_view help;
  std::vector<Series> series;
};

// The one figure that is derived from others.
constexpr const char* kRoundsDiffering = "rounds.differing";

std::vector<RenamedFamily> renamed_families() {
  return {
      {"read_repairs_total", "Copies that gets sent to owners that were behind.", {{"get.read_repairs"}}},
      {"hedged_gets_total", "Gets that asked another owner because one was slow.", {{"get.hedged"}}},
      {"coalesced_gets_total", "Gets that shared the quorum read of another.", {{"get.coalesced"}}},
      {"unconfirmed_gets_total",
       "Quorum reads answered although too few owners hold the value.",
       {{"get.unconfirmed"}}},
      {"hint_events_total",
       "What happened to hints on this node.",
       {{"hints.stored", {{"event", "stored"}}},
        {"hints.delivered", {{"event", "delivered"}}},
        {"hints.cancelled", {{"event", "cancelled"}}},
        {"hints.redirected", {{"event", "redirected"}}},
        {"hints.refused", {{"event", "refused"}}}}},
      {"rounds_total",
       "Anti-entropy rounds in which this node pulled from another.",
       {{"rounds.equal", {{"result", "equal"}}},
        {kRoundsDiffering, {{"result", "different"}}},
        {"rounds.failed", {{"result", "failed"}}}}},
      {"round_differences_total",
       "Keys for which another owner had something new.",
       {{"rounds.differences"}}},
      {"transfer_bytes_total",
       "Bytes of records moved by anti-entropy, refills and ring changes.",
       {{"rounds.bytes_received", {{"direction", "received"}}},
        {"rounds.bytes_sent", {{"direction", "sent"}}}}},
      {"tombstones_erased_total", "Tombstones erased.", {{"tombstones.erased"}}},
      {"store_fences_total", "Times that the store was closed after a failure.", {{"store.fences"}}},
      {"damaged_files_total", "Damaged table and blob files that were set aside.", {{"store.damaged_files"}}},
      {"cache_lookups_total",
       "Lookups in the caches of versions (head) and of records.",
       {{"cache.head_hits", {{"cache", "head"}, {"result", "hit"}}},
        {"cache.head_misses", {{"cache", "head"}, {"result", "miss"}}},
        {"cache.record_hits", {{"cache", "record"}, {"result", "hit"}}},
        {"cache.record_misses", {{"cache", "record"}, {"result", "miss"}}}}},
      {"partitions_incomplete", "Partitions that this node is still refilling.", {{"partitions.incomplete"}}},
      {"last_backup_timestamp_seconds",
       "When the latest finished backup of all buckets began, or 0.",
       {{"backup.last_started_s"}}},
      {"last_backup_moment_timestamp_seconds",
       "When the latest backup of all buckets with a moment began, or 0.",
       {{"backup.last_moment_s"}}},
      {"last_backup_missed_moment_timestamp_seconds",
       "When the latest backup of all buckets began that wanted a moment and has none, or 0.",
       {{"backup.last_missed_moment_s"}}},
      {"last_backup_attempt_timestamp_seconds",
       "When a backup of all buckets was last begun, or 0.",
       {{"backup.last_attempt_s"}}},
      {"keys", "Keys stored on this node, without tombstones.", {{"store.keys"}}},
      {"data_bytes", "Bytes of the records stored on this node.", {{"store.bytes"}}},
      {"oldest_blocked_tombstone_seconds",
       "Age of the oldest tombstone or expired value that can't be erased yet.",
       {{"transient.oldest_blocked_s"}}},
      {"boots_waiting", "Ended boots that this node still names one by one.", {{"boots.waiting"}}},
      {"boots_retired", "Ended boots that the cluster has retired.", {{"boots.retired"}}},
      {"disk_free_bytes", "Free bytes on the data directory's disk.", {{"disk.free_bytes"}}},
      {"disk_reserve_bytes", "Puts are refused while fewer bytes are free.", {{"disk.reserve_bytes"}}},
      {"puts_refused",
       "1 while puts are refused because the disk is full or nearly full.",
       {{"disk.puts_refused"}}},
      {"disk_stalled", "1 while the disk hangs or is very slow.", {{"disk.stalled"}}},
      {"compaction_backlog_ratio",
       "How far compaction is behind. At 1, the node stops writing.",
       {{"disk.compaction_backlog"}}},
      {"requests_under_way", "Requests that this node coordinates now.", {{"requests.under_way"}}},
      {"waits", "Watches and waiting scans that this node holds now.", {{"watch.waiting"}}},
      {"wait_answers_total",
       "How watches and waiting scans ended on this node.",
       {{"watch.changed", {{"outcome", "changed"}}},
        {"watch.unchanged", {{"outcome", "unchanged"}}},
        {"watch.ended", {{"outcome", "ended"}}},
        {"watch.refused", {{"outcome", "refused"}}}}},
      {"watch_reads_total", "Gets and scans that this node made for its waits.", {{"watch.reads"}}},
      {"watch_notices_total", "Changes that owners reported to this node.", {{"watch.notices"}}},
      {"watch_subscriptions", "Subscriptions that this node keeps as an owner.", {{"watch.subscriptions"}}},
      {"register_rounds_total",
       "Rounds that this node began as the proposer of a consistent key.",
       {{"registers.rounds"}}},
      {"register_refused_ballots_total",
       "Ballots that lost to a higher one.",
       {{"registers.refused_ballots"}}},
      {"register_conditions_failed_total",
       "Writes whose condition this node found false.",
       {{"registers.conditions_failed"}}},
      {"register_gets_total",
       "Gets of consistent keys, by whether they needed a round.",
       {{"registers.quick_gets", {{"path", "quick"}}}, {"registers.gets_by_round", {{"path", "round"}}}}},
      {"register_markers_retired_total",
       "Markers of deleted or expired keys that became tombstones.",
       {{"registers.retired"}}},
      {"connections",
       "Open connections that a port has accepted.",
       {{"clients.connections", {{"door", "client"}}},
        {"http.connections", {{"door", "http"}}},
        {"resp.connections", {{"door", "resp"}}},
        {"peer_port.connections", {{"door", "peer"}}}}},
  };
}

// A figure that is missing counts as zero.
void add_renamed(Statistics figures, Metrics& metrics) {
  figures[kRoundsDiffering] = figures["rounds.ended"] - figures["rounds.equal"];
  for (RenamedFamily& family : renamed_families()) {
    const std::string name = "ringkv_" + family.name;
    for (RenamedFamily::Series& series : family.series) {
      Metric& metric = name.ends_with("_total") ? metrics.counter(name, 0, family.help)
                                                : metrics.gauge(name, 0, family.help);
      metric.value = figures[series.statistic];
      metric.labels = std::move(series.labels);
    }
  }
}

void add_identity(const NodeSight& node, Metrics& metrics) {
  const Member* self =
      node.life == nullptr ? nullptr : node.life->ring().description().find_member(node.identity.node);
  metrics.gauge("ringkv_build_info", 1, "The version of the program.").labels = {{"version", version()},
                                                                                 {"commit", commit()}};
  // Prometheus renames the label `cluster` if the target has one too, which is common.
  const std::string cluster = node.identity.cluster ? hex(node.identity.cluster.value) : "";
  metrics.gauge("ringkv_node_info", 1, "The node's cluster, name and rack.").labels = {
      {"cluster", cluster},
      {"cluster_id", cluster},
      {"name", node.identity.name},
      {"rack", self == nullptr ? "" : self->rack}};
  metrics.gauge("ringkv_ready", node.why_not_ready.empty() ? 1 : 0, "1 while /readyz answers 200.");
}

struct MemberFigures {
  std::string name;
  double up = 0;
  double cut_off = 0;
  double hints = 0;
  double hint_bytes = 0;
  double lag_seconds = 0;
};

// This node is always listed, so these metrics exist before it knows a ring.
std::vector<MemberFigures> member_figures(const NodeSight& node) {
  std::vector<MemberFigures> all = {
      {.name = node.identity.name, .up = node.why_not_ready.empty() ? 1.0 : 0.0}};
  if (node.life == nullptr || node.member == nullptr) return all;
  const HintCounts& hints = node.life->hints().counts();
  const Time now = node.life->moment().now;
  for (const Member& member : node.life->ring().description().members) {
    if (member.name == node.identity.name) continue;
    const auto held = hints.find(member.node);
    const HintCount count = held == hints.end() ? HintCount() : held->second;
    const std::chrono::duration<double> lag =
        node.life->convergence().missing_writes().lag_behind(member.node, now);
    all.push_back({.name = member.name,
                   .up = node.member->view().is_reachable(member.node) ? 1.0 : 0.0,
                   .cut_off = node.member->view().is_cut_off(member.node) ? 1.0 : 0.0,
                   .hints = static_cast<double>(count.hints),
                   .hint_bytes = static_cast<double>(count.bytes),
                   .lag_seconds = lag.count()});
  }
  return all;
}

void add_members(const NodeSight& node, Metrics& metrics) {
  const std::vector<MemberFigures> members = member_figures(node);
  const auto add = [&](const std::string& name, double MemberFigures::* figure, std::string_view help) {
    for (const MemberFigures& member : members) {
      Metric& metric = metrics.gauge(name, 0, help);
      metric.value = member.*figure;
      metric.labels = {{"member", member.name}};
    }
  };
  add("ringkv_member_up", &MemberFigures::up, "1 if this node can send requests to the member.");
  add("ringkv_member_cut_off", &MemberFigures::cut_off,
      "1 if the member is running, but it and this node can't reach each other.");
  add("ringkv_hints", &MemberFigures::hints, "Hints that this node keeps for the member.");
  add("ringkv_hint_bytes", &MemberFigures::hint_bytes,
      "Bytes of the hints that this node keeps for the member.");
  add("ringkv_convergence_lag_seconds", &MemberFigures::lag_seconds,
      "How long this node has lacked writes that anti-entropy found on the member.");
}

// A cluster without indexes has none of these metrics.
void add_indexes(const NodeSight& node, Metrics& metrics) {
  if (node.life == nullptr) return;
  const std::vector<IndexProgress> indexes = node.life->index_check().progress();
  const auto add = [&](const std::string& name, auto figure, std::string_view help) {
    for (const IndexProgress& index : indexes) {
      metrics.gauge(name, index.*figure, help).labels = {{"bucket", bucket_label(index.bucket)},
                                                         {"index", index.index}};
    }
  };
  add("ringkv_index_ready", &IndexProgress::ready, "1 once this node has built the index.");
  add("ringkv_index_keys", &IndexProgress::keys, "Keys of the index's bucket on this node.");
  add("ringkv_index_skipped_keys", &IndexProgress::skipped, "Those of them that the index doesn't list.");
}

// A cluster with one site has none of these metrics. Their label is not `site`, because many targets have
// a label of that name, and Prometheus would rename this one.
void add_sites(const NodeSight& node, Metrics& metrics) {
  if (node.life == nullptr || node.member == nullptr || node.life->ring().sites().size() == 1) return;
  const std::vector<SiteInfo> sites = cluster_status(*node.life, *node.member, node.identity.node).sites;
  const auto add = [&](const std::string& name, auto figure, std::string_view help) {
    for (const SiteInfo& site : sites) {
      const std::optional<double> value = site.*figure;
      if (!value) continue;
      Metric& metric = metrics.gauge(name, 0, help);
      metric.value = *value;
      metric.labels = {{"site_name", site.name}};
    }
  };
  add("ringkv_site_members", &SiteInfo::nodes, "Members of the site.");
  add("ringkv_site_members_up", &SiteInfo::nodes_up, "Members of the site that this node can reach.");
  add("ringkv_site_round_trip_seconds", &SiteInfo::round_trip_seconds,
      "The round trip from this node to the nearest member of another site.");
  add("ringkv_site_lag_seconds", &SiteInfo::lag_seconds,
      "How long a member of the site has lacked writes, as far as this node knows.");
}

// Measures against the median, so that one wrong clock shows on its own node alone. Of two clocks in the
// middle, the one that is further away counts.
double clock_skew_seconds(const ClusterMember& self) {
  std::vector<int64_t> offsets;
  for (const Member& member : self.ring().description().members) {
    if (const std::optional<int64_t> offset = self.skew_micros(member.node)) offsets.push_back(*offset);
  }
  if (offsets.empty()) return 0;
  std::sort(offsets.begin(), offsets.end());
  const int64_t skew =
      std::max(std::abs(offsets[(offsets.size() - 1) / 2]), std::abs(offsets[offsets.size() / 2]));
  return static_cast<double>(skew) / 1e6;
}

}  // namespace

void MetricsPage::keep_counts_of(const Life& life) {
  Metrics metrics;
  add_metrics(life, metrics);
  for (const Metric& metric : metrics.all()) {
    if (metric.kind == MetricKind::kCounter) earlier_counts_[metric.statistic] += metric.value;
  }
}

void MetricsPage::add_to(Metrics& metrics, const NodeSight& node, Statistics lasting) {
  Statistics figures = std::move(lasting);
  if (node.life != nullptr) {
    Metrics of_life;
    add_metrics(*node.life, of_life);
    if (node.member != nullptr) node.member->add_to(of_life);
    figures.merge(of_life.statistics());
  }
  for (const auto& [name, count] : earlier_counts_) figures[name] += count;
  if (node.is_out_of_space) figures["disk.puts_refused"] = 1;

  add_identity(node, metrics);
  add_ring(metrics, node);
  add_members(node, metrics);
  add_sites(node, metrics);
  add_indexes(node, metrics);
  add_renamed(std::move(figures), metrics);
  metrics.histogram("ringkv_commit_duration_seconds", {}, commit_durations_,
                    "Time to write one batch to the disk, with its sync.");
}

void MetricsPage::add_ring(Metrics& metrics, const NodeSight& node) {
  const Ring* ring = nullptr;
  PartitionCensus::Counts counts;
  double skew_seconds = 0;
  if (node.life != nullptr && node.member != nullptr) {
    ring = &node.life->ring();
    skew_seconds = clock_skew_seconds(*node.member);
    counts = census_.count({.ring = *ring,
                            .view = node.member->view(),
                            .self = node.identity.node,
                            .wholeness = node.life->wholeness(),
                            .keeps_hints = node.life->coordinator().keeps_hints()});
  }
  metrics.gauge("ringkv_ring_epoch", ring == nullptr ? 0 : ring->epoch(), "The epoch of this node's ring.");
  metrics.gauge("ringkv_ring_change_under_way", ring != nullptr && ring->description().change ? 1 : 0,
                "1 while a committed change of the ring moves data.");
  metrics.gauge("ringkv_partitions_unavailable", counts.unavailable,
                "Partitions for which this node reaches no read quorum or no write quorum.");
  metrics.gauge("ringkv_partitions_under_replicated", counts.under_replicated,
                "Partitions of which this node reaches fewer than N complete copies.");
  metrics
      .gauge("ringkv_clock_skew_seconds", 0,
             "How far this node's clock is from the median of the members' clocks.")
      .value = skew_seconds;
}

}  // namespace ringkv
