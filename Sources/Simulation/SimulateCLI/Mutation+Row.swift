#if Mutations
    internal import Mutations

    extension Mutation {
        var row: Row {
            switch self {
            case .repliesToVoteBeforeDurable: Row("a vote is sent before it is durable", seeds: 100)
            case .adoptsTermBeforeDurable:
                Row("a higher term is adopted in memory and used in responses before it is durable", seeds: 100)
            case .forgetsVoteOnStepDown:
                Row(
                    "the vote is forgotten when a member steps down within its term", seeds: 100,
                    mask: "the core's own invariants, which end the process before anything else can be seen")
            case .votesForShorterLogs: Row("votes are granted to candidates whose log is behind", seeds: 100)
            case .comparesLogsByLengthOnly:
                Row("candidates' logs are compared by length alone, not by the term of the last entry", seeds: 1_000)
            case .countsRepeatedVotes: Row("a vote that the network repeats counts twice", seeds: 1_000)
            case .candidateIgnoresLeader:
                Row(
                    "a candidate ignores the appends of the leader of its term", seeds: 100,
                    mask:
                        "a campaign begins with a pre-vote, which members that have contact with the leader reject; a member that loses it is a follower again"
                )
            case .leaderIgnoresHigherTerm: Row("a leader ignores a higher term in responses", seeds: 1_000)
            case .countsLearners: Row("a learner's acknowledgement is counted", seeds: 100)
            case .halfIsQuorum: Row("half of the voters are a quorum", seeds: 100)
            case .preVotesDespiteLeader:
                Row(
                    "pre-votes are granted although a leader sent a message just now", seeds: 100,
                    mask:
                        "a member that leads or has contact with a leader ignores requests for votes that the leader did not ask for"
                )
            case .leadsWithoutQuorum: Row("a leader without a quorum keeps leading", seeds: 100)
            case .commitsOlderTermsByCount:
                Row("entries of older terms are committed by counting replicas", seeds: 1_000)
            case .skipsPreviousTermCheck:
                Row("an append is accepted without comparing the term of the entry before it", seeds: 1_000)
            case .truncatesOnEveryAppend:
                Row("every append first truncates the log after its previous entry, conflict or not", seeds: 100)
            case .keepsConflictingSuffix: Row("a conflicting suffix is kept", seeds: 100)
            case .commitsBeyondMatchingEntries:
                Row("a follower commits beyond the entries that are known to match the leader's", seeds: 100)
            case .acknowledgesUncomparedEntries:
                Row(
                    "an acknowledgement names the follower's last entry instead of the last one that was compared",
                    seeds: 1_000,
                    hiddenBy:
                        "a rejection names where the logs part, and the next append begins right there: nothing of another history is left behind it"
                )
            case .countsAcknowledgementsOfOlderTerms: Row("acknowledgements of older terms are counted", seeds: 100)
            case .leaderAcknowledgesBeforeDurable:
                Row(
                    "a leader counts itself before its own disk has the entry", seeds: 100,
                    mask: "a leader hands out to apply only what is durable on its own disk, and an invariant says so")
            case .skipsNoOpOfNewTerm:
                Row(
                    "a term begins without a no-op", seeds: 1_000,
                    mask: "the core's own invariants, which end the process before anything else can be seen")
            case .acknowledgesBeforeDurable: Row("appends are acknowledged before they are durable", seeds: 100)
            case .ignoresFailedFlush: Row("a failed flush is taken for a successful one", seeds: 100)
            case .acceptsTornRecord: Row("recovery takes a torn record for a whole one", seeds: 1_000)
            case .dropsRecordsBehindDamage:
                Row(
                    "recovery ends at the first bad record of the last segment and drops the valid rest in silence",
                    seeds: 1_000)
            case .overwritesHardState: Row("the hard state is overwritten in place instead of appended", seeds: 1_000)
            case .renamesSnapshotBeforeFlush:
                Row("a snapshot gets its name before its contents are flushed", seeds: 100)
            case .deletesSegmentsBeforeSnapshotIsDurable:
                Row("segments are deleted before the snapshot that stands for them is durable", seeds: 100)
            case .installsOlderSnapshot:
                Row(
                    "an older snapshot is installed over newer state", seeds: 1_000,
                    hiddenBy:
                        "a member's files take no snapshot that is older than the newest, and the core's own invariants"
                )
            case .snapshotLacksRequestTable: Row("a snapshot lacks what was executed under an id", seeds: 100)
            case .snapshotLacksLeases: Row("a snapshot lacks the leases", seeds: 100)
            case .snapshotLacksRegistries:
                Row(
                    "a snapshot lacks the keys of registries: locks, values that belong to one owner, and all that",
                    seeds: 100)
            case .snapshotHasCurrentTerm:
                Row("a snapshot carries the current term instead of that of its last entry", seeds: 1_000)
            case .readsWithoutLeadershipCheck:
                Row("a leader serves reads without confirming that it still leads", seeds: 1_000)
            case .readsBeforeFirstCommitOfTerm:
                Row("reads are served before an entry of the leader's own term is committed", seeds: 100)
            case .readsBeforeApplied: Row("a read does not wait until its index is applied", seeds: 100)
            case .countsLeaderLeaseFromReply:
                Row("a leader's lease is counted from the response, not from the request", seeds: 5_000)
            case .executesRetriesAgain: Row("an operation that is sent again is executed again", seeds: 100)
            case .reportsUnknownAsNotApplied:
                Row("a request whose fate is unknown gets a response as certainly not applied", seeds: 100)
            case .comparesCreationRevision:
                Row("a comparison of the modification revision looks at the creation revision", seeds: 100)
            case .evaluatesConditionsOnProposal:
                Row("a transaction's conditions are evaluated when it is proposed", seeds: 100)
            case .appliesWithLocalClock: Row("apply takes this member's own clock for cluster time", seeds: 100)
            case .losesEventsWhileAttaching:
                Row(
                    "a watcher that has read history receives what comes from the store's revision on, not from where it is",
                    seeds: 5_000)
            case .startsWatchOneRevisionEarly: Row("a watch begins a revision before its start", seeds: 100)
            case .dropsEventsOfFullStream: Row("a watcher whose stream is full misses what does not fit", seeds: 100)
            case .startsAtCompactionFloor:
                Row("a watch that begins in compacted history begins at its end, in silence", seeds: 100)
            case .grantsLockToRemovedWaiter:
                Row(
                    "a lock is granted after waiting without a look at whether the place in the queue is still there",
                    seeds: 100)
            case .expiresLeasesByLocalClock:
                Row(
                    "whether a lease is due is checked by each member's own clock when the expiry is applied",
                    seeds: 100)
            case .expiresLeasesOfEarlierLeader:
                Row("what a leader of the past found to be due is ended under a later one", seeds: 1_000)
            case .acknowledgesRenewalBeforeCommit:
                Row("a leader responds to renewals before they are committed", seeds: 1_000)
            case .restartsLeasesOnLeaderChange: Row("a new leader gives leases their whole time again", seeds: 100)
            case .snapshotResetsFencingTokens: Row("a snapshot resets the tokens of leases", seeds: 100)
            case .checksUniquenessOnProposal:
                Row(
                    "whether a value is taken is checked when a claim is proposed, and not when it is applied",
                    seeds: 100)
            case .releasesNamesOfOthers: Row("a name is released by a client that does not own it", seeds: 100)
            case .assignsPartitionBeforeRelease:
                Row("a partition gets its new owner before the old one has given it up", seeds: 1_000)
            case .appliesConfigurationOnCommit:
                Row("a configuration takes effect when it is committed, not when it is appended", seeds: 100)
            case .changesMembershipBeforeFirstCommit:
                Row(
                    "the membership is changed before an entry of the leader's term is committed", seeds: 1_000,
                    mask:
                        "every change of voters is joint, so that majorities of changes that know nothing of each other still meet"
                )
            case .overlapsMembershipChanges:
                Row(
                    "a second change of the membership begins while one is under way", seeds: 1_000,
                    mask:
                        "every change of voters is joint, so that majorities of changes that know nothing of each other still meet"
                )
            case .sweepsUndeliveredVersions:
                Row("compacted versions are swept although watchers have not received them", seeds: 1_000)
            case .reportsProgressOfUnsyncedWatcher: Row("progress is reported of a watcher that is behind", seeds: 100)
            case .continuesWatchAcrossSnapshotGap:
                Row("watchers go on over a snapshot that lacks what they have not received", seeds: 1_000)
            case .compactionCancelLacksFloor: Row("a watch ends by compaction without the floor", seeds: 100)
            case .neverResumesFullStream:
                Row("a stream that was full gets no turn when there is room again", seeds: 100)
            case .historyLacksLastChange:
                Row("of a revision that changed several keys, history lacks the last", seeds: 100)
            case .readsPreviousValueAtChange: Row("what was there before a change is read at the change", seeds: 100)
            case .expiresRenewedGrant: Row("an expiry ends a later grant of the same name", seeds: 100)
            case .acceptsLateRenewal:
                Row("a renewal that comes after the deadline succeeds and does not count", seeds: 100)
            case .snapshotDetachesLeaseKeys:
                Row("keys that came with a snapshot are not attached to their leases", seeds: 100)
            case .expiresLeasesAheadOfInput:
                Row("leases are checked by a time that is later than the last look at what has come in", seeds: 0)
            case .clusterTimeNeverCorrects:
                Row("a member's estimate of cluster time never goes down while its leader leads", seeds: 1_000)
            case .checksFirstKeyOfRangeOnly:
                Row("who may touch the first key of a range may touch all of it", seeds: 1_000)
            case .ignoresFeatureLevel: Row("a new kind of command is proposed before all members know it", seeds: 100)
            case .dropsDamagedSegmentEarly:
                Row(
                    "a damaged segment is given up when the damage is found, not when a snapshot covers it",
                    seeds: 1_000)
            case .heartbeatCommitsUnconfirmedEntries:
                Row(
                    "a heartbeat commits entries that no append of its term has confirmed", seeds: 1_000,
                    hiddenBy:
                        "a member that learns that its disk was set back takes part in nothing until others have spoken"
                )
            case .votesAfterDiskRollback:
                Row("a member whose disk was set back votes for a log that lacks committed entries", seeds: 1_000)
            case .obeysOldTimeoutNow: Row("a TimeoutNow request of an earlier term starts an election", seeds: 1_000)
            case .snapshotRemovesMatchingEntries:
                Row("installing a snapshot removes matching entries behind it", seeds: 100)
            case .doesNotExtendLeases:
                Row("a new leader does not extend leases that could not be renewed without a leader", seeds: 100)
            case .rejectedVoteResetsTimer: Row("refusing a vote resets the election timer", seeds: 100)
            case .readsByLeaseDuringTransfer:
                Row("a leader that has asked another member to take over goes on reading by its lease", seeds: 5_000)
            case .leaderLeaseIgnoresSuspension:
                Row(
                    "a leader's lease is counted on a clock that stands still while the machine is suspended",
                    seeds: 1_000)
            case .votesAtOnceAfterRestart:
                Row(
                    "a member that was restarted votes at once, although a leader's lease relies on it",
                    seeds: 5_000)
            case .forgetsRemovedRequestIDs: Row("a request ID that an operator has removed counts as new", seeds: 1_000)
            case .executesForRemovedClient: Row("requests of a client ID that was removed are executed", seeds: 100)
            case .electionTimeoutsNotRandom: Row("election timeouts are not random", seeds: 100)
            case .preVoteReplyHasVotersTerm:
                Row(
                    "a reply to a pre-vote request names the voter's own next term instead of the candidate's",
                    seeds: 100)
            case .writesHardStateBehindEntries:
                Row("the hard state is written behind the entries that need it", seeds: 100)
            case .ignoresOlderSnapshot:
                Row("a start that finds the newest snapshot damaged does not look for an older one", seeds: 100)
            case .skipsSnapshotChecksum: Row("the checksums of a snapshot's contents are not verified", seeds: 100)
            case .keepsOneResultTooFew: Row("of the results kept for a client, one too many is forgotten", seeds: 100)
            case .transactionIgnoresOwnWrites: Row("a transaction's reads do not see its own writes", seeds: 100)
            case .checksPermissionsByOldRevision:
                Row(
                    "permissions are checked although users or roles have changed since the principal was established",
                    seeds: 1_000)
            case .defersReadPastDeletion:
                Row("deferred previous values are read from the state after their deletion", seeds: 100)
            case .countsLatePreVote: Row("a late reply to a pre-vote request counts as a vote", seeds: 100)
            case .followerCommitsWholeLog: Row("a follower takes all of its log for committed", seeds: 100)
            case .takesRejectionHintAsMatch: Row("the hint of a rejected append is taken for a match index", seeds: 100)
            case .heartbeatCommitIndexNotCapped:
                Row(
                    "a heartbeat names a commit index beyond what its receiver has acknowledged", seeds: 100,
                    mask: "a follower takes for committed only what an append of the term has confirmed")
            case .removedLeaderCountsItself: Row("a leader that was removed counts itself", seeds: 1_000)
            case .writeKeepsAllKeysRead: Row("every member builds all results of the ranges of a write", seeds: 100)
            case .batchAnswersFirstRequest:
                Row("the first request of an entry with several gets the result of the second", seeds: 100)
            case .snapshotsHalfBatch: Row("a snapshot may be taken between two commands of an entry", seeds: 100)
            case .keepsRevokedPermission:
                Row("a permission that was checked stays valid after a change of users or roles", seeds: 1_000)
            case .chunksLoseLastChange: Row("watchers do not get the last revision of a snapshot in chunks", seeds: 100)
            case .countsSessionFromResponse:
                Row(
                    "a session counts its TTL from the response to a renewal instead of the request",
                    whole: "lock,election,slow-responses", seeds: 40)
            case .releasesPartitionAtRecall:
                Row("a partition is released before its work has ended", whole: "partition", seeds: 40)
            case .completesItemOfOtherWorker:
                Row("a worker completes an item that another has taken since", whole: "queue", seeds: 40)
            case .readOnlyTransactionSkipsReadIndex:
                Row("a read-only transaction skips the read index", whole: "register", seeds: 40)
            case .sendsCachedEventOfOtherKey:
                Row("a watcher gets the cached event of the revision before", whole: "register", seeds: 40)
            case .callsLostResponseNotApplied:
                Row("a write whose response was lost is called not applied", whole: "register", seeds: 40)
            case .transactionIgnoresRanges:
                Row("a closure transaction does not compare the ranges that it has read", whole: "bank", seeds: 40)
            case .commitsMessageBeforeProcessing:
                Row("a consumer commits a message before it has processed it", whole: "topic", seeds: 40)
            case .keepsPartitionAfterRecall:
                Row("a partition whose recall is withdrawn stays owned, without work", whole: "partition", seeds: 40)
            case .waitEndsAtCompaction:
                Row(
                    "a candidate gives up when a compaction overtakes its watch", whole: "compaction,register",
                    seeds: 40)
            case .fullDiskEndsCampaign:
                Row("campaigns, workers and consumers end when a disk is full", whole: "election,full-store", seeds: 40)
            case .handsOutSpentSession:
                Row(
                    "a session whose grant waited for the quorum is handed out with little time left",
                    whole: "lock,election,outage", seeds: 40)
            case .fullQueueCannotDrain: Row("a quota keeps workers from taking items", whole: "queue", seeds: 40)
            case .queueReadsNestedQueues:
                Row("a worker of `mail` takes the keys of `mail/urgent`", whole: "queue", seeds: 40)
            case .storesRejectionOfNamedRequest:
                Row(
                    "a write that was fenced off blocks its request ID for the rightful holder", whole: "request-id",
                    seeds: 40)
            case .outcomeChecksNoPermission:
                Row(
                    "a user without roles reads results that were stored before authentication was enabled",
                    whole: "permission", seeds: 40)
            case .reservationUndoesConfirmation:
                Row("a reservation that is sent again makes a confirmed name expire", whole: "name", seeds: 40)
            case .holderIgnoresDeletedEntry:
                Row("a leader whose key was deleted goes on leading", whole: "election", seeds: 40)
            case .outageCountsForLeases:
                Row(
                    "leases end at once after an outage if the member that stayed up wins the election",
                    whole: "lease,outage", seeds: 40)
            case .restoresToFixedRevision:
                Row(
                    "a backup that is restored twice gives the same fencing tokens twice", whole: "lock,backup",
                    seeds: 40)
            case .mirrorIgnoresHistory:
                Row(
                    "a mirror continues its copy with the changes of a first site that was rebuilt",
                    whole: "rebuilt-site", seeds: 40)
            case .mirrorLagIgnoresOutages:
                Row(
                    "the lag of a mirror does not count the time in which the second site was down", whole: "mirror",
                    seeds: 40)
            case .recoverySkipsLockDelays:
                Row(
                    "a restore or a takeover ends leases without their lock delays and quarantines",
                    whole: "delay,backup", seeds: 40)
            case .datesEntriesByTheirChunk:
                Row("a restore to a time dates entries by when they were archived", whole: "archive", seeds: 40)
            case .mirrorCompletesHalfRevision:
                Row("a mirror counts a revision as complete of which it has sent a part", whole: "mirror", seeds: 40)
            case .rangeStreamChecksNoPermission:
                Row("a streaming read checks no permission", whole: "permission", seeds: 40)
            case .attachedTransactionIsNotAudited:
                Row(
                    "a transaction that is attached to the command of a registry is not audited", whole: "audit",
                    seeds: 40)
            case .newWaiterHidesRelease:
                Row("a new waiter for a lock hides a release of the same turn", whole: "lock,shared-lock", seeds: 40)
            case .comparesFirstKeyOfRangeOnly:
                Row("a short transaction compares only the first key of a range", whole: "bank,comparison", seeds: 40)
            case .releasesPartitionWithOldEpoch:
                Row("a release with an old epoch frees the partition", whole: "partition", seeds: 40)
            case .consumerTakesOverWithoutItsToken:
                Row("a consumer that takes over at the same offset does not store its token", whole: "topic", seeds: 40)
            case .lockAtQuotaStopsMember: Row("etcd's `Lock` at a quota stops the member", whole: "audit", seeds: 40)
            case .supervisorNeverKills:
                Row("a program that ignores SIGTERM outlives the session of its command", whole: "program", seeds: 40)
            case .migrationReopensSource:
                Row("a migration lets the source accept writes again after the switch", whole: "migration", seeds: 40)
            case .finishesUpgradeByItself:
                Row(
                    "the feature level rises without a request, so that no member can go back", whole: "upgrade",
                    seeds: 40)
            case .endedWaitStaysCounted:
                Row(
                    "a wait for a lock that its client has ended still counts against the user's share",
                    whole: "shared-lock", seeds: 40)
            case .eachWriteOpensClientID:
                Row(
                    "each write that finds its client ID removed gets a new one, which removes that of the others",
                    whole: "request-id,table,inspection,few-client-ids", seeds: 40)
            case .judgesLevelByOldState:
                Row(
                    "a member that catches up rejects requests for the feature level of its old state",
                    whole: "name,outage", seeds: 0)
            case .loginTimeoutEndsStream:
                Row(
                    "a watch ends when its new login times out in an outage",
                    whole: "register,authentication,short-tokens,outage", seeds: 40)
            case .staleTokenDecidesAllAttempts:
                Row(
                    "the rejection of a stale token says that no attempt of the write was applied",
                    whole: "unequal-limits,authentication,short-tokens", seeds: 40)
            case .failedCommitWaitsForMessage:
                Row("a consumer repeats a failed commit only after the next message", whole: "topic,outage", seeds: 0)
            case .swapsOperandsOfComparison:
                Row("a comparison with `less` is sent with `greater`", whole: "comparison", seeds: 40)
            case .deletedFeedKeepsPosition: Row("a deleted change feed keeps its position", whole: "removal", seeds: 40)
            case .endsSpanOfFailedCallTwice:
                Row("the trace span of a failed call is ended twice", whole: "inspection", seeds: 40)
            case .slowBackupLeavesThreads:
                Row(
                    "a member that stops during a slow backup leaves its backup threads waiting", whole: "archive",
                    seeds: 40)
            case .childrenOutliveProgram:
                Row("a lock is released while children of its program still run", whole: "program", seeds: 40)
            case .acceptsTokenOfLostItem:
                Row(
                    "a write with the token of a queue item is applied after another worker has taken the item",
                    whole: "queue", seeds: 40)
            case .electionReadsNestedElections:
                Row(
                    "an election counts the candidates of elections whose names continue its name", whole: "removal",
                    seeds: 40)
            case .searchEndsAtTakenItems:
                Row("a worker finds no item behind a page of taken ones", whole: "queue", seeds: 40)
            case .largeItemCannotFail:
                Row("an item near the size limit that fails ends its worker", whole: "queue,small-requests", seeds: 40)
            case .feedAcceptsForeignPosition:
                Row("a feed continues at a position that was copied from another cluster", whole: "feed", seeds: 40)
            case .followsFeedWithoutLock:
                Row("a slow follower rebuilds a feed's derived keys beside another one", whole: "feed", seeds: 40)
            case .largeRevisionEndsFeed:
                Row(
                    "a revision with more events than a transaction has operations ends every follower", whole: "feed",
                    seeds: 40)
            case .skippedMessagesStayUncommitted:
                Row(
                    "the position of a partition without messages of its own stays behind", whole: "consumer-group",
                    seeds: 40)
            case .createReplacesSettings:
                Row("createIfMissing replaces the settings of an operator", whole: "removal", seeds: 40)
            case .returnsShortenedResult:
                Row(
                    "a repeated compare-and-set says that a key with a long value does not exist", whole: "request-id",
                    seeds: 40)
            case .failedComparisonCountsAsApplied:
                Row("outcome says that a compare-and-set was applied although it lost", whole: "request-id", seeds: 40)
            case .sequenceGoesOnAfterRecovery:
                Row("a sequence goes on from its copy after a restore or a takeover", whole: "backup", seeds: 40)
            case .takeoverDropsUsers:
                Row("a takeover leaves out the users of the first site", whole: "mirror,authentication", seeds: 40)
            case .forcedClusterDropsCopy:
                Row("--force-new-cluster drops the copy of a mirror", whole: "mirror,forced-cluster", seeds: 40)
            case .mirrorCompletesBeforeChanges:
                Row(
                    "a first copy counts as complete before it has the changes of the keys that it left out",
                    whole: "mirror,busy-first-copy", seeds: 40)
            case .restoreKeepsClusterID:
                Row(
                    "a cluster that is restored with its usual flags has the ID of the old one", whole: "backup",
                    seeds: 40)
            case .cacheIgnoresHistory:
                Row("a cache goes on with the changes of a rebuilt cluster", whole: "rebuilt-site", seeds: 40)
            case .batchIgnoresFences:
                Row(
                    "a write in a batch of calls is applied without its fencing tokens",
                    whole: "request-id", seeds: 40)
            case .batchIgnoresRequestIDs:
                Row("a write in a batch of calls is applied without its request ID", whole: "register", seeds: 40)
            case .comparesOnlyFoldedSkeleton:
                Row("a name with a capital I and one with a small l have two owners", whole: "spelling", seeds: 40)
            case .oldClaimsLackLookalikes:
                Row("names from before the step lookalike can be imitated", whole: "spelling", seeds: 40)
            case .splitKeepsKeysInBoth:
                Row("a partition that is split keeps the keys of its parts", whole: "load", seeds: 40)
            case .mergesBeforeRelease:
                Row("two partitions are merged when only one is released", whole: "load", seeds: 40)
            case .loadPlanIgnoresBudget: Row("a plan moves any number of keys", whole: "load", seeds: 40)
            case .balancesNoise:
                Row("partitions move whenever a member has more than the mean load", whole: "load", seeds: 40)
            case .listingSkipsReadIndex:
                Row(
                    "a linearizable list of locks, queues or messages is read from a stale member", whole: "listing",
                    seeds: 40)
            case .unreadableLockLooksFree:
                Row("a lock that the user may not read is listed as free", whole: "listing", seeds: 40)
            case .messagesCheckNoPermission:
                Row("the list of a topic's messages checks no permission", whole: "listing", seeds: 40)
            case .takenItemsCountAsWaiting:
                Row("the list of queues counts taken items as waiting too", whole: "listing", seeds: 40)
            case .joiningMemberServes:
                Row(
                    "a member that is joining serves calls from its empty state", whole: "permission,replaced-member",
                    seeds: 40)
            case .plainWriteIgnoresFences:
                Row(
                    "a change of users or policies is applied with a stale fencing token", whole: "fenced-change",
                    seeds: 40)
            case .stalledCommitsCountForLeases:
                Row("leases expire while a leader has no quorum for its entries", whole: "lease", seeds: 0)
            case .staysAtSilentMember:
                Row(
                    "a client keeps its calls at a member that does not respond to probes", minority: "pause", seeds: 40
                )
            case .sickMemberDeclinesNothing:
                Row("a sick member does not send clients to the others", minority: "cut-links", seeds: 40)
            case .unhealthyLeaderStays:
                Row("a leader that is slow or misses a voter does not hand over", minority: "slow,cut-links", seeds: 40)
            case .slowLeaderLeavesForEqual:
                Row("a slow leader hands over although the others are as slow", minority: "all-disks-slow", seeds: 40)
            case .lastResortNeverCampaigns:
                Row(
                    "a member with priority 0 does not campaign, even with the only log that can win",
                    minority: "link-then-leader,last-resort", seeds: 40)
            case .choosesSuccessorThatCannotLead:
                Row("leadership is transferred to a member whose disk is full", minority: "full-disk", seeds: 0)
            case .subscriptionResumesAtNext:
                Row(
                    "a subscription that has received nothing resumes at the next message", minority: "pause", seeds: 40
                )
            case .subscriptionResumesAtOldest:
                Row(
                    "a subscription that has received nothing resumes at the oldest message", minority: "pause",
                    seeds: 40)
            case .watchStartsAtStaleRevision:
                Row(
                    "a new watch at a member that lags delivers changes from before its start",
                    minority: "slow,cut-links", seeds: 40)
            case .cleanupOvertakesWrite:
                Row("a cancelled call cleans up before its own write has arrived", whole: "leftovers", seeds: 40)
            case .cleanupIsNotRepeated:
                Row("a release that fails in an outage leaves its entry", whole: "leftovers,slow-responses", seeds: 100)
            case .acceptsWriteOverQuota: Row("a quota allows one key more", whole: "registry-calls", seeds: 40)
            case .retentionDeletesOneMore: Row("a topic keeps one message too few", whole: "registry-calls", seeds: 40)
            case .transferLeavesOwnerIndex:
                Row("a transferred name stays in the index of its old owner", whole: "registry-calls", seeds: 40)
            case .reportsCompactedAtFloor: Row("a read at the compacted revision fails", whole: "key-calls", seeds: 40)
            case .failedCompareAndSetExitsWithZero:
                Row("`cas` exits with 0 for a key that differs", whole: "commands", seeds: 40)
            case .cancelledSubscriptionStays:
                Row("a member keeps a subscription that was cancelled", whole: "leftovers", seeds: 40)
            case .backupFromStaleMember:
                Row(
                    "`snapshot save` takes a member that has not proved to be current", minority: "commands,cut-links",
                    seeds: 60)
            case .descendingRangeHidesRest:
                Row("a descending range says that there are no more keys", whole: "key-calls", seeds: 40)
            case .keepAliveIgnoresRevocation:
                Row("a user without permission renews a lease", whole: "revocation", seeds: 40)
            case .noFollowWaitsForDeleted:
                Row("`--no-follow` waits for deleted messages", whole: "commands", seeds: 100)
            case .lostSessionIsNotRevoked:
                Row(
                    "a session that was lost in an outage keeps its locks for another TTL", whole: "leftovers,outage",
                    seeds: 40)
            }
        }
    }
#endif
