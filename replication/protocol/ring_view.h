// The ring, and who of its members can be reached now: what every request asks before it goes anywhere.
// The ring says who owns what; reachability only routes.
//
// Loop thread. The ring is borrowed and must outlive its use: until the next set_ring.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/ring/cluster_view.h"
#include "replication/ring/ring.h"
#include "ringkv/status.h"
#include "storage/place.h"
#include "storage/record/record_hash.h"

namespace ringkv {

// The owners that a put must reach W of: those of the present table and, while the ring changes, W of those
// of the next one too. A node may be on both lists.
struct WriteLists {
  std::vector<NodeId> present;
  std::vector<NodeId> next;  // empty: the partition doesn't move

  std::vector<NodeId> all() const;  // each once
};

class RingView {
 public:
  RingView(NodeId self, const Ring& ring, TokenFunction token);

  void set_ring(const Ring& ring);
  void set_view(ClusterView view) { view_ = std::move(view); }

  const Ring& ring() const { return *ring_; }
  const ClusterView& cluster_view() const { return view_; }
  NodeId self() const { return self_; }
  const RecordHasher& hasher() const { return hasher_; }

  // `bucket` must be a stored name.
  Place place(std::string_view bucket, std::string_view key, const KeyHashes* known = nullptr) const;
  // Returns the owners that gets ask and that stamp puts, in preference order. With a site, it returns only
  // that site's.
  std::vector<NodeId> owners_of(Partition partition, SiteNumber site = kNoSite) const;
  // Returns the owners that puts must reach, or those of one site.
  WriteLists write_lists(Partition partition, SiteNumber site = kNoSite) const;
  // All that hold copies: of both lists while the ring changes.
  std::vector<NodeId> holders_of(Partition partition) const;
  // The partitions of which both this node and the other hold copies, in order.
  std::vector<Partition> shared_with(NodeId other) const;
  // Returns the nodes that stand in for this site's owners. They are the site's nodes outside the lists, in
  // the order in which a walk clockwise meets them.
  std::vector<NodeId> stand_ins(Partition partition, SiteNumber site) const;

  SiteNumber own_site() const { return own_site_; }
  // Returns kNoSite for a member whose site has left. If there is only one site, every node counts as in it.
  SiteNumber site_of(NodeId node) const {
    if (sites_.empty()) return own_site_;
    const auto found = sites_.find(node);
    return found == sites_.end() ? kNoSite : found->second;
  }
  // Orders nodes by their distance from this one. The own site comes first, whatever the round trips are.
  std::pair<bool, Duration> distance(NodeId node) const { return {!is_in_own_site(node), round_trip(node)}; }
  bool is_in_own_site(NodeId node) const { return site_of(node) == own_site_; }

  // Returns whether requests can count on the node's copies. That may be false for this node too.
  bool is_reachable(NodeId node) const { return answers(node) && !is_passed_over(node); }
  bool answers(NodeId node) const { return node == self_ || view_.is_reachable(node); }
  bool is_passed_over(NodeId node) const { return view_.passed_over == node; }
  // Returns the owner that should stamp the partition's updates. That is the first reachable one that has not
  // declined, and fit owners come before the others.
  std::optional<NodeId> first_owner(Partition partition, SiteNumber site,
                                    std::span<const NodeId> declined = {}) const;
  struct Route {
    NodeId owner;
    NodeId relay = {};  // This other owner passes the write on. It is zero if the way is direct.
  };
  // Like first_owner(), but it also counts the owners that run behind a cut link. Both ends of that link
  // would otherwise act as the first owner.
  std::optional<Route> route_to_first_owner(Partition partition, SiteNumber site,
                                            std::span<const NodeId> declined) const;
  // Returns an error with the reason kCannotPropose if this node should leave the writes to a fitter owner.
  Status check_fit_to_stamp(Partition partition, SiteNumber site = kNoSite) const;
  bool is_silent(NodeId node) const { return view_.is_silent(node); }
  bool seems_ended(Boot boot) const { return view_.seems_ended(boot); }
  const std::vector<NodeId>& cut_off() const { return view_.cut_off; }
  // Returns zero for this node, for a near one, and for one that has not been measured yet.
  Duration round_trip(NodeId node) const { return view_.round_trip(node); }
  bool is_far(NodeId node) const { return round_trip(node) > Duration::zero(); }
  // The longest round trip to any of these nodes that can be reached.
  Duration longest_round_trip(std::span<const NodeId> nodes) const;
  std::string name_of(NodeId node) const;
  std::string names_of(std::span<const NodeId> nodes) const;  // "n1, n2 and n3"
  Status unreachable(NodeId node) const;

  // How many owners a read with the default r of any bucket is sure to meet one of: N - r + 1, where r is the
  // smallest default of a global bucket. Ring changes use this count. A get is confirmed by fewer
  // (replication/coordinator/reads/gets.cc).
  uint32_t holders_for_confirmation(uint32_t owners) const;
  // From how many whole owners one must have heard so as to have all that was acknowledged, and all that was
  // confirmed to a get: max(N - w + 1, r), with the smallest w and the largest r that any global bucket has
  // by default. See site_counts.h for local writes.
  uint32_t holders_to_hear(uint32_t owners) const;
  // The same two of such a list, as far as it has owners that haven't been declared lost: the others will
  // never say anything.
  uint32_t holders_for_confirmation(const std::vector<NodeId>& owners) const;
  uint32_t holders_to_hear(const std::vector<NodeId>& owners) const;
  uint32_t surviving(const std::vector<NodeId>& owners) const;
  // Of how many too few owners can be reached to move their copies, or to end a move: a change waits for the
  // others until they are back, or declared lost.
  uint32_t partitions_short_of_owners() const;

 private:
  template <class Counts>
  std::optional<NodeId> first_owner_that(Counts counts, Partition partition, SiteNumber site,
                                         std::span<const NodeId> declined) const;
  std::vector<NodeId> nodes_of(std::span<const uint16_t> list, SiteNumber site) const;
  void learn_sites();
  void add_stand_ins(const OwnerTable& table, Partition partition, std::vector<NodeId>& found) const;

  const NodeId self_;
  const TokenFunction token_;
  const Ring* ring_;
  std::unordered_map<NodeId, SiteNumber> sites_;  // It is empty if all members are in one site.
  SiteNumber own_site_ = kNoSite;
  bool has_lost_members_ = false;
  std::vector<Partition> held_;  // of which this node holds copies, in order
  RecordHasher hasher_;
  ClusterView view_;
};

}  // namespace ringkv
