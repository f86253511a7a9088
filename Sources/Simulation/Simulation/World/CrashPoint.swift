internal import Storage

/// The point in the disk's work at which a machine is going to lose power.
enum CrashPoint {
    /// After this number of further operations, before the next one.
    case afterOperations(Int)
    /// After this number of further flushes of the log, before the next one: there the amount of unflushed data is highest.
    case beforeFlush(after: Int)
    /// After this number of further flushes that make a new term or vote durable, before the next such flush.
    case beforePromise(after: Int)

    /// Whether power is lost before the operation. If not, counts the operation. `promises`: whether an unflushed write contains a new term or vote.
    mutating func isReached(before operation: DiskOperation, promises: Bool) -> Bool {
        switch self {
        case .afterOperations(let left):
            self = .afterOperations(left - 1)
            return left <= 0
        case .beforeFlush(let left):
            guard operation.isFlushOfLog else { return false }
            self = .beforeFlush(after: left - 1)
            return left <= 0
        case .beforePromise(let left):
            guard promises, operation.isFlushOfLog else { return false }
            self = .beforePromise(after: left - 1)
            return left <= 0
        }
    }
}

extension DiskOperation {
    var isFlushOfLog: Bool {
        guard case .flush(let id, _) = self else { return false }
        return id.lane == .log
    }
}
