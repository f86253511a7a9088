#if Mutations
    internal import Mutations

    extension Mutation {
        /// The row of a mutation that runs of the cores detect; nil for the others.
        var coreRow: Row? {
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
                Row("a member keeps the cluster time of a former leader that was ahead", seeds: 1_000)
            case .checksFirstKeyOfRangeOnly:
                Row("who may touch the first key of a range may touch all of it", seeds: 1_000)
            case .ignoresFeatureLevel: Row("a new kind of command is proposed before all members know it", seeds: 100)
            case .dropsDamagedSegmentEarly:
                Row(
                    "a damaged segment is given up when the damage is found, not when a snapshot covers it",
                    seeds: 1_000)
            case .rewriteKeepsSpare: Row("a rewrite continues the log in a recycled segment", seeds: 1_000)
            case .rewriteRecyclesSegment: Row("a rewrite keeps an old segment as the spare one", seeds: 100)
            case .rewriteKeepsOlderSnapshot: Row("a rewrite ends after its first snapshot", seeds: 1_000)
            case .rewriteSkipsDirectoryFlush: Row("a rewrite ends before its deletions are durable", seeds: 100)
            case .rewriteDeletesSegmentsEarly:
                Row("a rewrite deletes the old segments before a snapshot covers them", seeds: 100)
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
            case .removedRequestIDHasOneExpiry:
                Row("a request ID that an operator has removed counts as new with another expiry", seeds: 1_000)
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
            case .keepsOneResultTooFew: Row("of the results kept for a client, one too many is forgotten", seeds: 500)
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
            default: nil
            }
        }
    }
#endif
