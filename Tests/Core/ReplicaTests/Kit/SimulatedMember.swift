import Coordination
import Determinism
import Raft
import Storage
import StorageTestKit

@testable import Replica

/// A member's machine: the disk survives the process, and the clock has its own speed.
///
/// A class, so that access to one property does not copy the whole node.
final class SimulatedMember {
    let id: MemberID
    /// The running process; nil before its recovery has finished.
    var node: ReplicaNode?
    var recovery: ReplicaRecovery?
    var disk = SimulatedDisk()
    /// Called before each disk operation. If it returns an error, the operation fails with it.
    var diskFault: ((DiskOperation) -> DiskError?)?
    /// Pending disk operations by queue.
    var queues: [[DiskOperation]] = [[], []]
    /// Incremented at each start and stop. Events for an earlier value are ignored.
    var incarnation = 0
    /// If set, every disk operation takes this long.
    var diskNanoseconds: UInt64?
    /// The number of completed operations.
    var operationsDone = 0
    var isProceeding = false
    /// The error with which the process stopped.
    var failure: ReplicaError?
    var isClosed = false
    /// The commands that its program supports, if they differ from the cluster's options.
    var commandSet: CommandSet?
    /// Whether it withholds its vote during leader leases, if that differs from the cluster's options.
    var pledgesVote: Bool?
    var leaderPriority: UInt16 = 1
    /// The last index at which the state was compared with that of the others.
    var comparedIndex: UInt64 = 0
    /// How much faster its clock runs, in thousandths.
    private let drift: Int64
    private let clockStart: UInt64

    init(id: MemberID, drift: Int64, clockStart: UInt64) {
        self.id = id
        self.drift = drift
        self.clockStart = clockStart
    }

    var isUp: Bool { node != nil }
    var isDown: Bool { node == nil && recovery == nil }

    /// Returns the machine's monotonic time at a time of the simulation.
    func clock(at moment: Instant) -> Instant {
        let elapsed = Int64(clamping: moment.nanoseconds)
        return Instant(nanoseconds: clockStart + UInt64(elapsed + elapsed / 1000 * drift))
    }

    func perform(_ operation: DiskOperation) -> DiskCompletion {
        diskFault?(operation).map { disk.reject(operation, with: $0) } ?? disk.perform(operation)
    }

    func step(_ input: Replica.Input, at moment: Instant) -> Replica.Effects? {
        node?.step(input, now: clock(at: moment), boottime: clock(at: moment))
    }
}
