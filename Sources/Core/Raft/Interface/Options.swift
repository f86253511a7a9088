internal import Bytes

/// Limits, and times in ticks of the caller's timer.
public struct Options: Hashable, Sendable {
    /// The minimum election timeout. Each timeout is drawn from `electionTicks ..< 2 * electionTicks`.
    public var electionTicks = 100
    /// The time between two heartbeats of a leader.
    public var heartbeatTicks = 10
    /// The time after which a member without a leader since its start sends its first pre-vote requests.
    public var firstElectionTicks = 5...15
    /// The delay between a refused connection to the leader and a voter's pre-vote requests. It is random, so that two followers that detect
    /// the same crash do not campaign at the same moment.
    public var refusedConnectionTicks = 1...4
    /// How many election timeouts this member skips before it campaigns, so that others can campaign first. It does not
    /// wait for a candidate whose log is too short.
    public var campaignsSkipped = 0
    /// Maximum payload of one append. A single larger entry is sent alone.
    public var appendBytesMax = 1 << 20
    /// Maximum payload of the first entry in a probe. Probes are repeated,
    /// so a longer entry is sent only after the member has reported where its log agrees.
    public var probeBytesMax = 1 << 20
    /// Maximum number of unacknowledged appends to one follower. At the limit, the leader sends no more until the follower responds.
    public var appendsInFlightMax = 256
    /// Maximum number of entries that are appended and not applied. Above it, proposals are dropped.
    public var unappliedEntriesMax = 65_536
    /// Maximum payload bytes that are appended and not committed. Above it, proposals are dropped, unless nothing is uncommitted.
    public var uncommittedBytesMax = 256 << 20
    /// Maximum number of entries that are returned in ``Effects/apply`` and not yet reported as applied. Further entries wait for the report.
    public var applyEntriesMax = 8_192
    /// Maximum number of pending reads on one member. Above it, new reads are dropped.
    public var readsPendingMax = 65_536
    /// Maximum number of reads that a follower forwards in one message.
    public var readsForwardedMax = 1_024
    /// Maximum size of one snapshot chunk.
    public var snapshotChunkBytesMax = 256 << 10

    public init() {}

    func check() {
        invariant(heartbeatTicks > 0, "there are heartbeats")
        invariant(electionTicks > heartbeatTicks, "an election timeout is longer than a heartbeat")
        invariant(electionTicks < 1 << 30, "an election timeout has an end")
        invariant(firstElectionTicks.lowerBound > 0, "the first election comes after the start")
        invariant(refusedConnectionTicks.lowerBound > 0, "an election comes with a tick")
        invariant(appendBytesMax > 0 && appendsInFlightMax > 0, "appends can be sent")
        invariant(unappliedEntriesMax > 0 && applyEntriesMax > 0, "entries can be appended and applied")
        invariant(uncommittedBytesMax > 0, "bytes can be proposed")
        invariant(readsPendingMax > 0 && readsForwardedMax > 0, "reads can be asked")
        invariant(snapshotChunkBytesMax > 0, "chunks hold bytes")
    }
}
