internal import Determinism
internal import Raft
internal import Replica
internal import ModelChecking
internal import Storage
internal import StorageTestKit

/// The machine of one member. Its disk survives its process, and its clock runs at its own speed.
final class SimulatedMember {
    /// The index in the world. The member's ID is one more.
    let index: Int
    let id: MemberID
    var options: Replica.Options
    /// The running process, or before that its recovery.
    var process: Process?
    var recovery: ReplicaRecovery?
    var disk = SimulatedDisk()
    var latency: DiskLatency
    /// When the last disk operation ends or ended that takes longer than an election timeout.
    var stallEnds: UInt64 = 0
    // Unchecked for speed: every event reads the clock, and most use the lanes or the oracle. Accesses never overlap.
    @exclusivity(unchecked) var clock: MemberClock
    /// Operations that the disk has not executed yet, by lane.
    @exclusivity(unchecked) var lanes = [DiskQueue(), DiskQueue()]
    /// The incarnation, increased at each start and stop. Events for an earlier one are ignored.
    var incarnation: UInt32 = 0
    var isProceeding = false
    /// The incarnation in which its disk last returned an error.
    var incarnationRejectedByDisk: UInt32?
    /// The error with which the process stopped.
    var failure: ReplicaError?
    /// Whether it has completed a graceful stop.
    var isClosed = false

    // MARK: Faults

    /// While the member is paused, its events wait in `backlog`.
    var isPaused = false
    /// When the pause began, in nanoseconds.
    var pausedAt: UInt64 = 0
    var backlog: [WorldEvent] = []
    /// How long each of its steps takes, in nanoseconds. It processes nothing else until `busyUntil`.
    var stepNanoseconds: UInt64 = 0
    var busyUntil: UInt64 = 0
    /// The number of further effects after which it loses power.
    var effectsUntilCrash: Int?
    /// The point in its disk's work at which it loses power.
    var crashPoint: CrashPoint?
    /// It never starts again, because it was removed.
    var isBarred = false
    /// Whether it joined an existing cluster.
    var isJoiner = false
    /// Whether it still runs the older release, in a run with an upgrade.
    var isOlderRelease = false
    /// Number of faults that keep it from starting.
    var holds = 0
    /// Damage to its disk that is not repaired yet. Acknowledged entries may be missing.
    var damage: DiskDamage?
    /// Damage to the disk of the running process, which still has everything in memory.
    var corruption: DiskDamage?
    /// Whether the disk was ever damaged since it was new. Damage that no start has found may still be there.
    var wasDiskDamaged = false

    /// Whether its disk was ever full. Then it may have deleted the log before its newest snapshot.
    var hadFullDisk = false

    /// The snapshot that ``FaultKind/snapshotDamage(_:)`` damaged last.
    var damagedSnapshot: FileName?

    /// Its directory was lost, and the cluster has not registered the new one yet.
    var isWiped = false

    /// Where the log ended before its disk was set back to an earlier copy; nil once the log reaches this point again.
    var setBack: (term: UInt64, index: UInt64)?

    /// Whether its disk was ever set back. Votes may be missing even when the log is complete again.
    var wasSetBack = false

    // MARK: Observed state

    var facts = MemberFacts()
    /// The same facts for the specification, if steps are compared with it.
    var specified: ModelChecking.MemberFacts?
    /// The last entry that it acknowledged, and the term of the acknowledgement.
    var acknowledged: (term: UInt64, index: UInt64) = (0, 0)
    /// Number of ticks in this incarnation.
    var ticks: UInt64 = 0
    /// The tick at which each other member's last message of the current term arrived, by index; 0 if there was none in this incarnation.
    var lastContact = [UInt64](repeating: 0, count: RunOptions.membersMax)
    /// The tick at which it became leader.
    var ledSince: UInt64 = 0
    /// The configuration that it uses.
    var configuration: Configuration?
    /// The tick at which the configuration changed.
    var configuredAt: UInt64 = 0
    @exclusivity(unchecked) var oracle = DiskOracle()
    /// The expected contents of the directory that it lost. It had acknowledged them, and other members may rely on them until they know of the loss.
    var lostOracle: DiskOracle?

    /// Whether the entry is on its disk, or was on the disk that it lost.
    func holds(index: UInt64, term: UInt64) -> Bool {
        oracle.holds(index: index, term: term) || lostOracle?.holds(index: index, term: term) == true
    }

    /// The last index at which its state was compared with that of other members.
    var comparedIndex: UInt64 = 0

    /// A running process. A class, so that reading a part of the replica does not copy all of it.
    final class Process {
        // Unchecked for speed: millions of steps a second access it, one after the other.
        @exclusivity(unchecked) var replica: ReplicaNode

        init(_ replica: ReplicaNode) { self.replica = replica }

        /// The term of an entry in its log; nil if the log does not contain it.
        func term(at index: UInt64) -> UInt64? { replica.raft.term(at: LogIndex(index))?.number }
    }

    /// The operations of one lane, in order.
    struct DiskQueue {
        var operations: [DiskOperation] = []
        var taken = 0
        /// Completed, but not reported yet: see ``RunOptions/reportsWritesWithFlush``.
        var unreported: [DiskCompletion] = []
        /// Identifies the event that completes the current operation.
        var ticket: UInt32 = 0

        var first: DiskOperation? { taken < operations.count ? operations[taken] : nil }

        mutating func removeFirst() {
            taken += 1
            if taken == operations.count {
                operations.removeAll(keepingCapacity: true)
                taken = 0
            }
        }
    }

    init(index: Int, options: Replica.Options, latency: DiskLatency, clock: MemberClock) {
        self.index = index
        id = MemberID(UInt64(index) + 1)
        self.options = options
        self.latency = latency
        self.clock = clock
    }

    /// It cannot start again with its current disk and has reported this. It must be removed and added again.
    var isBeyondRepair = false

    /// Whether its disk may lack entries that it had acknowledged.
    var isLost: Bool { damage != nil || corruption != nil || isWiped || setBack != nil }

    var isUp: Bool { process != nil }
    var isDown: Bool { process == nil && recovery == nil }

    /// The reading of its monotonic clock.
    func reading(at now: UInt64) -> Instant { clock.monotonic(at: Instant(nanoseconds: now)) }
}
