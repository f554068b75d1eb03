#include "tools/simulation/planned_events.h"

#include <algorithm>
#include <chrono>

#include "base/requests/admin_requests.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kRestBetweenEvents = std::chrono::milliseconds(200);  // and up to as much again
constexpr Duration kAskToLeaveAgain = std::chrono::milliseconds(500);
// A leave and a join take as long as about ten restarts.
constexpr uint64_t kLeaveOneIn = 6;

}  // namespace

bool is_cluster_at_rest(const SimulatedRing& ring) {
  const auto is_ready = [&ring](const auto& node) {
    if (!node->serving() || node->life()->wholeness().incomplete() > 0) return false;
    const RingDescription& description = node->life()->ring().description();
    const auto is_reached = [&](const auto& other) {
      const Member* member = description.find_member(other->node());
      return member != nullptr && member->status == MemberStatus::kNormal && node->can_reach(other->node());
    };
    return !description.change && !description.plan && std::ranges::all_of(ring.nodes(), is_reached);
  };
  return ring.workload().ready() && std::ranges::all_of(ring.nodes(), is_ready);
}

PlannedEvents::PlannedEvents(SimulatedRing& ring, uint64_t seed)
    : ring_(ring), random_(hash_bytes(seed, "planned events")) {}

void PlannedEvents::advance(bool may_begin) {
  RaceLoad& load = *ring_.race_load();
  SimulatedNode& node = *ring_.nodes()[node_];
  switch (step_) {
    case Step::kResting:
      if (!may_begin || ring_.now() < next_step_at_) return;
      if (!can_be_spared(node)) return plan_next_event();
      load.withdraw(node_);
      step_ = Step::kDraining;
      return;
    case Step::kDraining:
      if (!load.has_drained()) return;
      step_ = may_leave() && random_.one_in(kLeaveOneIn) ? Step::kLeaving : Step::kStopping;
      if (step_ == Step::kStopping) node.stop();
      return;
    case Step::kStopping:
      if (node.running() && !node.serving()) return;
      if (!node.running()) node.start();
      step_ = Step::kReturning;
      return;
    case Step::kLeaving:
      return leave(node);
    case Step::kReturning:
      if (!is_cluster_at_rest(ring_)) return;
      load.restore_node();
      step_ = Step::kResting;
      return plan_next_event();
  }
}

// The keys that are in use at the event should be the node's.
void PlannedEvents::plan_next_event() {
  node_ = random_.below(ring_.nodes().size());
  ring_.race_load()->aim_at(node_);
  next_step_at_ = ring_.now() + kRestBetweenEvents + Duration(random_.below(kRestBetweenEvents.count()));
}

// The racing calls are local, so the node's site must keep a majority of its copies.
bool PlannedEvents::can_be_spared(const SimulatedNode& node) const {
  const RingView& view = node.life()->ring_view();
  return view.owners_of(0, view.own_site()).size() >= 3;
}

// A site's share of the copies changes only by a plan.
bool PlannedEvents::may_leave() const {
  return ring_.sites() == nullptr && ring_.nodes().size() > ring_.newest_ring()->read_list(0).size();
}

void PlannedEvents::leave(SimulatedNode& node) {
  if (node.has_left() && !node.running()) {
    ring_.nemesis().join_anew(node, /*waits_for_plan=*/false);
    step_ = Step::kReturning;
  } else if (node.serving() && ring_.now() >= next_step_at_) {
    node.ask(ClientLeave(), "leaves");
    next_step_at_ = ring_.now() + kAskToLeaveAgain;
  }
}

}  // namespace ringkv::simulation
