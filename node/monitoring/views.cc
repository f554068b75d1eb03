#include "node/monitoring/views.h"

#include <algorithm>

#include "base/ring/sites.h"
#include "node/monitoring/site_report.h"
#include "replication/topology/plan_outline.h"

namespace ringkv {
namespace {

std::string_view name_of(MemberStatus status) {
  switch (status) {
    case MemberStatus::kNormal:
      return "normal";
    case MemberStatus::kJoining:
      return "joining";
    case MemberStatus::kLeaving:
      return "leaving";
  }
  return "unknown";
}

MemberInfo member_info(const Ring& ring, uint16_t position) {
  const Member& member = ring.member(position);
  MemberInfo info;
  info.name = member.name;
  info.id = member.node.value;
  info.rack = member.rack;
  info.site = member.site;
  info.host = member.host_name();
  info.weight = member.weight;
  info.status = name_of(member.status);
  info.state = member.status == MemberStatus::kNormal ? "up" : info.status;
  if (member.lost && member.status == MemberStatus::kNormal) info.status = "lost";
  info.share = ring.share(position);
  return info;
}

// A greeting brings a member's addresses before gossip brings its figures.
void add_what_is_known(MemberInfo& info, const PeerState& state) {
  if (state.version == 0) {
    info.peer_address = state.peer_address;
    info.client_address = state.client_address;
    return;
  }
  add_state(info, state);
  if (state.release.empty()) info.lag_seconds = std::nullopt;  // see PeerState::release
}

// A hint is a known write that its intended member lacks, whether that member is up or down.
void add_hint_waits(const RingDescription& ring, const PeerState& holder, std::vector<MemberInfo>& infos) {
  for (const HintWait& wait : holder.hint_waits) {
    const Member* intended = ring.find_member(wait.intended);
    if (intended == nullptr) continue;
    std::optional<double>& lag = infos[static_cast<size_t>(intended - ring.members.data())].lag_seconds;
    lag = std::max(lag.value_or(0), static_cast<double>(wait.waiting_ms) / 1e3);
  }
}

RetirementStatus retirement_status(const Life& life) {
  const RetiredBoots& retired = life.store().retired();
  RetirementStatus status{retired.boots_under(retired.head()), life.retirement().waiting_boots(), {}};
  for (const NodeId node : life.retirement().held_up_by())
    status.held_up_by.push_back(life.ring_view().name_of(node));
  return status;
}

}  // namespace

void add_state(MemberInfo& info, const PeerState& state) {
  info.peer_address = state.peer_address;
  info.client_address = state.client_address;
  info.version = state.release;
  info.epoch = state.epoch;
  info.keys = state.keys;
  info.bytes = state.bytes;
  info.hints = state.hints;
  info.hint_bytes = state.hint_bytes;
  info.lag_seconds = static_cast<double>(state.lag_ms) / 1e3;
  info.incomplete_partitions = state.incomplete_partitions;
  if (state.former_untaken > 0) info.handover_partitions = state.former_untaken;
  if (state.takeover_partitions == 0) return;
  info.takeover_partitions = state.takeover_partitions;
  info.takeover_ready = state.takeover_ready;
}

void show_down(MemberInfo& info) {
  info.state = "down";
  info.stale = true;
  info.hints = std::nullopt;
  info.hint_bytes = std::nullopt;
  info.lag_seconds = std::nullopt;
  info.takeover_partitions = std::nullopt;
  info.takeover_ready = std::nullopt;
  info.handover_partitions = std::nullopt;
}

ClusterStatus cluster_status(const Life& life, const ClusterMember& member, NodeId self) {
  ClusterStatus status;
  status.epoch = life.ring().epoch();
  status.lineage = life.ring().description().lineage;
  status.change_under_way = member.changing_ring() || life.ring().description().change.has_value();
  const RingDescription& ring = life.ring().description();
  status.cluster_id = ring.cluster.value;
  status.stage = plan_stage(ring);
  status.steps = plan_steps(ring);
  for (const Member& one : ring.waiting) status.waiting.push_back(one.name);
  const std::vector<Member>& members = ring.members;
  const PeerState own = member.own_state();
  if (own.backups.finished_ms != 0) status.last_backup_ms = own.backups.finished_ms;
  status.retirement = retirement_status(life);
  std::vector<const PeerState*> hint_holders = {&own};
  status.voters = static_cast<uint32_t>(
      std::count_if(members.begin(), members.end(), [](const Member& one) { return one.voter; }));
  for (size_t position = 0; position < members.size(); ++position) {
    const NodeId node = members[position].node;
    MemberInfo& info = status.members.emplace_back(member_info(life.ring(), static_cast<uint16_t>(position)));
    const bool is_reachable = member.view().is_reachable(node);
    if (const std::optional<int64_t> skew = member.skew_micros(node); skew && is_reachable)
      info.skew_seconds = static_cast<double>(*skew) / 1e6;
    info.voter = members[position].voter;
    if (node == self) {
      add_state(info, own);
    } else if (const PeerState* state = member.states().find(node)) {
      add_what_is_known(info, *state);
      info.stale = member.detector().health(node) != Health::kAlive;
      info.never_started = state->has_never_started() && member.detector().health(node) == Health::kDown;
      if (is_reachable) hint_holders.push_back(state);
    }
    if (!is_reachable) show_down(info);
    info.cut_off = member.view().is_cut_off(node);
    if (const std::optional<Duration> down = member.down_for(node))
      info.down_seconds = static_cast<double>(*down / std::chrono::milliseconds(1)) / 1e3;
  }
  for (const PeerState* holder : hint_holders) add_hint_waits(ring, *holder, status.members);
  status.sites = site_infos(
      life.ring(),
      {.self = self,
       .members = status.members,
       .round_trip = [&member](NodeId node) { return member.detector().measured_round_trip(node); },
       .keeps_hints = life.coordinator().keeps_hints()});
  return status;
}

RingInfo ring_info(const Ring& ring, bool owners) {
  const RingDescription& description = ring.description();
  RingInfo info;
  info.epoch = description.epoch;
  info.lineage = description.lineage;
  info.digest = ring.digest();
  info.replicas = total_replicas(description);
  info.partitions = description.partitions();
  info.placer = description.placer == PlacerKind::kHashed ? "hashed" : "balanced";
  for (size_t position = 0; position < description.members.size(); ++position) {
    info.members.push_back(member_info(ring, static_cast<uint16_t>(position)));
  }
  info.stage = plan_stage(description);
  info.steps = plan_steps(description);
  for (const Member& one : description.waiting) info.waiting.push_back(one.name);
  info.features.assign(description.features.begin(), description.features.end());
  for (const SiteTable& table : site_tables(description)) {
    RingSite& site = info.sites.emplace_back(RingSite{site_name(table, description.members), table.replicas});
    if (!owners) continue;
    for (const uint16_t owner : table.owners) site.owners.push_back(description.members[owner].name);
  }
  info.owners = info.sites.front().owners;
  return info;
}

RoutingTable routing_table(const Ring& ring, const StateGossip& states, SiteNumber site) {
  const RingDescription& all = ring.description();
  const RingDescription shown = uses_sites(all) ? one_site_of(all, site) : all;
  RoutingTable table;
  table.description = encode_ring_description(ring_for_clients(shown));
  table.site = shown.first_site;
  table.copies = static_cast<uint32_t>(ring.read_list(0).size());
  for (const BucketDescription& bucket : all.buckets) {
    if (bucket.separator) table.separators.emplace(bucket.name, *bucket.separator);
    if (bucket.is_local) table.local_buckets.push_back(bucket.name);
  }
  for (const Member& member : shown.members) {
    const PeerState* state = states.find(member.node);
    table.addresses.push_back(
        {member.node, state == nullptr ? std::string() : state->client_address, member.host});
  }
  // ring_outline() needs the ids of the other sites' members too.
  for (const Member& member : all.members) {
    if (shown.find_member(member.name) == nullptr) table.addresses.push_back({member.node, ""});
  }
  return table;
}

std::vector<PartitionSize> partition_sizes(const LeafTable& leaves) {
  std::vector<PartitionSize> sizes;
  for (Partition partition = 0; partition < leaves.partitions(); ++partition) {
    if (leaves.page(partition) == nullptr) continue;
    const Leaf total = leaves.partition_total(partition);
    if (total.keys > 0) sizes.push_back({partition, total.keys, total.bytes});
  }
  return sizes;
}

Survey survey_of(const Life& life, const ClusterMember& member, const ClientSurvey& request) {
  const RingDescription& ring = life.ring().description();
  Survey survey{.cluster_id = ring.cluster.value,
                .epoch = ring.epoch,
                .ring_is_changing = ring.change.has_value(),
                .owners = static_cast<uint32_t>(life.ring().read_list(0).size()),
                .partitions = life.ring().partitions(),
                .now_ms = life.moment().wall_now / 1000};
  const std::vector<BucketInfo> settings = bucket_infos(ring);
  for (size_t i = 0; i < settings.size(); ++i) {
    if (request.all_buckets || settings[i].name == request.bucket)
      survey.buckets.push_back({settings[i], ring.buckets[i].generation});
  }
  for (const Member& one : ring.members)
    survey.members.push_back(
        {one.name, member.view().is_reachable(one.node), life.hints().counted_for(one.node)});
  return survey;
}

std::vector<BucketInfo> bucket_infos(const RingDescription& ring) {
  std::vector<BucketInfo> infos;
  for (const BucketDescription& bucket : ring.buckets) {
    infos.push_back({.name = bucket.name,
                     .conflict = std::string(kConflictNames.at(static_cast<size_t>(bucket.conflict))),
                     .r = bucket.read_quorum,
                     .w = bucket.write_quorum,
                     .ttl_ms = bucket.ttl_ms,
                     .separator = separator_text(bucket.separator),
                     .scope = bucket.is_local ? Scope::kLocal : Scope::kGlobal,
                     .max_bytes = bucket.max_bytes});
    for (const IndexDescription& index : bucket.indexes)
      infos.back().indexes[index.name] = index.field_texts();
  }
  return infos;
}

}  // namespace ringkv
