internal import Bytes
internal import MVCC
internal import OldRules

/// Computes one hash of a state as it was at a checkpoint, in slices. It covers what the entries did, the members and alarms and,
/// as far as the checkpoint requires, leases, client requests and keys as they are in memory.
///
/// This detects data that has changed in memory without an entry, when its part is read.
public struct StateScrub: Sendable {
    public let index: UInt64
    private var hash: StableHash
    private var content: ContentHash?

    /// The last entry that `state` has applied must be the checkpoint.
    public init(_ state: CoordinationState, _ checkpoint: Checkpoint) {
        index = state.appliedIndex
        hash = StableHash(continuing: state.hash)
        guard checkpoint.bytes > 0 else { return }
        hash.add(StateSnapshotEncoder.tables(of: state))
        // A state from a snapshot has no shards before its first lease, and others can have empty ones. Both must have the same hash.
        let shards = state.leases.shards
        let shard = shards.isEmpty ? [:] : shards[Int(checkpoint.round % UInt64(shards.count))]
        if !shard.isEmpty { hash.add(StateSnapshotEncoder.leases(of: shard)) }
        let operations = state.operations.encode(shard: Int(checkpoint.round % UInt64(ClientRequestTable.shardCount)))
        if let operations { hash.add(operations) }
        content = ContentHash(
            state.allows(.checkpointsOfCopies) ? state.storedView : state.view, from: checkpoint.key,
            bytes: Int(min(checkpoint.bytes, Checkpoint.bytesMax)))
    }

    /// Reads about `budget` more bytes. At the end it returns the hash, and the key with which the next checkpoint should begin.
    public mutating func advance(_ budget: inout Int) -> (hash: UInt64, next: [UInt8])? {
        guard content != nil else { return (hash.value, []) }
        guard let part = content?.advance(&budget) else { return nil }
        hash.add(part.hash)
        hash.add(part.next)
        return (hash.value, part.next)
    }
}
