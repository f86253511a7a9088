package import GRPC
internal import HTTP2
internal import LinuxSystem
package import PeerTransport
internal import Raft
package import Replica
package import ServerConfiguration
package import Services
package import Storage

/// Options for the parts of a member, derived from its settings.
package struct MemberOptions {
    package let settings: ServerSettings
    package let memory: MemoryParts
    package let openFiles: OpenFiles
    package let limitChanges: MemberLimits

    package init(settings: ServerSettings, memory: MemoryParts, openFiles: OpenFiles, limitChanges: MemberLimits) {
        self.settings = settings
        self.memory = memory
        self.openFiles = openFiles
        self.limitChanges = limitChanges
    }

    /// etcd allows a message to exceed the maximum request size by this much, for fields of the transport.
    package static let requestOverheadBytes = 512 << 10

    /// Memory of a connection for unfinished messages, in addition to one of the maximum size.
    private static let assembledBytesBesideLargest = 8 << 20

    package static func grpcLimits(_ settings: ServerSettings, waitsForClients: Bool) -> GRPC.Limits {
        var limits = GRPC.Limits()
        limits.messageBytesMax = settings.requestBytesMax + requestOverheadBytes
        limits.assembledBytesMax = max(
            limits.assembledBytesMax, limits.messageBytesMax + assembledBytesBesideLargest)
        // A JSON call has its own ``JSONLink``, with both ends of a gRPC connection.
        limits.plainRequestBytes = 24 << 10
        if settings.streamsMax > 0 { limits.transport.streamsMax = settings.streamsMax }
        // `GRPCSession` handles stalled clients instead, depending on the memory that is available.
        limits.transport.streamStallNanoseconds = 0
        if waitsForClients {
            (limits.transport.handshakeNanoseconds, limits.transport.headersNanoseconds) = (0, 0)
            (limits.transport.dataFrameNanoseconds, limits.transport.writeStallNanoseconds) = (0, 0)
            limits.messageNanoseconds = 1 << 60
        }
        return limits
    }

    /// One connection for each 32 MiB, beside the member's own descriptors. Idle connections of a large pool would otherwise fill the process.
    package static func descriptorsWithLargeBuffers(memory: Int) -> Int { 32 + memory / (32 << 20) }

    /// Ticks per heartbeat interval. Several of them give randomized election timeouts a fine resolution.
    private static let ticksPerHeartbeat = 10

    /// How often members compare their states in memory. Corruption must be reported within ten seconds, including the comparison itself.
    private static let checkpointNanoseconds: UInt64 = 8_000_000_000

    /// How many requests of the maximum size may wait for the log at once. Further ones fail with ResourceExhausted.
    private static let largestRequestsPending = 8

    package var replica: Replica.Options {
        var options = Replica.Options()
        let heartbeat = UInt64(settings.heartbeatMilliseconds) * 1_000_000
        options.tickNanoseconds = max(1_000_000, heartbeat / UInt64(Self.ticksPerHeartbeat))
        options.heartbeatTicks = max(1, Int(heartbeat / options.tickNanoseconds))
        // Rounded up: an election never starts before the configured timeout.
        let election = UInt64(settings.electionMilliseconds) * 1_000_000
        options.electionTicks = Int((election + options.tickNanoseconds - 1) / options.tickNanoseconds)
        options.clockStepNanoseconds = max(options.clockStepNanoseconds, Clocks.monotonicStep())
        options.snapshotEntriesMin = UInt64(settings.snapshotCount)
        options.checkpointTicks = max(1, Self.checkpointNanoseconds / options.tickNanoseconds)
        // Rounded up: an interval shorter than a tick must not become 0, which disables the scrub.
        options.scrubTicks =
            (UInt64(settings.logVerifyMilliseconds) * 1_000_000 + options.tickNanoseconds - 1)
            / options.tickNanoseconds
        options.membershipRules = .etcd
        options.membershipRules.learnersMax = settings.learnersMax
        options.membershipRules.probesMembers = true
        (options.reportsHealth, options.leaderPriority) = (true, UInt16(clamping: settings.leaderPriority))
        options.finishesUpgrades = settings.finishesUpgrades
        options.pledgesVote = settings.leaderLeaseReads
        // The log takes about an eighth of the memory at most, and as much when a start reads it.
        options.logBytesMax = UInt64(memory.limit / 8)
        options.core.uncommittedBytesMax = min(options.core.uncommittedBytesMax, memory.uncommittedEntries)
        // A member that missed a few long entries should not need a snapshot for them.
        options.retainedBytesMax = min(
            max(options.retainedBytesMax, 4 * settings.requestBytesMax), memory.retainedEntries)
        options.retainedStretch = min(options.retainedStretch, memory.retainedEntries / options.retainedBytesMax)
        // The memory of pending commands is counted for their clients.
        options.commandBytesPendingMax = max(
            min(options.commandBytesPendingMax, options.core.uncommittedBytesMax),
            Self.largestRequestsPending * settings.requestBytesMax)
        limitChanges.replica(&options)
        return options
    }

    package var transport: TransportLimits {
        var limits = TransportLimits()
        limits.descriptorsMax = openFiles.peersMax
        limits.queueBytesMax = max(limits.queueBytesMax, 4 * settings.requestBytesMax)
        limits.allQueuesBytesMax = memory.messagesToPeers
        return limits
    }

    /// Limits of the log, given the free space of the file system at the start of the member.
    ///
    /// Segments are preallocated, so a small disk gets small ones: three of them should take at most half of the free space.
    package static func storage(_ settings: ServerSettings, in folder: String, freeBytes: Int) -> StorageOptions {
        var options = StorageOptions()
        options.entryBytesMax =
            min(settings.requestBytesMax, Int(SettingsLimits.ordinaryRequestBytes)) + requestOverheadBytes
        // Entries that other members accept from their clients must fit as well.
        options.longEntryBytesMax = Int(SettingsLimits.requestBytes.upperBound) + requestOverheadBytes
        options.keepsIncarnation = StaleDirectoryMarker.incarnation(in: folder) != nil
        let smallest = 2 * options.entryBytesMax + segmentOverheadBytes
        let affordable = freeBytes / 6
        let segment = max(smallest, min(options.segmentBytes, affordable))
        options.segmentBytes = segment / segmentGrain * segmentGrain
        return options
    }

    /// Space in a segment for everything that is not an entry.
    private static let segmentOverheadBytes = 128 << 10
    /// Segment sizes are a multiple of this, and thereby of any disk's sector size.
    private static let segmentGrain = 64 << 10
}
