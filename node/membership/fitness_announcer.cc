#include "node/membership/fitness_announcer.h"

#include <utility>

#include "base/plants.h"
#include "gossip/fitness.h"

namespace ringkv {

Fitness FitnessAnnouncer::present() const {
  if (is_stopping_) return Fitness::kStopping;
  if (greetings_.is_starting()) return Fitness::kStarting;
  if (planted(Plant::kIgnoreStalledDisk)) return Fitness::kFit;
  return data_plane_.disk_fitness();
}

bool FitnessAnnouncer::has_news(const PeerState& announced) const {
  return announced.fitness != present() || announced.backlog_percent != data_plane_.own_backlog();
}

// Gossip would take seconds, so a change is sent straight to the members that it concerns.
bool FitnessAnnouncer::announce(StateGossip& states, const std::vector<NodeId>& others,
                                const ClusterView& view) {
  const Fitness fitness = present();
  const Fitness before = states.own().fitness;
  std::vector<Boot> released =
      released_boots(states, view, [this](NodeId node) { return data_plane_.has_forwarded_to(node); });
  if (!has_news(states.own()) && released == states.own().released_boots) return false;
  const uint32_t backlog = data_plane_.own_backlog();
  const bool falls_behind = backlog > states.own().backlog_percent && !planted(Plant::kAnnounceBacklogLate);
  PeerState own = states.own();
  own.fitness = fitness;
  own.released_boots = std::move(released);
  own.synced_batch = data_plane_.summary().synced_batch;
  own.backlog_percent = backlog;
  states.set_own(std::move(own));
  for (const NodeId node : others) {
    if (view.is_reachable(node) && (fitness != before || falls_behind || !view.is_fit(node)))
      traffic_.send(node, StateDeltas{{states.own()}, {}});
  }
  log_change(before, states.own());
  return true;
}

void FitnessAnnouncer::log_change(Fitness before, const PeerState& now) {
  if (has_stalled_disk(before) && now.fitness == Fitness::kFit)
    log_.info("storage", "this node's disk has recovered");
  const bool was_only_busy = std::exchange(is_only_busy_, is_only_busy(now.fitness, now.backlog_percent));
  if (!has_stalled_disk(now.fitness) || now.fitness == before) return;
  if (has_stalled_disk(before) && !was_only_busy) return;
  log_.warning("storage", is_only_busy_
                              ? "this node's compaction is far behind, so other owners do its work where "
                                "they can; give its volume more throughput, and check that it works"
                              : "this node's disk hangs or is very slow, so other owners do its work where "
                                "they can; check the disk");
}

}  // namespace ringkv
