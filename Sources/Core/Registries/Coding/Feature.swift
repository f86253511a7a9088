/// A change of what an entry does that came with feature level 7, the ``CommandSet/floor``.
///
/// No member serves clients below the floor, but logs that were written there must replay bit for bit.
public enum Feature: CaseIterable, Sendable {
    /// An entry changes only the settings of a topic, a partition group, a quota or a namespace that it names:
    /// ``TopicUpdate``, ``PartitionUpdate``, ``QuotaUpdate``, ``NamespaceUpdate``. A ``PartitionMember`` has its process.
    case updates
    /// A new audited range takes the settings that it does not name from the range around it. Disabling a range never begins to record its values.
    case nestedAuditRanges
    /// An operator cannot clear a CORRUPT alarm that a comparison of the members' data has raised.
    case lastingCorruptAlarms
    /// A name is one lock for all clients (``LockView``, ``StandIn``), with ``LockTake``, broken leases and a ``Recovery``.
    case oneLock
    /// The leader ends delays and old messages when their ``Deadline`` is due.
    case deadlines
    /// A ``KeyCommand`` adds to a number, or puts a key with a lease of its own. A mirror copies such leases: ``MirroredLeases``.
    case keyCommands
    /// The ``RevisionTimes`` are part of the state, and of its snapshots.
    case revisionTimes
    /// The text of a named request ID identifies its request. It needs no expiry, and a retry may have a different
    /// expiry, or percent-encode other bytes.
    case requestIDsByText
    /// A takeover records the first site among its ``Ancestors``, and a mirror's report has the origin of its ``Cursor``.
    case takeoverAncestors
    /// A mirror that copies everything again keeps its complete copy until the new one is complete.
    case newCopyBesideOld
    /// Registries leave large deletions, and the placement of large groups, to a `Sweep`.
    case sweeps
    /// A physical compaction also erases what the other tables have of deleted data, and a message can be erased: ``Erasure``.
    case erasure
    /// No command exceeds the `EntryBudget`: a costly transaction is rejected, a lease has a limit of locks, and an expiry ends only
    /// the leases that fit.
    case entryBudget
    /// The quota of a prefix also counts the topics, names, groups and locks whose names have that prefix.
    case tenants
    /// A partition group records how its consumers divide a topic (``ConsumerGroup``), and a commit can name the first message of its batch.
    case consumerGroups
    /// The key that marks an item as taken is exempt from space limits even if its value names the worker's process.
    case longMarks
    /// Logins and request IDs end when their user is deleted, and certificates can be revoked: `AccessRecord`. The
    /// audit log records changes of access, and a mirror uses the users of its first site at once.
    case accessRecord
    /// A sequence does not overtake the microseconds since 1970, at which the next history begins.
    case timedSequences

    /// The feature level that introduced it. It never changes after a release.
    @inlinable
    public var level: UInt32 {
        switch self {
        case .updates, .nestedAuditRanges, .lastingCorruptAlarms, .oneLock, .deadlines,
            .keyCommands, .requestIDsByText, .longMarks, .revisionTimes, .erasure,
            .takeoverAncestors, .sweeps, .entryBudget, .tenants, .consumerGroups,
            .newCopyBesideOld, .accessRecord, .timedSequences:
            7
        }
    }
}
