// The table of planted faults. base/plants.h, tools/simulation/plants.cc and tests/planted_test.py read it.
//
//   RINGKV_PLANT(enumerator, name for --plant, what is done wrong, what catches it)
//
// The last column is "seeds" if kvsim finds the fault within 200 seeds of 5 minutes. Otherwise it lists tests that
// must fail with the fault, separated by spaces:
//
//   SUITE:TEST     A test of the suite gossip, replication, node or simulation.
//   history:TEST   A scenario of the suite simulation, in which only the check of the key's history may fail.

// Disk and lives
RINGKV_PLANT(kSkipFsync, "skip-fsync", "no batch is synced", "seeds")
RINGKV_PLANT(kSkipDirectorySync, "skip-directory-sync", "the names that lead to a data directory aren't synced",
             "seeds")
RINGKV_PLANT(kIgnoreFailedSync, "ignore-failed-sync", "a batch that failed counts as committed", "seeds")
RINGKV_PLANT(kAcknowledgeBeforeCommit, "acknowledge-before-commit", "no message waits for its record", "seeds")
RINGKV_PLANT(kReuseActor, "reuse-actor", "a node stamps with one boot in all of its lives", "seeds")
RINGKV_PLANT(kServeAfterDamage, "serve-after-damage", "partitions with damaged files pass for whole",
             "node:StoreOpener.PartitionsThatLostRecordsAreNotWholeAndTheLeavesFitWhatIsLeft")
RINGKV_PLANT(kForgetLeaf, "forget-leaf", "leaves that have changed aren't in the journal", "seeds")
RINGKV_PLANT(kKeepOvertakenRead, "keep-overtaken-read", "what a worker has read is cached though a write came between",
             "seeds")

// Versions
RINGKV_PLANT(kForgetTombstoneContext, "forget-tombstone-context", "a tombstone covers itself alone", "seeds")
RINGKV_PLANT(kContextCoversTooMuch, "context-covers-too-much", "a put with a context replaces all of every actor that is named there",
             "seeds")
RINGKV_PLANT(kMergeDropsSibling, "merge-drops-sibling", "a merge keeps one side's version of two", "seeds")
RINGKV_PLANT(kOwnClockAlone, "own-clock-alone", "a stamp's time isn't behind that of what it replaces", "seeds")
RINGKV_PLANT(kRepairOverwrites, "repair-overwrites", "a read repair replaces what it should be merged with", "seeds")
RINGKV_PLANT(kReportPastExpiry, "report-past-expiry", "a get reports the expiry of an expired value",
             "simulation:GetExpiry.IsThatOfTheFirstLiveSiblingToExpire")

// Quorums
RINGKV_PLANT(kDoubleAtWrap, "double-at-wrap", "where the walk crosses the ring's end its first node is met again",
             "seeds")
RINGKV_PLANT(kIgnoreRack, "ignore-rack", "preference lists don't look at racks", "seeds")
RINGKV_PLANT(kCountReplicaTwice, "count-replica-twice", "a second acknowledgement of an owner counts", "seeds")
RINGKV_PLANT(kOwnHintCounts, "own-hint-counts", "the coordinator's hint counts beside its copy", "seeds")
RINGKV_PLANT(kErrorIsAnAnswer, "error-is-an-answer", "an owner that couldn't read counts for r",
             "replication:GetRequestTest.AFailureIsMadeUpForByTheNextOwner")
RINGKV_PLANT(kConfirmUnheard, "confirm-unheard", "answers are confirmed that too few owners hold",
             "replication:GetRequestTest.AnOwnerThatHasNeverHeardOfADeletedKeyDoesNotConfirmItsDelete")
RINGKV_PLANT(kReadUnwhole, "read-unwhole", "an owner that isn't whole answers reads", "seeds")
RINGKV_PLANT(kReadBeforeRefillCommits, "read-before-refill-commits", "staged records make a partition readable",
             "replication:Refill.IsReadOnlyOnceItsRecordsAreCommitted")
RINGKV_PLANT(kReadUncommitted, "read-uncommitted", "a read sees what is being written",
             "replication:Replica.AGetWaitsWhileItsKeyIsBeingWritten node:ReadsAtOnce.NeverShowAWriteBeforeItsCommit")
RINGKV_PLANT(kForgetOperations, "forget-operations", "a coordinator stamps a retried operation again", "seeds")
RINGKV_PLANT(kStaleEpoch, "stale-epoch", "requests that were routed by an older ring are admitted",
             "node:EpochGate.ARequestOfAnOlderRingIsRefusedWithTheRing "
             "history:MovingRegisters.TakeNoWriteFromAProposerWithAnOldRing")
RINGKV_PLANT(kDenyBucketUnasked, "deny-bucket-unasked", "a node denies a bucket without asking the voters",
             "simulation:NewBucket.WorksAtAMemberThatMissedItsCreation")
RINGKV_PLANT(kAnswerBeforeSpread, "answer-before-spread", "a bucket's creation returns before others know of it",
             "simulation:NewBucket.IsKnownToEveryReachableMemberWhenItsCreationReturns")
RINGKV_PLANT(kHideOwnRemoval, "hide-own-removal", "a node that has completed its own removal tells nobody",
             "simulation:CancelledJoin.EndsAtOnceIfTheJoinerCompletesTheCancellation")

// Large clusters
RINGKV_PLANT(kVoteBeforeSpread, "vote-before-spread", "several new voters take their votes before the earlier voters know of them",
             "simulation:NewVoters.WaitUntilAMajorityOfTheEarlierOnesHasTheirRing")
RINGKV_PLANT(kVotesForAllJoiners, "votes-for-all-joiners", "all joiners of one epoch vote at once",
             "simulation:ManyJoiners.ThatNeverComeUpAreNamedAndCanBeRemoved")

// Writes that time out
RINGKV_PLANT(kIgnoreSocketWait, "ignore-socket-wait", "a write's timeout begins when a paused node goes on",
             "simulation:LateWrites.AreNotStampedByAnOwnerThatWasPausedBeyondTheirTimeout")
RINGKV_PLANT(kAbandonSilentOwner, "abandon-silent-owner", "a forwarded write is given up before its timeout",
             "simulation:LateWrites.DoNotOverwriteTheNextWriteWhateverTheLengthOfThePause")
RINGKV_PLANT(kApplyAbandonedWrite, "apply-abandoned-write", "a write is begun although its client has hung up",
             "simulation:LateWrites.OfAClientThatHasHungUpAreDropped")

// Convergence
RINGKV_PLANT(kDropHint, "drop-hint", "hints are acknowledged and not kept", "seeds")
RINGKV_PLANT(kCancelUncoveredHint, "cancel-uncovered-hint", "a hint goes though it holds more than was acknowledged",
             "replication:HintKeeperTest.ALateAcknowledgementCancelsExactlyWhatItAcknowledges")
RINGKV_PLANT(kForgetRefusedHint, "forget-refused-hint", "a hint goes though its node refused it",
             "replication:HintDeliveryTest.AHintThatIsRefusedIsPassedOver")
RINGKV_PLANT(kFloorBeforeRecords, "floor-before-records", "a round raises the floor when it begins", "seeds")
RINGKV_PLANT(kForgetReceived, "forget-received", "what a round brings isn't stored", "seeds")
RINGKV_PLANT(kPurgeAboveFloor, "purge-above-floor", "tombstones go at once", "seeds")
RINGKV_PLANT(kCloseBeforeRounds, "close-before-rounds", "lives are closed before hints and rounds are done",
             "replication:BootClosing.ARoundHasToBeginAWhileAfterAllIsClear")
RINGKV_PLANT(kCloseEverywhere, "close-everywhere", "closed lives count in partitions that weren't owned then",
             "simulation:ValuesOfClosedBoots.SurviveALeave")
RINGKV_PLANT(kTrustAbsence, "trust-absence", "a leaf that doesn't match its records is ignored",
             "simulation:VanishedRecords.AreNotDeletedOnTheOtherOwnersByAGet")
RINGKV_PLANT(kUnpacedHints, "unpaced-hints", "hints are acknowledged without regard to the pace",
             "simulation:CatchUp.HintsArriveNoFasterThanThePace")
RINGKV_PLANT(kPullBesideHints, "pull-beside-hints", "anti-entropy doesn't wait for a returned member's hints",
             "simulation:CatchUp.SendsEachMissedWriteOnce")
RINGKV_PLANT(kKeepOvertakenHead, "keep-overtaken-head", "a drop trusts the head of a record that has changed since its read",
             "replication:BucketEraserTest.ARecordThatWasErasedDuringTheReadIsNotErasedAgain")
RINGKV_PLANT(kRoundsKeepDropped, "rounds-keep-dropped", "the dropped records that anti-entropy reads are not erased",
             "simulation:SlowErasure.RoundsReadEachDroppedRecordOnlyAFewTimes")
RINGKV_PLANT(kWaitForStuckHints, "wait-for-stuck-hints", "anti-entropy waits for hints that make no progress",
             "replication:HintsFirstTest.EachDeliveryRenewsThePatience")
RINGKV_PLANT(kWaitForLaterHints, "wait-for-later-hints", "anti-entropy waits for hints that were made after the return",
             "replication:HintsFirstTest.LaterHintsDoNotCount")
RINGKV_PLANT(kReadCatchingUpOwner, "read-catching-up-owner", "a get asks an owner that awaits hints as soon as any other",
             "simulation:CatchUp.GetsAskTheOtherOwnersWhileHintsArrive")
RINGKV_PLANT(kSliceAckedEarly, "slice-acked-early", "a slice is acknowledged before its last record is merged",
             "replication:TransferPuts.AreAcknowledgedAfterTheirLastCommit")
RINGKV_PLANT(kSliceIgnoresFloor, "slice-ignores-floor", "the records of a slice are merged without their source's floor",
             "replication:TransferPuts.DropWhatTheSourcesFloorCovers")
RINGKV_PLANT(kSliceKeepsVotes, "slice-keeps-votes", "a proposal in a slice counts as this node's vote",
             "replication:TransferPuts.CarryNoVotes")
RINGKV_PLANT(kUnpacedTasks, "unpaced-tasks", "tasks run at full speed beside clients",
             "simulation:BackgroundTasks.KeepToThePaceBesideClients")
RINGKV_PLANT(kPauseHoldsAll, "pause-holds-all", "a pause also holds the tasks that can't wait",
             "replication:TasksTest.APauseEndsByItselfAndSparesWhatIsNeeded")
RINGKV_PLANT(kNarrowFarPulls, "narrow-far-pulls", "a pull treats a far source like a near one",
             "simulation:FarNode.IsRefilledWithinTenSeconds")
RINGKV_PLANT(kUnboundedFarWalks, "unbounded-far-walks", "a pull walks all its open partitions at once",
             "simulation:FarNode.AsksOneSourceForAtMost48WalksInARoundTrip")
RINGKV_PLANT(kNarrowFarHints, "narrow-far-hints", "a far node gets hints in a near node's window",
             "simulation:FarNode.GetsItsHintsWithinSevenSeconds")
RINGKV_PLANT(kHastyTwinCheck, "hasty-twin-check", "a far node gets no extra time to show that it runs",
             "simulation:FarNodeWithTls.IsNotDisplacedByACopyOfItsDirectory")

// Retired boots
RINGKV_PLANT(kRetireLiveBoot, "retire-live-boot", "a boot that still runs is retired",
             "simulation:RunningBoots.KeepTheirWritesAfterABatchIsClosed")
RINGKV_PLANT(kCoverUnlistedBoot, "cover-unlisted-boot", "a mark covers boots that the list doesn't name",
             "simulation:RunningBoots.KeepTheirWritesAfterABatchIsClosed")
RINGKV_PLANT(kHurryBatch, "hurry-batch", "a batch is appended before all have closed the last one",
             "simulation:Folds.DoNotUndoASetWhenTheNextBatchIsDueAtOnce")
RINGKV_PLANT(kMarkByNumber, "mark-by-number", "an unknown mark is taken for the own one of its number",
             "simulation:Marks.FromBeforeARollbackReplaceNothingThatWasWrittenSince")
RINGKV_PLANT(kSkipMember, "skip-member", "a batch is closed without one member's report",
             "simulation:LostTail.SurvivesInAHintThatCannotBeDeliveredYet")
RINGKV_PLANT(kIgnoreBoots, "ignore-boots", "the members need not have met the same boots",
             "simulation:LostTail.SurvivesAtAMemberThatHasNotSeenTheRestart")
RINGKV_PLANT(kHearEndedBoot, "hear-ended-boot", "the connections of an ended boot stay open",
             "simulation:LostTail.DoesNotEraseTheEarlierValueWhenItArrivesAfterTheClosing")
RINGKV_PLANT(kIgnoreHints, "ignore-hints", "a hint with an ended boot's write doesn't hold up closing",
             "simulation:LostTail.SurvivesInAHintThatCannotBeDeliveredYet")
RINGKV_PLANT(kIgnoreFormer, "ignore-former", "a former partition doesn't hold up closing",
             "simulation:FormerOwner.KeepsTheWritesThatOnlyItHoldsUntilTheOwnersHaveThem")
RINGKV_PLANT(kEarlyRounds, "early-rounds", "rounds from before the members' reports count for closing",
             "simulation:LostTail.SurvivesWhenItsHintIsDeliveredAfterTheLastRound")
RINGKV_PLANT(kMarkEverywhere, "mark-everywhere", "the mark is added to partitions that the node doesn't own",
             "simulation:RetiredValues.SurviveALeave")
RINGKV_PLANT(kSetMarkFromList, "set-mark-from-list", "a set gets the list's mark and not the floor's",
             "simulation:MarkedSets.KeepAnAddThatTheirOwnerHasYetToPull")
RINGKV_PLANT(kShedWithoutMark, "shed-without-mark", "a stamp drops retired boots and leaves no mark",
             "simulation:Marks.InAStampReplaceTheValueOfARetiredBoot")
RINGKV_PLANT(kDataBeforeList, "data-before-list", "a connection doesn't carry the list of retired boots",
             "simulation:Marks.ArriveAfterTheirListAtAnOldCopy")
RINGKV_PLANT(kMarkHidesDots, "mark-hides-dots", "a context doesn't name the retired versions that it shows",
             "simulation:Marks.ThatAnOldCopyIgnoresStillReplaceWhatWasShown")
RINGKV_PLANT(kMarkAfterRead, "mark-after-read", "a get takes the floor's mark after it has read the record",
             "simulation:Marks.ThatArriveDuringAReadDoNotCoverWhatItMissed")
RINGKV_PLANT(kFoldUnclosed, "fold-unclosed", "shares are folded under a batch that isn't closed",
             "simulation:Folds.WaitUntilTheOwnerHasAllShares")
RINGKV_PLANT(kFoldEarly, "fold-early", "shares are folded without waiting for the next batch",
             "simulation:Folds.DoNotUndoTheSetOfAnOwnerThatHasNotClosedTheBatch")
RINGKV_PLANT(kKeepFoldedShares, "keep-folded-shares", "a join keeps the shares that a sum includes",
             "simulation:Folds.CountARetiredShareOnceBesideAnOwnerThatHasNotFolded")

// Dropped buckets
RINGKV_PLANT(kReuseDroppedBucket, "reuse-dropped-bucket", "a bucket made again gets no new generation",
             "simulation:DroppedBuckets.StayEmptyWhenANodeReturnsWithWritesThatOnlyItHolds")
RINGKV_PLANT(kReuseNameEarly, "reuse-name-early", "a dropped name is reused before all members know of the drop",
             "simulation:DroppedBuckets.LoseNoPutThatACutOffNodeAcknowledgesAfterTheNameIsReused")
RINGKV_PLANT(kFullBucketRefusesAll, "full-bucket-refuses-all", "a full bucket refuses deletes too",
             "simulation:FullBuckets.TakeDeletesAndThenWritesAgain")
RINGKV_PLANT(kStoreDroppedRecords, "store-dropped-records", "late records of a dropped bucket are stored",
             "replication:BucketEraserTest.AHintThatArrivesAfterTheWalkIsAcknowledgedAndNotStored")

// Changes of the ring
RINGKV_PLANT(kSkipDualWrite, "skip-dual-write", "in a change puts go to the present list alone", "seeds")
RINGKV_PLANT(kTwoEpochCutover, "two-epoch-cutover", "the switch finishes a change, too",
             "replication:RingChanges.AWeightMovesPartitionsAndHoldsFromTheEnd")
RINGKV_PLANT(kSwitchBeforeTransfer, "switch-before-transfer", "new owners are ready before any round", "seeds")
RINGKV_PLANT(kEveryRingVoidsWork, "every-ring-voids-work", "a ring that moves nothing makes a change begin again",
             "simulation:BusyRings.AJoinAndALeaveEndWhileBucketsAreCreated")
RINGKV_PLANT(kDropUntaken, "drop-untaken", "a former owner drops what no owner has taken",
             "replication:FormerRangesTest.StayWhileAnOwnerHasNotPulledThem")
RINGKV_PLANT(kKeepFormer, "keep-former", "a former owner keeps what it should drop", "seeds")
RINGKV_PLANT(kKeepFloorOfDropped, "keep-floor-of-dropped", "a dropped partition's floor stays", "seeds")
RINGKV_PLANT(kLeaveWithHints, "leave-with-hints", "a leaver goes with hints that weren't delivered",
             "replication:RingDriverTest.RemovesALeaverThatHasNothingToGive")
RINGKV_PLANT(kLeaveUntaken, "leave-untaken", "a leaver goes with partitions that weren't taken",
             "replication:RingDriverTest.RemovesALeaverThatHasNothingToGive")
RINGKV_PLANT(kLeaveWithoutDrain, "leave-without-drain", "a leaver goes with requests under way",
             "simulation:Scaling.ALeaverFinishesItsRequestsAndThenRefuses")
RINGKV_PLANT(kQueuedJoinerStays, "queued-joiner-stays", "a member that has joined behind another gets no data",
             "simulation:Scaling.ASecondJoinerServesWhileTheFirstGetsItsData")
RINGKV_PLANT(kVoteAfterWipe, "vote-after-wipe", "a node with an empty disk votes",
             "gossip:Acceptor.HasNoVoteUntilARingNamesItsDisk")
RINGKV_PLANT(kVoteAfterRestore, "vote-after-restore", "a node with an older copy votes",
             "gossip:OlderCopy.VotesAgainTwoEpochsAfterTheLatestThatAMajorityHolds")
RINGKV_PLANT(kWelcomeNewerCopy, "welcome-newer-copy", "a directory with abandoned writes is accepted",
             "simulation:NewerCopy.IsRefusedAndTheReplacedValueStays")
RINGKV_PLANT(kForgetPromise, "forget-promise", "voters don't write down what they promise",
             "gossip:Acceptor.RemembersOverARestartWhatItPromisedAndAccepted")
RINGKV_PLANT(kUseFeatureEarly, "use-feature-early", "a feature is recorded though a member lacks it",
             "simulation:MixedReleases.AFeatureIsFirstUsedWhenTheLastMemberHasBeenUpgraded")

// Founding
RINGKV_PLANT(kFoundOverMember, "found-over-member", "a founder ignores members that dial its address",
             "simulation:Bootstrap.AWipedFounderStopsBeforeItServes")
RINGKV_PLANT(kFounderServesAlone, "founder-serves-alone", "a new cluster serves keys before a majority joins",
             "simulation:Bootstrap.AWipedFounderThatNobodyReachesServesNoKeys")
RINGKV_PLANT(kFoundDespiteSilence, "found-despite-silence", "a silent address counts as empty",
             "simulation:BootstrapExpect.WipesAndPartitionsNeverMakeASecondCluster")
RINGKV_PLANT(kForgetGreeting, "forget-greeting", "an empty node forgets that a member has greeted it",
             "simulation:WipedSeeds.FoundNothingOnceAMemberHasGreetedThem")

// Monitoring
RINGKV_PLANT(kCountForwardedPut, "count-forwarded-put", "an owner counts a forwarded put again",
             "simulation:RequestCounting.AForwardedPutCountsOnlyWhereItsClientAsked")
RINGKV_PLANT(kCutWithoutWitness, "cut-without-witness", "any silent member counts as cut off",
             "simulation:CutLinks.AreNotClaimedForAMemberThatDiesOrRestarts")

// HTTP
RINGKV_PLANT(kFailHttpRepetition, "fail-http-repetition", "a repeated HTTP write is reported as failed",
             "simulation:HttpRepetition.IsNotReportedAsFailedByANodeThatCannotServe")
RINGKV_PLANT(kTakeForeignFirstTry, "take-foreign-first-try", "a node takes a first try whose id names another boot",
             "simulation:ChosenOperationId.OfAnotherBootIsRefusedSoThatItsRepetitionAppliesOnce")

RINGKV_PLANT(kIgnoreGeneration, "ignore-generation", "a late message reaches the next request of its slot",
             "simulation:LateAnswers.DoNotReachLaterRequests")

// Sentinel
RINGKV_PLANT(kNameUnreachableMaster, "name-unreachable-master", "a sentinel names a member that it can't reach",
             "simulation:Sentinel.NamesAnotherNodeWhileTheMasterIsFrozen")
RINGKV_PLANT(kKeepClientsWhenCutOff, "keep-clients-when-cut-off", "a node without a quorum names itself as the master",
             "simulation:Sentinel.NamesNobodyWithoutAQuorum")
RINGKV_PLANT(kWeakBucketHidesCut, "weak-bucket-hides-cut", "only the smallest quorum decides whether a node is cut off",
             "simulation:CutOff.ARackSendsItsClientsAwayBesideBucketsWithOtherQuorums")

// Security
RINGKV_PLANT(kTrustUnprovenGreeting, "trust-unproven-greeting", "a greeting counts without a member's key",
             "simulation:UnprovenPeers.AStrangerThatClaimsALaterRingChangesNothing")
RINGKV_PLANT(kBelieveUnprovenAnswer, "believe-unproven-answer", "an answer counts without a member's key",
             "simulation:UnprovenPeers.ARefusalAtAMembersAddressExpelsNobody")
RINGKV_PLANT(kKeepUnprovenConnection, "keep-unproven-connection", "a connection stays though it no longer proves a member",
             "simulation:PlainPeers.AreNotHeardTenSecondsAfterTlsWasEnabled")
RINGKV_PLANT(kSendJoinSecretUnchecked, "send-join-secret-unchecked", "a joiner sends its secret to any server",
             "simulation:JoinTokens.TheSecretIsNotSentToAServerOfAnotherCa")
RINGKV_PLANT(kJoinWithoutToken, "join-without-token", "a joiner needs no valid join token",
             "simulation:JoinTokens.OneWithAWrongSecretIsRefused")
RINGKV_PLANT(kReadmitOldCertificate, "readmit-old-certificate", "a removed name joins with its old certificate",
             "simulation:OperatorsPki.ARemovedNameNeedsALaterCertificateThanItsLatest")
RINGKV_PLANT(kShareOperationIds, "share-operation-ids", "an operation id counts across tokens",
             "simulation:ApiTokens.AnOperationIdCountsOnlyWithinItsToken")

// Wrong clocks
RINGKV_PLANT(kOwnClockDecides, "own-clock-decides", "tokens follow one node's clock",
             "simulation:WrongClocks.OneThatIsAheadEndsNoToken")
RINGKV_PLANT(kKeepFutureBackup, "keep-future-backup", "a backup's time in the future hides later ones",
             "simulation:WrongClocks.TheNextBackupReplacesATimeInTheFuture")

// Typed values
RINGKV_PLANT(kFoldShares, "fold-shares", "an increment folds all shares of a counter into its own",
             "simulation:Updates.AtTwoOwnersCountTheSharesOfEarlierBootsOnce")
RINGKV_PLANT(kUpdateWithoutRead, "update-without-read", "an update ignores what other owners hold",
             "simulation:Updates.SeeWhatTheirOwnerHasMissed")
RINGKV_PLANT(kKeepFailedProgram, "keep-failed-program", "a script that fails keeps its writes",
             "simulation:Scripts.ThatFailWriteNothing")
RINGKV_PLANT(kUpdateIgnoresFloor, "update-ignores-floor", "an update revives what was purged since its read",
             "simulation:Updates.DoNotReviveWhatWasDeletedAndPurgedDuringTheirRead")
RINGKV_PLANT(kLatestSiblingWins, "latest-sibling-wins", "typed siblings are not joined",
             "simulation:Updates.OfASetRemoveOnlyTheAddsThatTheySaw")
RINGKV_PLANT(kJoinExpired, "join-expired", "expired siblings are joined",
             "simulation:Updates.DoNotJoinASiblingThatHasExpired")
RINGKV_PLANT(kTouchRenewsBase, "touch-renews-base", "a new expiry counts as a new set",
             "simulation:Updates.OfTheExpiryNeverUndoAConcurrentSet")
RINGKV_PLANT(kRestampForgottenUpdate, "restamp-forgotten-update", "another boot applies a repeated update again",
             "simulation:Updates.ThatAreRepeatedAtAnotherBootStayUnknown")
RINGKV_PLANT(kWrapIncrement, "wrap-increment", "an increment past 64 bits is taken",
             "simulation:Updates.NeverIncrementPast64BitsThoughAJoinMay")
RINGKV_PLANT(kTypedInLww, "typed-in-lww", "an lww bucket takes counters, hashes and sets",
             "simulation:Updates.OfCountersHashesAndSetsAreRefusedWhereTheLastWriterWins")
RINGKV_PLANT(kUpdateWithoutFeature, "update-without-feature", "an update doesn't wait for its feature",
             "simulation:RingOfAnEarlierRelease.TakesAnUpdateOnlyWithTheFeatures")
RINGKV_PLANT(kAnswerUnconfirmedUpdate, "answer-unconfirmed-update", "an update that writes nothing is answered at once",
             "simulation:Updates.ThatWriteNothingAreAnsweredOnlyOnceWhatTheySawIsConfirmed")
RINGKV_PLANT(kStampTypedAnywhere, "stamp-typed-anywhere", "any owner stamps a delete of a typed value",
             "simulation:BusyHash.LosesItsOldFieldToADeleteThroughAnOwnerThatKnowsOfNoUpdates")
RINGKV_PLANT(kPutAtAnyOwner, "put-at-any-owner", "any owner stamps the puts of a bucket that takes updates",
             "simulation:FirstOwner.GetsThePutsOfOtherOwnersOnlyFromTheFirstUpdateOn")
RINGKV_PLANT(kKeepUnreadUpdate, "keep-unread-update", "a put or delete keeps the updates that came after its read",
             "simulation:Races.EndAsSomeOrderOfTheCallsWould simulation:BusyHash.LosesItsOldFieldToADeleteThroughAnyNode")
RINGKV_PLANT(kWriteWithoutPermit, "write-without-permit", "a write waits for no other owner",
             "simulation:Races.WithABucketsFirstUpdateEndAsSomeOrderWould simulation:Races.KeepTheirOrderThroughPlannedEvents")
RINGKV_PLANT(kGivePermitEarly, "give-permit-early", "an owner gives a permit before its writes have been answered",
             "simulation:Races.WithABucketsFirstUpdateEndAsSomeOrderWould simulation:Handover.WaitsForTheWritesOfAStoppingOwner")
RINGKV_PLANT(kKeepGivenPermit, "keep-given-permit", "an owner goes on writing after it has given the permit",
             "replication:OwnerPermits.NeverLetTwoOwnersWriteAtOnce")
RINGKV_PLANT(kKeepPermitsOfOldBoot, "keep-permits-of-old-boot", "a restarted owner isn't told that a bucket takes updates",
             "replication:OwnerPermits.AreAskedForAgainAfterAnOwnersRestart")
RINGKV_PLANT(kKeepPermitsOfOldRing, "keep-permits-of-old-ring", "permits outlast a change of the owners",
             "replication:OwnerPermits.OutlastANewRingOnlyIfItHasTheSameOwners")
RINGKV_PLANT(kForgetFormerOwner, "forget-former-owner", "a new owner doesn't wait for the one that it replaces",
             "simulation:Handover.WaitsForTheWritesOfAFormerOwner")
RINGKV_PLANT(kKeepPermitsAfterStall, "keep-permits-after-stall", "an owner that has stood still relies on its permits",
             "replication:OwnerPermits.AreAskedForAgainAfterThisNodeHasStoodStill")
RINGKV_PLANT(kStampReadFromBeforeStall, "stamp-read-from-before-stall", "an update is stamped with what it read before a freeze",
             "simulation:Handover.AfterAThawReadsAgain")
RINGKV_PLANT(kNoPermitsReset, "no-permits-reset", "a restarted owner stamps puts at once",
             "simulation:Handover.LetsARestartedOwnersDeleteWaitForTheSubstitute")
RINGKV_PLANT(kIgnoreReturnedOwner, "ignore-returned-owner", "a substitute goes on until its own view shows the owner",
             "replication:OwnerPermits.AreAwaitedFromAnOwnerThatHasAskedWhateverTheViewSays")
RINGKV_PLANT(kPutHidesUpdate, "put-hides-update", "a put with a context hides an update that it has not seen",
             "simulation:Races.EndAsSomeOrderOfTheCallsWould simulation:StaleContexts.AreRefusedAfterEachKindOfUpdate")
RINGKV_PLANT(kCheckOnlyOwnCopy, "check-only-own-copy", "an owner that has missed an update takes a stale context",
             "simulation:StaleContexts.AreRefusedByAnOwnerThatHasMissedTheUpdate")
RINGKV_PLANT(kBlameWayForDialing, "blame-way-for-dialing", "probes from before a connection stood count against it",
             "simulation:Handover.RefusesNoWriteAfterSlowGreetings")
RINGKV_PLANT(kNoRelay, "no-relay", "both ends of a cut link act as the first owner",
             "simulation:FirstOwner.DecidesConditionsAloneWhileALinkIsCut")
RINGKV_PLANT(kForwardToSilentOwner, "forward-to-silent-owner", "writes go on leaving for an owner that answers none",
             "simulation:FirstOwner.ThatFreezesLeavesFewWritesUnknown")
RINGKV_PLANT(kUpdateJoinsSiblings, "update-joins-siblings", "every update replaces plain siblings by the latest",
             "simulation:Siblings.AllOutlastANewExpiry simulation:Siblings.RefuseAnUpdateThatNeedsTheValue")
RINGKV_PLANT(kExpiryHidesValue, "expiry-hides-value", "a context doesn't replace a value that has got a new expiry",
             "simulation:Siblings.DoNotAriseFromANewExpiryBetweenAGetAndItsPut")
RINGKV_PLANT(kCountHintOfSlowOwner, "count-hint-of-slow-owner", "a hint counts at once for an owner that is only slow",
             "simulation:SlowOwners.AreAwaitedSoThatTheNextGetSeesThePut")
RINGKV_PLANT(kCountHintTooEarly, "count-hint-too-early", "a hint makes W although enough owners are about to answer",
             "simulation:SlowOwners.AreAwaitedAlsoBesideAFullDisk")
RINGKV_PLANT(kStampBehindBlindly, "stamp-behind-blindly", "an owner that may have missed writes doesn't read first",
             "simulation:BlindPuts.ReplaceWhatARestartedOwnerHasMissed")

// The Redis port
RINGKV_PLANT(kReorderRespCommands, "reorder-resp-commands", "a Redis command overtakes an earlier one on its key",
             "simulation:RespPort.RunsTheCommandsOfOneKeyInOrder")

// Exports and imports
RINGKV_PLANT(kExportFromTooFew, "export-from-too-few", "a backup reads only r owners",
             "simulation:ExportsAndImports.AnExportReadsEnoughOwnersOrSaysThatItCouldNot")
RINGKV_PLANT(kImportWithOneTime, "import-with-one-time", "imported siblings lose their order in time",
             "simulation:ExportsAndImports.KeepSiblingsWithTheirOrderAndTheirExpiry")
RINGKV_PLANT(kImportWithoutRead, "import-without-read", "an import ignores what other owners hold",
             "simulation:ExportsAndImports.AnImportReplacesWhatItsOwnerHasMissed")

// Runs
RINGKV_PLANT(kRunPassesPending, "run-passes-pending", "a run reads a key whose newest record isn't committed",
             "replication:ReplicaRuns.AKeyWithAStagedRecordIsNotRead")
RINGKV_PLANT(kRunTrustsAnyLeaf, "run-trusts-any-leaf", "a run takes every key for absent",
             "replication:ReplicaRuns.ReplaceWhatTheDiskHolds")
RINGKV_PLANT(kRunCountsKeys, "run-counts-keys", "a run takes a leaf with only tombstones for empty",
             "replication:ReplicaRuns.ALeafWithOnlyATombstoneIsNotEmpty "
             "replication:ReplicaRuns.AContextWithoutVersionsIsRead")
RINGKV_PLANT(kRunReadsUnlatched, "run-reads-unlatched", "a key may change while a run reads it",
             "replication:ReplicaRuns.AChangeWaitsWhileItsKeyIsRead")
RINGKV_PLANT(kRunUnreadIsAbsent, "run-unread-is-absent", "the keys that a run's job has not read are absent",
             "replication:ReplicaRuns.AKeyThatTheJobHasNotReadIsReadSingly")
RINGKV_PLANT(kRunCountsAnyCopy, "run-counts-any-copy", "a copy counts although it leaves an old version",
             "replication:ReplicaRuns.ACopyThatLeavesAVersionIsMergedButRefused")
RINGKV_PLANT(kRunCountsIncomplete, "run-counts-incomplete", "an incomplete owner stamps a run, or counts for it",
             "replication:ReplicaRuns.AnIncompleteOwnerNeitherStampsNorCounts")
RINGKV_PLANT(kRunOutvotesVersion, "run-outvotes-version", "a run succeeds although an owner reports an old version",
             "simulation:BulkImports.FailIfAnyOwnerKeepsAVersion")
RINGKV_PLANT(kRunAckedEarly, "run-acked-early", "a run's copy is acknowledged before its last key is merged",
             "replication:ReplicaRuns.ACopyIsAcknowledgedAfterTheSyncOfItsLastKey")
RINGKV_PLANT(kRunOfTwoPartitions, "run-of-two-partitions", "a run may have keys of other partitions",
             "simulation:BulkImports.WithAKeyOfAnotherPartitionWriteNothing")
RINGKV_PLANT(kRunRefusedAfterStamp, "run-refused-after-stamp", "a run is refused although it has stamped keys",
             "replication:ReplicaRuns.AFailureAfterTheFirstStampIsAnUnknownOutcome")
RINGKV_PLANT(kRunOfRegisters, "run-of-registers", "a consistent bucket takes runs",
             "simulation:BulkImports.AreRefusedByAConsistentBucket")

// Restores
RINGKV_PLANT(kRestoreHearsTooFew, "restore-hears-too-few", "a restore's write may miss an acknowledged write",
             "simulation:RestoredKeys.WaitForTheOwnersThatMayHoldAnAcknowledgedWrite "
             "simulation:RestoredKeys.AreWrittenButUnconfirmedIfTooFewOwnersAnswer")
RINGKV_PLANT(kRestoreWithoutPatience, "restore-without-patience", "a restore's write waits for no further owner",
             "simulation:RestoredKeys.ReplaceWhatOnlyASlowOwnerHolds")
RINGKV_PLANT(kRunOverwritesPresent, "run-overwrites-present", "the mode missing sends its runs without an export",
             "node:RestoreByRuns.LeavesOutThePresentKeysInModeMissing")
RINGKV_PLANT(kJournalBeforeRuns, "journal-before-runs", "a restore's journal counts keys whose runs have no answer",
             "node:RestoreByRuns.RecordsOnlyAnsweredKeysInItsJournal")

// Gets on the caller's thread
RINGKV_PLANT(kReadLocalUncommitted, "read-local-uncommitted", "a get on the caller's thread shows an uncommitted write",
             "node:LocalReads.NeverShowAWriteBeforeItsCommit")

// Gets with r below a majority, and round trips
RINGKV_PLANT(kConfirmNearestCopy, "confirm-nearest-copy", "an answer from one copy is called confirmed",
             "simulation:NearReads.AnswerFromTheOwnCopyAndAreUnconfirmed")
RINGKV_PLANT(kSkipLateRepair, "skip-late-repair", "a get with r = 1 compares no copies after its answer",
             "simulation:NearReads.RepairAfterTheAnswer")
RINGKV_PLANT(kEarlyByBucket, "early-by-bucket", "a quorum read in a bucket with r = 1 waits for no repair",
             "simulation:QuorumReads.InABucketThatReadsFromOneRepairBeforeTheyAnswer")
RINGKV_PLANT(kUpdateFromNearest, "update-from-nearest", "an update in a bucket with r = 1 reads one copy",
             "simulation:QuorumReads.OfAnUpdateInABucketThatReadsFromOneHearEveryOwner")
RINGKV_PLANT(kConfirmByEveryBucket, "confirm-by-every-bucket", "a bucket with r = 1 makes all gets wait for every owner",
             "simulation:QuorumReads.DoNotWaitForAFarOwnerBecauseABucketReadsFromOne")
RINGKV_PLANT(kDropUnconfirmedHedge, "drop-unconfirmed-hedge", "a client drops the hedge of a get with r = 1",
             "simulation:NearReads.AreAnsweredByTheHedgeOfTheirClient")
RINGKV_PLANT(kMeasureNoRoundTrips, "measure-no-round-trips", "all members count as near",
             "simulation:NearReads.AskTheNearestOwner")

// Hot keys
RINGKV_PLANT(kJoinRunningRead, "join-running-read", "a get shares a read that began before it",
             "simulation:HotKeys.ASharedReadIsNeverOlderThanItsWaitersStart")

// Ordered buckets
RINGKV_PLANT(kContextOfGroup, "context-of-group", "a context is bound to its key's group",
             "simulation:Ranges.AContextOfANeighbourReplacesNothing")
RINGKV_PLANT(kRangePastHorizon, "range-past-horizon", "a page goes beyond the slowest owner",
             "simulation:Ranges.EndAPageWhereTheSlowestOwnerHasStopped")
RINGKV_PLANT(kRangeWithoutFloors, "range-without-floors", "an absence never overrules a version in a range",
             "simulation:Ranges.DoNotShowAKeyWhoseTombstoneIsGone")
RINGKV_PLANT(kWindowGap, "window-gap", "a round skips keys between two windows",
             "simulation:LargeGroups.ARoundFetchesTheKeysBetweenItsWindows")
RINGKV_PLANT(kDropOutsideWindow, "drop-outside-window", "a round erases unlisted keys outside its window",
             "simulation:LargeGroups.ARoundErasesJustWhatWasDeleted")
RINGKV_PLANT(kOverruleUnaudited, "overrule-unaudited", "a lost record of a group passes for a deleted one",
             "simulation:LargeGroups.ALostRecordIsNotDeletedByAGet")
RINGKV_PLANT(kLimitMerges, "limit-merges", "a full group refuses the copies of other owners",
             "simulation:FullGroups.StillTakeTheCopiesOfOtherOwners")

// Watches
RINGKV_PLANT(kReadBeforeSubscribe, "read-before-subscribe", "a watch reads before it subscribes",
             "simulation:Watching.MissesNoPutWhileItSubscribes")
RINGKV_PLANT(kEventFromOneCopy, "event-from-one-copy", "a watch answers from one owner's copy",
             "simulation:Watching.NeverGoesBackInTimeAtAnotherNode")

// Consistent buckets. kStaleEpoch applies to them too.
RINGKV_PLANT(kForgetPromises, "forget-promises", "a restart doesn't raise the fences to the ceiling",
             "history:RegisterPromises.SurviveARestart")
RINGKV_PLANT(kKeepFenceLow, "keep-fence-low", "catching up doesn't raise the fence",
             "history:RegisterPromises.ReturnToAnEmptiedOwnerAsAFence")
RINGKV_PLANT(kVoteIncomplete, "vote-incomplete", "an owner votes while it is catching up",
             "history:RegisterVotes.AreNotCastByAnOwnerThatIsCatchingUp")
RINGKV_PLANT(kCatchUpInOldEpoch, "catch-up-in-old-epoch", "an owner that lost data catches up without a new epoch",
             "history:RegisterVotes.ThatTheirOwnerHasLostAreNotCounted")
RINGKV_PLANT(kOneList, "one-list", "a moving key needs a majority of its read list only",
             "history:MovingRegisters.NeedAMajorityOfTheNextOwnersToo")
RINGKV_PLANT(kValueFromGainer, "value-from-gainer", "a proposer takes the value of a future owner",
             "history:MovingRegisters.DoNotTakeTheStaleValueOfAFutureOwner")
RINGKV_PLANT(kCountCopies, "count-copies", "a quick get counts a copy from anti-entropy as a vote",
             "history:CompetingProposers.DoNotMakeACopyPassForAVote")
RINGKV_PLANT(kIgnoreOwnerMark, "ignore-owner-mark", "a quick get counts votes that were cast for other owners",
             "history:MovingRegisters.DoNotCountVotesThatWereCastForOtherOwners")
RINGKV_PLANT(kApplyAgain, "apply-again", "a proposer applies a write again that may have taken effect",
             "history:CompetingProposers.DoNotApplyAWriteAgainThatWasReplaced")
RINGKV_PLANT(kMarkerRevisionZero, "marker-revision-zero", "a round that finds nothing gives its marker the revision 0",
             "history:CompetingProposers.DoNotApplyAWriteAgainThatWasDeletedAndErased")
RINGKV_PLANT(kPlainTombstone, "plain-tombstone", "a delete in a consistent bucket is an ordinary tombstone",
             "history:DeleteMarkers.AreNotErasedLikeTombstones")
RINGKV_PLANT(kRetireByMajority, "retire-by-majority", "a majority suffices to retire a delete marker",
             "history:DeleteMarkers.AreNotRetiredWhileAnOwnerIsSilent")
RINGKV_PLANT(kRetireBeforeHandover, "retire-before-handover", "a marker is retired while a former owner has data",
             "history:DeleteMarkers.AreNotRetiredWhileAFormerOwnerHasData")
RINGKV_PLANT(kRetireWithoutContexts, "retire-without-contexts", "a retired marker doesn't cover what the owners have seen",
             "history:DeleteMarkers.CoverWhatEveryOwnerHasSeenWhenTheyAreRetired")
RINGKV_PLANT(kTombstoneNewTime, "tombstone-new-time", "the final tombstone gets a new time instead of the marker's ballot",
             "history:DeleteMarkers.BecomeTombstonesThatDoNotReplaceALaterWrite")

// Sites
RINGKV_PLANT(kIgnoreHost, "ignore-host", "two copies of a key may share a host",
             "simulation:SharedHosts.TakeOnlyOneCopyOfAKeyWithThemWhenTheyFail")
RINGKV_PLANT(kCountFarAck, "count-far-ack", "a local put counts owners in other sites",
             "history:LocalPuts.DoNotCountTheOwnersOfAnotherSite")
RINGKV_PLANT(kLocalOneList, "local-one-list", "a local put ignores its site's next list",
             "history:LocalPuts.NeedAQuorumOfTheSitesNextOwnersToo")
RINGKV_PLANT(kRetryOtherScope, "retry-other-scope", "the read of a local write is global",
             "simulation:LocalPuts.ReadInTheirOwnScope")
RINGKV_PLANT(kFarFallback, "far-fallback", "a fallback node may be in another site",
             "simulation:LocalPuts.CountOnlyTheFallbackNodesOfTheirSite")
RINGKV_PLANT(kServeJoiningSite, "serve-joining-site", "a site serves local requests while it joins or leaves",
             "history:ChangingSites.TakeNoLocalWriteWhileTheyLeave")
RINGKV_PLANT(kConfirmInOtherSite, "confirm-in-other-site", "copies in another site confirm a local get",
             "history:LocalGets.AreNotConfirmedByCopiesInAnotherSite")
RINGKV_PLANT(kShareAcrossScopes, "share-across-scopes", "gets of different scopes share a read",
             "history:LocalGets.ShareNoReadWithGlobalOnes")
RINGKV_PLANT(kWholeFromFar, "whole-from-far", "an owner catches up without its own site",
             "history:CatchingUpInSites.NeedsTheOwnersOfTheOwnSite")
RINGKV_PLANT(kTakeOverGlobally, "take-over-globally", "a takeover doesn't count the owners of each site",
             "history:TakeoversInSites.WaitForTheOwnersOfEachSite")
RINGKV_PLANT(kFinishGlobally, "finish-globally", "a change ends while a site can still read by the old ring",
             "history:FinishingInSites.WaitsUntilNoLocalQuorumReadsByTheOldRing")
RINGKV_PLANT(kAutoRemoveSite, "auto-remove-site", "a site that is cut off is removed automatically",
             "history:AutoRemovalInSites.SparesASiteThatIsCutOff")
RINGKV_PLANT(kBackUpOneSite, "back-up-one-site", "a backup doesn't count the owners of each site",
             "history:BackupsOfSites.ReadEnoughOwnersOfEachSite")
RINGKV_PLANT(kSkipFarRounds, "skip-far-rounds", "anti-entropy leaves out the owners in other sites",
             "simulation:CrossingOnce.AWipedNodeStillGetsWhatOnlyTheOtherSiteHas")
RINGKV_PLANT(kPullFromFarAtOnce, "pull-from-far-at-once", "every owner of a site pulls a missing partition from afar",
             "simulation:CrossingOnceToANewSite.ThreeOwnersGetOneCopy")

// The cluster secret
RINGKV_PLANT(kTrustUnprovenSeed, "trust-unproven-seed", "an empty node believes a seed without the secret",
             "simulation:SecretFounders.DoNotCountANodeWithAnotherSecret")
RINGKV_PLANT(kReplayProof, "replay-proof", "a proof of the secret is valid with any key",
             "simulation:SecretCluster.RefusesAProofThatAStrangerRelays")
RINGKV_PLANT(kAdmitByOldCa, "admit-by-old-ca", "any CA in a member's secret admits a node",
             "simulation:SecretCluster.AdmitsNobodyByTheFormerCa")
RINGKV_PLANT(kStoreCaKey, "store-ca-key", "members send and store the keys of the secret",
             "simulation:SecretCluster.NeitherSendsNorStoresAKeyOfTheSecret")

// Snapshots and sick nodes
RINGKV_PLANT(kTrustLiveSnapshot, "trust-live-snapshot", "a node ignores how far the members have seen it sync",
             "simulation:LiveSnapshot.OfAnOwnerThatOnlyVotedGrantsNoSecondLock")
RINGKV_PLANT(kAnnounceUnsynced, "announce-unsynced", "a batch is announced before it is synced",
             "simulation:LiveSnapshot.IsNotSuspectedAfterAPowerCut")
RINGKV_PLANT(kNeverSyncBuffered, "never-sync-buffered", "buffered writes wait for the next synced one",
             "simulation:BufferedPuts.SurviveAPowerCutAfterASecond")
RINGKV_PLANT(kIgnoreStalledDisk, "ignore-stalled-disk", "a node with a stalled disk calls itself fit",
             "simulation:SickNode.WithAHangingDiskIsNoWorseThanADeadOne")
RINGKV_PLANT(kRefuseWhenFull, "refuse-when-full", "a full owner doesn't hand its clients' writes on",
             "simulation:SickNode.WithAFullDiskIsNoWorseThanADeadOne")
RINGKV_PLANT(kStopWithoutHandover, "stop-without-handover", "a node stops without telling the members",
             "simulation:PlannedRestart.FailsNoRequest")
RINGKV_PLANT(kAnnounceStartLate, "announce-start-late", "a node serves for a tick before it tells the members",
             "simulation:PlannedRestart.MakesTheNodeFirstOwnerAsSoonAsItServes")
RINGKV_PLANT(kSkipOwnAncestor, "skip-own-ancestor", "a proposer overlooks its write among a state's ancestors",
             "simulation:CompetingProposers.FindTheirWriteAmongTheAncestors")

// Busy consistent keys
RINGKV_PLANT(kLastNotBallot, "last-not-ballot", "a round's last write keeps its counted revision",
             "simulation:BusyKey.AppliesALostRoundOnlyOnce")
RINGKV_PLANT(kNoteLastOnly, "note-last-only", "only a round's last write notes the ballot",
             "simulation:BusyKey.AppliesALostRoundOnlyOnce")
RINGKV_PLANT(kNoRoom, "no-room", "a round counts revisions beyond its ballot",
             "replication:RegisterBatch.NeverCountsBeyondItsBallot")
RINGKV_PLANT(kBatchOnNothing, "batch-on-nothing", "a round that finds no version makes several writes",
             "replication:RegisterBatch.MakesOneWriteIfItFindsNothing")
RINGKV_PLANT(kAnswerLateJob, "answer-late-job", "a proposer's get answers a write that came after it began",
             "simulation:BusyKey.AnswersNoConditionByAnOlderGet")

// Admission
RINGKV_PLANT(kAdmitEverything, "admit-everything", "a node starts every request at once",
             "simulation:Flood.LeavesAQuietClientAlone")
RINGKV_PLANT(kAdmitIgnoresBacklog, "admit-ignores-backlog", "writes aren't paced while compaction is behind",
             "simulation:BusyVolumes.SlowTheWritersAndLetGetsAndLocksPass")
RINGKV_PLANT(kAnnounceBacklogLate, "announce-backlog-late", "a backlog of compaction is spread by gossip alone",
             "simulation:BusyVolumes.SlowTheWritersOfAllNodesAtOnce")
RINGKV_PLANT(kPaceOnlyNewWrites, "pace-only-new-writes", "writes that wait already pass a new pace",
             "simulation:BusyVolumes.SlowTheWritesThatAlreadyWait")
RINGKV_PLANT(kKeepBusiestNode, "keep-busiest-node", "a node whose compaction alone is far behind stays in use",
             "simulation:BusyVolumes.OneIsPassedOverUntilItHasCaughtUp")
RINGKV_PLANT(kBusyDiskHangs, "busy-disk-hangs", "a wait for compaction counts as a hanging disk",
             "node:DiskStalls.DoNotIncludeAWaitForCompaction")
RINGKV_PLANT(kUnpacedBackup, "unpaced-backup", "the reads of a backup don't give way to clients",
             "node:BackupPaces.StartOneReadAfterEachRest")
RINGKV_PLANT(kAdmitInArrivalOrder, "admit-in-arrival-order", "waiting requests start in the order of their arrival",
             "simulation:Flood.LeavesAQuietClientAlone")
RINGKV_PLANT(kAdmitIgnoresDistance, "admit-ignores-distance", "the window doesn't allow for round trips",
             "simulation:Flood.KeepsItsRateOverLongLinks")
RINGKV_PLANT(kAdmitCountsFrozen, "admit-counts-frozen", "writes that were forwarded to a frozen node keep their places",
             "simulation:Flood.IsNotCausedByAFrozenOwner")

// Atomic writes
RINGKV_PLANT(kReadPastIntent, "read-past-intent", "a get returns the value beside an intent",
             "simulation:AtomicAttempts.WriteEverythingIfTheCoordinatorDiesAfterTheCommit")
RINGKV_PLANT(kScanPastIntent, "scan-past-intent", "a scan returns the value beside an intent",
             "simulation:AtomicIntents.AreShownByScansOnceCommitted")
RINGKV_PLANT(kExpireUnderIntent, "expire-under-intent", "an expiry removes a value together with its intent",
             "simulation:AtomicIntents.OutliveAValueThatExpires")
RINGKV_PLANT(kRetireIntent, "retire-intent", "a marker is retired with its intent",
             "simulation:AtomicIntents.AreNotRetiredWithTheirMarker")
RINGKV_PLANT(kNoIntentForReads, "no-intent-for-reads", "a key that is only read or checked gets no intent",
             "simulation:AtomicAttempts.LockTheKeysThatTheyOnlyCheck")
RINGKV_PLANT(kResendIntent, "resend-intent", "an intent is sent again after an unknown outcome",
             "simulation:AtomicOwners.ThatFreezeDoNotRepeatAWrite")
RINGKV_PLANT(kSameNumber, "same-number", "a new attempt keeps the number of the abandoned one",
             "simulation:AtomicAttempts.AreNotCommittedByTheNextAttemptOfTheirSlot")
RINGKV_PLANT(kDecideTwice, "decide-twice", "a decision replaces an earlier one of the same attempt",
             "simulation:AtomicAttempts.CannotCommitAfterAnAbort")
RINGKV_PLANT(kRemoveWithoutAbort, "remove-without-abort", "an undecided intent is removed, and no abort is stored",
             "simulation:AtomicAttempts.CannotCommitAfterAnAbort")
RINGKV_PLANT(kIgnoreSlotNumber, "ignore-slot-number", "the decision of a later attempt counts for an earlier one",
             "simulation:AtomicAttempts.AreNotCommittedByTheNextAttemptOfTheirSlot")
RINGKV_PLANT(kSettleAnyIntent, "settle-any-intent", "an intent is settled by the decision of another attempt",
             "simulation:AtomicAttempts.RemoveOnlyTheirOwnIntents")
RINGKV_PLANT(kRemoveChangesRevision, "remove-changes-revision", "removing an intent changes the revision that clients see",
             "simulation:AtomicIntents.WakeWatchersOnlyWithANewValue")
RINGKV_PLANT(kAbandonInDoubt, "abandon-in-doubt", "an attempt is abandoned although its commit may take effect",
             "simulation:AtomicAttempts.AreNotAbandonedWhileTheirCommitIsInDoubt")
RINGKV_PLANT(kReuseSlotEarly, "reuse-slot-early", "a slot is used again before all intents are applied",
             "simulation:AtomicAttempts.KeepTheirSlotUntilAllIsApplied")
RINGKV_PLANT(kEraseSlot, "erase-slot", "a slot's decision expires",
             "simulation:AtomicAttempts.WriteEverythingIfTheCoordinatorDiesAfterTheCommit")
RINGKV_PLANT(kRetryRunsAgain, "retry-runs-again", "another boot runs a repeated atomic write",
             "simulation:AtomicRepetitions.NeverRunAtAnotherBoot")
RINGKV_PLANT(kReadOnce, "read-once", "an atomic read gets its keys only once",
             "simulation:AtomicReads.NeverShowHalfOfAWrite")
RINGKV_PLANT(kAbsentTwice, "absent-twice", "two gets that find a key absent count as equal",
             "simulation:AtomicReads.FindAValueThatMovesBackAndForth")
RINGKV_PLANT(kNoSweep, "no-sweep", "the sweeper leaves intents alone",
             "simulation:AtomicAttempts.AreSettledByTheSweeperIfNobodyAsks")
RINGKV_PLANT(kNoPriority, "no-priority", "an older attempt waits as long as a younger one",
             "simulation:AtomicAttempts.EndADeadlockAtOnce")
RINGKV_PLANT(kSettleNeedsSpace, "settle-needs-space", "a full disk refuses to decide or settle an attempt",
             "simulation:AtomicLimits.FullDisksStillDecideAndSettle")
RINGKV_PLANT(kRefuseBeforeLocks, "refuse-before-locks", "an entry's failure counts although earlier entries were not locked yet",
             "simulation:AtomicAttempts.FailAtAnEntryOnlyWhileTheEarlierOnesHold")
RINGKV_PLANT(kRefuseAfterAbort, "refuse-after-abort", "an entry's failure counts although the attempt has lost its locks",
             "simulation:AtomicAttempts.NameTheFirstFalseConditionAlsoAfterAnAbort")
RINGKV_PLANT(kWaitForDeadBoot, "wait-for-dead-boot", "the intents of a dead coordinator get the long patience",
             "simulation:AtomicAttempts.OfAnEndedBootAreSettledAtOnce")
RINGKV_PLANT(kOwnSlots, "own-slots", "a coordinator prefers the slots that it owns",
             "simulation:AtomicSlots.OutliveTheirCoordinatorAndOneMoreNode")
RINGKV_PLANT(kHideStuckIntent, "hide-stuck-intent", "an intent that can't be settled is not reported",
             "simulation:AtomicSlots.WithoutAMajorityFailTheHealthCheck")

// Mirrors
RINGKV_PLANT(kMirrorTrustsListing, "mirror-trusts-listing", "a comparison applies what it lists, without a get",
             "simulation:Mirroring.ConfirmsAPutThatOneOwnerHas")
RINGKV_PLANT(kMirrorSkipsComparison, "mirror-skips-comparison", "another view's cursor is answered at once",
             "simulation:Mirroring.DoesNotGoBackAtANodeWhoseViewIsBehind")
RINGKV_PLANT(kMirrorIgnoresDisagreement, "mirror-ignores-disagreement", "a comparison skips a deleted key on which owners differ",
             "simulation:Mirroring.ConfirmsADeleteThatOneOwnerHas")
RINGKV_PLANT(kMirrorDropsNotice, "mirror-drops-notice", "a notice during a round is forgotten",
             "simulation:Mirroring.ReadsAKeyThatIsNamedDuringARound")
RINGKV_PLANT(kMirrorKeepsMissing, "mirror-keeps-missing", "a replaced slice keeps its absent keys",
             "simulation:Mirroring.DropsAKeyThatItsNextViewNeverHad")
RINGKV_PLANT(kMirrorIgnoresExpiry, "mirror-ignores-expiry", "a view sets no alarm for an expiry",
             "simulation:Mirroring.DropsAKeyWhenItExpires")

// Idle loops
RINGKV_PLANT(kRestWhileBusy, "rest-while-busy", "a node leaves out ticks while it has work under way",
             "simulation:RestingNodes.AnswerWithinOneTickOfADeadline")

// Backups of one moment
RINGKV_PLANT(kNoHold, "no-hold", "a member pins its store and goes on committing",
             "simulation:MomentHolds.DelayAWriteUntilTheMoment")
RINGKV_PLANT(kPinMidBatch, "pin-mid-batch", "a member pins its store while a batch is being written",
             "simulation:MomentHolds.PinTheBatchUnderWay")
RINGKV_PLANT(kCountLatePin, "count-late-pin", "a pin counts although the keeper hadn't heard of it at the moment",
             "simulation:MomentHolds.DoNotCountAPinAfterTheMoment")
RINGKV_PLANT(kPinTwice, "pin-twice", "a release doesn't name the pin, so a repeated hold can replace it",
             "simulation:MomentHolds.DoNotCountThePinOfARepeatedHold")
RINGKV_PLANT(kCountLapsedHold, "count-lapsed-hold", "a member keeps its pin after its hold has timed out",
             "simulation:MomentHolds.DoNotCountOnceTheyHaveLapsed")
RINGKV_PLANT(kEndlessHold, "endless-hold", "a hold has no time limit",
             "simulation:MomentHolds.EndWithoutTheirKeeper")
RINGKV_PLANT(kNoLease, "no-lease", "a pin stays until somebody drops it",
             "simulation:MomentPins.LastAsLongAsTheirLease")
RINGKV_PLANT(kMixedEpochs, "mixed-epochs", "the pins of a cut may have different rings",
             "simulation:MomentHolds.NeedOneRing")
RINGKV_PLANT(kBucketsBeforeCut, "buckets-before-cut", "the buckets are those of the survey before the cut",
             "simulation:MomentBackups.HaveABucketThatTheSurveyLacked")
RINGKV_PLANT(kPresentRing, "present-ring", "an export asks the present owners",
             "simulation:MomentExports.AskTheOwnersOfTheirOwnRing")
RINGKV_PLANT(kCountIncomplete, "count-incomplete", "a pin counts for partitions that it lacks",
             "simulation:MomentHolds.NeedAMajorityOfCompleteOwners")
RINGKV_PLANT(kReadMinority, "read-minority", "an export makes do with one owner",
             "simulation:MomentExports.ShowAWriteThatTheKeeperHasMissed")
RINGKV_PLANT(kNoEcho, "no-echo", "a member without the pin answers from its live store",
             "simulation:MomentExports.PassOverAnOwnerThatHasRestarted")
RINGKV_PLANT(kLiveFloors, "live-floors", "a pin's records come with the live store's floors",
             "simulation:MomentExports.UseTheFloorsOfThePins")
RINGKV_PLANT(kHintsBeforeCut, "hints-before-cut", "the hints are those of the survey before the cut",
             "simulation:MomentBackups.AreDegradedByAHintThatTheSurveyLacked")
RINGKV_PLANT(kSkipLoneVersion, "skip-lone-version", "an export passes over a version that only one of its owners has",
             "simulation:MomentExports.ShowAWriteThatTheKeeperHasMissed")
RINGKV_PLANT(kIgnoreIntent, "ignore-intent", "an export takes the value beside an intent",
             "simulation:MomentExports.ApplyCommittedIntents")
RINGKV_PLANT(kLiveSlot, "live-slot", "an intent is judged by the live slot",
             "simulation:MomentExports.IgnoreACommitAfterTheMoment")
RINGKV_PLANT(kSlotReadTwice, "slot-read-twice", "the keeper doesn't remember the slots that it has read",
             "simulation:MomentExports.JudgeAllIntentsByOneReadingOfTheSlot")
RINGKV_PLANT(kExpireByReader, "expire-by-reader", "expiry goes by the time of each export",
             "simulation:MomentExports.ShowAValueThatHasExpiredSince")
RINGKV_PLANT(kMixCuts, "mix-cuts", "a backup goes on in a new cut, and still claims a moment",
             "simulation:MomentBackups.HaveNoMomentIfTheyReadTwoCuts")
RINGKV_PLANT(kSpareEveryHint, "spare-every-hint", "a backup ignores a hint that has counted towards W",
             "replication:SloppyQuorum.AHintIsSpareOnlyIfItCannotCount")
RINGKV_PLANT(kSpareMergedHint, "spare-merged-hint", "a spare hint stays spare when one that counts is merged into it",
             "replication:SloppyQuorum.AHintIsSpareOnlyIfItCannotCount")

// Incremental backups
RINGKV_PLANT(kFingerprintsOfOneOwner, "fingerprints-of-one-owner", "a comparison heeds only one of its owners",
             "simulation:Increments.HaveAWriteThatTheKeeperHasMissed")
RINGKV_PLANT(kOnlyNewFingerprints, "only-new-fingerprints", "an owner doesn't report the records that it lacks",
             "simulation:Increments.LackAKeyThatWasDeletedAndPurged")
RINGKV_PLANT(kFingerprintOfMerge, "fingerprint-of-merge", "a merged line gets the fingerprint of one of its copies",
             "simulation:Increments.NeedNotReadAMergedKeyAgain")
RINGKV_PLANT(kFingerprintOfIntent, "fingerprint-of-intent", "a line gets the fingerprint of a record with an intent",
             "simulation:Increments.ReadAKeyWithAnIntentAgain")
RINGKV_PLANT(kFingerprintOfExpiringSibling, "fingerprint-of-expiring-sibling",
             "a line gets a fingerprint although its siblings expire one by one",
             "simulation:Increments.LoseOnlyTheSiblingThatHasExpired")
RINGKV_PLANT(kKeepExpiredLine, "keep-expired-line", "an increment keeps a line that has expired",
             "simulation:Increments.LackAKeyThatHasExpired")
RINGKV_PLANT(kTrustDroppedBucket, "trust-dropped-bucket", "the lines of a dropped bucket keep their fingerprints",
             "simulation:Increments.LackADroppedBucketThatIsNotErasedYet")

// Indexes
RINGKV_PLANT(kIndexEntriesLater, "entries-later", "entries are written one batch after their record",
             "simulation:IndexedWrites.CommitARecordWithItsEntries")
RINGKV_PLANT(kIndexSkipsErasure, "skip-erasure", "a record is erased without its entries",
             "simulation:IndexedWrites.EraseEntriesWithTheirRecord")
RINGKV_PLANT(kIndexByClock, "derive-by-clock", "a version with an expiry counts as expired, and has no entry",
             "simulation:IndexedWrites.ListAValueUntilItExpires")
RINGKV_PLANT(kIndexFirstSibling, "first-sibling", "only one sibling gets an entry",
             "simulation:IndexedWrites.ListEverySibling")
RINGKV_PLANT(kIndexIgnoresIntent, "index-ignore-intent", "an intent's next value gets no entry",
             "simulation:IndexedWrites.ListTheNextValueOfACommittedIntent")
RINGKV_PLANT(kIndexIntentOnly, "intent-only", "the value beside an intent gets no entry",
             "simulation:IndexedWrites.ListTheValueBesideAnIntent")
RINGKV_PLANT(kIndexMergedHash, "merged-hash", "hashes are indexed in a bucket that merges them",
             "simulation:IndexedWrites.ListHashesOnlyInConsistentBuckets")
RINGKV_PLANT(kReuseIndexId, "reuse-id", "a new index takes the id of a dropped one",
             "simulation:IndexBuilds.BeginAgainForANewIndexOfTheSameName")
RINGKV_PLANT(kIndexCheckEarly, "check-early", "a build starts before the earlier batches are committed",
             "simulation:IndexBuilds.WaitForEarlierBatches")
RINGKV_PLANT(kIndexOwnedOnly, "owned-only", "a build skips the records of former partitions",
             "simulation:IndexBuilds.IncludeFormerPartitions")
RINGKV_PLANT(kIndexTrustsWorker, "trust-worker", "the commit thread applies what the worker found, without reading the record",
             "simulation:IndexBuilds.LetTheCommitThreadDecide")
RINGKV_PLANT(kIndexReadyEarly, "ready-early", "an index is ready before its last entries are committed",
             "simulation:IndexBuilds.AreReadyOnlyAfterTheirCommit")
RINGKV_PLANT(kIndexKeepsDropped, "keep-dropped", "no check follows the drop of a partition",
             "simulation:IndexBuilds.CleanUpAfterADroppedPartition")
RINGKV_PLANT(kIndexDoubtsNothing, "doubt-nothing", "a check looks nothing up where the sums differ",
             "simulation:IndexBuilds.ReportTheCorrectionsOfAScrub")
RINGKV_PLANT(kIndexSumsSkipWrites, "sums-skip-writes", "the sums of a check ignore the writes between its walks",
             "simulation:IndexChecks.FollowWritesBetweenTheirSteps")
RINGKV_PLANT(kIndexIgnoresDamage, "ignore-damage", "an index stays ready after a file was set aside",
             "simulation:IndexBuilds.BeginAgainAfterDamage")
RINGKV_PLANT(kIndexCountsUnready, "count-unready", "a member answers while it builds",
             "simulation:IndexQuorums.LeaveOutAMemberThatBuilds")
RINGKV_PLANT(kIndexCountsIncomplete, "index-count-incomplete", "a member answers while it catches up",
             "simulation:IndexQuorums.LeaveOutAMemberThatCatchesUp")
RINGKV_PLANT(kIndexAnyEpoch, "any-epoch", "a member answers a coordinator that has another ring",
             "simulation:IndexQuorums.LeaveOutAMemberWithAnotherRing")
RINGKV_PLANT(kIndexCountsMembers, "count-members", "a majority of the members suffices, whatever they own",
             "simulation:IndexQuorums.AreNeededForEveryPartition")
RINGKV_PLANT(kIndexPastHorizon, "past-horizon", "a page goes beyond the point where a member has stopped",
             "simulation:IndexPages.EndAtTheHorizon")
RINGKV_PLANT(kIndexOneReplica, "one-replica", "a row comes from one replica",
             "simulation:IndexPages.ShowNoRowOfAStaleReplica")
RINGKV_PLANT(kIndexNoRecheck, "no-recheck", "a row keeps its entry's position, whatever the get returns",
             "simulation:IndexPages.LeaveOutAKeyThatNoLongerMatches")
RINGKV_PLANT(kIndexDropsMoved, "drop-moved", "a key is left out if the get finds it at another position",
             "simulation:IndexPages.ListAMovedKeyAtItsNewPosition")
RINGKV_PLANT(kIndexSkipsFailedGet, "skip-failed-get", "a page goes on after a failed get",
             "simulation:IndexPages.EndAtAFailedGet")
RINGKV_PLANT(kIndexCursorWithoutKey, "cursor-without-key", "the cursor holds only the fields",
             "simulation:IndexPages.ContinueAmongEqualFields")
RINGKV_PLANT(kIndexNoBudget, "no-budget", "a page makes any number of gets",
             "simulation:IndexPages.EndAfterTheirBudgetOfGets")
RINGKV_PLANT(kIndexGetsUnadmitted, "gets-unadmitted", "a page's gets need no places in the admission window",
             "simulation:IndexCosts.KeepAPagesGetsWithinTheWindow")
RINGKV_PLANT(kIndexCountsAhead, "count-ahead", "a write is counted although the build has yet to pass its key",
             "simulation:IndexCounting.IsExactUnderWritesDuringABuild")
RINGKV_PLANT(kIndexCountsDropped, "count-dropped", "the keys of a dropped partition stay in the counts",
             "simulation:IndexCounting.FollowsADroppedPartition")
RINGKV_PLANT(kEntryKeepsGap, "entry-keeps-gap", "a new entry doesn't cut the empty range in which it lies",
             "simulation:IndexGaps.AreCutByAWrite")
RINGKV_PLANT(kRepairKeepsGap, "repair-keeps-gap", "a corrected entry doesn't cut the empty range in which it lies",
             "simulation:IndexGaps.AreCutByACorrection")
RINGKV_PLANT(kGapOutlivesRead, "gap-outlives-read", "an entry that is added during a read doesn't cut what it finds",
             "simulation:IndexGaps.AreCutWhileTheyAreRead")
RINGKV_PLANT(kMoveIntoGap, "move-into-gap", "a read misses a key that moves into a range that it skips",
             "simulation:IndexGaps.HideNoKeyThatMovesIntoThemDuringARead")

// The bucket map and the sweeper's due times
RINGKV_PLANT(kMapSkipsTombstones, "map-skips-tombstones", "a record without a value has no position", "seeds")
RINGKV_PLANT(kEraseSharedPosition, "erase-shared-position", "an erasure removes all copies of its position",
             "replication:MappedScans.FindTheRestOfAGroupAfterAnErasure")
RINGKV_PLANT(kPositionsBeforeCommit, "positions-before-commit", "a scan takes its positions before the commit that it waits for",
             "replication:MappedScans.IncludeWhatTheirFloorClaims")
RINGKV_PLANT(kPositionUnaudited, "position-unaudited", "a scan with floors doesn't add up the leaves of its positions",
             "replication:MappedScans.NoticeAVanishedRecordUnderAFloor")
RINGKV_PLANT(kLiveMap, "live-map", "a pin sees later changes of the map",
             "simulation:MappedStores.ShowAPinTheKeysThatWereErasedSince")
RINGKV_PLANT(kBuildMidBatch, "build-mid-batch", "a build pins the engine while a batch is under way",
             "node:MapBuilds.WaitForTheBatchUnderWay")
RINGKV_PLANT(kBuildForgetsWrites, "build-forgets-writes", "a build doesn't replay the commits since its pin", "seeds")
RINGKV_PLANT(kBuildSurvivesDrop, "build-survives-drop", "the drop of a partition doesn't cancel its build",
             "node:MapBuilds.AreCancelledByADrop")
RINGKV_PLANT(kBuildUnaudited, "build-unaudited", "a build doesn't compare its records with the leaves",
             "node:MapBuilds.NoticeAVanishedRecord")
RINGKV_PLANT(kTrustSavedMap, "trust-saved-map", "saved rows count although their partition has changed", "seeds")

// Counts
RINGKV_PLANT(kCountOfOneOwner, "count-of-one-owner", "a count takes an owner's number although the owners' hashes differ",
             "replication:Counts.MatchAScanWhileTheOwnersDiffer")
RINGKV_PLANT(kCountWhileCatchingUp, "count-while-catching-up", "an owner counts a partition that it is still catching up on",
             "replication:Counts.NeverTrustAnIncompleteOwner")
RINGKV_PLANT(kCountExpired, "count-expired", "an owner's count includes the expired keys that it has not erased",
             "replication:Counts.LeaveOutAKeyFromTheMomentOfItsExpiry")
RINGKV_PLANT(kCountSkipsWaitingList, "count-skips-waiting-list", "a count looks for expired keys only in the sweeper's queue",
             "replication:Counts.LeaveOutTheExpiredKeysOnTheWaitingList")
RINGKV_PLANT(kCountPastIntent, "count-past-intent", "a locked key counts as it was before its atomic write",
             "replication:Counts.ScanAPartitionWithAnIntent")
RINGKV_PLANT(kCountEmptiedSet, "count-emptied-set", "a set counts although the join of its siblings is empty",
             "replication:Counts.LeaveOutASetThatConcurrentRemovalsHaveEmptied")

// The sweeper's queues
RINGKV_PLANT(kRenewalAddsNoEntry, "renewal-adds-no-entry", "a renewal erases its old entry and adds no new one", "seeds")
RINGKV_PLANT(kEntryDecides, "entry-decides", "a record is erased when its entry is due, whatever it holds",
             "replication:SweeperTest.AStaleEntryErasesNothingAndIsReplaced")
RINGKV_PLANT(kLateEntryMissed, "late-entry-missed", "an earlier entry doesn't move the sweeper's position back", "seeds")
RINGKV_PLANT(kDueWithoutFloor, "due-without-floor", "a tombstone that is due goes although the floor doesn't cover it", "seeds")

// Embedded stores
RINGKV_PLANT(kStopBeforeClientsHangUp, "stop-before-clients-hang-up", "a shared store's node stops while a process still sends",
             "simulation:SharedStores.LoseNoWriteOfASlowProcessInAHandover")
RINGKV_PLANT(kLoneStoreWaitsToRetire, "lone-store-waits-to-retire", "a lone store retires its boots only after the usual pauses",
             "simulation:LoneStores.KeepContextsShortThroughShortRuns")
RINGKV_PLANT(kSalvageSkipsFailed, "salvage-skips-failed", "a salvage leaves out a partition whose owner has failed to read it",
             "simulation:Salvage.FailsRatherThanLeaveOutWhatASurvivorCannotRead")
RINGKV_PLANT(kRepairWithExcerpt, "repair-with-excerpt", "a get repairs a late owner with a record that lacks its values",
             "simulation:PartialReads.NeverRepairALateOwnerWithAnExcerpt")
RINGKV_PLANT(kCarrierOutlivesRider, "carrier-outlives-rider", "a shared stamp applies an update that was refused at its deadline",
             "simulation:SharedStamps.NeverApplyAnUpdateThatHasTimedOut")
