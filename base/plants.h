// Faults planted in the code, so that the simulator and some tests can be seen to find them (tests/README.md
// has the tables). They are compiled into those programs alone (cmake/Plants.cmake). In every other program
// planted() is false while it is compiled, and nothing is left of what it guards. Only .cc files ask: a
// header's code would be in both.
#pragma once

#include <cstdint>

namespace ringkv {

enum class Plant : uint8_t {
  kNone,
  // Disk and lives
  kSkipFsync,
  kSkipDirectorySync,
  kIgnoreFailedSync,
  kAcknowledgeBeforeCommit,
  kReuseActor,
  kServeAfterDamage,
  kForgetLeaf,
  kKeepOvertakenRead,
  // Versions
  kForgetTombstoneContext,
  kContextCoversTooMuch,
  kMergeDropsSibling,
  kOwnClockAlone,
  kRepairOverwrites,
  kReportPastExpiry,
  // Quorums
  kDoubleAtWrap,
  kIgnoreRack,
  kCountReplicaTwice,
  kOwnHintCounts,
  kErrorIsAnAnswer,
  kConfirmUnheard,
  kReadUnwhole,
  kReadUncommitted,
  kForgetOperations,
  kStaleEpoch,
  kDenyBucketUnasked,
  kAnswerBeforeSpread,
  kHideOwnRemoval,
  // Large clusters
  kVoteBeforeSpread,
  kVotesForAllJoiners,
  // Writes that time out
  kIgnoreSocketWait,
  kAbandonSilentOwner,
  // Convergence
  kDropHint,
  kCancelUncoveredHint,
  kForgetRefusedHint,
  kFloorBeforeRecords,
  kForgetReceived,
  kPurgeAboveFloor,
  kCloseBeforeRounds,
  kCloseEverywhere,
  kTrustAbsence,
  kUnpacedHints,
  kNarrowFarPulls,
  kUnboundedFarWalks,
  kNarrowFarHints,
  kHastyTwinCheck,
  // Retired boots
  kRetireLiveBoot,
  kCoverUnlistedBoot,
  kHurryBatch,
  kMarkByNumber,
  kSkipMember,
  kIgnoreBoots,
  kHearEndedBoot,
  kIgnoreHints,
  kIgnoreFormer,
  kEarlyRounds,
  kMarkEverywhere,
  kSetMarkFromList,
  kShedWithoutMark,
  kDataBeforeList,
  kMarkHidesDots,
  kMarkAfterRead,
  kFoldUnclosed,
  kFoldEarly,
  kKeepFoldedShares,
  // Dropped buckets
  kReuseDroppedBucket,
  kFullBucketRefusesAll,
  kStoreDroppedRecords,
  // Changes of the ring
  kSkipDualWrite,
  kTwoEpochCutover,
  kSwitchBeforeTransfer,
  kDropUntaken,
  kKeepFormer,
  kKeepFloorOfDropped,
  kLeaveWithHints,
  kLeaveUntaken,
  kVoteAfterWipe,
  kVoteAfterRestore,
  kWelcomeNewerCopy,
  kForgetPromise,
  kUseFeatureEarly,
  // Founding
  kFoundOverMember,
  kFoundDespiteSilence,
  kForgetGreeting,
  // Monitoring
  kCountForwardedPut,
  kCutWithoutWitness,
  // HTTP
  kFailHttpRepetition,
  kTakeForeignFirstTry,
  // Sentinel
  kNameUnreachableMaster,
  // Security
  kTrustUnprovenGreeting,
  kBelieveUnprovenAnswer,
  kKeepUnprovenConnection,
  kSendJoinSecretUnchecked,
  kJoinWithoutToken,
  kReadmitOldCertificate,
  kShareOperationIds,
  // Wrong clocks
  kOwnClockDecides,
  kKeepFutureBackup,
  // Typed values
  kFoldShares,
  kUpdateWithoutRead,
  kKeepFailedProgram,
  kUpdateIgnoresFloor,
  kLatestSiblingWins,
  kJoinExpired,
  kTouchRenewsBase,
  kRestampForgottenUpdate,
  kWrapIncrement,
  kTypedInLww,
  kUpdateWithoutFeature,
  kAnswerUnconfirmedUpdate,
  kStampTypedAnywhere,
  kKeepUnseenTyped,
  // The Redis port
  kReorderRespCommands,
  // Exports and imports
  kExportFromTooFew,
  kImportWithOneTime,
  kImportWithoutRead,
  // Gets on the caller's thread
  kReadLocalUncommitted,
  // Gets with r below a majority, and round trips
  kConfirmNearestCopy,
  kSkipLateRepair,
  kEarlyByBucket,
  kUpdateFromNearest,
  kConfirmByEveryBucket,
  kDropUnconfirmedHedge,
  kMeasureNoRoundTrips,
  // Hot keys
  kJoinRunningRead,
  // Ordered buckets
  kContextOfGroup,
  kRangePastHorizon,
  kRangeWithoutFloors,
  kWindowGap,
  kDropOutsideWindow,
  kOverruleUnaudited,
  kLimitMerges,
  // Watches
  kReadBeforeSubscribe,
  kEventFromOneCopy,
  // Consistent buckets. kStaleEpoch applies to them too.
  kForgetPromises,
  kKeepFenceLow,
  kVoteIncomplete,
  kCatchUpInOldEpoch,
  kOneList,
  kValueFromGainer,
  kCountCopies,
  kIgnoreOwnerMark,
  kApplyAgain,
  kMarkerRevisionZero,
  kPlainTombstone,
  kRetireByMajority,
  kRetireBeforeHandover,
  kRetireWithoutContexts,
  kTombstoneNewTime,
  // Sites
  kIgnoreHost,
  kCountFarAck,
  kLocalOneList,
  kRetryOtherScope,
  kFarFallback,
  kServeJoiningSite,
  kConfirmInOtherSite,
  kShareAcrossScopes,
  kWholeFromFar,
  kTakeOverGlobally,
  kFinishGlobally,
  kAutoRemoveSite,
  kBackUpOneSite,
  kSkipFarRounds,
  kPullFromFarAtOnce,
  // The cluster secret
  kTrustUnprovenSeed,
  kReplayProof,
  kAdmitByOldCa,
  kStoreCaKey,
  // Snapshots and sick nodes
  kTrustLiveSnapshot,
  kAnnounceUnsynced,
  kNeverSyncBuffered,
  kIgnoreStalledDisk,
  kRefuseWhenFull,
  kStopWithoutHandover,
  kSkipOwnAncestor,
  // Busy consistent keys
  kLastNotBallot,
  kNoteLastOnly,
  kNoRoom,
  kBatchOnNothing,
  kAnswerLateJob,
  // Admission
  kAdmitEverything,
  kAdmitInArrivalOrder,
  kAdmitIgnoresDistance,
  kAdmitCountsFrozen,
  // Atomic writes
  kReadPastIntent,
  kScanPastIntent,
  kExpireUnderIntent,
  kRetireIntent,
  kNoIntentForReads,
  kResendIntent,
  kSameNumber,
  kDecideTwice,
  kRemoveWithoutAbort,
  kIgnoreSlotNumber,
  kSettleAnyIntent,
  kRemoveChangesRevision,
  kAbandonInDoubt,
  kReuseSlotEarly,
  kEraseSlot,
  kRetryRunsAgain,
  kReadOnce,
  kAbsentTwice,
  kNoSweep,
  kNoPriority,
  kSettleNeedsSpace,
  // Mirrors
  kMirrorTrustsListing,
  kMirrorSkipsComparison,
  kMirrorIgnoresDisagreement,
  kMirrorDropsNotice,
  kMirrorKeepsMissing,
  kMirrorIgnoresExpiry,
  // Idle loops
  kRestWhileBusy,
};

#ifdef RINGKV_PLANTS
// Whether it is the one that kvsim was asked for (tools/simulation/plants.h).
bool is_sown(Plant plant);
inline bool planted(Plant plant) { return is_sown(plant); }
#else
consteval bool planted(Plant) { return false; }
#endif

}  // namespace ringkv
