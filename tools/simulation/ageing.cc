#include "tools/simulation/ageing.h"

#include <algorithm>
#include <chrono>
#include <limits>

#include "base/text.h"

namespace ringkv::simulation {
namespace {

constexpr uint64_t kStormRestartsMin = 3;
constexpr uint64_t kStormRestartsMore = 10;
constexpr uint64_t kRestartPauseMicrosMax = 2'500'000;
constexpr uint64_t kStormDelayMicrosMax = 1'000'000;
constexpr Duration kCalmMax = std::chrono::seconds(80);
constexpr Duration kAgeingStep = std::chrono::milliseconds(100);
constexpr Duration kShortFloorsWithin = std::chrono::minutes(3);

}  // namespace

Ageing::Ageing(SimulatedRing& ring, uint64_t seed) : ring_(ring), random_(hash_bytes(seed, "ageing")) {}

void Ageing::run(Duration duration) {
  const Time end = ring_.now() + duration;
  while (ring_.now() < end && !ring_.violation()) {
    storm();
    calm(end);
  }
}

void Ageing::storm() {
  ring_.strikes().set_paused(false);
  for (uint64_t left = kStormRestartsMin + random_.below(kStormRestartsMore); left > 0; --left) {
    restart(*ring_.nodes()[random_.below(ring_.nodes().size())]);
    ring_.pass(Duration(random_.below(kRestartPauseMicrosMax)));
  }
  ring_.strikes().set_paused(true);
}

// The nemesis starts it again.
void Ageing::restart(SimulatedNode& node) {
  const uint64_t how = random_.below(3);
  if (!node.serving() || node.frozen()) return;
  if (how == 0) return node.kill();
  how == 1 ? node.cut_power() : node.stop();
}

void Ageing::calm(Time end) {
  const uint64_t next = batches().closed_by_all + 1;
  const uint64_t step = random_.below(4);
  const auto is_reached = [&](const Batches& now) {
    if (step == 0) return now.listed >= next;
    return (step == 1 ? now.closed_by_one : now.closed_by_all) >= next;
  };
  for (end = std::min(end, ring_.now() + kCalmMax); ring_.now() < end && !ring_.violation();) {
    ring_.pass(kAgeingStep);
    if (is_reached(batches())) break;
  }
  ring_.pass(Duration(random_.below(kStormDelayMicrosMax)));
  const Batches now = batches();
  if (now.closed_by_one > now.closed_by_all) ring_.sightings().saw(sighting::kStormAmidClosing);
}

std::vector<const Life*> Ageing::members() const {
  std::vector<const Life*> lives;
  for (const auto& node : ring_.nodes()) {
    if (node->serving() && ring_.is_there(*node)) lives.push_back(node->life());
  }
  return lives;
}

Ageing::Batches Ageing::batches() const {
  Batches batches{.closed_by_all = std::numeric_limits<uint64_t>::max()};
  for (const Life* life : members()) {
    const uint64_t closed = life->store().floors().outgrown().highest_mark().number;
    batches.listed = std::max(batches.listed, life->store().retired().head().number);
    batches.closed_by_one = std::max(batches.closed_by_one, closed);
    batches.closed_by_all = std::min(batches.closed_by_all, closed);
  }
  batches.closed_by_all = std::min(batches.closed_by_all, batches.closed_by_one);
  return batches;
}

// A floor may name the mark, the present boots and the ended boots for which no batch is due.
std::optional<Violation> Ageing::long_floor() const {
  for (const Life* life : members()) {
    const RecordStore& store = life->store();
    const size_t entries_max = 1 + life->ring().description().members.size() + BootClosing::kEndedLivesListed;
    for (Partition partition = 0; partition < life->ring().partitions(); ++partition) {
      VersionVector named = store.floor(partition).vector;
      named.join(store.erased(partition).vector);
      const size_t entries = named.entries().size() + store.floors().closed().size();
      if (entries <= entries_max) continue;
      return Violation{"I13", cat(life->ring_view().name_of(store.actor().node), " still has ", entries,
                                  " entries in the floor of partition ", partition)};
    }
  }
  return std::nullopt;
}

void Ageing::demand_short_floors() {
  if (ring_.violation() || !ring_.gone().empty()) return;
  const Time give_up_at = ring_.now() + kShortFloorsWithin;
  while (long_floor() && ring_.now() < give_up_at && !ring_.violation()) {
    ring_.pass(std::chrono::seconds(1));
  }
  ring_.note(long_floor());
  ring_.sightings().saw(sighting::kBatchClosed, batches().closed_by_all);
}

}  // namespace ringkv::simulation
