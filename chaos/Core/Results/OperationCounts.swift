/// The number of operations by outcome.
public struct OperationCounts: Hashable, Sendable {
    public var responded = 0
    /// The successful operations that wrote something.
    public var written = 0
    public var unknown = 0
    public var failed = 0

    public init() {}

    public init(_ operations: some Sequence<Operation>) {
        for operation in operations { add(operation.outcome) }
    }

    /// Counts each number that a holder tried to write as one operation.
    init(_ events: [LockEvent]) {
        for event in events {
            switch event.kind {
            case .counted(let counter, _):
                responded += 1
                if counter == .store { written += 1 }
            case .rejected: failed += 1
            case .unknown: unknown += 1
            default: break
            }
        }
    }

    init(_ workloadEvents: [WorkloadEvent]) {
        responded = workloadEvents.count { $0.ending == .responded }
        written = workloadEvents.count(where: \.wasWritten)
        failed = workloadEvents.count { $0.ending == .failed }
        unknown = workloadEvents.count { $0.ending == .unknown }
    }

    public var total: Int { responded + unknown + failed }

    public mutating func add(_ outcome: Outcome) {
        switch outcome {
        case .written:
            responded += 1
            written += 1
        case .rejected, .read: responded += 1
        case .failed: failed += 1
        case .unknown: unknown += 1
        }
    }
}
