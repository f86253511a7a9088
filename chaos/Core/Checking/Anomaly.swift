/// An observation that a correct cluster cannot produce, with the operations that prove it.
public struct Anomaly: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable, CaseIterable {
        /// An acknowledged write is missing at the revision in its response.
        case lostWrite = "lost write"
        /// One write took effect more than once.
        case duplicatedWrite = "duplicated write"
        /// A write that was reported as failed took effect.
        case appliedFailure = "failure that was applied"
        /// The store contains a value that no client wrote to this key.
        case inventedValue = "invented value"
        /// Two writes were acknowledged with the same revision.
        case revisionReuse = "revision used twice"
        /// The order of revisions contradicts real time.
        case timeTravel = "time travel"
        /// A read returned a value that had been overwritten before the read started.
        case staleRead = "stale read"
        /// A read returned a value that the key never had, or did not have at the revision in the response.
        case wrongRead = "wrong read"
        /// A compare-and-set took effect although its comparison was false, or was rejected although it was true.
        case wrongComparison = "wrong comparison"
        /// Members have different histories or states.
        case divergence = "members differ"
        /// The history of a single member contradicts itself.
        case brokenHistory = "broken history"
        /// Two clients held the same lock while neither was paused.
        case twoHolders = "two holders"
        /// A client wrote a value based on a read, although another client had written in between.
        case lostUpdate = "lost update"
        /// A client wrote after a later holder of the lock had written.
        case staleWrite = "stale write"
        /// A holder has a fencing token that is not higher than those of earlier holders.
        case fallingToken = "falling token"
        /// Only a part of a transaction's changes exists.
        case halfTransaction = "half a transaction"
        /// A transaction read a value of another transaction that had no effect.
        case abortedRead = "aborted read (G1a)"
        /// Transactions appended to several lists in contradictory orders.
        case dirtyWrite = "dirty write (G0)"
        /// Transactions read each other's values, so each would have to come before the other.
        case circularInformation = "circular information flow (G1c)"
        /// A transaction saw a part of another one's changes, and missed the rest.
        case readSkew = "read skew (G-single)"
        /// Several transactions missed each other's changes.
        case writeSkew = "write skew (G2)"
        /// The transactions have a valid order, but it contradicts real time.
        case circleInTime = "order against real time"
        /// A check of a shared workload has failed.
        case invariant = "violated invariant"
        /// The program of `--check` has exited with an error.
        case failedCheck = "failed check"

        /// The name in reports. The raw values are for programs, in `report.json`.
        public var name: String {
            switch self {
            case .appliedFailure: "failed write was applied"
            case .inventedValue: "unexpected value"
            case .revisionReuse: "duplicate revision"
            case .timeTravel: "revision went backwards"
            case .brokenHistory: "inconsistent history"
            case .fallingToken: "fencing token did not increase"
            case .halfTransaction: "partly applied transaction"
            case .circleInTime: "order contradicts real time"
            case .lostWrite, .duplicatedWrite, .staleRead, .wrongRead, .wrongComparison, .divergence, .twoHolders,
                .lostUpdate, .staleWrite, .abortedRead, .dirtyWrite, .circularInformation, .readSkew,
                .writeSkew, .invariant, .failedCheck:
                rawValue
            }
        }
    }

    public var kind: Kind
    /// One sentence that describes the anomaly.
    public var explanation: String
    /// The fewest operations that prove the anomaly, in order of time.
    public var operations: [Operation]
    /// The events that prove the anomaly, in the workload `lock`.
    public var events: [LockEvent]
    /// The events that prove the anomaly, in the workloads that use the client library.
    public var workloadEvents: [WorkloadEvent]
    /// The events that prove the anomaly, in the workload `program`.
    public var programEvents: [ProgramEvent]
    /// The faults of members that may have caused it.
    public var faults: [FaultRecord] = []

    public init(
        _ kind: Kind, _ explanation: String, _ operations: [Operation] = [], events: [LockEvent] = [],
        workloadEvents: [WorkloadEvent] = [], programEvents: [ProgramEvent] = []
    ) {
        self.kind = kind
        self.explanation = explanation
        self.programEvents = programEvents.sorted { $0.latest < $1.latest }
        self.operations = operations.sorted { ($0.start, $0.end) < ($1.start, $1.end) }
        self.events = events.sorted { $0.time < $1.time }
        self.workloadEvents = workloadEvents.sorted { ($0.start, $0.end) < ($1.start, $1.end) }
    }

    /// The explanation, and one line for each operation or event.
    public var lines: [String] {
        let proof = [
            operations.map(\.description), events.map(\.description), workloadEvents.map(\.description),
            faults.map(\.description), programEvents.map(\.description),
        ]
        return ["\(kind.name): \(explanation)"] + proof.joined().map { "    \($0)" }
    }
}
