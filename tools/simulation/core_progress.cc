#include "tools/simulation/core_progress.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "replication/topology/ring_driver.h"
#include "tools/simulation/checkers/checkers.h"
#include "tools/simulation/checkers/copies_checker.h"

namespace ringkv::simulation {
namespace {

using std::chrono::seconds;

// Longer than any deadline.
constexpr Duration kSettleMin = seconds(6);
// Two that are given up one after the other, and as long for all else.
constexpr Duration kSettlesWithin = 2 * RingDriver::kGivenUpAfter + std::chrono::minutes(5);
constexpr Duration kLookAtCore = seconds(1);
constexpr Duration kLastReads = seconds(6);
// Of a connection that nothing comes through any more, by its ends.
constexpr Duration kSilenceFound = seconds(20);
constexpr int kTurnsMax = 3;

// The node that it is for; and where that isn't an owner any more, all owners: one outside, if there is
// one.
NodeId whom_awaits(const KeptHint& hint, const Ring& ring, const Machines& core) {
  const Partition partition = partition_of(hint.token, ring.partitions());
  if (ring.is_owner(hint.intended, partition)) return hint.intended;
  NodeId awaited = hint.intended;
  for (const auto& list : {ring.preference_list(partition), ring.next_preference_list(partition)}) {
    for (const uint16_t position : list) {
      const NodeId owner = ring.member(position).node;
      const bool is_of_core = std::any_of(
          core.begin(), core.end(), [owner](const SimulatedNode* node) { return node->node() == owner; });
      if (!is_of_core) return owner;
      awaited = owner;
    }
  }
  return awaited;
}

}  // namespace

void CoreProgress::demand() {
  const Machines core = ring_.nemesis().chosen_core();
  ring_.end_random_faults();
  if (core.empty()) {
    ring_.sightings().saw(sighting::kNoCore);
    ring_.nemesis().make_peace();
    ring_.pass(kSettleMin);
  } else {
    const Ring* held = ring_.newest_ring();
    if (held != nullptr && held->description().change) ring_.sightings().saw(sighting::kCoreInChange);
    ring_.nemesis().make_peace_in(core);
    demand_of(core);
  }
  ring_.end_waits();
  if (!ring_.violation()) ring_.note(check_history(ring_.history(), ring_.facts()));
}

void CoreProgress::demand_of(const Machines& core) {
  settle_in(core);
  const std::vector<uint32_t> asked = numbers_of(core);
  // Before it is overwritten.
  if (!ring_.violation()) ring_.workload().read_through(asked);
  ring_.pass(kLookAtCore);
  // A connection that was silenced is known to be dead only once it has been used.
  if (!ring_.violation()) ring_.workload().write_everything(asked);
  if (!ring_.violation()) ring_.workload().read_through(asked);
  ring_.pass(kSilenceFound);
  // Answers are judged by the ring at the end: those under an earlier one are asked for again (seed 5604).
  for (int turn = 1; !ring_.violation(); ++turn) {
    if (ask_and_judge(core, turn == kTurnsMax)) return;
  }
}

bool CoreProgress::ask_and_judge(const Machines& core, bool is_last) {
  const std::vector<uint32_t> asked = numbers_of(core);
  const auto epoch_of = [](const std::vector<CoreMember>& members) {
    return members.empty() || !members.front().serves ? 0 : members.front().ring->epoch();
  };
  std::vector<CoreMember> members = members_of(core);
  const uint64_t epoch = epoch_of(members);
  std::map<NodeId, std::set<Partition>> lacking_then;
  for (CoreMember& member : members) lacking_then[member.node] = std::move(member.incomplete);
  const size_t first = ring_.history().operations().size();
  ring_.workload().write_everything(asked);
  ring_.pass(kLastReads);
  if (!ring_.violation()) ring_.workload().read_through(asked);
  ring_.pass(kLastReads);
  // The last reads may have come upon a file that was damaged long ago.
  if (!ring_.violation()) settle_in(core);
  members = members_of(core);
  if (ring_.violation() || (epoch_of(members) != epoch && !is_last)) return false;
  // What has become whole only since, by an outsider that woke up, wasn't owed when it was asked for.
  for (CoreMember& member : members) member.incomplete.merge(lacking_then[member.node]);
  ring_.note(check_core(ring_.history(), first, members));
  for (const auto& [bucket, key] : ring_.workload().keys()) {
    const bool served = is_served_by(members, bucket, key);
    ring_.sightings().saw(served ? sighting::kCoreServesKey : sighting::kCoreLacksKey);
  }
  // The nodes may replace their rings while time passes, so all keys are chosen before that.
  ring_.demand_registers(
      [&](const std::string& bucket, const std::string& key) { return is_served_by(members, bucket, key); },
      asked);
  return true;
}

// A change that waits for somebody outside is taken back after ten minutes, and a leaver given up then.
void CoreProgress::settle_in(const Machines& core) {
  ring_.pass(kSettleMin);
  const Time began = ring_.now();
  std::optional<Violation> lacking = what_core_lacks(members_of(core));
  while (lacking && ring_.now() < began + kSettlesWithin && !ring_.violation()) {
    ring_.drop_draft();
    ring_.pass(kLookAtCore);
    lacking = what_core_lacks(members_of(core));
  }
  if (!ring_.violation()) ring_.note(std::move(lacking));
  if (ring_.now() > began + RingDriver::kGivenUpAfter) ring_.sightings().saw(sighting::kCoreWaitedLong);
}

std::vector<uint32_t> CoreProgress::numbers_of(const Machines& core) const {
  std::vector<uint32_t> numbers;
  for (uint32_t node = 0; node < ring_.nodes().size(); ++node) {
    const bool is_of_core = std::find(core.begin(), core.end(), ring_.nodes()[node].get()) != core.end();
    if (is_of_core && ring_.is_there(*ring_.nodes()[node])) numbers.push_back(node);
  }
  return numbers;
}

std::vector<CoreMember> CoreProgress::members_of(const Machines& core) const {
  std::vector<CoreMember> members;
  for (const SimulatedNode* node : core) {
    if (!ring_.is_there(*node)) continue;  // it has left
    CoreMember& member = members.emplace_back();
    member.name = node->name();
    member.node = node->node();
    member.serves = node->serving() && ring_.workload().ready();
    if (!member.serves) continue;
    const Life& life = *node->life();
    member.ring = &life.ring();
    for (const Partition partition : life.wholeness().incomplete_partitions())
      member.incomplete.insert(partition);
    member.former = life.convergence().former().held();
    for (const KeptHint& hint : kept_hints(node->disk()))
      ++member.hints[whom_awaits(hint, life.ring(), core)];
    for (const Member& other : life.ring().description().members) {
      if (node->can_reach(other.node)) member.reached.insert(other.node);
    }
    member.state = node->member_state();
  }
  return members;
}

}  // namespace ringkv::simulation
