internal import Raft
internal import Replica
internal import Storage

/// The reduced options of the light profile, which allow many seeds in little time.
extension RunOptions {
    /// Changes options that cause many small events: pieces of a few bytes, snapshots after a few entries, and ticks much shorter than the timeouts.
    mutating func lighten() {
        clients = 3
        keyValue.puts = 200
        keyValue.deletes = 40
        keyValue.swaps = 100
        keyValue.pairs = 30
        keyValue.localReads = 250
        keyValue.valueBytesMax = min(keyValue.valueBytesMax, 400)
        // Clients continue to send requests without responses, so that each sends about 20 requests a second in every run.
        keyValue.pendingMax = 16
        keyValue.timeoutNanoseconds = min(keyValue.timeoutNanoseconds, 4 * electionNanoseconds)

        replica.electionTicks = 8
        replica.heartbeatTicks = 3
        replica.tickNanoseconds = electionNanoseconds / UInt64(replica.electionTicks)
        replica.applyBudget = max(replica.applyBudget, 20)
        replica.snapshotEntriesMin = max(replica.snapshotEntriesMin, 100)
        replica.snapshotBytesMin = max(replica.snapshotBytesMin, 5_000)
        replica.snapshotChunkBytes = max(replica.snapshotChunkBytes, 16_384)
        replica.core.appendBytesMax = max(replica.core.appendBytesMax, 2_000)
        replica.core.applyEntriesMax = max(replica.core.applyEntriesMax, 16)

        storage.segmentBytes = 65_536
        storage.batchBytesMax = 8_192
        storage.fillBytes = 16_384
        storage.snapshotChunkBytes = 4_096
        storage.snapshotFlushBytes = 16_384
        storage.snapshotBytesPendingMax = 16_384
    }
}
