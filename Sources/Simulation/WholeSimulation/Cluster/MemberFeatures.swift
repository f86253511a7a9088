package import Coordination
internal import Determinism
internal import Replica
package import Server
package import Simulation
internal import Storage

/// The flags and limits of the members of a run.
package struct MemberFeatures: Sendable {
    package var flags: [String] = []
    /// `--quota-backend-bytes`; nil for its default.
    package var quotaBytes: Int?
    package var clientIDsMax = ClientRequestLimits.clientsMax
    package var registryBounds = RegistryBounds()
    /// The member's release. An upgrade run goes from this release to the next.
    package var commandSet = CommandSet.current
    /// The most items in a page, and in the part of a job that one turn does.
    package var sliceMax = Int.max

    /// `--leader-priority` of the first members; the others have the default.
    package private(set) var priorities: [Int] = []
    private let storage: StorageOptions
    private let hasLittleMemory: Bool
    private var snapshotEntries: UInt64 = 0
    private var retainedEntries: UInt64 = 0

    /// Draws what clients cannot observe, except by its timing. Files are small, so that a run has many segments and snapshots.
    package init(_ options: RunOptions, seed: UInt64) {
        (storage, hasLittleMemory) = (options.storage, options.has(.littleMemory))
        var random = SplitMix64.stream(.features, of: seed)
        flags.append("--connection-threads=\(random.pick([0, 0, 1, 2]))")
        if random.draw(below: 4) == 0 { flags.append("--log-verify-interval=20s") }
        if options.replica.pledgesVote { flags.append("--leader-lease-reads") }
        drawSnapshotLimits(&random)
        let tokenSeconds = random.pick([2, 5])
        if options.has(.shortTokens) { flags.append("--auth-token-ttl=\(tokenSeconds)") }
        priorities = random.shuffled(
            random.pick(options.has(.lastResort) ? [[0, 1, 1], [5, 1, 0]] : [[], [], [], [5, 1, 1]]))
    }

    mutating func drawSnapshotLimits(_ random: inout SplitMix64) {
        (snapshotEntries, retainedEntries) = (random.pick([50, 400, 10_000]), random.pick([12, 200, 5_000]))
    }

    package func priority(ofMember position: Int) -> Int { position < priorities.count ? priorities[position] : 1 }

    var arguments: [String] { flags + (quotaBytes.map { ["--quota-backend-bytes=\($0)"] } ?? []) }

    package var limits: MemberLimits {
        var limits = MemberLimits()
        limits.sliceMax = sliceMax
        if hasLittleMemory { limits.clientBytesMax = 2 << 10 }
        limits.replica = { [self] replica in
            (replica.snapshotEntriesMin, replica.snapshotBytesMin) = (snapshotEntries, 1)
            (replica.retainedEntriesMax, replica.snapshotChunkBytes) = (retainedEntries, 16_384)
            (replica.clientIDsMax, replica.registryBounds) = (clientIDsMax, registryBounds)
            if sliceMax < .max { (replica.applyBudget, replica.keyBytesKept) = (4 * sliceMax, 100 * sliceMax) }
            replica.commandSet = commandSet
        }
        limits.storage = { [drawn = storage] storage in
            (storage.segmentBytes, storage.entryBytesMax) = (drawn.segmentBytes, drawn.entryBytesMax)
            (storage.batchBytesMax, storage.fillBytes) = (8_192, drawn.fillBytes)
            storage.snapshotsKept = drawn.snapshotsKept
        }
        return limits
    }
}
