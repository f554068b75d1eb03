#include "tools/simulation/history/ring_history.h"

#include <algorithm>
#include <span>

#include "tools/simulation/history/ordered_buckets.h"

namespace ringkv::simulation {
namespace {

using List = std::span<const uint16_t>;

std::vector<NodeId> sorted(const Ring& ring, List list) {
  std::vector<NodeId> nodes;
  for (const uint16_t position : list) nodes.push_back(ring.member(position).node);
  std::sort(nodes.begin(), nodes.end());
  return nodes;
}

RingHistory::Copies joint(RingHistory::Copies copies, List list) {
  const auto owners = static_cast<uint32_t>(list.size());
  return {copies.fewest == 0 ? owners : std::min(copies.fewest, owners), std::max(copies.most, owners)};
}

bool has_quorum(const Ring& ring, List list, const std::vector<std::string_view>& nodes) {
  const auto found = std::count_if(list.begin(), list.end(), [&](uint16_t position) {
    return std::find(nodes.begin(), nodes.end(), ring.member(position).name) != nodes.end();
  });
  return static_cast<uint32_t>(found) >= quorum_of(static_cast<uint32_t>(list.size()));
}

}  // namespace

std::span<const uint16_t> owners_in_site(const Ring& ring, std::span<const uint16_t> list,
                                         std::string_view site) {
  const auto is_in_site = [&](uint16_t position) { return ring.member(position).site == site; };
  const auto first = std::find_if(list.begin(), list.end(), is_in_site);
  return {first, std::find_if_not(first, list.end(), is_in_site)};
}

RingHistory::List RingHistory::in_scope(const Ring& ring, List list) const {
  const List in_site = site_.empty() ? List() : owners_in_site(ring, list, site_);
  return in_site.empty() ? list : in_site;
}

bool RingHistory::is_owner(const Ring& ring, std::string_view node, Partition partition) const {
  const auto has_node = [&](List list) {
    return std::any_of(list.begin(), list.end(),
                       [&](uint16_t position) { return ring.member(position).name == node; });
  };
  return has_node(present(ring, partition)) || has_node(next(ring, partition));
}

RingHistory::Copies RingHistory::with_lists(Copies copies, const Ring& ring, Partition partition) const {
  return joint(joint(copies, present(ring, partition)), next(ring, partition));
}

const RingHistory& RingHistory::in_site(const std::string& site) const {
  if (site.empty()) return *this;
  std::unique_ptr<RingHistory>& history = in_sites_[site];
  if (history != nullptr) return *history;
  history = std::make_unique<RingHistory>();
  history->site_ = site;
  history->rings_ = rings_;
  for (Seen& seen : history->rings_) seen.copies = history->with_lists({}, *seen.ring, 0);
  return *history;
}

bool RingHistory::has_served(std::string_view site, Step from) const {
  return std::all_of(in_force(from), rings_.end(), [&](const Seen& seen) {
    const Ring& ring = *seen.ring;
    return !owners_in_site(ring, ring.preference_list(0), site).empty() &&
           !owners_in_site(ring, ring.next_preference_list(0), site).empty();
  });
}

void RingHistory::note(const Ring& ring, Step step, Time now) {
  in_sites_.clear();
  keys_.clear();
  last_asked_ = nullptr;
  rings_.push_back({step, now, std::make_shared<const Ring>(ring.description()), with_lists({}, ring, 0)});
}

const Ring* RingHistory::find(uint64_t epoch) const {
  const auto seen =
      std::lower_bound(rings_.begin(), rings_.end(), epoch,
                       [](const Seen& one, uint64_t wanted) { return one.ring->epoch() < wanted; });
  return seen == rings_.end() || seen->ring->epoch() != epoch ? nullptr : seen->ring.get();
}

Step RingHistory::seen_at(uint64_t epoch) const {
  const auto later =
      std::upper_bound(rings_.begin(), rings_.end(), epoch,
                       [](uint64_t wanted, const Seen& one) { return wanted < one.ring->epoch(); });
  return later == rings_.begin() ? 0 : (later - 1)->step;
}

bool RingHistory::stayed_member(std::string_view node, Step from, Time until) const {
  return std::all_of(in_force(from), rings_.end(), [&](const Seen& seen) {
    return seen.at > until + kSeenLate || seen.ring->description().find_member(node) != nullptr;
  });
}

bool RingHistory::anybody_left() const {
  const auto loses_one = [](const Seen& before, const Seen& after) {
    const std::vector<Member>& members = before.ring->description().members;
    return std::any_of(members.begin(), members.end(), [&](const Member& member) {
      return after.ring->description().find_member(member.node) == nullptr;
    });
  };
  return std::adjacent_find(rings_.begin(), rings_.end(), loses_one) != rings_.end();
}

RingHistory::Key& RingHistory::key_of(std::string_view bucket, std::string_view key) const {
  if (last_asked_ != nullptr && last_asked_->first.second == key && last_asked_->first.first == bucket)
    return last_asked_->second;
  const auto [at, is_new] = keys_.try_emplace({std::string(bucket), std::string(key)});
  if (is_new) {
    at->second.digest = group_in_run(bucket, key);
    at->second.rests_until = rests_until(at->second.digest);
  }
  last_asked_ = &*at;
  return at->second;
}

// What ends at one ring ends there for all before it that had the same.
std::vector<size_t> RingHistory::rests_until(const GroupDigest& digest) const {
  std::vector<size_t> until(rings_.size());
  std::vector<NodeId> owners_after;
  bool rests_after = false;
  for (size_t i = rings_.size(); i-- > 0;) {
    const Ring& ring = *rings_[i].ring;
    const Partition partition = ring.partition(digest);
    std::vector<NodeId> owners = sorted(ring, present(ring, partition));
    const bool rests = sorted(ring, next(ring, partition)) == owners;
    if (!rests) {
      until[i] = i;
    } else {
      const bool same = i + 1 < rings_.size() && rests_after && owners == owners_after;
      until[i] = same ? until[i + 1] : i + 1;
    }
    owners_after = std::move(owners);
    rests_after = rests;
  }
  return until;
}

std::vector<size_t> RingHistory::owns_until(const GroupDigest& digest, std::string_view node) const {
  std::vector<size_t> until(rings_.size());
  for (size_t i = rings_.size(); i-- > 0;) {
    const Ring& ring = *rings_[i].ring;
    const bool owns = is_owner(ring, node, ring.partition(digest));
    until[i] = !owns ? i : (i + 1 < rings_.size() ? until[i + 1] : i + 1);
  }
  return until;
}

bool RingHistory::holds_from(const std::vector<size_t>& holds_until, Step from, Time until) const {
  const auto first = static_cast<size_t>(in_force(from) - rings_.begin());
  if (first == rings_.size()) return true;
  const size_t end = holds_until[first];
  return end == rings_.size() || rings_[end].at > until + kSeenLate;
}

RingHistory::Situation RingHistory::situation(Step first, Step last, Time until) const {
  const auto after = std::upper_bound(rings_.begin(), rings_.end(), until + kSeenLate,
                                      [](Time time, const Seen& seen) { return time < seen.at; });
  const auto seen_by = [this](Step step) {
    return static_cast<size_t>(
        std::upper_bound(rings_.begin(), rings_.end(), step,
                         [](Step wanted, const Seen& seen) { return wanted < seen.step; }) -
        rings_.begin());
  };
  return {seen_by(first), seen_by(last), static_cast<size_t>(after - rings_.begin())};
}

std::vector<RingHistory::Seen>::const_iterator RingHistory::in_force(Step step) const {
  const auto later = std::upper_bound(rings_.begin(), rings_.end(), step,
                                      [](Step wanted, const Seen& seen) { return wanted < seen.step; });
  return later == rings_.begin() ? later : later - 1;
}

bool RingHistory::stayed(std::string_view bucket, std::string_view key, std::string_view node, Step from,
                         Time until) const {
  Key& known = key_of(bucket, key);
  auto found = known.owns_until.find(node);
  if (found == known.owns_until.end())
    found = known.owns_until.emplace(node, owns_until(known.digest, node)).first;
  return holds_from(found->second, from, until);
}

bool RingHistory::quorum_of_each_list(std::string_view bucket, std::string_view key,
                                      const std::vector<std::string_view>& nodes, Step at) const {
  const auto first = in_force(at);
  const auto last = first + std::min<std::ptrdiff_t>(rings_.end() - first, 2);
  const GroupDigest& digest = key_of(bucket, key).digest;
  return std::all_of(first, last, [&](const Seen& seen) {
    const Ring& ring = *seen.ring;
    const Partition partition = ring.partition(digest);
    return has_quorum(ring, present(ring, partition), nodes) &&
           has_quorum(ring, next(ring, partition), nodes);
  });
}

bool RingHistory::owns_at_last(std::string_view bucket, std::string_view key, std::string_view node) const {
  if (rings_.empty()) return true;
  const Ring& ring = *rings_.back().ring;
  return is_owner(ring, node, ring.partition(key_of(bucket, key).digest));
}

bool RingHistory::quorum_without(std::string_view bucket, std::string_view key,
                                 const std::set<std::string>& nodes) const {
  if (rings_.empty()) return true;
  const Ring& ring = *rings_.back().ring;
  const Partition partition = ring.partition(key_of(bucket, key).digest);
  const auto is_left = [&](List list) {
    const auto left = std::count_if(list.begin(), list.end(), [&](uint16_t position) {
      return !nodes.contains(ring.member(position).name);
    });
    return static_cast<uint32_t>(left) >= quorum_of(static_cast<uint32_t>(list.size()));
  };
  return is_left(present(ring, partition)) && is_left(next(ring, partition));
}

bool RingHistory::rested(std::string_view bucket, std::string_view key, Step from, Time until) const {
  return holds_from(key_of(bucket, key).rests_until, from, until);
}

RingHistory::Copies RingHistory::copies(std::string_view bucket, std::string_view key, Step from,
                                        Step until) const {
  Copies copies;
  const GroupDigest& digest = key_of(bucket, key).digest;
  for (auto at = in_force(from); at != rings_.end(); ++at) {
    copies = with_lists(copies, *at->ring, at->ring->partition(digest));
    if (at->step > until) break;
  }
  return copies;
}

uint32_t RingHistory::most_copies_until(Step until) const {
  uint32_t most = 0;
  for (const Seen& seen : rings_) {
    most = std::max(most, seen.copies.most);
    if (seen.step > until) break;
  }
  return most;
}

}  // namespace ringkv::simulation
