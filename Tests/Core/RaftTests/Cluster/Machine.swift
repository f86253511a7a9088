import Bytes
@testable import Raft

/// A member with its disk, its state machine, and the pending work between them.
struct Machine {
    let id: MemberID
    var node: RaftNode?
    var disk: Disk
    /// Pending requests to the disk, oldest first.
    var pending: [Disk.Operation] = []
    /// Messages that must wait until a persist request is complete.
    var gated: [(gate: PersistID, envelope: Envelope)] = []
    var lastPersist = PersistID(0)
    /// Committed entries that are not applied yet.
    var toApply: [Entry] = []
    /// Pending responses of the caller.
    var todo: [Input] = []
    /// The state machine: a hash of all applied entries.
    var digest: UInt64 = 0
    var executed = LogIndex.zero
    /// Chunks of the snapshot that is being received.
    var received: [UInt8] = []
    var clock: UInt64 = 0
    var incarnation: UInt64 = 0
    var isSnapshotWanted = false

    init(id: MemberID, base: SnapshotMetadata) {
        self.id = id
        disk = Disk(base: base)
    }

    /// Depends only on the state, and is long enough for several chunks.
    static func snapshot(of digest: UInt64) -> [UInt8] {
        var bytes: [UInt8] = []
        for offset in 0..<5 { bytes.appendBigEndian(digest &+ UInt64(offset)) }
        return bytes
    }

    static func digest(in snapshot: [UInt8]) -> UInt64? {
        let digest: UInt64? = snapshot.withUnsafeBytes { buffer in
            var cursor = ByteCursor(buffer)
            return cursor.readBigEndian()
        }
        return digest.flatMap { self.snapshot(of: $0) == snapshot ? $0 : nil }
    }
}
