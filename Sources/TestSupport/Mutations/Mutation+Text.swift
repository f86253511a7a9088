extension Mutation {
    /// One line that describes the behaviour of the mutated member.
    public var text: String {
        switch self {
        case .repliesToVoteBeforeDurable: "a vote is sent before it is durable"
        case .adoptsTermBeforeDurable: "a higher term is adopted in memory and used in responses before it is durable"
        case .forgetsVoteOnStepDown: "the vote is forgotten when a member steps down within its term"
        case .votesForShorterLogs: "votes are granted to candidates whose log is behind"
        case .comparesLogsByLengthOnly:
            "candidates' logs are compared by length alone, not by the term of the last entry"
        case .countsRepeatedVotes: "a vote that the network repeats counts twice"
        case .candidateIgnoresLeader: "a candidate ignores the appends of the leader of its term"
        case .leaderIgnoresHigherTerm: "a leader ignores a higher term in responses"
        case .countsLearners: "a learner's acknowledgement is counted"
        case .halfIsQuorum: "half of the voters are a quorum"
        case .preVotesDespiteLeader: "pre-votes are granted although a leader sent a message just now"
        case .leadsWithoutQuorum: "a leader without a quorum keeps leading"
        case .commitsOlderTermsByCount: "entries of older terms are committed by counting replicas"
        case .skipsPreviousTermCheck: "an append is accepted without comparing the term of the entry before it"
        case .truncatesOnEveryAppend: "every append first truncates the log after its previous entry, conflict or not"
        case .keepsConflictingSuffix: "a conflicting suffix is kept"
        case .commitsBeyondMatchingEntries:
            "the leader's commit index is believed beyond the entries that are known to agree"
        case .acknowledgesUncomparedEntries:
            "an acknowledgement names the follower's last entry instead of the last one that was compared"
        case .countsAcknowledgementsOfOlderTerms: "acknowledgements of older terms are counted"
        case .leaderAcknowledgesBeforeDurable: "a leader counts itself before its own disk has the entry"
        case .skipsNoOpOfNewTerm: "a term begins without a no-op"
        case .acknowledgesBeforeDurable: "appends are acknowledged before they are durable"
        case .ignoresFailedFlush: "a failed flush is taken for a successful one"
        case .acceptsTornRecord: "recovery takes a torn record for a whole one"
        case .dropsRecordsBehindDamage:
            "recovery ends at the first bad record of the last segment and drops the valid rest in silence"
        case .overwritesHardState: "the hard state is overwritten in place instead of appended"
        case .renamesSnapshotBeforeFlush: "a snapshot gets its name before its contents are flushed"
        case .deletesSegmentsBeforeSnapshotIsDurable:
            "segments are deleted before the snapshot that stands for them is durable"
        case .installsOlderSnapshot: "an older snapshot is installed over newer state"
        case .snapshotLacksRequestTable: "a snapshot lacks what was executed under an id"
        case .snapshotLacksLeases: "a snapshot lacks the leases"
        case .snapshotLacksRegistries:
            "a snapshot lacks the keys of registries: locks, values that belong to one owner, and all that"
        case .snapshotHasCurrentTerm: "a snapshot carries the current term instead of that of its last entry"
        case .readsWithoutLeadershipCheck: "a leader serves reads without confirming that it still leads"
        case .readsBeforeFirstCommitOfTerm: "reads are served before an entry of the leader's own term is committed"
        case .readsBeforeApplied: "a read does not wait until its index is applied"
        case .executesRetriesAgain: "an operation that is sent again is executed again"
        case .countsLeaderLeaseFromReply:
            "a leader's lease is counted from the response, not from the request"
        case .reportsUnknownAsNotApplied: "a request whose fate is unknown gets a response as certainly not applied"
        case .comparesCreationRevision: "a comparison of the modification revision looks at the creation revision"
        case .evaluatesConditionsOnProposal: "a transaction's conditions are evaluated when it is proposed"
        case .appliesWithLocalClock: "apply takes this member's own clock for cluster time"
        case .losesEventsWhileAttaching:
            "a watcher that has read history receives what comes from the store's revision on, not from where it is"
        case .startsWatchOneRevisionEarly: "a watch begins a revision before its start"
        case .dropsEventsOfFullStream: "a watcher whose stream is full misses what does not fit"
        case .startsAtCompactionFloor: "a watch that begins in compacted history begins at its end, in silence"
        case .grantsLockToRemovedWaiter:
            "a lock is granted after waiting without a look at whether the place in the queue is still there"
        case .expiresLeasesByLocalClock:
            "whether a lease is due is checked by each member's own clock when the expiry is applied"
        case .expiresLeasesOfEarlierLeader: "what a leader of the past found to be due is ended under a later one"
        case .acknowledgesRenewalBeforeCommit: "a leader responds to renewals before they are committed"
        case .restartsLeasesOnLeaderChange: "a new leader gives leases their whole time again"
        case .snapshotResetsFencingTokens: "a snapshot resets the tokens of leases"
        case .checksUniquenessOnProposal:
            "whether a value is taken is checked when a claim is proposed, and not when it is applied"
        case .releasesNamesOfOthers: "a value is released by somebody who does not have it"
        case .assignsPartitionBeforeRelease: "a partition gets its new owner before the old one has given it up"
        case .appliesConfigurationOnCommit: "a configuration takes effect when it is committed, not when it is appended"
        case .changesMembershipBeforeFirstCommit:
            "the membership is changed before an entry of the leader's term is committed"
        case .overlapsMembershipChanges: "a second change of the membership begins while one is under way"
        case .sweepsUndeliveredVersions: "compacted versions are swept although watchers have not received them"
        case .reportsProgressOfUnsyncedWatcher: "progress is reported of a watcher that is behind"
        case .continuesWatchAcrossSnapshotGap: "watchers go on over a snapshot that lacks what they have not received"
        case .compactionCancelLacksFloor: "a watch ends by compaction without the floor"
        case .neverResumesFullStream: "a stream that was full gets no turn when there is room again"
        case .historyLacksLastChange: "of a revision that changed several keys, history lacks the last"
        case .readsPreviousValueAtChange: "what was there before a change is read at the change"
        case .expiresRenewedGrant: "an expiry ends a later grant of the same name"
        case .acceptsLateRenewal: "a renewal that comes after the deadline succeeds and does not count"
        case .snapshotDetachesLeaseKeys: "keys that came with a snapshot are not attached to their leases"
        case .expiresLeasesAheadOfInput:
            "leases are checked by a time that is later than the last look at what has come in"
        case .clusterTimeNeverCorrects: "a member's estimate of cluster time never goes down while its leader leads"
        case .checksFirstKeyOfRangeOnly: "who may touch the first key of a range may touch all of it"
        case .ignoresFeatureLevel: "a new kind of command is proposed before all members know it"
        case .dropsDamagedSegmentEarly:
            "a damaged segment is given up when the damage is found, not when a snapshot covers it"
        case .heartbeatCommitsUnconfirmedEntries: "a heartbeat commits entries that no append of its term has confirmed"
        case .votesAfterDiskRollback: "a member whose disk was set back votes for a log that lacks committed entries"
        case .obeysOldTimeoutNow: "a TimeoutNow request of an earlier term starts an election"
        case .snapshotRemovesMatchingEntries: "installing a snapshot removes matching entries behind it"
        case .doesNotExtendLeases: "a new leader does not extend leases that could not be renewed without a leader"
        case .rejectedVoteResetsTimer: "refusing a vote resets the election timer"
        case .readsByLeaseDuringTransfer:
            "a leader that has asked another member to take over goes on reading by its lease"
        case .leaderLeaseIgnoresSuspension:
            "a leader's lease is counted on a clock that stands still while the machine is suspended"
        case .votesAtOnceAfterRestart:
            "a member that was restarted gives its vote at once, whatever it had let a leader believe"
        case .electionTimeoutsNotRandom: "election timeouts are not random"
        case .preVoteReplyHasVotersTerm:
            "a reply to a pre-vote request names the voter's own next term instead of the candidate's"
        case .writesHardStateBehindEntries: "the hard state is written behind the entries that need it"
        case .ignoresOlderSnapshot: "a start that finds the newest snapshot damaged does not look for an older one"
        case .skipsSnapshotChecksum: "the checksums of a snapshot's contents are not verified"
        case .keepsOneResultTooFew: "of the results kept for a client, one too many is forgotten"
        case .forgetsRemovedRequestIDs: "a request ID that an operator has removed counts as new"
        case .executesForRemovedClient: "requests of a client ID that was removed are executed"
        case .defersReadPastDeletion: "deferred previous values are read from the state after their deletion"
        case .transactionIgnoresOwnWrites: "a transaction's reads do not see its own writes"
        case .checksPermissionsByOldRevision:
            "permissions are checked although users or roles have changed since the principal was established"
        case .countsLatePreVote: "a late reply to a pre-vote request counts as a vote"
        case .followerCommitsWholeLog: "a follower takes all of its log for committed"
        case .takesRejectionHintAsMatch: "the hint of a rejected append is taken for a match index"
        case .heartbeatCommitIndexNotCapped:
            "a heartbeat names a commit index beyond what its receiver has acknowledged"
        case .removedLeaderCountsItself: "a leader that was removed counts itself"
        case .countsSessionFromResponse:
            "a session counts its TTL from the response to a renewal instead of the request"
        case .releasesPartitionAtRecall: "a partition is released before its work has ended"
        case .completesItemOfOtherWorker: "a worker completes an item that another has taken since"
        case .readOnlyTransactionSkipsReadIndex: "a read-only transaction skips the read index"
        case .sendsCachedEventOfOtherKey: "a watcher gets the cached event of the revision before"
        case .callsLostResponseNotApplied: "a write whose response was lost is called not applied"
        case .transactionIgnoresRanges: "a closure transaction does not compare the ranges that it has read"
        case .commitsMessageBeforeProcessing: "a consumer commits a message before it has processed it"
        case .keepsPartitionAfterRecall: "a partition whose recall is withdrawn stays owned, without work"
        case .waitEndsAtCompaction: "a candidate gives up when a compaction overtakes its watch"
        case .fullDiskEndsCampaign: "campaigns, workers and consumers end when a disk is full"
        }
    }
}
