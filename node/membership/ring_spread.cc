#include "node/membership/ring_spread.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace ringkv {
namespace {

constexpr Duration kAskForRingAgain = std::chrono::milliseconds(50);

}  // namespace

bool RingSpread::Wait::has_majority() const {
  const auto holds = [this](const Electorate::Seat& seat) { return holders.contains(seat.node); };
  return static_cast<size_t>(std::count_if(ring.seats.begin(), ring.seats.end(), holds)) >= ring.majority();
}

// The patience ends well before the deadline, so that the caller is still there to hear of the success.
void RingSpread::add(const Electorate& ring, Time now, Time deadline, Done done) {
  const Duration patience = std::min<Duration>(kPatience, (deadline - now) / 2);
  waits_.push_back({ring, now + patience, deadline, std::move(done)});
}

// A node's ring only moves forward, so an answer to any earlier question counts too.
void RingSpread::on(NodeId from, const EpochHeld& answer) {
  for (Wait& wait : waits_) {
    if (std::tie(answer.lineage, answer.epoch) >= std::tie(wait.ring.lineage, wait.ring.epoch))
      wait.holders.insert(from);
  }
}

void RingSpread::advance(const std::vector<NodeId>& reachable, Time now, GossipOutbox& outbox) {
  std::vector<Wait> ended;
  for (Wait& wait : std::exchange(waits_, {})) {
    std::vector<NodeId> awaited = reachable;
    std::erase_if(awaited, [&](NodeId node) { return wait.holders.contains(node); });
    const bool has_spread = wait.has_majority() && (awaited.empty() || now >= wait.patient_until);
    if (has_spread || now >= wait.deadline) {
      ended.push_back(std::move(wait));
      continue;
    }
    if (now >= wait.ask_again_at) {
      wait.ask_again_at = now + kAskForRingAgain;
      for (const NodeId node : awaited) outbox.send(node, EpochAsked{});
    }
    waits_.push_back(std::move(wait));
  }
  for (const Wait& wait : ended) {
    wait.done(wait.has_majority()
                  ? Status()
                  : unknown_outcome("the change was made, but a majority of the voters has not confirmed it "
                                    "in time, so some members may not know of it yet; see `kvctl status`"));
  }
}

void RingSpread::fail_all(const Status& why) {
  for (const Wait& wait : std::exchange(waits_, {})) wait.done(why);
}

}  // namespace ringkv
