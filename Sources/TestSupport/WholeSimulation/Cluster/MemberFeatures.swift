internal import Determinism
internal import Replica
package import Server
package import Simulation
internal import Storage

/// The flags and limits of the members of a run.
package struct MemberFeatures: Sendable {
    package var flags: [String] = []
    package var limits = MemberLimits()

    /// Draws what clients cannot observe, except by its timing. Files are small, so that a run has many segments and snapshots.
    package init(_ options: RunOptions, seed: UInt64) {
        var random = SplitMix64.stream(.features, of: seed)
        flags.append("--connection-threads=\(random.pick([0, 0, 1, 2]))")
        if random.draw(below: 4) == 0 { flags.append("--leader-lease-reads") }
        let (entries, retained) = (
            random.pick([50, 400, 10_000] as [UInt64]), random.pick([12, 200, 5_000] as [UInt64])
        )
        limits.replica = { replica in
            (replica.snapshotEntriesMin, replica.snapshotBytesMin) = (entries, 1)
            replica.retainedEntriesMax = retained
            replica.snapshotChunkBytes = 16_384
        }
        limits.storage = { storage in
            (storage.segmentBytes, storage.entryBytesMax) = (
                options.storage.segmentBytes, options.storage.entryBytesMax
            )
            (storage.batchBytesMax, storage.fillBytes) = (8_192, options.storage.fillBytes)
            storage.snapshotsKept = options.storage.snapshotsKept
        }
    }
}
