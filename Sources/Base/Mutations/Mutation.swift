/// A known bug of systems like this one. Each is a change of one or a few lines where the real defence is.
///
/// The raw value is the bug's number, which is never reused. `Mutation+Row.swift` and `Mutation+CoreRow.swift` of `simulate` describe each, and the runs that detect it.
public enum Mutation: UInt16, CaseIterable, Hashable, Sendable {
    // Elections, terms, votes.
    case repliesToVoteBeforeDurable = 1
    case adoptsTermBeforeDurable = 2
    case forgetsVoteOnStepDown = 3
    case votesForShorterLogs = 4
    case comparesLogsByLengthOnly = 5
    case countsRepeatedVotes = 7
    case candidateIgnoresLeader = 9
    case leaderIgnoresHigherTerm = 10
    case countsLearners = 11
    case halfIsQuorum = 12
    case preVotesDespiteLeader = 16
    case leadsWithoutQuorum = 17

    // Replication and commit.
    case commitsOlderTermsByCount = 21
    case skipsPreviousTermCheck = 22
    case truncatesOnEveryAppend = 23
    case keepsConflictingSuffix = 24
    case commitsBeyondMatchingEntries = 25
    case acknowledgesUncomparedEntries = 27
    case countsAcknowledgementsOfOlderTerms = 29
    case leaderAcknowledgesBeforeDurable = 30
    case skipsNoOpOfNewTerm = 34
    case acknowledgesBeforeDurable = 42

    // Log files and their recovery.
    case ignoresFailedFlush = 45
    case acceptsTornRecord = 46
    case dropsRecordsBehindDamage = 47
    case overwritesHardState = 54
    case renamesSnapshotBeforeFlush = 55
    case deletesSegmentsBeforeSnapshotIsDurable = 59

    // Snapshots.
    case installsOlderSnapshot = 64
    case snapshotLacksRequestTable = 65
    case snapshotLacksLeases = 66
    case snapshotLacksRegistries = 67
    case snapshotHasCurrentTerm = 68

    // Reads.
    case readsWithoutLeadershipCheck = 79
    case readsBeforeFirstCommitOfTerm = 80
    case readsBeforeApplied = 81
    case countsLeaderLeaseFromReply = 84

    // Results, transactions, apply.
    case executesRetriesAgain = 91
    case reportsUnknownAsNotApplied = 96
    case comparesCreationRevision = 98
    case evaluatesConditionsOnProposal = 99
    case appliesWithLocalClock = 102

    // Watches.
    case losesEventsWhileAttaching = 107
    case startsWatchOneRevisionEarly = 108
    case dropsEventsOfFullStream = 109
    case startsAtCompactionFloor = 110

    // Leases.
    case grantsLockToRemovedWaiter = 123
    case expiresLeasesByLocalClock = 124
    case expiresLeasesOfEarlierLeader = 125
    case acknowledgesRenewalBeforeCommit = 126
    case restartsLeasesOnLeaderChange = 128
    case snapshotResetsFencingTokens = 132

    // Registries.
    case checksUniquenessOnProposal = 138
    case releasesNamesOfOthers = 139
    case assignsPartitionBeforeRelease = 142

    // Membership.
    case appliesConfigurationOnCommit = 147
    case changesMembershipBeforeFirstCommit = 148
    case overlapsMembershipChanges = 149

    // Mutations from 201 on are specific to Holdfast. Watches.
    case sweepsUndeliveredVersions = 201
    case reportsProgressOfUnsyncedWatcher = 202
    case continuesWatchAcrossSnapshotGap = 203
    case compactionCancelLacksFloor = 204
    case neverResumesFullStream = 205
    case historyLacksLastChange = 206
    case readsPreviousValueAtChange = 207

    // Leases.
    case expiresRenewedGrant = 211
    case acceptsLateRenewal = 213
    case snapshotDetachesLeaseKeys = 215
    case expiresLeasesAheadOfInput = 216
    case clusterTimeNeverCorrects = 217

    // Permissions.
    case checksFirstKeyOfRangeOnly = 218

    // Upgrades.
    case ignoresFeatureLevel = 221

    // Damage to running members.
    case dropsDamagedSegmentEarly = 222
    case heartbeatCommitsUnconfirmedEntries = 223
    case votesAfterDiskRollback = 224

    // Delayed messages.
    case obeysOldTimeoutNow = 225
    case snapshotRemovesMatchingEntries = 226

    // Timers.
    case doesNotExtendLeases = 227
    case rejectedVoteResetsTimer = 228

    // Leader leases.
    case readsByLeaseDuringTransfer = 231
    case leaderLeaseIgnoresSuspension = 232
    case votesAtOnceAfterRestart = 233

    // Request IDs that were removed to make room.
    case forgetsRemovedRequestIDs = 236
    case executesForRemovedClient = 237

    // Elections. Tests of the modules are the first to detect the mutations from here on.
    case electionTimeoutsNotRandom = 241
    case preVoteReplyHasVotersTerm = 242

    // Log and snapshots on the disk.
    case writesHardStateBehindEntries = 243
    case ignoresOlderSnapshot = 244
    case skipsSnapshotChecksum = 245

    // Retried operations, transactions, permissions.
    case keepsOneResultTooFew = 246
    case transactionIgnoresOwnWrites = 247
    case checksPermissionsByOldRevision = 248
    case defersReadPastDeletion = 249

    // Votes, commit index and match index.
    case countsLatePreVote = 251
    case followerCommitsWholeLog = 252
    case takesRejectionHintAsMatch = 253
    case heartbeatCommitIndexNotCapped = 254
    case removedLeaderCountsItself = 255

    // Memory.
    case writeKeepsAllKeysRead = 256

    // Batches.
    case batchAnswersFirstRequest = 257
    case snapshotsHalfBatch = 258
    case keepsRevokedPermission = 259
    case chunksLoseLastChange = 260

    // Services and the client library. Only whole runs execute them.
    case countsSessionFromResponse = 301
    case releasesPartitionAtRecall = 302
    case completesItemOfOtherWorker = 303
    case readOnlyTransactionSkipsReadIndex = 304
    case sendsCachedEventOfOtherKey = 305
    case callsLostResponseNotApplied = 306
    case transactionIgnoresRanges = 307
    case commitsMessageBeforeProcessing = 308
    case keepsPartitionAfterRecall = 309
    case waitEndsAtCompaction = 310
    case fullDiskEndsCampaign = 311
    case handsOutSpentSession = 312
    case fullQueueCannotDrain = 313
    case queueReadsNestedQueues = 314
    case storesRejectionOfNamedRequest = 315
    case outcomeChecksNoPermission = 316
    case reservationUndoesConfirmation = 317
    case holderIgnoresDeletedEntry = 318
    case outageCountsForLeases = 319
    case restoresToFixedRevision = 320
    case mirrorIgnoresHistory = 321
    case mirrorLagIgnoresOutages = 322
    case recoverySkipsLockDelays = 323
    case datesEntriesByTheirChunk = 324
    case mirrorCompletesHalfRevision = 325
    case rangeStreamChecksNoPermission = 326
    case attachedTransactionIsNotAudited = 327
    case newWaiterHidesRelease = 328
    case comparesFirstKeyOfRangeOnly = 329
    case releasesPartitionWithOldEpoch = 330
    case consumerTakesOverWithoutItsToken = 331
    case lockAtQuotaStopsMember = 332
    case supervisorNeverKills = 333
    case migrationReopensSource = 334
    case finishesUpgradeByItself = 335
    case endedWaitStaysCounted = 336
    case eachWriteOpensClientID = 337
    case judgesLevelByOldState = 338
    case loginTimeoutEndsStream = 339
    case staleTokenDecidesAllAttempts = 340
    case failedCommitWaitsForMessage = 341
    case swapsOperandsOfComparison = 342
    case deletedFeedKeepsPosition = 343
    case endsSpanOfFailedCallTwice = 344
    case slowBackupLeavesThreads = 345
    case childrenOutliveProgram = 346
    case acceptsTokenOfLostItem = 347
    case searchEndsAtTakenItems = 349
    case largeItemCannotFail = 350
    case feedAcceptsForeignPosition = 351
    case followsFeedWithoutLock = 352
    case largeRevisionEndsFeed = 353
    case skippedMessagesStayUncommitted = 354
    case createReplacesSettings = 355
    case returnsShortenedResult = 356
    case failedComparisonCountsAsApplied = 357
    case sequenceGoesOnAfterRecovery = 358
    case takeoverDropsUsers = 359
    case forcedClusterDropsCopy = 360
    case mirrorCompletesBeforeChanges = 361
    case restoreKeepsClusterID = 362
    case streamIgnoresHistory = 363
    case batchIgnoresFences = 364
    case batchIgnoresRequestIDs = 365
    case comparesOnlyFoldedSkeleton = 366
    case oldClaimsLackLookalikes = 367
    case splitKeepsKeysInBoth = 368
    case mergesBeforeRelease = 369
    case loadPlanIgnoresBudget = 370
    case balancesNoise = 371
    case listingSkipsReadIndex = 372
    case unreadableLockLooksFree = 373
    case messagesCheckNoPermission = 374
    case takenItemsCountAsWaiting = 375
    case joiningMemberServes = 376
    case plainWriteIgnoresFences = 377
    case stalledCommitsCountForLeases = 378
    case staysAtSilentMember = 401
    case sickMemberDeclinesNothing = 402
    case unhealthyLeaderStays = 403
    case slowLeaderLeavesForEqual = 404
    case lastResortNeverCampaigns = 405
    case choosesSuccessorThatCannotLead = 406
    case subscriptionResumesAtNext = 407
    case subscriptionResumesAtOldest = 408
    case watchStartsAtStaleRevision = 409
    case lostSessionIsNotRevoked = 410
    case cleanupOvertakesWrite = 411
    case acceptsWriteOverQuota = 412
    case retentionDeletesOneMore = 413
    case transferLeavesOwnerIndex = 414
    case reportsCompactedAtFloor = 415
    case failedCompareAndSetExitsWithZero = 416
    case cancelledSubscriptionStays = 417
    case backupFromStaleMember = 418
    case descendingRangeHidesRest = 419
    case keepAliveIgnoresRevocation = 420
    case noFollowWaitsForDeleted = 421
    case cleanupIsNotRepeated = 422
    case quotaCountsOneNewKey = 423
    case compactionSparesLastFeedOnly = 424
    case checksLastFenceOnly = 425
    case transactionReadsDeletedKey = 426
    case reloadedCacheKeepsDeletedKeys = 427
    case exitCodeDependsOnFormat = 429
    case deleteOmitsRequestID = 430
    case deniedCleanupIsDropped = 431
    case delayBlocksOtherHolders = 432
    case keepsNoMinimumTime = 433
    case successorInheritsNothing = 435
    case rejectedWatchEndsMember = 436
    case failedPartitionEndsMember = 437
    case stopUsesAttempt = 438
    case ignoresSuccessAfterStop = 439
    case secondCopyTakesRegistration = 440
    case listedWhileStopping = 441
    case ignoresFailedHealthCheck = 442
    case memberBecomesAway = 443
    case awayMemberGetsPartitions = 444
    case waitsForAwayMember = 445
    case minimumTimeWaitsForOutage = 446
    case ignoresLossWhileStopping = 447
    case blockReplacesOthers = 448
    case renameDropsTerms = 449
    case wordsCountAsWritten = 450
    case blocksKeepOldForms = 451
    case retryMeetsNewRules = 452
    case replacementGetsShare = 453
    case trustsLaggingLoads = 454
    case splitsAtReportedKeys = 455
    case exportOmitsBlocks = 456
    case marksOutgrowQuota = 457
    case restoreKeepsAuthRevision = 458
    case newPasswordEndsKeepAlive = 459
    case lastTombstonesStay = 460
    case largeRevisionSkipsChange = 461
    case commitsBatchBeforeProgram = 462
    case relayRepeatsAppliedMessage = 463
    case relayIgnoresRestoreOfSource = 464
    case idleRelayMissesRestore = 465
    case backupLogIsNotEncrypted = 466
    case newOwnerGetsNoEvent = 467
    case reservationShortensClaim = 468
    case repeatedCommitRunsTransaction = 469
    case completionDeletesNewerItem = 470
    case newPasswordPreventsRevocation = 471
    case renewsByOldState = 472
    case renewalWaitsAtFollower = 473
    case releaseFailsFinishedWork = 474
    case ignoresTimelines = 475
    case ignoresInheritedLocks = 476
    case feedIgnoresSetBack = 477
    case commitIgnoresSetBack = 478
    case setBackRepeatsClientIDs = 479
    case removedRequestIDHasOneExpiry = 480
    case feedGetsOneResponse = 481
    case scriptLosesQuotes = 482
    case holderIgnoresDeniedRead = 483
    case followerIgnoresDeniedLock = 484
    case topicUpdateDropsLimit = 485
    case quotaUpdateDropsLimit = 486
    case nestedRangeDropsValues = 487
    case drainEndsOtherDrains = 488
    case emailKeepsCase = 489
    case clearsHeldLock = 490
    case acceptsLongPassword = 491
    case ignoresSignalFromOutside = 492
    case countsSuccessAfterTerminate = 493
    case plainKeyIsItem = 494
    case retriesWithoutPause = 495
    case lostRenewalsWait = 496
    case showsHiddenOwners = 497
    case topicCoversNestedTopics = 498
    case clearsCorruptAlarm = 499
    case followerLeavesFloorToLeader = 500
    case servesBelowFloor = 501
    case largeRequestMayBeApplied = 510
    case longListIsInternalError = 511
    case writeRateSaysGiveUp = 512
    case namespaceUpdateDropsRule = 520
    case disarmsCorruptUnasked = 530
    case mirrorContinuesTooLate = 540
    case keepsRevisionsOfOldBackup = 541
    case takeoverIsAlwaysForced = 542
    case relayWaitEndsEarly = 543
    case learnerGetsVote = 544
    case feedProgramGetsLastChange = 560
    case hidesFailureOfProgram = 561
    case unknownSaysUnchanged = 562
    case workerIgnoresAttempts = 563
    case statusHidesFailedMember = 564
    case tryLockHidesError = 580
    case formerLeaderAnnounces = 582
    case tableKeepsDeletedKeys = 583
    case counterDropsLease = 584
    case policyDropsLength = 585
    case lostItemCountsAsDone = 601
    case feedKeepsFirstWrite = 602
    case consumerEndsUncommitted = 603
    case replayReadsOwnWrite = 604
    case cacheHidesDeletions = 605
    case attemptFalselyNotApplied = 620
    case repeatsWriteWithoutID = 621
    case cancelBetweenAttemptsIsNotApplied = 640
    case releasesAfterLoss = 641
    case releaseIsNotRepeated = 644
    case retryReplacesNewItem = 645
    case feedForgetsEarlierParts = 646
    case skipPassesOwnMessage = 647
    case watchKeepsFragments = 648
    case cacheHidesChangedKeys = 649
    case transactionOnlyPublishes = 650
    case confirmDropsLease = 651
    case getIgnoresDescending = 652
    case tryIgnoresMode = 653
    case laterItemsLackToken = 654
    case linesLoseTheirStart = 655
    case keepsRevisionsOfMoment = 656
    case mirrorKeepsOldUsers = 657
    case mirrorCountsUnwritten = 658
    case undecidedSwitchReopens = 659
    case etcdKeyOvertakesHolder = 700
    case lockIgnoresEtcdKeys = 701
    case standInEndsBeforeDelay = 702
    case brokenLeaseRenews = 703
    case brokenTokenStaysValid = 704
    case breakEndsLeaseAtOnce = 705
    case releaseSkipsDelay = 706
    case recoveryGrantsAtOnce = 707
    case electionSkipsDelay = 708
    case deadlockStaysUnseen = 709
    case deletedStandInBreaksNothing = 710
    case deadlineIsNotIndexed = 711
    case transactionDeletesStandIn = 712
    case plainWriteLogsNoTokens = 713
    case memberChangeSkipsTokens = 714
    case waiterLosesPlaceInOutage = 720
    case resumedMemberKeepsEpochs = 721
    case releaseDropsWrites = 722
    case maxHoldNeverEnds = 723
    case lockGrantsLeaseSeparately = 724
    case releaseForgetsDelay = 725
    case keepsDaemonsAfterAnyEnd = 730
    case scheduledBackupIsUnproved = 740
    case newCopyDeletesOldOne = 741
    case listOfNamesMixesRevisions = 742
    case backupReplacesLaterOne = 743
    case foundsWithoutListening = 750
    case forgetsFormerPeers = 751
    case keepsFoundingFile = 752
    case foundsAtFirstRevision = 753
    case abortRepeatsRevisions = 754
    case claimIgnoresWrites = 755
    case watchersKeepFoundingRevision = 756
    case relayIgnoresDeletedTarget = 760
    case copyNeedsNoExplicitStart = 761
    case copyIgnoresCircle = 762
    case resetContinuesAfterSetBack = 763
    case readerSkipsDeleted = 764
    case circleIgnoresRestoredCluster = 765
    case restoreCountsAsMove = 775
    case takeoverForgetsFirstSite = 776
    case clientFollowsAnyCluster = 777
    case transactionSendsNoCursor = 778
    case usesEndpointsOfSeveralClusters = 779
    case budgetIgnoresComparedRanges = 790
    case budgetIsCheckedOnlyAtAdmission = 791
    case sweepIsNotProposed = 800
    case hiddenMessagesAreRead = 801
    case namespaceBeginsDuringSweep = 802
    case placementForgetsSuccessors = 803
    case sweepEndsEarly = 804
    case historyRaisesNoSpace = 810
    case registriesEscapeQuota = 820
    case quotaStopsRelease = 821
    case newQuotaMissesRegistries = 822
    case partitionTokenOfNeighbour = 823
    case quotaCountsUnreadKeyTwice = 824
    case reservationNeverReturns = 830
    case overdraftLasts = 831
    case streamsStayBehind = 840
    case silentLeaderIsKept = 841
    case asksNoOtherMemberForTerm = 850
    case staysAtFormerLeader = 851
    case neverConnectsAgain = 852
    case keepsFirstAddresses = 853
    case usesOneAddressOfName = 854
    case checkTrustsOldReports = 860
    case checkDoesNotWaitForReports = 861
    case loginPassesToNamesake = 870
    case requestIDsPassToNamesake = 871
    case anyChangeOutdatesLogins = 872
    case revokedCertificateWorks = 873
    case newPasswordLeavesCallOpen = 874
    case restoreRevivesAccess = 875
    case copyNeedsNoLogin = 876
    case auditMissesDeletedUser = 877
    case additionIgnoresMinimum = 880
    case leaseOutlivesItsKey = 881
    case requestIDNeedsItsExpiry = 882
    case claimsOmitWrites = 883
    case overlappingBatchIsApplied = 890
    case consumersIgnoreTableHash = 891
    case existingGroupGetsNewHash = 892
    case stopCancelsCheckpoint = 893
    case skipPassesUncommittedBatch = 894
    case graceOutlastsLoss = 895
    case takeTrustsOwnView = 900
    case hungHandoverStaysUnseen = 910
    case busyConsumerLooksStuck = 911
    case newConsumerLooksStuck = 912
    case stallsCheckNoPermission = 913
    case digestHasItemIDs = 914
    case markLacksProcess = 915
    case undoComparesNoRevision = 920
    case undoIgnoresSeenRevision = 921
    case undoRevivesLeasedKeys = 922
    case undoDeletesUnasked = 923
    case importAcceptsTruncatedFile = 924
    case timeIncludesLaterWrites = 925
    case takeoverDropsKeysWithTTL = 930
    case restoreDropsKeysWithTTL = 931
    case mirrorKeepsFirstLeaseOfKey = 932
    case endedKeyLeaseIsUnknown = 933
    case takeoverRestartsTTL = 934
    case mirrorVerifyReadsNewestKeys = 935
    case mirrorVerifyStopsAtFirstPage = 936
    case feedVerifyReportsLaterChanges = 937
    case feedVerifyIgnoresValues = 938
    case erasureKeepsResults = 940
    case erasureKeepsJournal = 941
    case erasureKeepsRegistryHistory = 942
    case erasureKeepsQuarantines = 943
    case erasureKeepsAuditValues = 944
    case erasureKeepsLastDeletion = 945
    case erasedMessageStaysInHistory = 946
    case erasedQuarantineIsIgnored = 947
    case erasureForgetsRequestID = 948
    case erasureTakesCurrentAuditValue = 949
    case rewriteKeepsSpare = 950
    case rewriteRecyclesSegment = 951
    case rewriteKeepsOlderSnapshot = 952
    case rewriteSkipsDirectoryFlush = 953
    case rewriteDeletesSegmentsEarly = 954

    // Safe defaults.
    case newWaiterLeavesInOutage = 960
    case movedLeaseExpiresBesideEtcd = 961
    case undoIgnoresLease = 962
    case relaysShareConsumer = 963
    case takeoverKeepsRevokedAccess = 964

    /// The name: `Z` and at least two digits.
    public var id: String { (rawValue < 10 ? "Z0" : "Z") + String(rawValue) }

    /// The mutation with this ``id``.
    public init?(id: String) {
        guard let mutation = Self.allCases.first(where: { $0.id == id }) else { return nil }
        self = mutation
    }
}

extension Mutation {
    /// Whether the cores' own invariants hide the mutation, and are turned off when it runs without its mask.
    var isMaskedByInvariants: Bool {
        switch self {
        case .forgetsVoteOnStepDown, .leaderAcknowledgesBeforeDurable, .skipsNoOpOfNewTerm, .installsOlderSnapshot: true
        default: false
        }
    }
}
