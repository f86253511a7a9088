/// An operation on the latest state, on its own or in a transaction.
public enum StoreCommand: Hashable, Sendable {
    case range(StoreRange)
    /// `wantsPrevious`: the response contains the previous key-value pair.
    case put([UInt8], [UInt8], wantsPrevious: Bool = false)
    case delete(StoreKeySelection, wantsPrevious: Bool = false)
    case transaction(StoreTransaction)

    /// Calls `body` with key and value of each put in both branches.
    func forEachPut(_ body: ([UInt8], [UInt8]) -> Void) {
        switch self {
        case .range, .delete: break
        case .put(let key, let value, _): body(key, value)
        case .transaction(let transaction):
            for command in transaction.success { command.forEachPut(body) }
            for command in transaction.failure { command.forEachPut(body) }
        }
    }

    /// Calls `body` with the selection of each delete in both branches.
    func forEachDelete(_ body: (StoreKeySelection) -> Void) {
        switch self {
        case .range, .put: break
        case .delete(let keys, _): body(keys)
        case .transaction(let transaction):
            for command in transaction.success { command.forEachDelete(body) }
            for command in transaction.failure { command.forEachDelete(body) }
        }
    }
}

/// A transaction. One of its two branches is executed, in a single revision.
///
/// All comparisons, including those of nested transactions, use the state before the first command. Each command sees the effects of the previous
/// ones. No key may be written twice.
public struct StoreTransaction: Hashable, Sendable {
    public var comparisons: [StoreComparison]
    /// Executed if all comparisons succeed.
    public var success: [StoreCommand]
    /// Executed otherwise.
    public var failure: [StoreCommand]

    public init(_ comparisons: [StoreComparison], then success: [StoreCommand], else failure: [StoreCommand] = []) {
        self.comparisons = comparisons
        self.success = success
        self.failure = failure
    }
}
