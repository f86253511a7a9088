public import Raft

/// The inputs of ``DurableLog``. All except `recover`, `completed`, `retry` and `close` must come after ``StorageEvent/recovered(_:)``.
/// After ``StorageEvent/failed(_:)`` all inputs are ignored.
public enum StorageInput: Sendable, Equatable {
    /// The first input. Reads the directory, or creates a new log in an empty one.
    case recover
    /// The completion of an operation. Completions of one lane come in the order of its operations.
    case completed(DiskCompletion)
    /// Makes this state durable. Its ID is then returned in ``StorageEffects/persisted``, in the order of the requests.
    case persist(PersistID, Persist)
    /// Starts writing the member's own snapshot beside the current one. Only one at a time.
    case beginSnapshot(SnapshotMetadata)
    /// The next payload bytes of the current snapshot.
    case snapshotBytes([UInt8])
    /// All payload bytes were handed over. ``StorageEvent/snapshotDurable(_:bytes:)`` follows.
    case finishSnapshot
    /// Abandons the current snapshot. No event follows.
    case abandonSnapshot
    /// A chunk of a snapshot from the leader. ``StorageEvent/snapshotChunkStored(_:nextOffset:)`` follows, and after the last chunk
    /// ``StorageEvent/snapshotInstalled(_:)``.
    case receiveSnapshotChunk(SnapshotMetadata, offset: Int, bytes: [UInt8], done: Bool)
    /// Requests payload bytes of a stored snapshot, at most `bytesMax` and at most one chunk. ``StorageEvent/snapshotRead(_:offset:bytes:isLast:)``
    /// or ``StorageEvent/snapshotNotRead(_:_:)`` follows.
    case readSnapshot(SnapshotRequestID, index: LogIndex, offset: Int, bytesMax: Int)
    /// Scrubs the next piece of the stored data, unless a piece is being read. A round covers the identity file, all
    /// durable records and the snapshots; then the next round starts. ``StorageEvent/reread(bytes:isLast:)`` follows.
    case verify
    /// Replaces all files that may have bytes from before this durable entry. The caller takes the snapshots that ``DurableLog/rewriteIndex``
    /// asks for. ``StorageEvent/rewritten(_:)`` or ``StorageEvent/rewriteFailed(_:)`` follows. Only one at a time.
    case rewrite(LogIndex)
    /// The log is idle. Writes a record that states that everything acknowledged is stored, which limits what a later start has to treat as a torn
    /// tail. Has no effect if there is such a record already.
    case seal
    /// Finishes the waiting requests and writes a seal. ``StorageEvent/closed`` follows. Further requests are ignored.
    case close
    /// Retries operations that failed for lack of space. Has no effect if there are none.
    case retry
}
