/// A rare event that must happen in some run of every large campaign (H3). Otherwise it is not tested.
public enum Mark: UInt8, CaseIterable, Hashable, Sendable {
    // Disks.
    case tornTailCut
    /// After a power loss, a machine had only part of its unflushed writes.
    case tornDisk
    case flushFailed
    case leaderDiskFull
    case logRepaired
    /// A member that lost entries denied its vote to a candidate that lacked them too, although its own remaining log was not ahead.
    case promiseKept
    /// A running member found corruption on its disk, …
    case rotFound
    /// … and replaced the file.
    case rotMended
    /// A member rewrote files that had compacted values, …
    case valuesErased
    /// … or lost power during a rewrite.
    case powerLostInRewrite
    /// The newest snapshot of a member was damaged, while the previous one and the log since then were intact.
    case snapshotReplaceable
    /// A member learned from another one that its disk had been set back to an earlier copy.
    case setBackNoticed
    /// Such a member did not vote until the others had sent what it might have forgotten.
    case forgottenVotesAwaited
    /// A copy of a running member's directory was started, and stopped when it learned of the original.
    case copyStopped
    // Processes.
    case powerLostInRecovery
    case powerLostWithinStep
    /// A leader lost power while it had uncommitted entries.
    case leaderLostUncommitted
    /// A member paused for longer than its election timeout, and continued.
    case longPause
    // Log.
    /// A follower removed entries that the leader does not have.
    case suffixTruncated
    /// The removed entries contained a configuration.
    case configurationRolledBack
    // Leaders.
    /// Two leaders existed at the same time, in different terms.
    case twoLeaders
    /// A read was requested in one term and served in a later one.
    case readAcrossTerms
    /// A leader could serve reads without contacting other members.
    case leaderLease
    /// A message of an older term arrived long after it was sent.
    case oldMessage
    /// A member was behind the revision that the client of a local read had seen elsewhere.
    case readWaited
    // Operator requests.
    case transferred
    case configurationChanged
    case operatorRejected
    case memberRemoved
    case jointConfiguration
    // Watches.
    /// A watch continued at another member.
    case watchResumedElsewhere
    /// A watch got an event after its stream had been full, or after its member had installed a snapshot.
    case watcherFellBehind
    /// A member with watches installed a snapshot.
    case snapshotWhileWatched
    /// Compacted versions were kept because watches still needed them.
    case sweepWaited
    // Leases.
    /// A new leader extended a lease that was due.
    case leaseDeferred
    /// A renewal came after the deadline, but before the lease was expired.
    case leaseRenewedLate
    // Retries.
    /// A member returned the recorded result of an earlier attempt.
    case answeredAgain
    /// A request came after its ID had been removed to make room.
    case requestIDRemoved
    // Permissions.
    /// A client requested something without permission.
    case accessDenied
    /// Users or roles changed between the arrival of a request and its execution.
    case principalOutdated
    // Upgrades.
    /// All members had been upgraded, and one of them learned that the cluster has the newer feature level.
    case featureLevelRaised

    /// The name in reports.
    public var name: String { String(describing: self) }

    /// The mark with this name.
    public init?(name: some StringProtocol) {
        guard let mark = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = mark
    }
}
