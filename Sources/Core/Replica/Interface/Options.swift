public import Coordination
internal import MVCC
public import Raft

/// All limits and timeouts of a replica, with their units and the behaviour at the limit.
public struct Options: Sendable {
    /// Maximum number of pending requests. Further ones are rejected with ``RequestFailureReason/tooManyRequests``.
    public var requestsPendingMax = 16_384
    /// Maximum bytes of commands that a member keeps to hand them over, or to hand them over again after the leader rejected them.
    /// Further ones are rejected with ``RequestFailureReason/tooManyRequests``. The consensus core limits what a leader itself has appended.
    public var commandBytesPendingMax = 64 << 20
    /// Requests with ``Request/usesReserve`` may exceed these two limits by this many requests, and by 32 KiB for each of them.
    public var requestsReserved = 256
    /// The duration of a tick of the consensus core.
    public var tickNanoseconds: UInt64 = 10_000_000
    /// The resolution of this member's clock. The real time between two readings can be shorter than their difference by up to this much.
    /// Kernel clocks with nanosecond units can have steps of some hundred nanoseconds.
    public var clockStepNanoseconds: UInt64 = 1_000
    /// Ticks between two heartbeats of a leader.
    public var heartbeatTicks = 10
    /// Minimum number of ticks without a leader after which a member campaigns.
    public var electionTicks = 100
    /// A snapshot is taken once the log since the last one has this many entries, where a large transaction counts as several, …
    public var snapshotEntriesMin: UInt64 = 10_000
    /// … and this many bytes, or half the size of the last snapshot if that is more. Four times as many bytes are sufficient without the entries.
    public var snapshotBytesMin: UInt64 = 64 << 20
    /// A snapshot is also taken when the log since the last one would take this much memory: a start reads all of it at once.
    public var logBytesMax = UInt64.max
    /// Number of applied entries that stay in memory for lagging members. Members further behind get a snapshot.
    public var retainedEntriesMax: UInt64 = 50_000
    /// Bytes of applied entries that stay in memory.
    public var retainedBytesMax = 16 << 20
    /// For members that are catching up, the log may take this many times as much.
    public var retainedStretch = 16
    /// Maximum size of the pieces in which a snapshot is encoded and sent.
    public var snapshotChunkBytes = 256 << 10
    /// The consensus core's own limits. Its timeouts and chunk size are set from the options here.
    public var core = Raft.Options()
    /// How much work one step may do before other input is processed, in entries plus keys that the entries read or change.
    /// A larger entry is executed over several steps.
    public var applyBudget = 20_000
    /// Interval in ticks at which members compare a part of the state in their memory; 0 disables it.
    public var checkpointTicks: UInt64 = 1_000
    /// Size of that part, in bytes of keys and values.
    public var checkpointBytes: UInt64 = 16 << 20
    /// Interval in entries at which members compare the results of the entries.
    public var checkpointEntries: UInt64 = 1_000
    /// Duration in ticks of a full scrub: everything on the disk is re-read, in pieces, and damage is repaired; 0
    /// disables it.
    public var scrubTicks: UInt64 = 0
    /// Whether this member keeps its vote for an election timeout after the last message from a leader, and after its start. If all voters do, a
    /// leader to which a majority has recently responded serves linearizable reads without a round trip. See the documentation page of this module.
    public var pledgesVote = false
    /// Whether this member exchanges ``HealthReport``s, and hands leadership to a better voter.
    public var reportsHealth = false
    /// Among healthy voters, the one with the highest priority leads. With 0 this member leads only while no other can.
    public var leaderPriority: UInt16 = 1
    /// The leader's restrictions on membership changes.
    public var membershipRules = MembershipRules.lenient
    /// The commands that this member supports. Tests set older or newer ones to simulate upgrades.
    public var commandSet = CommandSet.current
    /// Whether this member, as the leader, raises the feature level as soon as every member has been upgraded.
    public var finishesUpgrades = false
    /// Number of cached results per client, for retried requests. Simulations set other values. All members must have the same value.
    public var resultsKept = ClientRequestLimits.sequencesMax
    /// Number of clients that may have an ID. All members must have the same value.
    public var clientIDsMax = ClientRequestLimits.clientsMax
    /// How much a registry does in one entry. All members must have the same values.
    public var registryBounds = RegistryBounds()
    /// Bytes of keys that the result of a write keeps. With more, they are read later, and only by the member that has the client.
    public var keyBytesKept = FoundKeys.keyBytesKept
    /// Whether each step of the consensus core is reported in ``Effects/consensusSteps``. This copies the log's index at every step.
    /// Simulations use it to compare the core with a specification.
    public var reportsConsensusSteps = false
    /// Whether there are ``ReplicaEvent/committed(_:)`` events. Simulations compute their model of the cluster from them.
    public var reportsCommittedEntries = false

    public init() {}

    /// Applies the options of the state machine that are not part of the replicated state.
    func configure(_ state: inout CoordinationState) {
        (state.resultsKept, state.clientIDsMax, state.keyBytesKept) = (resultsKept, clientIDsMax, keyBytesKept)
        (state.registryBounds, state.reportsAllChanges) = (registryBounds, false)
    }

    /// The options of the consensus core.
    var raft: Raft.Options {
        var raft = core
        raft.heartbeatTicks = heartbeatTicks
        raft.electionTicks = electionTicks
        raft.firstElectionTicks = max(1, electionTicks / 20)...max(2, electionTicks * 3 / 20)
        // About three election timeouts.
        if leaderPriority == 0 { raft.campaignsSkipped = 2 }
        raft.snapshotChunkBytesMax = snapshotChunkBytes
        return raft
    }
}
