public import Raft

/// The stored state of a member at startup.
public struct RecoveredLog: Sendable, Equatable {
    /// The last hard state that was written. Its commit index is limited to what the snapshot and the entries cover.
    public var hardState: HardState
    /// The newest valid snapshot; nil if the log is complete from its beginning.
    public var snapshot: SnapshotMetadata?
    /// All consecutive entries after the snapshot. If the log has lost entries, those before the first loss that are proven to belong to it.
    public var entries: [Entry]
    /// The parts of the log that could not be read. If ``HardState/promisedEnd`` is nil, nothing is missing: the list is empty,
    /// or the entries were replaced since.
    public var damage: [LogDamage]
    /// If there is a promised end: all readable entries, including ``entries`` and those that do not connect with them.
    public var fragments: EntryPool
    /// The random ID that the directory got when it was created.
    public var storeID: UInt64
    /// The number of starts of the directory, this one included. It is durable before it is reported.
    public var incarnation: UInt64
    /// Whether the directory was just created.
    public var isNew: Bool
    /// Whether the remains of an incomplete last batch were removed. They were never acknowledged.
    public var hadTornTail: Bool
    /// Damaged snapshots that are not needed, because an older one and the log contain the same data. The caller should log a warning.
    public var damagedSnapshots: [FileName]

    public init(
        hardState: HardState, snapshot: SnapshotMetadata? = nil, entries: [Entry] = [], storeID: UInt64,
        incarnation: UInt64, isNew: Bool, hadTornTail: Bool = false, damagedSnapshots: [FileName] = [],
        damage: [LogDamage] = [], fragments: EntryPool = EntryPool()
    ) {
        self.hardState = hardState
        self.snapshot = snapshot
        self.entries = entries
        self.storeID = storeID
        self.incarnation = incarnation
        self.isNew = isNew
        self.hadTornTail = hadTornTail
        self.damagedSnapshots = damagedSnapshots
        self.damage = damage
        self.fragments = fragments
    }
}
