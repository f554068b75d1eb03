#include "replication/protocol/ring_view.h"

#include <algorithm>

#include "base/plants.h"
#include "base/text.h"
#include "replication/protocol/quorum.h"
#include "replication/protocol/site_counts.h"

namespace ringkv {
namespace {

bool has_lost_members(const Ring& ring) {
  const std::vector<Member>& members = ring.description().members;
  return std::any_of(members.begin(), members.end(), [](const Member& member) { return member.lost; });
}

std::vector<Partition> partitions_held_by(NodeId node, const Ring& ring) {
  std::vector<Partition> held;
  for (Partition partition = 0; partition < ring.partitions(); ++partition) {
    if (ring.is_owner(node, partition)) held.push_back(partition);
  }
  return held;
}

}  // namespace

RingView::RingView(NodeId self, const Ring& ring, TokenFunction token)
    : self_(self),
      token_(token),
      ring_(&ring),
      has_lost_members_(has_lost_members(ring)),
      held_(partitions_held_by(self, ring)),
      hasher_(ring.description().secret) {
  learn_sites();
}

void RingView::set_ring(const Ring& ring) {
  ring_ = &ring;
  learn_sites();
  has_lost_members_ = has_lost_members(ring);
  held_ = partitions_held_by(self_, ring);
  hasher_ = RecordHasher(ring.description().secret);
}

void RingView::learn_sites() {
  sites_.clear();
  own_site_ = ring_->sites().front().number;
  const auto members = static_cast<uint16_t>(ring_->description().members.size());
  bool all_in_one = true;
  for (uint16_t position = 0; position < members; ++position)
    all_in_one = all_in_one && ring_->site_of(position) == own_site_;
  if (all_in_one) return;
  for (uint16_t position = 0; position < members; ++position)
    sites_.emplace(ring_->member(position).node, ring_->site_of(position));
  own_site_ = site_of(self_);
}

Place RingView::place(std::string_view bucket, std::string_view key, const KeyHashes* known) const {
  return place_of({ring_->partitions(), token_}, bucket, key, known);
}

std::vector<NodeId> WriteLists::all() const {
  std::vector<NodeId> nodes = present;
  for (const NodeId node : next) {
    if (std::find(present.begin(), present.end(), node) == present.end()) nodes.push_back(node);
  }
  return nodes;
}

std::vector<NodeId> RingView::nodes_of(std::span<const uint16_t> list, SiteNumber site) const {
  std::vector<NodeId> nodes;
  nodes.reserve(list.size());
  for (const uint16_t position : list) {
    if (site == kNoSite || ring_->site_of(position) == site) nodes.push_back(ring_->member(position).node);
  }
  return nodes;
}

std::vector<NodeId> RingView::owners_of(Partition partition, SiteNumber site) const {
  return nodes_of(ring_->read_list(partition), site);
}

template <class Counts>
std::optional<NodeId> RingView::first_owner_that(Counts counts, Partition partition, SiteNumber site,
                                                 std::span<const NodeId> declined) const {
  std::optional<NodeId> unfit;
  for (const uint16_t position : ring_->read_list(partition)) {
    if (site != kNoSite && ring_->site_of(position) != site) continue;
    const NodeId node = ring_->member(position).node;
    if (!counts(node) || std::find(declined.begin(), declined.end(), node) != declined.end()) continue;
    if (view_.is_fit(node)) return node;
    if (!unfit) unfit = node;
  }
  return unfit;
}

std::optional<NodeId> RingView::first_owner(Partition partition, SiteNumber site,
                                            std::span<const NodeId> declined) const {
  return first_owner_that([this](NodeId node) { return is_reachable(node); }, partition, site, declined);
}

std::optional<RingView::Route> RingView::route_to_first_owner(Partition partition, SiteNumber site,
                                                              std::span<const NodeId> declined) const {
  const auto can_relay = [this](NodeId node) { return node != self_ && answers(node); };
  std::optional<NodeId> relay;
  if (!view_.indirect.empty()) relay = first_owner_that(can_relay, partition, site, {});
  if (planted(Plant::kNoRelay)) relay.reset();
  const auto is_within_reach = [&](NodeId node) {
    return is_reachable(node) || (relay && view_.is_indirect(node) && !is_passed_over(node));
  };
  const std::optional<NodeId> first = first_owner_that(is_within_reach, partition, site, declined);
  if (!first) return std::nullopt;
  return Route{*first, is_reachable(*first) ? NodeId() : *relay};
}

Status RingView::check_fit_to_stamp(Partition partition, SiteNumber site) const {
  if (view_.is_fit(self_)) return {};
  const std::optional<NodeId> first = first_owner(partition, site);
  if (first && !view_.is_fit(*first)) return {};
  return ringkv::unavailable(cat(name_of(self_), " is stopping, or its disk is full or has stalled"))
      .with_reason(StatusReason::kCannotPropose);
}

// Where only the order differs nothing moves.
WriteLists RingView::write_lists(Partition partition, SiteNumber site) const {
  WriteLists lists{nodes_of(ring_->preference_list(partition), site), {}};
  if (!ring_->description().change) return lists;
  std::vector<NodeId> next = nodes_of(ring_->next_preference_list(partition), site);
  if (!std::is_permutation(lists.present.begin(), lists.present.end(), next.begin(), next.end()))
    lists.next = std::move(next);
  return lists;
}

std::vector<NodeId> RingView::holders_of(Partition partition) const { return write_lists(partition).all(); }

// Compares positions, so that the walk doesn't touch the description of each owner.
std::vector<Partition> RingView::shared_with(NodeId other) const {
  std::vector<Partition> shared;
  const Member* const member = ring_->description().find_member(other);
  if (member == nullptr) return shared;
  const auto position = static_cast<uint16_t>(member - ring_->description().members.data());
  const auto is_on = [position](std::span<const uint16_t> list) {
    return std::find(list.begin(), list.end(), position) != list.end();
  };
  for (const Partition partition : held_) {
    if (is_on(ring_->preference_list(partition)) || is_on(ring_->next_preference_list(partition)))
      shared.push_back(partition);
  }
  return shared;
}

std::vector<NodeId> RingView::stand_ins(Partition partition, SiteNumber site) const {
  const RingDescription& ring = ring_->description();
  std::vector<NodeId> found;
  const auto is_wanted = [site](SiteNumber number) {
    if (planted(Plant::kFarFallback)) return true;
    return number == site;
  };
  if (is_wanted(ring.first_site)) add_stand_ins(ring.owners, partition, found);
  for (const SiteTable& table : ring.other_sites) {
    if (is_wanted(table.number)) add_stand_ins(table.owners, partition, found);
  }
  return found;
}

// The walk ends with the last node met, soon where partitions are mixed well.
void RingView::add_stand_ins(const OwnerTable& table, Partition partition, std::vector<NodeId>& found) const {
  const SiteNumber site = ring_->site_of(table.front());
  const auto members = static_cast<uint16_t>(ring_->description().members.size());
  std::vector<bool> wanted(members);
  for (uint16_t position = 0; position < members; ++position)
    wanted[position] = ring_->site_of(position) == site && ring_->share(position) > 0;
  for (const auto& list : {ring_->preference_list(partition), ring_->next_preference_list(partition)}) {
    for (const uint16_t owner : list) wanted[owner] = false;
  }
  auto missing = std::count(wanted.begin(), wanted.end(), true);
  for (size_t step = 0; step < table.size() && missing > 0; ++step) {
    const uint16_t owner = table[(partition + step) % table.size()];
    if (!wanted[owner]) continue;
    wanted[owner] = false;
    --missing;
    found.push_back(ring_->member(owner).node);
  }
}

Duration RingView::longest_round_trip(std::span<const NodeId> nodes) const {
  Duration longest{};
  for (const NodeId node : nodes) {
    if (round_trip(node) > longest && is_reachable(node)) longest = round_trip(node);
  }
  return longest;
}

std::string RingView::name_of(NodeId node) const {
  const Member* member = ring_->description().find_member(node);
  return member == nullptr ? hex(node.value) : member->name;
}

std::string RingView::names_of(std::span<const NodeId> nodes) const {
  std::vector<std::string> names;
  for (const NodeId node : nodes) names.push_back(name_of(node));
  return names.empty() ? "" : short_list(names, " and ");
}

Status RingView::unreachable(NodeId node) const {
  return ringkv::unavailable(
      cat(name_of(node), is_passed_over(node) ? " has a stalled disk" : " can't be reached"));
}

uint32_t RingView::holders_for_confirmation(uint32_t owners) const {
  uint32_t read_quorum = majority_of(owners);
  for (const BucketDescription& bucket : ring_->description().buckets) {
    if (bucket.read_quorum != 0 && !bucket.is_local) read_quorum = std::min(read_quorum, bucket.read_quorum);
  }
  return owners - read_quorum + 1;
}

uint32_t RingView::holders_to_hear(uint32_t owners) const {
  uint32_t write_quorum = majority_of(owners);
  uint32_t read_quorum = majority_of(owners);
  for (const BucketDescription& bucket : ring_->description().buckets) {
    if (bucket.is_local) continue;
    if (bucket.write_quorum != 0) write_quorum = std::min(write_quorum, bucket.write_quorum);
    if (bucket.read_quorum != 0) read_quorum = std::max(read_quorum, std::min(bucket.read_quorum, owners));
  }
  return std::max(owners - write_quorum + 1, read_quorum);
}

uint32_t RingView::holders_for_confirmation(const std::vector<NodeId>& owners) const {
  return std::min(holders_for_confirmation(static_cast<uint32_t>(owners.size())), surviving(owners));
}

uint32_t RingView::holders_to_hear(const std::vector<NodeId>& owners) const {
  return std::min(holders_to_hear(static_cast<uint32_t>(owners.size())), surviving(owners));
}

uint32_t RingView::surviving(const std::vector<NodeId>& owners) const {
  if (!has_lost_members_) return static_cast<uint32_t>(owners.size());
  return static_cast<uint32_t>(std::count_if(owners.begin(), owners.end(), [this](NodeId owner) {
    const Member* member = ring_->description().find_member(owner);
    return member == nullptr || !member->lost;
  }));
}

uint32_t RingView::partitions_short_of_owners() const {
  const auto reachable = [this](const std::vector<NodeId>& nodes) {
    return std::count_if(nodes.begin(), nodes.end(), [this](NodeId node) { return is_reachable(node); });
  };
  const auto sites_suffice = [this](std::span<const uint16_t> list, LocalQuorums quorums) {
    if (planted(Plant::kAutoRemoveSite)) return true;
    return each_site_has_its_count(*ring_, list, quorums, [this](NodeId node) { return is_reachable(node); });
  };
  uint32_t count = 0;
  for (Partition partition = 0; partition < ring_->partitions(); ++partition) {
    const std::vector<NodeId> owners = owners_of(partition);
    const WriteLists lists = write_lists(partition);
    const bool can_end =
        lists.next.empty() || (reachable(lists.present) >= holders_for_confirmation(lists.present) &&
                               sites_suffice(ring_->preference_list(partition), LocalQuorums::kReads));
    const bool can_move = reachable(owners) >= holders_to_hear(owners) &&
                          sites_suffice(ring_->read_list(partition), LocalQuorums::kWrites);
    if (!can_move || !can_end) ++count;
  }
  return count;
}

}  // namespace ringkv
