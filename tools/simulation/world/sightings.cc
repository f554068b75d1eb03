#include "tools/simulation/world/sightings.h"

#include <algorithm>

#include "base/check.h"
#include "base/text.h"

namespace ringkv::simulation {
namespace {

constexpr std::string_view kSeenBySimulator[] = {
    sighting::kPartitionUnderLoad,
    sighting::kOneWayCut,
    sighting::kSwizzled,
    sighting::kHalfOpen,
    sighting::kDripped,
    sighting::kDuplicated,
    sighting::kFrozenUnderLoad,
    sighting::kSiteCutOff,
    sighting::kLocalWhileCutOff,
    sighting::kLocalAcknowledged,
    sighting::kSiteJoined,
    sighting::kSiteLeft,
    sighting::kSiteDied,
    sighting::kSiteGivenUp,
    sighting::kMoved,
    sighting::kAged,
    sighting::kBatchClosed,
    sighting::kStormAmidClosing,
    sighting::kFoldStored,
    sighting::kSecretRotated,
    sighting::kSecretFoundedByOther,
    sighting::kRangeContinued,
    sighting::kRangeContextUsed,
    sighting::kWatchWoken,
    sighting::kRangeWoken,
    sighting::kCallJudged,
    sighting::kCallFailed,
    sighting::kCallUnknown,
    sighting::kExcusedByLosses,
    sighting::kExcusedByOlderCopy,
    sighting::kExcusedByAcceptedLoss,
    sighting::kProposalChosen,
    sighting::kProposalLost,
    sighting::kConsistentOutcomeLearnt,
    sighting::kAtomicCommitted,
    sighting::kAtomicRefused,
    sighting::kAtomicFailed,
    sighting::kAtomicUnknown,
    sighting::kAtomicJudged,
    sighting::kAtomicExcused,
    sighting::kScratchDropped,
    sighting::kMomentBackedUp,
    sighting::kMomentDegraded,
    sighting::kMomentSkipped,
    sighting::kIncrementCompared,
    sighting::kMomentWithIntent,
    sighting::kMomentInChange,
    sighting::kMomentOfOlderRing,
    sighting::kCutRefused,
    sighting::kCutLost,
    sighting::kShopJudged,
    sighting::kShopExcused,
    sighting::kNoteJudged,
    sighting::kNoteExcused,
    sighting::kIndexCreated,
    sighting::kIndexDropped,
    sighting::kIndexPageJudged,
    sighting::kIndexKeyOwed,
    sighting::kIndexPageFailed,
    sighting::kIndexBuildMet,
    sighting::kIndexEntriesCompared,
    sighting::kIndexFileSetAside,
    sighting::kRunAcknowledged,
    sighting::kRunRefused,
    sighting::kRunUnknown,
    sighting::kImportedSingly,
    sighting::kHitInRound,
    sighting::kRestedKeyUsed,
    sighting::kSwapped,
    sighting::kSlowDisk,
    sighting::kClockJumped,
    sighting::kClockDrifted,
    sighting::kClockStoodStill,
    sighting::kLostDate,
    sighting::kPowerCutDuringSync,
    sighting::kReadingUnconfirmed,
    sighting::kOutcomeUnknown,
    sighting::kOutcomeLearnt,
    sighting::kSiblings,
    sighting::kRingChangedUnderLoad,
    sighting::kRingChangeFinishedByOthers,
    sighting::kWrongDay,
    sighting::kAbsence,
    sighting::kDaysPassed,
    sighting::kWiped,
    sighting::kPutBack,
    sighting::kLogLost,
    sighting::kDamageSetAside,
    sighting::kFlipped,
    sighting::kTornLog,
    sighting::kEntryLost,
    sighting::kGone,
    sighting::kLeft,
    sighting::kSeveralJoin,
    sighting::kTwinRefused,
    sighting::kChangeFinished,
    sighting::kChangeCancelled,
    sighting::kTwoCommits,
    sighting::kTransferResumed,
    sighting::kOldDiskRefused,
    sighting::kHitGainer,
    sighting::kHitSource,
    sighting::kHitLeaver,
    sighting::kHitProposer,
    sighting::kHitAdopter,
    sighting::kHitOldOwner,
    sighting::kHitFormer,
    sighting::kFullForGood,
    sighting::kCutOffForGood,
    sighting::kNoCore,
    sighting::kCoreInChange,
    sighting::kCoreWaitedLong,
    sighting::kChangeGivenUp,
    sighting::kCoreServesKey,
    sighting::kCoreLacksKey,
    sighting::kLossAccepted,
    sighting::kSloppy,
    sighting::kTimeWrong,
};

// What only the nodes know, by the names of their figures.
struct NodeFigure {
  std::string_view name;
  std::string_view sighting;
};
constexpr NodeFigure kSeenByNodes[] = {
    {"put.forwarded", "a put was forwarded"},
    {"put.retries_forgotten", "a retry came when its operation may have been forgotten"},
    {"request.overloaded", sighting::kOverloaded},
    {"get.hedged", "a slow owner was joined by another"},
    {"get.coalesced", "gets shared a read"},
    {"get.read_repairs", "a read repaired an owner"},
    {"get.read_repairs_awaited", "a read repaired an owner before it answered"},
    {"ring.requests_refused_stale", "a request of an older epoch was refused"},
    {"ring.requests_held", "a request of a newer epoch waited for the ring"},
    {"ring.requests_refused_waiting", "a write that waited for its key was refused by another ring"},
    {"ring.proposals_lost", "a proposal for the next ring lost"},
    {"store.fences", "a store failed and was opened again"},
    {"store.arrivals_under_floor", "a version was dropped since the floor covers it"},
    {"members.suspected", "a node was suspected"},
    {"members.refuted", "a suspicion was refuted"},
    {"members.down", "a node was called down"},
    {"hints.stored", "a hint was stored"},
    {"hints.refused", "a hint was refused"},
    {"hints.overflown", "hints had filled their budget"},
    {"hints.delivered", "a hint was delivered"},
    {"hints.cancelled", "a hint was cancelled"},
    {"hints.redirected", "a hint went to the present owners"},
    {"rounds.equal", "a round found two nodes equal at once"},
    {"rounds.keys_received", "a round brought what was missing"},
    {"tombstones.erased", "a tombstone was let go"},
    {"expired.erased", "an expired value was let go"},
    {"transient.deferred", "a record that was due went on the waiting list"},
    {"transient.replaced", "an entry of the sweeper didn't fit its record"},
    {"lives.closed", "a life was closed"},
    {"former.dropped", "a former owner let a partition go"},
    {"registers.refused_ballots", "consistent: a ballot was refused"},
    {"registers.conditions_failed", "consistent: a condition was false"},
    {"registers.quick_gets", "consistent: a get needed no round"},
    {"registers.gets_by_round", "consistent: a get needed a round"},
    {"registers.retired", "consistent: a marker was retired"},
    {"watch.comparisons", "mirrors: a view was compared with its group"},
    {"atomic.overdue_intents", "atomic: a proposer stopped waiting for an intent"},
    {"runs.keys_behind_change", "restores: a key of a run was latched or pending"},
    {"runs.keys_in_empty_leaf", "restores: a key of a run lay in an empty leaf"},
    {"runs.keys_for_job", "restores: a key of a run was left to its job"},
};

constexpr std::string_view kKindsOfSteps[] = {"join", "leave",    "replace", "weight",
                                              "rack", "replicas", "move"};

std::string_view kind_of(const PlanStep& step) {
  if (std::holds_alternative<PlanJoin>(step)) return "join";
  if (std::holds_alternative<PlanLeave>(step)) return "leave";
  if (std::holds_alternative<PlanReplace>(step)) return "replace";
  if (std::holds_alternative<PlanWeight>(step)) return "weight";
  if (std::holds_alternative<PlanRack>(step) || std::holds_alternative<PlanHost>(step)) return "rack";
  if (std::holds_alternative<PlanReplicas>(step)) return "replicas";
  return "move";
}

constexpr std::string_view kDrafted = "drafted";
constexpr std::string_view kBegun = "begun";
constexpr std::string_view kSwitched = "switched";
constexpr std::string_view kHandedOver = "finished and not yet handed over";

std::string began(std::string_view kind) { return cat("a change began: ", kind); }
std::string death(std::string_view kind, std::string_view phase) {
  return cat("a node died in a change: ", kind, ", ", phase);
}

}  // namespace

Sightings::Sightings() {
  for (const std::string_view kind : kKindsOfSteps) {
    counts_.emplace(began(kind), 0);
    for (const std::string_view phase : {kDrafted, kBegun, kSwitched, kHandedOver})
      counts_.emplace(death(kind, phase), 0);
  }
  for (const std::string_view name : kSeenBySimulator) counts_.emplace(name, 0);
  for (const NodeFigure& figure : kSeenByNodes) counts_.emplace(figure.sighting, 0);
}

void Sightings::saw(std::string_view what, uint64_t times) {
  const auto found = counts_.find(what);
  CHECK(found != counts_.end());
  found->second += times;
}

void Sightings::add_figures(const std::map<std::string, double>& figures) {
  for (const NodeFigure& figure : kSeenByNodes) {
    const auto found = figures.find(std::string(figure.name));
    if (found != figures.end()) saw(figure.sighting, static_cast<uint64_t>(found->second));
  }
}

void Sightings::add_change(const RingDescription& before, const RingDescription& after) {
  if (before.change && !after.change) {
    saw(before.change->switched ? sighting::kChangeFinished : sighting::kChangeCancelled);
    if (!before.change->switched) last_begun_.clear();
  }
  if (before.change || !after.change) return;
  last_begun_.clear();
  if (!before.plan) return;
  for (const PlanStep& step : before.plan->steps) last_begun_.push_back(kind_of(step));
  for (const std::string_view kind : last_begun_) saw(began(kind));
  if (std::count(last_begun_.begin(), last_begun_.end(), "join") > 1) saw(sighting::kSeveralJoin);
}

void Sightings::add_death(const RingDescription& ring, bool hands_over) {
  if (ring.plan) {
    for (const PlanStep& step : ring.plan->steps) saw(death(kind_of(step), kDrafted));
  }
  if (!ring.change && !hands_over) return;
  const std::string_view phase = !ring.change ? kHandedOver : (ring.change->switched ? kSwitched : kBegun);
  for (const std::string_view kind : last_begun_) saw(death(kind, phase));
}

}  // namespace ringkv::simulation
