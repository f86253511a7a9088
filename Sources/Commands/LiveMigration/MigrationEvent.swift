public import MVCC

/// What a ``Migrator`` is doing.
public enum MigrationEvent: Hashable, Sendable {
    /// The target serves no clients from here on.
    case claimed
    case downloading
    /// The target has this number of versions of the snapshot, which has `keys` current keys.
    case copying(versions: Int, keys: Int)
    /// An earlier run has copied everything up to this revision.
    case resuming(Revision)
    /// The target has every revision up to this one, and lacks the `behind` next ones.
    case following(Revision, behind: Int64)
    case stoppingWrites
    case comparing(keys: Int)
    /// The target serves clients.
    case finished(MigrationSummary)
    /// The source accepts writes again.
    case sourceReopened
    /// A request that closes the source may still arrive.
    case alarmWasSlow
    /// The switch has failed, and the source could not be opened again.
    case sourceLeftClosed
    /// The target may be open, so the source stays closed.
    case undecided
}

public struct MigrationSummary: Hashable, Sendable {
    public var revision: Revision
    /// Nil if another run has finished the migration.
    public var counts: Counts?

    public struct Counts: Hashable, Sendable {
        public var keys = 0
        public var leases = 0
        public var users = 0
    }
}

public enum MigrationError: Error, Hashable, Sendable {
    /// The source has compacted changes that the target lacks, or has skipped a revision.
    case historyLost
    /// The source has a `CORRUPT` alarm for this member ID that this migration did not raise.
    case otherAlarm(UInt64)
    /// The alarm that stops writes was cleared during the switch.
    case alarmCleared
    /// The keys from `start` to `end` are not the same on both sides.
    case different(start: [UInt8], end: [UInt8])
    /// Users or roles changed while they were read.
    case authChanged
    /// Leases, users and roles exceed ``Coordination/MigrationTables/bytesMax``.
    case tablesTooLarge
    /// The target belongs to a migration from the cluster with this ID.
    case otherSource(UInt64)
    /// The migration finished at the first revision, and the source is now at the second.
    case sourceChanged(Revision, Revision)
    /// The migration has finished, and the source accepts writes again.
    case sourceOpen
    /// Another run has claimed the target.
    case takenOver
    /// A migration cannot be aborted once the target serves clients.
    case alreadyFinished
    /// The copy of a mirror may be all that is left of a cluster, so a migration neither continues nor drops it.
    case targetIsMirror
    /// The target reports no migration, although it has just accepted a claim.
    case invalidResponse
}
