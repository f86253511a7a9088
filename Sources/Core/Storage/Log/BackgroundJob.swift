internal import Raft

/// A group of operations that no request waits for.
struct BackgroundJob: Sendable {
    enum Purpose: Sendable {
        /// When this is done, the first `filled` bytes of the spare segment are zero-filled.
        case spare(filled: Int)
        case recycling
        case removal
        /// Bytes of a snapshot are written, and flushed if `isFlush` is set. `nextOffset` is reported to the leader that sent them.
        case snapshotWrite(SnapshotWriter.Role, serial: UInt64, bytes: Int, isFlush: Bool, nextOffset: Int?)
        /// The whole file is durable under its temporary name.
        case snapshotWhole(SnapshotWriter.Role, serial: UInt64)
        /// The file is durable under its final name.
        case snapshotNamed(SnapshotWriter.Role, serial: UInt64)
        case snapshotRead(SnapshotRead)
        /// A piece of the data that ``DurableLog/scrub`` is reading.
        case rereading
        /// The deletions of a ``Rewrite`` are durable.
        case rewritten
        /// The identity file is durable under its temporary name, and then under its final name.
        case identityWhole
        case identityNamed
    }

    struct SnapshotRead: Sendable {
        var request: SnapshotRequestID
        var snapshot: StoredSnapshot
        var offset: Int
        var bytesMax: Int
    }

    var purpose: Purpose
    var operations: [DiskOperation]
}
