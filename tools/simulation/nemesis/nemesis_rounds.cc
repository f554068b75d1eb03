// What strikes nodes in the middle of a round of a consistent key. A round lasts a few milliseconds, so
// random faults would seldom leave a version on too few owners, or make two owners compete.
#include <iterator>

#include "tools/simulation/nemesis/nemesis.h"

namespace ringkv::simulation {
namespace {

constexpr FrameType kFramesOfRounds[] = {FrameType::kRegisterPrepare, FrameType::kRegisterPromise,
                                         FrameType::kRegisterAccept, FrameType::kRegisterAccept,
                                         FrameType::kRegisterVote};
constexpr int kRoundsHitPerAim = 4;
constexpr Duration kRoundCutMax = std::chrono::seconds(5);
constexpr Duration kRoundHitWithin = std::chrono::milliseconds(2);

}  // namespace

void Nemesis::aim_at_rounds() {
  setting_.strikes.add("aim:round", world_.faults.aimed / kRoundsHitPerAim, [this] {
    aimed_frame_ = kFramesOfRounds[world_.random.below(std::size(kFramesOfRounds))];
  });
}

void Nemesis::on_sending(const std::string& machine, FrameType type) {
  if (type != aimed_frame_ || peace_) return;
  aimed_frame_.reset();
  world_.sightings.saw(sighting::kHitInRound);
  world_.trace.add(world_.events.now(), machine, "is hit in a round");
  for (SimulatedNode* node : setting_.nodes) {
    if (node->name() == machine) hit_in_round(*node);
  }
}

// A cut holds up the frame that is leaving. Clients still reach the node, so it goes on proposing.
void Nemesis::hit_in_round(SimulatedNode& node) {
  if (!world_.random.one_in(3)) {
    std::vector<Way> ways;
    for (const SimulatedNode* other : setting_.nodes) {
      if (other == &node || world_.random.one_in(3)) continue;
      ways.push_back({node.name(), other->name()});
      ways.push_back({other->name(), node.name()});
    }
    return cut(ways, between(kCutMin, kRoundCutMax));
  }
  // The node is in the middle of its turn, so it can't be ended right now.
  world_.events.after(world_.up_to(kRoundHitWithin), [this, &node] {
    if (peace_) return;
    if (world_.faults.wipe > Duration::zero() && world_.random.one_in(4)) return wipe(node);
    world_.random.one_in(2) ? kill(node) : cut_power(node);
  });
}

}  // namespace ringkv::simulation
