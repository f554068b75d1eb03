"""Each fault that can be planted (base/plants.h) and isn't found by the simulator's seeds is caught by a named test:
that test passes, and fails with the fault in the library.

Run by hand: RINGKV_BIN=build/release/bin tests/planted_test.py
"""
import os
import pathlib
import re
import subprocess
import unittest

SOURCE = pathlib.Path(__file__).parents[1]
BIN = pathlib.Path(os.environ.get("RINGKV_BIN", SOURCE / "build/release/bin"))
PREFIX = os.environ.get("RINGKV_CAUGHT_BY", "")  # chooses the faults whose tests have names that begin with this

CAUGHT_BY = {
    "serve-after-damage": ("node", "StoreOpener.PartitionsThatLostRecordsAreNotWholeAndTheLeavesFitWhatIsLeft"),
    "error-is-an-answer": ("replication", "GetRequestTest.AFailureIsMadeUpForByTheNextOwner"),
    "confirm-unheard": ("replication", "GetRequestTest.AnOwnerThatHasNeverHeardOfADeletedKeyDoesNotConfirmItsDelete"),
    "read-uncommitted": ("replication", "Replica.AGetWaitsWhileItsKeyIsBeingWritten"),
    "stale-epoch": ("node", "EpochGate.ARequestOfAnOlderRingIsRefusedWithTheRing"),
    "deny-bucket-unasked": ("simulation", "NewBucket.WorksAtAMemberThatMissedItsCreation"),
    "hide-own-removal": ("simulation", "CancelledJoin.EndsAtOnceIfTheJoinerCompletesTheCancellation"),
    "answer-before-spread": ("simulation", "NewBucket.IsKnownToEveryReachableMemberWhenItsCreationReturns"),
    "vote-before-spread": ("simulation", "NewVoters.WaitUntilAMajorityOfTheEarlierOnesHasTheirRing"),
    "votes-for-all-joiners": ("simulation", "ManyJoiners.ThatNeverComeUpAreNamedAndCanBeRemoved"),
    "cancel-uncovered-hint": ("replication", "HintKeeperTest.ALateAcknowledgementCancelsExactlyWhatItAcknowledges"),
    "forget-refused-hint": ("replication", "HintDeliveryTest.AHintThatIsRefusedIsPassedOver"),
    "close-before-rounds": ("replication", "BootClosing.ARoundHasToBeginAWhileAfterAllIsClear"),
    "close-everywhere": ("simulation", "RetiredValues.SurviveALeaveAmongOlderReleases"),
    "retire-live-boot": ("simulation", "RunningBoots.KeepTheirWritesAfterABatchIsClosed"),
    "cover-unlisted-boot": ("simulation", "RunningBoots.KeepTheirWritesAfterABatchIsClosed"),
    "skip-member": ("simulation", "LostTail.SurvivesInAHintThatCannotBeDeliveredYet"),
    "ignore-boots": ("simulation", "LostTail.SurvivesAtAMemberThatHasNotSeenTheRestart"),
    "hear-ended-boot": ("simulation", "LostTail.DoesNotEraseTheEarlierValueWhenItArrivesAfterTheClosing"),
    "ignore-hints": ("simulation", "LostTail.SurvivesInAHintThatCannotBeDeliveredYet"),
    "ignore-former": ("simulation", "FormerOwner.KeepsTheWritesThatOnlyItHoldsUntilTheOwnersHaveThem"),
    "early-rounds": ("simulation", "LostTail.SurvivesWhenItsHintIsDeliveredAfterTheLastRound"),
    "mark-everywhere": ("simulation", "RetiredValues.SurviveALeave"),
    "report-past-expiry": ("simulation", "GetExpiry.IsThatOfTheFirstLiveSiblingToExpire"),
    "trust-absence": ("simulation", "VanishedRecords.AreNotDeletedOnTheOtherOwnersByAGet"),
    "unpaced-hints": ("simulation", "CatchUp.HintsArriveNoFasterThanThePace"),
    "narrow-far-pulls": ("simulation", "FarNode.IsRefilledWithinTenSeconds"),
    "unbounded-far-walks": ("simulation", "FarNode.AsksOneSourceForAtMost48WalksInARoundTrip"),
    "narrow-far-hints": ("simulation", "FarNode.GetsItsHintsWithinSevenSeconds"),
    "hasty-twin-check": ("simulation", "FarNodeWithTls.IsNotDisplacedByACopyOfItsDirectory"),
    "reuse-dropped-bucket": ("simulation", "DroppedBuckets.StayEmptyWhenANodeReturnsWithWritesThatOnlyItHolds"),
    "full-bucket-refuses-all": ("simulation", "FullBuckets.TakeDeletesAndThenWritesAgain"),
    "store-dropped-records": ("replication", "BucketEraserTest.AHintThatArrivesAfterTheWalkIsAcknowledgedAndNotStored"),
    "two-epoch-cutover": ("replication", "RingChanges.AWeightMovesPartitionsAndHoldsFromTheEnd"),
    "drop-untaken": ("replication", "FormerRangesTest.StayWhileAnOwnerHasNotPulledThem"),
    "leave-with-hints": ("replication", "RingDriverTest.RemovesALeaverThatHasNothingToGive"),
    "leave-untaken": ("replication", "RingDriverTest.RemovesALeaverThatHasNothingToGive"),
    "vote-after-wipe": ("gossip", "Acceptor.HasNoVoteUntilARingNamesItsDisk"),
    "vote-after-restore": ("gossip", "OlderCopy.VotesAgainTwoEpochsAfterTheLatestThatAMajorityHolds"),
    "trust-live-snapshot": ("simulation", "LiveSnapshot.OfAnOwnerThatOnlyVotedGrantsNoSecondLock"),
    "announce-unsynced": ("simulation", "LiveSnapshot.IsNotSuspectedAfterAPowerCut"),
    "never-sync-buffered": ("simulation", "BufferedPuts.SurviveAPowerCutAfterASecond"),
    "ignore-stalled-disk": ("simulation", "SickNode.WithAHangingDiskIsNoWorseThanADeadOne"),
    "refuse-when-full": ("simulation", "SickNode.WithAFullDiskIsNoWorseThanADeadOne"),
    "stop-without-handover": ("simulation", "PlannedRestart.FailsNoRequest"),
    "skip-own-ancestor": ("simulation", "CompetingProposers.FindTheirWriteAmongTheAncestors"),
    "last-not-ballot": ("simulation", "BusyKey.AppliesALostRoundOnlyOnce"),
    "note-last-only": ("simulation", "BusyKey.AppliesALostRoundOnlyOnce"),
    "no-room": ("replication", "RegisterBatch.NeverCountsBeyondItsBallot"),
    "batch-on-nothing": ("replication", "RegisterBatch.MakesOneWriteIfItFindsNothing"),
    "answer-late-job": ("simulation", "BusyKey.AnswersNoConditionByAnOlderGet"),
    "admit-everything": ("simulation", "Flood.LeavesAQuietClientAlone"),
    "admit-in-arrival-order": ("simulation", "Flood.LeavesAQuietClientAlone"),
    "admit-ignores-distance": ("simulation", "Flood.KeepsItsRateOverLongLinks"),
    "admit-counts-frozen": ("simulation", "Flood.IsNotCausedByAFrozenOwner"),
    "take-foreign-first-try": ("simulation", "ChosenOperationId.OfAnotherBootIsRefusedSoThatItsRepetitionAppliesOnce"),
    "name-unreachable-master": ("simulation", "Sentinel.NamesAnotherNodeWhileTheMasterIsFrozen"),
    "forget-promise": ("gossip", "Acceptor.RemembersOverARestartWhatItPromisedAndAccepted"),
    "use-feature-early": ("simulation", "MixedReleases.AFeatureIsFirstUsedWhenTheLastMemberHasBeenUpgraded"),
    "forget-greeting": ("simulation", "WipedSeeds.FoundNothingOnceAMemberHasGreetedThem"),
    "found-over-member": ("simulation", "Bootstrap.AWipedFounderStopsBeforeItServes"),
    "found-despite-silence": ("simulation", "BootstrapExpect.WipesAndPartitionsNeverMakeASecondCluster"),
    "fail-http-repetition": ("simulation", "HttpRepetition.IsNotReportedAsFailedByANodeThatCannotServe"),
    "count-forwarded-put": ("simulation", "RequestCounting.AForwardedPutCountsOnlyWhereItsClientAsked"),
    "cut-without-witness": ("simulation", "CutLinks.AreNotClaimedForAMemberThatDiesOrRestarts"),
    "trust-unproven-greeting": ("simulation", "UnprovenPeers.AStrangerThatClaimsALaterRingChangesNothing"),
    "believe-unproven-answer": ("simulation", "UnprovenPeers.ARefusalAtAMembersAddressExpelsNobody"),
    "keep-unproven-connection": ("simulation", "PlainPeers.AreNotHeardTenSecondsAfterTlsWasEnabled"),
    "send-join-secret-unchecked": ("simulation", "JoinTokens.TheSecretIsNotSentToAServerOfAnotherCa"),
    "join-without-token": ("simulation", "JoinTokens.OneWithAWrongSecretIsRefused"),
    "trust-unproven-seed": ("simulation", "SecretFounders.DoNotCountANodeWithAnotherSecret"),
    "replay-proof": ("simulation", "SecretCluster.RefusesAProofThatAStrangerRelays"),
    "admit-by-old-ca": ("simulation", "SecretCluster.AdmitsNobodyByTheFormerCa"),
    "store-ca-key": ("simulation", "SecretCluster.NeitherSendsNorStoresAKeyOfTheSecret"),
    "readmit-old-certificate": ("simulation", "OperatorsPki.ARemovedNameNeedsALaterCertificateThanItsLatest"),
    "share-operation-ids": ("simulation", "ApiTokens.AnOperationIdCountsOnlyWithinItsToken"),
    "own-clock-decides": ("simulation", "WrongClocks.OneThatIsAheadEndsNoToken"),
    "keep-future-backup": ("simulation", "WrongClocks.TheNextBackupReplacesATimeInTheFuture"),
    "fold-shares": ("simulation", "Updates.AtTwoOwnersCountTheSharesOfEarlierBootsOnce"),
    "hurry-batch": ("simulation", "Folds.DoNotUndoASetWhenTheNextBatchIsDueAtOnce"),
    "mark-by-number": ("simulation", "Marks.FromBeforeARollbackReplaceNothingThatWasWrittenSince"),
    "set-mark-from-list": ("simulation", "MarkedSets.KeepAnAddThatTheirOwnerHasYetToPull"),
    "shed-without-mark": ("simulation", "Marks.InAStampReplaceTheValueOfARetiredBoot"),
    "data-before-list": ("simulation", "Marks.ArriveAfterTheirListAtAnOldCopy"),
    "mark-hides-dots": ("simulation", "Marks.ThatAnOldCopyIgnoresStillReplaceWhatWasShown"),
    "mark-after-read": ("simulation", "Marks.ThatArriveDuringAReadDoNotCoverWhatItMissed"),
    "fold-unclosed": ("simulation", "Folds.WaitUntilTheOwnerHasAllShares"),
    "fold-early": ("simulation", "Folds.DoNotUndoTheSetOfAnOwnerThatHasNotClosedTheBatch"),
    "keep-folded-shares": ("simulation", "Folds.CountARetiredShareOnceBesideAnOwnerThatHasNotFolded"),
    "update-without-read": ("simulation", "Updates.SeeWhatTheirOwnerHasMissed"),
    "keep-failed-program": ("simulation", "Scripts.ThatFailWriteNothing"),
    "update-ignores-floor": ("simulation", "Updates.DoNotReviveWhatWasDeletedAndPurgedDuringTheirRead"),
    "latest-sibling-wins": ("simulation", "Updates.OfASetRemoveOnlyTheAddsThatTheySaw"),
    "join-expired": ("simulation", "Updates.DoNotJoinASiblingThatHasExpired"),
    "touch-renews-base": ("simulation", "Updates.OfTheExpiryNeverUndoAConcurrentSet"),
    "restamp-forgotten-update": ("simulation", "Updates.ThatAreRepeatedAtAnotherBootStayUnknown"),
    "wrap-increment": ("simulation", "Updates.NeverIncrementPast64BitsThoughAJoinMay"),
    "typed-in-lww": ("simulation", "Updates.OfCountersHashesAndSetsAreRefusedWhereTheLastWriterWins"),
    "update-without-feature": ("simulation", "Updates.AreRefusedUntilEveryMemberReadsTypedValues"),
    "answer-unconfirmed-update": ("simulation", "Updates.ThatWriteNothingAreAnsweredOnlyOnceWhatTheySawIsConfirmed"),
    "export-from-too-few": ("simulation", "ExportsAndImports.AnExportReadsEnoughOwnersOrSaysThatItCouldNot"),
    "import-with-one-time": ("simulation", "ExportsAndImports.KeepSiblingsWithTheirOrderAndTheirExpiry"),
    "import-without-read": ("simulation", "ExportsAndImports.AnImportReplacesWhatItsOwnerHasMissed"),
    "read-local-uncommitted": ("node", "LocalReads.NeverShowAWriteBeforeItsCommit"),
    "confirm-nearest-copy": ("simulation", "NearReads.AnswerFromTheOwnCopyAndAreUnconfirmed"),
    "skip-late-repair": ("simulation", "NearReads.RepairAfterTheAnswer"),
    "drop-unconfirmed-hedge": ("simulation", "NearReads.AreAnsweredByTheHedgeOfTheirClient"),
    "early-by-bucket": ("simulation", "QuorumReads.InABucketThatReadsFromOneRepairBeforeTheyAnswer"),
    "confirm-by-every-bucket": ("simulation", "QuorumReads.DoNotWaitForAFarOwnerBecauseABucketReadsFromOne"),
    "update-from-nearest": ("simulation", "QuorumReads.OfAnUpdateInABucketThatReadsFromOneHearEveryOwner"),
    "measure-no-round-trips": ("simulation", "NearReads.AskTheNearestOwner"),
    "join-running-read": ("simulation", "HotKeys.ASharedReadIsNeverOlderThanItsWaitersStart"),
    "read-before-subscribe": ("simulation", "Watching.MissesNoPutWhileItSubscribes"),
    "event-from-one-copy": ("simulation", "Watching.NeverGoesBackInTimeAtAnotherNode"),
    "rest-while-busy": ("simulation", "RestingNodes.AnswerWithinOneTickOfADeadline"),
    "window-gap": ("simulation", "LargeGroups.ARoundFetchesTheKeysBetweenItsWindows"),
    "drop-outside-window": ("simulation", "LargeGroups.ARoundErasesJustWhatWasDeleted"),
    "overrule-unaudited": ("simulation", "LargeGroups.ALostRecordIsNotDeletedByAGet"),
    "limit-merges": ("simulation", "FullGroups.StillTakeTheCopiesOfOtherOwners"),
    "stamp-typed-anywhere": ("simulation", "BusyHash.LosesItsOldFieldToADeleteThroughAnyNode"),
    "keep-unseen-typed": ("simulation", "BusyHash.LosesItsOldFieldToADeleteThroughAnyNode"),
    "ignore-socket-wait": ("simulation", "LateWrites.AreNotStampedByAnOwnerThatWasPausedBeyondTheirTimeout"),
    "abandon-silent-owner": ("simulation", "LateWrites.DoNotOverwriteTheNextWriteWhateverTheLengthOfThePause"),
    "welcome-newer-copy": ("simulation", "NewerCopy.IsRefusedAndTheReplacedValueStays"),
    "reorder-resp-commands": ("simulation", "RespPort.RunsTheCommandsOfOneKeyInOrder"),
    "context-of-group": ("simulation", "Ranges.AContextOfANeighbourReplacesNothing"),
    "range-past-horizon": ("simulation", "Ranges.EndAPageWhereTheSlowestOwnerHasStopped"),
    "range-without-floors": ("simulation", "Ranges.DoNotShowAKeyWhoseTombstoneIsGone"),
    "ignore-host": ("simulation", "SharedHosts.TakeOnlyOneCopyOfAKeyWithThemWhenTheyFail"),
    "retry-other-scope": ("simulation", "LocalPuts.ReadInTheirOwnScope"),
    "far-fallback": ("simulation", "LocalPuts.CountOnlyTheFallbackNodesOfTheirSite"),
    "skip-far-rounds": ("simulation", "CrossingOnce.AWipedNodeStillGetsWhatOnlyTheOtherSiteHas"),
    "pull-from-far-at-once": ("simulation", "CrossingOnceToANewSite.ThreeOwnersGetOneCopy"),
    "read-past-intent": ("simulation", "AtomicAttempts.WriteEverythingIfTheCoordinatorDiesAfterTheCommit"),
    "scan-past-intent": ("simulation", "AtomicIntents.AreShownByScansOnceCommitted"),
    "expire-under-intent": ("simulation", "AtomicIntents.OutliveAValueThatExpires"),
    "retire-intent": ("simulation", "AtomicIntents.AreNotRetiredWithTheirMarker"),
    "no-intent-for-reads": ("simulation", "AtomicAttempts.LockTheKeysThatTheyOnlyCheck"),
    "resend-intent": ("simulation", "AtomicOwners.ThatFreezeDoNotRepeatAWrite"),
    "same-number": ("simulation", "AtomicAttempts.AreNotCommittedByTheNextAttemptOfTheirSlot"),
    "decide-twice": ("simulation", "AtomicAttempts.CannotCommitAfterAnAbort"),
    "remove-without-abort": ("simulation", "AtomicAttempts.CannotCommitAfterAnAbort"),
    "ignore-slot-number": ("simulation", "AtomicAttempts.AreNotCommittedByTheNextAttemptOfTheirSlot"),
    "settle-any-intent": ("simulation", "AtomicAttempts.RemoveOnlyTheirOwnIntents"),
    "remove-changes-revision": ("simulation", "AtomicIntents.WakeWatchersOnlyWithANewValue"),
    "abandon-in-doubt": ("simulation", "AtomicAttempts.AreNotAbandonedWhileTheirCommitIsInDoubt"),
    "reuse-slot-early": ("simulation", "AtomicAttempts.KeepTheirSlotUntilAllIsApplied"),
    "erase-slot": ("simulation", "AtomicAttempts.WriteEverythingIfTheCoordinatorDiesAfterTheCommit"),
    "retry-runs-again": ("simulation", "AtomicRepetitions.NeverRunAtAnotherBoot"),
    "read-once": ("simulation", "AtomicReads.NeverShowHalfOfAWrite"),
    "absent-twice": ("simulation", "AtomicReads.FindAValueThatMovesBackAndForth"),
    "no-sweep": ("simulation", "AtomicAttempts.AreSettledByTheSweeperIfNobodyAsks"),
    "no-priority": ("simulation", "AtomicAttempts.EndADeadlockAtOnce"),
    "settle-needs-space": ("simulation", "AtomicLimits.FullDisksStillDecideAndSettle"),
    "mirror-trusts-listing": ("simulation", "Mirroring.ConfirmsAPutThatOneOwnerHas"),
    "mirror-skips-comparison": ("simulation", "Mirroring.DoesNotGoBackAtANodeWhoseViewIsBehind"),
    "mirror-ignores-disagreement": ("simulation", "Mirroring.ConfirmsADeleteThatOneOwnerHas"),
    "mirror-drops-notice": ("simulation", "Mirroring.ReadsAKeyThatIsNamedDuringARound"),
    "mirror-keeps-missing": ("simulation", "Mirroring.DropsAKeyThatItsNextViewNeverHad"),
    "mirror-ignores-expiry": ("simulation", "Mirroring.DropsAKeyWhenItExpires"),
}

# Rules of consistent buckets and of sites. Only the check of the key's history may fail in these scripted scenarios.
BREAKS_HISTORY_IN = {
    "forget-promises": "RegisterPromises.SurviveARestart",
    "keep-fence-low": "RegisterPromises.ReturnToAnEmptiedOwnerAsAFence",
    "vote-incomplete": "RegisterVotes.AreNotCastByAnOwnerThatIsCatchingUp",
    "catch-up-in-old-epoch": "RegisterVotes.ThatTheirOwnerHasLostAreNotCounted",
    "one-list": "MovingRegisters.NeedAMajorityOfTheNextOwnersToo",
    "stale-epoch": "MovingRegisters.TakeNoWriteFromAProposerWithAnOldRing",
    "value-from-gainer": "MovingRegisters.DoNotTakeTheStaleValueOfAFutureOwner",
    "ignore-owner-mark": "MovingRegisters.DoNotCountVotesThatWereCastForOtherOwners",
    "count-copies": "CompetingProposers.DoNotMakeACopyPassForAVote",
    "apply-again": "CompetingProposers.DoNotApplyAWriteAgainThatWasReplaced",
    "marker-revision-zero": "CompetingProposers.DoNotApplyAWriteAgainThatWasDeletedAndErased",
    "plain-tombstone": "DeleteMarkers.AreNotErasedLikeTombstones",
    "retire-by-majority": "DeleteMarkers.AreNotRetiredWhileAnOwnerIsSilent",
    "retire-before-handover": "DeleteMarkers.AreNotRetiredWhileAFormerOwnerHasData",
    "retire-without-contexts": "DeleteMarkers.CoverWhatEveryOwnerHasSeenWhenTheyAreRetired",
    "tombstone-new-time": "DeleteMarkers.BecomeTombstonesThatDoNotReplaceALaterWrite",
    "whole-from-far": "CatchingUpInSites.NeedsTheOwnersOfTheOwnSite",
    "take-over-globally": "TakeoversInSites.WaitForTheOwnersOfEachSite",
    "finish-globally": "FinishingInSites.WaitsUntilNoLocalQuorumReadsByTheOldRing",
    "auto-remove-site": "AutoRemovalInSites.SparesASiteThatIsCutOff",
    "back-up-one-site": "BackupsOfSites.ReadEnoughOwnersOfEachSite",
    "count-far-ack": "LocalPuts.DoNotCountTheOwnersOfAnotherSite",
    "local-one-list": "LocalPuts.NeedAQuorumOfTheSitesNextOwnersToo",
    "serve-joining-site": "ChangingSites.TakeNoLocalWriteWhileTheyLeave",
    "confirm-in-other-site": "LocalGets.AreNotConfirmedByCopiesInAnotherSite",
    "share-across-scopes": "LocalGets.ShareNoReadWithGlobalOnes",
}


def run(room, test, *plant):
    return subprocess.run([BIN / f"{room}_planted", *plant, f"--gtest_filter={test}"], capture_output=True, text=True,
                          check=False, timeout=300)


class Planted(unittest.TestCase):
    def test_each_is_caught(self):
        cases = [(plant, room, test) for plant, (room, test) in CAUGHT_BY.items()]
        cases += [(plant, "simulation", test) for plant, test in BREAKS_HISTORY_IN.items()]
        cases += [("refuse-when-full", "simulation", "OlderForwarders.GetTheRefusalAfterWhichTheyTryTheNextOwner")]
        chosen = [(plant, room, test) for plant, room, test in cases if test.startswith(PREFIX)]
        self.assertTrue(chosen)
        for plant, room, test in chosen:
            with self.subTest(plant=plant, test=test):
                clean = run(room, test)
                self.assertEqual(clean.returncode, 0, clean.stdout)
                self.assertIn("[  PASSED  ] 1 test.", clean.stdout)
                planted = run(room, test, "--plant", plant).stdout
                self.assertIn("[  FAILED  ] 1 test", planted)
                if test in BREAKS_HISTORY_IN.values():
                    self.assertEqual(planted.count(": Failure"), 1, planted)
                    self.assertIn("ring.violation()", planted)

    def test_none_is_caught_by_nothing(self):
        """Who isn't in `kvsim --plant list` is here."""
        plants = (SOURCE / "tools/simulation/plants.cc").read_text()
        not_found_by_seeds = re.findall(r'\{"([a-z-]+)", Plant::[^}]*\bfalse\}', plants)
        self.assertEqual(set(not_found_by_seeds), {*CAUGHT_BY, *BREAKS_HISTORY_IN})


if __name__ == "__main__":
    unittest.main()
