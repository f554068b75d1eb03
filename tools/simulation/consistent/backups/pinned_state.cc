#include "tools/simulation/consistent/backups/pinned_state.h"

#include <map>
#include <optional>

namespace ringkv::simulation {
namespace {

using PinnedDigests = std::map<NodeId, std::map<Partition, Hash128>>;

bool do_owners_agree(const Ring& ring, Partition partition, PinnedDigests& pins) {
  std::optional<Hash128> agreed;
  for (const uint16_t owner : ring.read_list(partition)) {
    const std::map<Partition, Hash128>& digests = pins[ring.member(owner).node];
    const auto digest = digests.find(partition);
    if (digest == digests.end() || (agreed && *agreed != digest->second)) return false;
    agreed = digest->second;
  }
  return true;
}

std::vector<const PinnedReplica*> pins_of(const std::vector<std::unique_ptr<SimulatedNode>>& nodes,
                                          const CutReport& cut) {
  std::vector<const PinnedReplica*> pins;
  for (const auto& node : nodes) {
    const Life* life = node->life();
    const Member* keeper = life == nullptr ? nullptr : life->ring().description().find_member(cut.keeper);
    const PinnedReplica* pin = keeper == nullptr ? nullptr : life->pins().opened(keeper->node, cut.id);
    if (pin != nullptr && pin->ring.epoch() == cut.survey.epoch) pins.push_back(pin);
  }
  return pins;
}

}  // namespace

PinnedState pinned_state(const std::vector<std::unique_ptr<SimulatedNode>>& nodes, const CutReport& cut) {
  const std::vector<const PinnedReplica*> pins = pins_of(nodes, cut);
  PinnedState state;
  PinnedDigests digests;
  for (const PinnedReplica* pin : pins) {
    const NodeId node = pin->store.actor().node;
    const std::string& name = pin->ring.description().find_member(node)->name;
    const auto has_answered = [&name](const SurveyedMember& one) { return one.up && one.name == name; };
    if (std::none_of(cut.survey.members.begin(), cut.survey.members.end(), has_answered)) continue;
    digests[node] = pin->digests();
    state.has_intent = state.has_intent || holds_intent(pin->engine);
  }
  if (pins.empty() || cut.survey.ring_is_changing) return state;
  const Ring& ring = pins.front()->ring;
  for (Partition partition = 0; partition < ring.partitions(); ++partition) {
    if (do_owners_agree(ring, partition, digests)) state.agreed.insert(partition);
  }
  return state;
}

}  // namespace ringkv::simulation
