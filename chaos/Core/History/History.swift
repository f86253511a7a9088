/// All data that a run's result depends on: the operations of clients, the injected faults, and the members' final states.
public struct History: Hashable, Sendable {
    public var options: RunOptions
    /// The tested version, such as a commit.
    public var subject = "unknown"
    public var phases: [PhaseStart] = []
    /// The operations of the workload `register`.
    public var operations: [Operation] = []
    /// The events of the workload `lock`, in order for each client.
    public var holds: [LockEvent] = []
    /// The events of the workloads that use the client library, in order for each client.
    public var workloadEvents: [WorkloadEvent] = []
    /// The events of the workload `program`, in the order in which they were noticed.
    public var programEvents: [ProgramEvent] = []
    /// Nil without `--check`.
    public var programCheck: ProgramCheck?
    public var faults: [FaultRecord] = []
    public var damages: [DamageRecord] = []
    /// How many times a member was killed with SIGKILL while clients were active.
    public var kills = 0
    public var evidence: [MemberEvidence] = []
    /// Problems besides the data: error lines in logs, members that exited unexpectedly, failed reads.
    public var remarks: [String] = []

    /// Members that are out of the cluster at the end, as planned. Their final states are unknown.
    public var leftOut: Set<Int> { Set(damages.lazy.filter(\.leavesMemberOut).map(\.member)) }

    public init(options: RunOptions) { self.options = options }
}
