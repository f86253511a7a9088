public import Bytes
internal import MVCC

/// Computes the first state of a cluster that is restored from a backup. It depends only on the backup and on how far revisions are raised.
extension CoordinationState {
    /// The minimum by which revisions and the generations of leases are raised: more than a cluster can have advanced after its backup.
    public static let restoreRaiseMin: Int64 = 1 << 40

    /// Why a state cannot be restored as another cluster.
    public enum RestoreError: Error, Hashable, Sendable {
        /// Revisions or generations of leases would exceed the numbers that a member accepts.
        case numbersExhausted
    }

    /// This state as the start of another cluster: at index 1, before the first term.
    ///
    /// - All leases have ended. The keys that were attached to them are deleted, all at the new revision.
    /// - The revision is higher by `raise`, but at least by ``restoreRaiseMin``. Nothing before it can be read or watched.
    /// - Later grants of leases have higher generations than all earlier ones, including those after the backup.
    /// - Results of requests from before the backup are kept. New client IDs are higher than all that were ever issued.
    /// - There are no members, removed members or alarms.
    ///
    /// The hash depends on `digest` and the revision, so that members which were restored differently detect it.
    public func restored(from digest: SHA256Digest, raisedBy raise: Int64) throws(RestoreError) -> CoordinationState {
        let raise = max(raise, Self.restoreRaiseMin)
        let (number, overflow) = revision.number.addingReportingOverflow(raise)
        guard !overflow, number <= VersionedStore.revisionMax, leases.grants <= Self.grantsMax,
            operations.issued <= Self.grantsMax
        else {
            throw .numbersExhausted
        }
        var keys: [[UInt8]] = []
        for lease in leases.attached.leases { keys += leases.attached.keys(of: lease) }
        keys.sort { KeyRange.precedes($0, $1) }
        var hash = StableHash()
        hash.add(digest.bytes)
        hash.add(UInt64(bitPattern: number))
        var restored = self
        restored.startOver(
            at: 1, hash: hash.value,
            store: VersionedStore(goingOnFrom: view, at: Revision(number), deleting: keys))
        restored.leases = LeaseTable(grants: leases.grants + UInt64(Self.restoreRaiseMin))
        restored.alarms = AlarmTable()
        if !operations.isPristine { restored.operations.issued += UInt64(Self.restoreRaiseMin) }
        return restored
    }

    private static let grantsMax: UInt64 = 1 << 62
}
