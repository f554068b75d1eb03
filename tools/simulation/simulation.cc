#include "tools/simulation/simulation.h"

#include <optional>
#include <set>

#include "base/text.h"
#include "tools/simulation/ageing.h"
#include "tools/simulation/consistent/backups/backup_run.h"
#include "tools/simulation/core_progress.h"
#include "tools/simulation/peace.h"
#include "tools/simulation/races.h"
#include "tools/simulation/simulated_ring.h"

namespace ringkv::simulation {
namespace {

// I5 for changes of the ring, which are named by the time to live that they set.
void check_ring_changes(SimulatedRing& ring) {
  std::set<uint64_t> chosen;
  for (const RingDescription& description : ring.watch().descriptions()) {
    const BucketDescription* spare = description.find_bucket(kSpareBucket);
    if (spare != nullptr) chosen.insert(spare->ttl_ms);
  }
  for (OperationIndex index = 0; index < ring.history().operations().size(); ++index) {
    const Operation& operation = ring.history().operations()[index];
    const auto* change = get_body_if<ClientChangeBucket>(&operation.request.body);
    if (change == nullptr || !chosen.contains(*change->change.ttl_ms)) continue;
    const Status& status = operation.reply.status;
    if (status.code() == StatusCode::kUnknownOutcome) {
      ring.sightings().saw(sighting::kRingChangeFinishedByOthers);
    } else if (!status.ok()) {
      ring.note(Violation{"I5", cat(name_of(index), " changed the ring and had failed")});
    }
  }
}

// Users begin once their bucket is there.
void pass_with_user(SimulatedRing& ring, Duration duration) {
  const Time end = ring.now() + duration;
  constexpr Duration kLookForBucket = std::chrono::milliseconds(100);
  while (!ring.workload().ready() && ring.now() < end && !ring.violation()) ring.pass(kLookForBucket);
  ring.user_load()->start();
  ring.pass(end - ring.now());
  ring.user_load()->stop();
}

auto pass_until_violation(SimulatedRing& ring) {
  return [&ring](Duration duration) {
    ring.pass(duration);
    return !ring.violation();
  };
}

void end_backups(SimulatedRing& ring, Mode mode) {
  BackupRun& backups = *ring.registers()->backups();
  const auto pass = pass_until_violation(ring);
  if (mode == Mode::kSafety && ring.gone().empty()) ring.note(backups.demand_backup(pass));
  ring.note(backups.outlast_pins(pass));
}

void end_indexes(SimulatedRing& ring) {
  const auto pass = pass_until_violation(ring);
  if (ring.gone().empty()) ring.indexes()->demand_scans(pass);
  for (const auto& node : ring.nodes()) {
    if (!ring.violation() && ring.is_there(*node)) ring.indexes()->demand_entries(*node, pass);
  }
  ring.note(ring.indexes()->violation());
}

SimulationSettings with_allowed_faults(SimulationSettings settings) {
  if (settings.races) settings.faults = harmless_faults(settings.faults);
  return settings;
}

}  // namespace

SimulationResult simulate(const SimulationSettings& settings) {
  SimulatedRing ring(with_allowed_faults(settings));
  std::optional<Ageing> ageing;
  if (settings.ageing) ageing.emplace(ring, settings.seed);
  ring.found();
  if (!settings.races) ring.nemesis().strike_members();
  if (settings.sites) ring.sites()->begin(ring.strikes(), settings.duration);
  if (settings.consistent) ring.nemesis().aim_at_rounds();
  if (ageing) {
    ageing->run(settings.duration);
  } else if (settings.races) {
    run_races(ring, settings.duration, settings.seed, settings.races != RaceMix::kFirstUpdates);
  } else if (ring.user_load() != nullptr) {
    pass_with_user(ring, settings.duration);
  } else {
    ring.pass(settings.duration);
  }
  ring.workload().quiesce();
  ring.end_tls_changes();
  if (settings.mode == Mode::kLiveness) {
    CoreProgress(ring).demand();
  } else {
    Peace(ring).demand();
  }
  if (ageing) ageing->demand_short_floors();
  if (!ring.violation() && settings.indexes && settings.mode == Mode::kSafety) end_indexes(ring);
  if (!ring.violation() && settings.backups) end_backups(ring, settings.mode);
  if (!ring.violation() && ring.update_load() != nullptr)
    ring.note(ring.update_load()->verdict(*ring.facts().stamps));
  if (!ring.violation() && ring.registers() != nullptr) ring.note(ring.registers()->verdict());
  if (!ring.violation()) check_ring_changes(ring);
  if (!ring.violation()) ring.note(ring.hints().check(ring.history(), ring.facts()));
  return ring.result();
}

}  // namespace ringkv::simulation
