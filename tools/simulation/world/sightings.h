// What a simulation must meet now and then, or it proves nothing: counted, shown by kvsim -v, which fails
// where a long run with all faults never meets one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/ring/ring_description.h"

namespace ringkv::simulation {

// In the words of a sentence: "a put was forwarded".
using SightingCounts = std::map<std::string, uint64_t, std::less<>>;

class Sightings {
 public:
  Sightings();  // of each, none yet

  void saw(std::string_view what, uint64_t times = 1);
  // The figures that a node had counted when one of its lives ended.
  void add_figures(const std::map<std::string, double>& figures);
  // What the later of two rings, the next that was seen, made of the earlier one.
  void add_change(const RingDescription& before, const RingDescription& after);
  // A node that served is killed or loses power, under the last ring that was added. `hands_over`: it is a
  // leaver, or has partitions that aren't its own any more.
  void add_death(const RingDescription& ring, bool hands_over);

  const SightingCounts& counts() const { return counts_; }

 private:
  SightingCounts counts_;
  std::vector<std::string_view> last_begun_;  // the kinds of steps of the latest change
};

namespace sighting {
inline constexpr std::string_view kPartitionUnderLoad = "a partition while requests were under way";
inline constexpr std::string_view kOneWayCut = "a cut in one direction only";
inline constexpr std::string_view kSwizzled = "nodes fell silent one by one and came back in another order";
inline constexpr std::string_view kHalfOpen = "one end of a connection was lost and the other not told";
inline constexpr std::string_view kDripped = "a connection passed a few bytes at a time";
inline constexpr std::string_view kDuplicated = "a message came twice";
inline constexpr std::string_view kFrozenUnderLoad = "a process stood still while requests were under way";
inline constexpr std::string_view kAged = "a ring that had closed lives before its faults began";
inline constexpr std::string_view kBatchClosed = "ageing: all members closed a batch of retired boots";
inline constexpr std::string_view kStormAmidClosing =
    "ageing: faults began when only some had closed a batch";
inline constexpr std::string_view kFoldStored = "ageing: a counter with a sum of retired boots was written";
inline constexpr std::string_view kSecretRotated = "secret: the CA was rotated and the secret pruned";
inline constexpr std::string_view kSecretFoundedByOther =
    "secret: another node than the first founded the cluster";
inline constexpr std::string_view kRangeContinued = "ordered: a range had another page";
inline constexpr std::string_view kRangeContextUsed = "ordered: a write used a context from a range";
inline constexpr std::string_view kWatchWoken = "ordered: a watch waited and then heard of a change";
inline constexpr std::string_view kRangeWoken = "ordered: a scan waited and then found a key";
inline constexpr std::string_view kCallJudged = "consistent: an answer was judged";
inline constexpr std::string_view kCallFailed = "consistent: a call failed";
inline constexpr std::string_view kCallUnknown = "consistent: the outcome of a call stayed unknown";
inline constexpr std::string_view kExcusedByLosses =
    "consistent: an answer was excused, because half of the owners had lost data";
inline constexpr std::string_view kExcusedByOlderCopy =
    "consistent: an answer was excused, because an older copy had taken part";
inline constexpr std::string_view kExcusedByAcceptedLoss =
    "consistent: an answer was excused, because a loss had been accepted";
inline constexpr std::string_view kProposalChosen = "consistent: a proposal was chosen";
inline constexpr std::string_view kProposalLost = "consistent: a proposal was not chosen";
inline constexpr std::string_view kConsistentOutcomeLearnt =
    "consistent: an operation id told an unknown outcome";
inline constexpr std::string_view kHitInRound = "consistent: a node was hit in a round";
inline constexpr std::string_view kRestedKeyUsed = "consistent: a key was used again after a rest";
inline constexpr std::string_view kAtomicCommitted = "atomic: a write was committed and acknowledged";
inline constexpr std::string_view kAtomicRefused = "atomic: a condition or a bound was false";
inline constexpr std::string_view kAtomicFailed = "atomic: a write failed";
inline constexpr std::string_view kAtomicUnknown = "atomic: the outcome of a write stayed unknown";
inline constexpr std::string_view kAtomicJudged = "atomic: an answer was judged";
inline constexpr std::string_view kAtomicExcused = "atomic: an answer was excused by a lapse";
inline constexpr std::string_view kScratchDropped = "atomic: a bucket was dropped";
inline constexpr std::string_view kMomentBackedUp = "backups: a moment was backed up under load";
inline constexpr std::string_view kMomentDegraded = "backups: a backup was degraded";
inline constexpr std::string_view kMomentSkipped = "backups: an increment skipped keys";
inline constexpr std::string_view kIncrementCompared =
    "backups: an increment was compared with a full backup";
inline constexpr std::string_view kMomentWithIntent = "backups: a cut held an intent";
inline constexpr std::string_view kMomentInChange = "backups: a cut was taken while partitions moved";
inline constexpr std::string_view kMomentOfOlderRing = "backups: the ring changed during a backup";
inline constexpr std::string_view kCutRefused = "backups: a cut could not be taken";
inline constexpr std::string_view kCutLost = "backups: a cut was lost";
inline constexpr std::string_view kShopJudged = "backups: a state of a shop was judged";
inline constexpr std::string_view kShopExcused = "backups: a state of a shop was excused by a lapse";
inline constexpr std::string_view kNoteJudged = "backups: an acknowledged note was judged";
inline constexpr std::string_view kNoteExcused = "backups: an acknowledged note was excused";
inline constexpr std::string_view kIndexCreated = "indexes: an index was created under writes";
inline constexpr std::string_view kIndexDropped = "indexes: an index was dropped";
inline constexpr std::string_view kIndexPageJudged = "indexes: a page was judged";
inline constexpr std::string_view kIndexKeyOwed = "indexes: a page had to list a key";
inline constexpr std::string_view kIndexPageFailed = "indexes: a page failed";
inline constexpr std::string_view kIndexBuildMet = "indexes: a page was refused because of a build";
inline constexpr std::string_view kIndexEntriesCompared =
    "indexes: the entries on a disk equalled its records";
inline constexpr std::string_view kIndexFileSetAside = "indexes: a damaged file of entries was set aside";
inline constexpr std::string_view kRunAcknowledged = "restores: a run was acknowledged";
inline constexpr std::string_view kRunRefused = "restores: a run was refused";
inline constexpr std::string_view kRunUnknown = "restores: the outcome of a run was unknown";
inline constexpr std::string_view kImportedSingly = "restores: a key of a failed run was imported singly";
inline constexpr std::string_view kSiteCutOff = "sites: a site was cut off";
inline constexpr std::string_view kLocalWhileCutOff = "sites: a site that was cut off served a local request";
inline constexpr std::string_view kLocalAcknowledged =
    "sites: a local write was acknowledged before another site had it";
inline constexpr std::string_view kSiteJoined = "sites: a site joined";
inline constexpr std::string_view kSiteLeft = "sites: a site left";
inline constexpr std::string_view kSiteDied = "sites: a site died";
inline constexpr std::string_view kSiteGivenUp = "sites: a dead site was removed";
inline constexpr std::string_view kMoved = "a node came back at other addresses";
inline constexpr std::string_view kSwapped = "two nodes came back with each other's addresses";
inline constexpr std::string_view kSlowDisk = "a disk was a hundred times slower";
inline constexpr std::string_view kClockJumped = "a clock was minutes off";
inline constexpr std::string_view kClockDrifted = "a clock went too fast or too slow";
inline constexpr std::string_view kClockStoodStill = "a clock stood still";
inline constexpr std::string_view kLostDate = "a node came back with a date months off";
inline constexpr std::string_view kPowerCutDuringSync = "power was cut during a sync";
inline constexpr std::string_view kReadingUnconfirmed = "an answer was unconfirmed";
inline constexpr std::string_view kOutcomeUnknown = "the outcome of a write was unknown";
inline constexpr std::string_view kOverloaded = "a request was refused as one too many";
inline constexpr std::string_view kOutcomeLearnt = "an operation id told an unknown outcome";
inline constexpr std::string_view kSiblings = "a get showed siblings";
inline constexpr std::string_view kRingChangedUnderLoad = "the ring changed while requests were under way";
inline constexpr std::string_view kRingChangeFinishedByOthers =
    "a ring that its proposer didn't know to be chosen";
inline constexpr std::string_view kWrongDay = "a clock was days off";
inline constexpr std::string_view kAbsence = "a node was away for long while requests were under way";
inline constexpr std::string_view kDaysPassed = "days passed while a process stood still";
inline constexpr std::string_view kWiped = "a disk was wiped while requests were under way";
inline constexpr std::string_view kPutBack = "a disk was put back to an older copy";
inline constexpr std::string_view kLogLost = "a log was damaged before what had been synced";
inline constexpr std::string_view kDamageSetAside = "a damaged file was set aside";
inline constexpr std::string_view kFlipped = "a bit was flipped in a file";
inline constexpr std::string_view kTornLog = "a torn write was met at a start";
inline constexpr std::string_view kEntryLost = "a power cut took a directory entry";
inline constexpr std::string_view kLeft = "a member left the ring";
inline constexpr std::string_view kSeveralJoin = "a change began: several join together";
inline constexpr std::string_view kChangeFinished = "a change was finished";
inline constexpr std::string_view kChangeCancelled = "a change was cancelled";
inline constexpr std::string_view kTwoCommits = "a plan was committed twice at once";
inline constexpr std::string_view kTransferResumed =
    "a transfer that was partly done went on after one of its sides had died";
inline constexpr std::string_view kTwinRefused =
    "a copy of a directory was started beside its original, and refused";
inline constexpr std::string_view kOldDiskRefused =
    "a replaced member came back with its old disk, and was refused";
inline constexpr std::string_view kHitGainer = "hit: one that took partitions over";
inline constexpr std::string_view kHitSource = "hit: one that others took partitions over from";
inline constexpr std::string_view kHitLeaver = "hit: one that was leaving";
inline constexpr std::string_view kHitProposer = "hit: one that proposed the next ring";
inline constexpr std::string_view kHitAdopter = "hit: one that held a ring which others didn't";
inline constexpr std::string_view kHitOldOwner = "hit: an old owner after a switch that wasn't finished";
inline constexpr std::string_view kHitFormer = "hit: a former owner that had partitions still";
inline constexpr std::string_view kFullForGood = "liveness: a disk stayed full";
inline constexpr std::string_view kCutOffForGood = "liveness: a member stayed cut off";
inline constexpr std::string_view kNoCore = "liveness: too much was lost for a core";
inline constexpr std::string_view kCoreInChange = "liveness: a change was under way when the rest broke";
inline constexpr std::string_view kCoreWaitedLong = "liveness: the core waited for ten minutes";
inline constexpr std::string_view kChangeGivenUp = "liveness: the members gave a change up";
inline constexpr std::string_view kCoreServesKey = "liveness: a key was demanded of the core";
inline constexpr std::string_view kCoreLacksKey = "liveness: a key of too few whole owners was let off";
inline constexpr std::string_view kGone = "a node left for good";
inline constexpr std::string_view kLossAccepted = "a loss was accepted";
inline constexpr std::string_view kSloppy = "a hint acknowledged a put";
inline constexpr std::string_view kTimeWrong = "a node took it for another time";
}  // namespace sighting

}  // namespace ringkv::simulation
