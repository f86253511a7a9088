public import Bytes
internal import MVCC

/// Computes the first state of a cluster that is restored from a backup. It depends only on the backup and on the options.
extension CoordinationState {
    /// Why a state cannot be restored as another cluster.
    public enum RestoreError: Error, Hashable, Sendable {
        /// Revisions or generations of leases would exceed the numbers that a member accepts.
        case numbersExhausted
    }

    /// This state as the start of another cluster, with higher revisions.
    ///
    /// - The revision is higher by at least `raise`. The first leader raises it further with its ``TimeOfDay``, so the
    ///   state has this release's feature level. Nothing before that revision can be read or watched.
    /// - Auth tokens are removed.
    /// - No client can renew its lease, because it may hold something that the backup lacks. A ``Recovery`` begins.
    /// - Unless `keepingLeases`, those leases have ended. The keys that were attached to them are deleted, and their
    ///   lock delays and quarantines begin. Otherwise they are broken, and their keys stay for the full TTL.
    /// - A key with a TTL depends on no client, and keeps the time that it had left.
    ///
    /// See ``restoredAtSameRevision(from:)`` for everything else.
    ///
    /// - Parameter later: states that the old cluster had after this one. The recovery waits for their holders too.
    public func restored(
        from digest: SHA256Digest, raisedBy raise: Int64, keepingLeases: Bool = false, later: [CoordinationState] = []
    ) throws(RestoreError) -> CoordinationState {
        // The store of a mirror or a migration is empty until its copy takes that place.
        guard !isMigrating else { return try restoredAtSameRevision(from: digest) }
        let (number, overflow) = revision.number.addingReportingOverflow(max(raise, Self.firstRaise(of: revision)))
        guard !overflow, number <= VersionedStore.revisionMax else { throw .numbersExhausted }
        var (state, digest) = (self, digest)
        if let hold = later.map(\.longestKnownHold).max(), hold > longestKnownHold {
            state.history.longestHoldMilliseconds = hold
            // Members notice if they have read different later files.
            var bytes = digest.bytes
            bytes.appendBigEndian(hold)
            digest = SHA256.of(bytes)
        }
        return try state.restored(from: digest, raisedTo: Revision(number), keepingLeases: keepingLeases)
    }

    /// For how many milliseconds a holder of this state may keep working.
    private var longestKnownHold: UInt64 {
        max(history.longestHoldMilliseconds, longestHold(of: leases.attached, in: view), Recovery.millisecondsMin)
    }

    /// This state as the start of another cluster: at index 1, before the first term. It keeps its revisions and their history,
    /// which is safe only if the old cluster took no write after the backup.
    ///
    /// - Leases start with their full TTL.
    /// - Later grants of leases have higher generations than all earlier ones, including those after the backup.
    /// - Results of requests from before the backup are kept. New client IDs are higher than all that were ever issued.
    /// - There are no members, removed members or alarms.
    /// - The target of a mirror or a migration keeps its copy, and stays closed to clients.
    ///
    /// The hash depends on `digest`, the revision and the leases, so that members which were restored differently detect it.
    public func restoredAtSameRevision(from digest: SHA256Digest) throws(RestoreError) -> CoordinationState {
        try restored(from: digest, raisedTo: nil, keepingLeases: true)
    }

    private func restored(
        from digest: SHA256Digest, raisedTo first: Revision?, keepingLeases: Bool
    ) throws(RestoreError) -> CoordinationState {
        guard leases.grants <= Self.grantsMax, operations.issued <= Self.grantsMax else { throw .numbersExhausted }
        var hash = StableHash()
        hash.add(digest.bytes)
        hash.add(UInt64(bitPattern: (first ?? revision).number))
        var new = NewHistory(keys: view, raisedTo: first)
        if keepingLeases, leases.count > 0 { hash.add(UInt64(leases.count)) }
        if first != nil { new.recoveryMilliseconds = history.longestHoldMilliseconds }
        var table = LeaseTable(grants: leases.grants)
        for (id, lease) in leases.byDeadline where keepingLeases || lease.endsWithKeys {
            var kept = lease
            if !lease.endsWithKeys {
                (kept.deadline, kept.isDeferred) = (Lease.deadline(lease.timeToLive, from: time), false)
                if first != nil { kept.isBroken = true }
            }
            table.insert(id, kept)
        }
        // A mirror continues after a move, and still needs the ended leases.
        if first == nil { table.endedKeyLeases = leases.endedKeyLeases }
        new.leases = table
        var restored = self
        // The old cluster may have invalidated these auth tokens after the backup.
        if first != nil { restored.auth.tokens.removeAll() }
        restored.begin(new, at: time)
        // The first leader raises a counter that follows the time of day, unless the revisions stay.
        func raised(_ counter: UInt64) -> UInt64 {
            counter
                + UInt64(first == nil ? RevisionJumps.restoreRaiseMin : Self.firstRaise(of: Revision(Int64(counter))))
        }
        restored.leases.raiseGrants(to: raised(leases.grants))
        if !operations.isPristine { restored.operations.issued = raised(operations.issued) }
        restored.startOver(hash: hash.value, backupRevision: revision)
        return restored
    }

    static let grantsMax: UInt64 = 1 << 62
}
