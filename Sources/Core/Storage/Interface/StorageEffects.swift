public import Raft

/// The disk operations and results of one step of ``DurableLog``.
public struct StorageEffects: Sendable, Equatable {
    /// Operations to carry out in order, after those of earlier steps.
    public var operations: [DiskOperation] = []
    /// Requests that are durable now, in order.
    public var persisted: [PersistID] = []
    /// All other results, in order.
    public var events: [StorageEvent] = []

    public init() {}

    public var isEmpty: Bool { operations.isEmpty && persisted.isEmpty && events.isEmpty }
}

/// Events of ``DurableLog``.
public enum StorageEvent: Sendable, Equatable {
    /// The next payload bytes of the snapshot named in the following ``recovered(_:)``. The whole snapshot was verified before the first of these
    /// events, and all of them come before `recovered`.
    case recoveredSnapshotBytes([UInt8])
    /// Recovery is complete, and the log is ready for use.
    case recovered(RecoveredLog)
    /// The member's own snapshot is durable under its final name. The entries that it covers can be deleted. `bytes` is the length of its payload.
    case snapshotDurable(SnapshotMetadata, bytes: Int)
    /// The member's own snapshot was abandoned for lack of space. Nothing else changed, and a later one may succeed.
    case snapshotFailed(SnapshotMetadata, DiskError)
    /// Most of the bytes handed over so far are written. Hand over more.
    case snapshotWantsBytes
    /// The chunk was accepted if `nextOffset` is its end. Otherwise `nextOffset` is the expected offset. The data is not durable yet.
    case snapshotChunkStored(SnapshotMetadata, nextOffset: Int)
    /// The received snapshot is durable, and so is a log that starts at it or contains its last entry.
    case snapshotInstalled(SnapshotMetadata)
    /// The received snapshot was not installed. Either `stored` is a snapshot that includes as much, or there was no space.
    case snapshotNotInstalled(SnapshotMetadata, stored: SnapshotMetadata?)
    case snapshotRead(SnapshotRequestID, offset: Int, bytes: [UInt8], isLast: Bool)
    /// The snapshot could not be read; nil if there is no such snapshot or offset.
    case snapshotNotRead(SnapshotRequestID, StorageError?)
    /// The scrub has read a piece of the stored data. `isLast`: this completes the round.
    case reread(bytes: Int, isLast: Bool)
    /// Durable data can no longer be read. Nothing is lost while the log is in use: see ``DurableLog/repairIndex``.
    case damageFound(StoredDamage)
    /// The content of the damaged file is durable in other files. The file was deleted or rewritten.
    case damageRepaired(StoredDamage)
    /// No file has this entry, an earlier one, or a snapshot of an earlier one, also after a power failure.
    case rewritten(LogIndex)
    /// The rewrite was given up for lack of space. Nothing is lost, and a later one may succeed.
    case rewriteFailed(DiskError)
    /// The disk is full. Nothing is acknowledged until ``restored``. Send ``StorageInput/retry`` regularly.
    case degraded(DiskError)
    /// There is space again. Waiting data is durable or being written.
    case restored
    /// The log cannot continue. The member must stop: nothing is acknowledged any more.
    case failed(StorageError)
    /// The response to ``StorageInput/close``.
    case closed
}
