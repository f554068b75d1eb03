#include "tools/simulation/plants.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include "base/text.h"

namespace ringkv {
namespace {

Plant sown = Plant::kNone;

}  // namespace

// Of the planted objects alone: to others it is no function (base/plants.h).
bool is_sown(Plant plant) { return plant == sown; }

namespace simulation {
namespace {

constexpr NamedPlant kPlants[] = {
    {"skip-fsync", Plant::kSkipFsync, "no batch is synced"},
    {"skip-directory-sync", Plant::kSkipDirectorySync,
     "the names that lead to a data directory aren't synced"},
    {"ignore-failed-sync", Plant::kIgnoreFailedSync, "a batch that failed counts as committed"},
    {"acknowledge-before-commit", Plant::kAcknowledgeBeforeCommit, "no message waits for its record"},
    {"reuse-actor", Plant::kReuseActor, "a node stamps with one boot in all of its lives"},
    {"serve-after-damage", Plant::kServeAfterDamage, "partitions with damaged files pass for whole", false},
    {"forget-leaf", Plant::kForgetLeaf, "leaves that have changed aren't in the journal"},
    {"keep-overtaken-read", Plant::kKeepOvertakenRead,
     "what a worker has read is cached though a write came between"},
    {"forget-tombstone-context", Plant::kForgetTombstoneContext, "a tombstone covers itself alone"},
    {"context-covers-too-much", Plant::kContextCoversTooMuch,
     "a put with a context replaces all of every actor that is named there"},
    {"merge-drops-sibling", Plant::kMergeDropsSibling, "a merge keeps one side's version of two"},
    {"own-clock-alone", Plant::kOwnClockAlone, "a stamp's time isn't behind that of what it replaces"},
    {"repair-overwrites", Plant::kRepairOverwrites, "a read repair replaces what it should be merged with"},
    {"double-at-wrap", Plant::kDoubleAtWrap,
     "where the walk crosses the ring's end its first node is met again"},
    {"ignore-rack", Plant::kIgnoreRack, "preference lists don't look at racks"},
    {"count-replica-twice", Plant::kCountReplicaTwice, "a second acknowledgement of an owner counts"},
    {"own-hint-counts", Plant::kOwnHintCounts, "the coordinator's hint counts beside its copy"},
    {"error-is-an-answer", Plant::kErrorIsAnAnswer, "an owner that couldn't read counts for r", false},
    {"confirm-unheard", Plant::kConfirmUnheard, "answers are confirmed that too few owners hold", false},
    {"confirm-nearest-copy", Plant::kConfirmNearestCopy, "an answer from one copy is called confirmed",
     false},
    {"skip-late-repair", Plant::kSkipLateRepair, "a get with r = 1 compares no copies after its answer",
     false},
    {"early-by-bucket", Plant::kEarlyByBucket, "a quorum read in a bucket with r = 1 waits for no repair",
     false},
    {"update-from-nearest", Plant::kUpdateFromNearest, "an update in a bucket with r = 1 reads one copy",
     false},
    {"confirm-by-every-bucket", Plant::kConfirmByEveryBucket,
     "a bucket with r = 1 makes all gets wait for every owner", false},
    {"drop-unconfirmed-hedge", Plant::kDropUnconfirmedHedge, "a client drops the hedge of a get with r = 1",
     false},
    {"measure-no-round-trips", Plant::kMeasureNoRoundTrips, "all members count as near", false},
    {"read-unwhole", Plant::kReadUnwhole, "an owner that isn't whole answers reads"},
    {"read-uncommitted", Plant::kReadUncommitted, "a read sees what is being written", false},
    {"forget-operations", Plant::kForgetOperations, "a coordinator stamps a retried operation again"},
    {"stale-epoch", Plant::kStaleEpoch, "requests that were routed by an older ring are admitted", false},
    {"deny-bucket-unasked", Plant::kDenyBucketUnasked, "a node denies a bucket without asking the voters",
     false},
    {"answer-before-spread", Plant::kAnswerBeforeSpread,
     "a bucket's creation returns before others know of it", false},
    {"vote-before-spread", Plant::kVoteBeforeSpread,
     "several new voters take their votes before the earlier voters know of them", false},
    {"votes-for-all-joiners", Plant::kVotesForAllJoiners, "all joiners of one epoch vote at once", false},
    {"drop-hint", Plant::kDropHint, "hints are acknowledged and not kept"},
    {"cancel-uncovered-hint", Plant::kCancelUncoveredHint,
     "a hint goes though it holds more than was acknowledged", false},
    {"forget-refused-hint", Plant::kForgetRefusedHint, "a hint goes though its node refused it", false},
    {"floor-before-records", Plant::kFloorBeforeRecords, "a round raises the floor when it begins"},
    {"forget-received", Plant::kForgetReceived, "what a round brings isn't stored"},
    {"purge-above-floor", Plant::kPurgeAboveFloor, "tombstones go at once"},
    {"close-before-rounds", Plant::kCloseBeforeRounds, "lives are closed before hints and rounds are done",
     false},
    {"close-everywhere", Plant::kCloseEverywhere, "closed lives count in partitions that weren't owned then",
     false},
    {"retire-live-boot", Plant::kRetireLiveBoot, "a boot that still runs is retired", false},
    {"cover-unlisted-boot", Plant::kCoverUnlistedBoot, "a mark covers boots that the list doesn't name",
     false},
    {"hurry-batch", Plant::kHurryBatch, "a batch is appended before all have closed the last one", false},
    {"mark-by-number", Plant::kMarkByNumber, "an unknown mark is taken for the own one of its number", false},
    {"skip-member", Plant::kSkipMember, "a batch is closed without one member's report", false},
    {"ignore-boots", Plant::kIgnoreBoots, "the members need not have met the same boots", false},
    {"hear-ended-boot", Plant::kHearEndedBoot, "the connections of an ended boot stay open", false},
    {"ignore-hints", Plant::kIgnoreHints, "a hint with an ended boot's write doesn't hold up closing", false},
    {"ignore-former", Plant::kIgnoreFormer, "a former partition doesn't hold up closing", false},
    {"early-rounds", Plant::kEarlyRounds, "rounds from before the members' reports count for closing", false},
    {"mark-everywhere", Plant::kMarkEverywhere, "the mark is added to partitions that the node doesn't own",
     false},
    {"set-mark-from-list", Plant::kSetMarkFromList, "a set gets the list's mark and not the floor's", false},
    {"shed-without-mark", Plant::kShedWithoutMark, "a stamp drops retired boots and leaves no mark", false},
    {"data-before-list", Plant::kDataBeforeList, "a connection doesn't carry the list of retired boots",
     false},
    {"mark-hides-dots", Plant::kMarkHidesDots, "a context doesn't name the retired versions that it shows",
     false},
    {"mark-after-read", Plant::kMarkAfterRead, "a get takes the floor's mark after it has read the record",
     false},
    {"fold-unclosed", Plant::kFoldUnclosed, "shares are folded under a batch that isn't closed", false},
    {"fold-early", Plant::kFoldEarly, "shares are folded without waiting for the next batch", false},
    {"keep-folded-shares", Plant::kKeepFoldedShares, "a join keeps the shares that a sum includes", false},
    {"report-past-expiry", Plant::kReportPastExpiry, "a get reports the expiry of an expired value", false},
    {"trust-absence", Plant::kTrustAbsence, "a leaf that doesn't match its records is ignored", false},
    {"unpaced-hints", Plant::kUnpacedHints, "hints are acknowledged without regard to the pace", false},
    {"narrow-far-pulls", Plant::kNarrowFarPulls, "a pull treats a far source like a near one", false},
    {"unbounded-far-walks", Plant::kUnboundedFarWalks, "a pull walks all its open partitions at once", false},
    {"narrow-far-hints", Plant::kNarrowFarHints, "a far node gets hints in a near node's window", false},
    {"hasty-twin-check", Plant::kHastyTwinCheck, "a far node gets no extra time to show that it runs", false},
    {"reuse-dropped-bucket", Plant::kReuseDroppedBucket, "a bucket made again gets no new generation", false},
    {"store-dropped-records", Plant::kStoreDroppedRecords, "late records of a dropped bucket are stored",
     false},
    {"skip-dual-write", Plant::kSkipDualWrite, "in a change puts go to the present list alone"},
    {"two-epoch-cutover", Plant::kTwoEpochCutover, "the switch finishes a change, too", false},
    {"switch-before-transfer", Plant::kSwitchBeforeTransfer, "new owners are ready before any round"},
    {"drop-untaken", Plant::kDropUntaken, "a former owner drops what no owner has taken", false},
    {"keep-former", Plant::kKeepFormer, "a former owner keeps what it should drop"},
    {"keep-floor-of-dropped", Plant::kKeepFloorOfDropped, "a dropped partition's floor stays"},
    {"leave-with-hints", Plant::kLeaveWithHints, "a leaver goes with hints that weren't delivered", false},
    {"leave-untaken", Plant::kLeaveUntaken, "a leaver goes with partitions that weren't taken", false},
    {"vote-after-wipe", Plant::kVoteAfterWipe, "a node with an empty disk votes", false},
    {"vote-after-restore", Plant::kVoteAfterRestore, "a node with an older copy votes", false},
    {"forget-promise", Plant::kForgetPromise, "voters don't write down what they promise", false},
    {"use-feature-early", Plant::kUseFeatureEarly, "a feature is recorded though a member lacks it", false},
    {"found-over-member", Plant::kFoundOverMember, "a founder ignores members that dial its address", false},
    {"found-despite-silence", Plant::kFoundDespiteSilence, "a silent address counts as empty", false},
    {"count-forwarded-put", Plant::kCountForwardedPut, "an owner counts a forwarded put again", false},
    {"cut-without-witness", Plant::kCutWithoutWitness, "any silent member counts as cut off", false},
    {"fail-http-repetition", Plant::kFailHttpRepetition, "a repeated HTTP write is reported as failed",
     false},
    {"trust-unproven-greeting", Plant::kTrustUnprovenGreeting, "a greeting counts without a member's key",
     false},
    {"believe-unproven-answer", Plant::kBelieveUnprovenAnswer, "an answer counts without a member's key",
     false},
    {"keep-unproven-connection", Plant::kKeepUnprovenConnection,
     "a connection stays though it no longer proves a member", false},
    {"send-join-secret-unchecked", Plant::kSendJoinSecretUnchecked, "a joiner sends its secret to any server",
     false},
    {"join-without-token", Plant::kJoinWithoutToken, "a joiner needs no valid join token", false},
    {"readmit-old-certificate", Plant::kReadmitOldCertificate,
     "a removed name joins with its old certificate", false},
    {"share-operation-ids", Plant::kShareOperationIds, "an operation id counts across tokens", false},
    {"own-clock-decides", Plant::kOwnClockDecides, "tokens follow one node's clock", false},
    {"keep-future-backup", Plant::kKeepFutureBackup, "a backup's time in the future hides later ones", false},
    {"fold-shares", Plant::kFoldShares, "an increment folds all shares of a counter into its own", false},
    {"export-from-too-few", Plant::kExportFromTooFew, "a backup reads only r owners", false},
    {"import-with-one-time", Plant::kImportWithOneTime, "imported siblings lose their order in time", false},
    {"import-without-read", Plant::kImportWithoutRead, "an import ignores what other owners hold", false},
    {"read-local-uncommitted", Plant::kReadLocalUncommitted,
     "a get on the caller's thread shows an uncommitted write", false},
    {"join-running-read", Plant::kJoinRunningRead, "a get shares a read that began before it", false},
    {"rest-while-busy", Plant::kRestWhileBusy, "a node leaves out ticks while it has work under way", false},
    {"update-without-read", Plant::kUpdateWithoutRead, "an update ignores what other owners hold", false},
    {"update-ignores-floor", Plant::kUpdateIgnoresFloor, "an update revives what was purged since its read",
     false},
    {"latest-sibling-wins", Plant::kLatestSiblingWins, "typed siblings are not joined", false},
    {"join-expired", Plant::kJoinExpired, "expired siblings are joined", false},
    {"touch-renews-base", Plant::kTouchRenewsBase, "a new expiry counts as a new set", false},
    {"restamp-forgotten-update", Plant::kRestampForgottenUpdate,
     "another boot applies a repeated update again", false},
    {"wrap-increment", Plant::kWrapIncrement, "an increment past 64 bits is taken", false},
    {"typed-in-lww", Plant::kTypedInLww, "an lww bucket takes counters, hashes and sets", false},
    {"update-without-feature", Plant::kUpdateWithoutFeature, "an update doesn't wait for its feature", false},
    {"answer-unconfirmed-update", Plant::kAnswerUnconfirmedUpdate,
     "an update that writes nothing is answered at once", false},
    {"stamp-typed-anywhere", Plant::kStampTypedAnywhere, "any owner stamps a delete of a typed value", false},
    {"keep-unseen-typed", Plant::kKeepUnseenTyped, "a delete keeps the updates that came after its read",
     false},
    {"ignore-socket-wait", Plant::kIgnoreSocketWait, "a write's timeout begins when a paused node goes on",
     false},
    {"abandon-silent-owner", Plant::kAbandonSilentOwner, "a forwarded write is given up before its timeout",
     false},
    {"welcome-newer-copy", Plant::kWelcomeNewerCopy, "a directory with abandoned writes is accepted", false},
    {"read-before-subscribe", Plant::kReadBeforeSubscribe, "a watch reads before it subscribes", false},
    {"event-from-one-copy", Plant::kEventFromOneCopy, "a watch answers from one owner's copy", false},
    {"reorder-resp-commands", Plant::kReorderRespCommands,
     "a Redis command overtakes an earlier one on its key", false},
    {"window-gap", Plant::kWindowGap, "a round skips keys between two windows", false},
    {"drop-outside-window", Plant::kDropOutsideWindow, "a round erases unlisted keys outside its window",
     false},
    {"overrule-unaudited", Plant::kOverruleUnaudited, "a lost record of a group passes for a deleted one",
     false},
    {"limit-merges", Plant::kLimitMerges, "a full group refuses the copies of other owners", false},
    {"context-of-group", Plant::kContextOfGroup, "a context is bound to its key's group", false},
    {"range-past-horizon", Plant::kRangePastHorizon, "a page goes beyond the slowest owner", false},
    {"range-without-floors", Plant::kRangeWithoutFloors, "an absence never overrules a version in a range",
     false},
};

}  // namespace

std::span<const NamedPlant> named_plants() { return kPlants; }

Result<Plant> plant_from(std::string_view name) {
  const auto* const found = std::find_if(std::begin(kPlants), std::end(kPlants),
                                         [name](const NamedPlant& named) { return named.name == name; });
  if (found != std::end(kPlants)) return found->plant;
  std::vector<std::string> names;
  for (const NamedPlant& named : kPlants) names.emplace_back(named.name);
  const auto meant = nearest(name, names);
  return invalid_argument(
      cat("there is no plant '", escaped(name), "'", meant ? cat("; did you mean ", *meant, "?") : ""));
}

void sow(Plant plant) { sown = plant; }

}  // namespace simulation
}  // namespace ringkv
