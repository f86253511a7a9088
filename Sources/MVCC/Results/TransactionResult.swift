public struct TransactionResult: Hashable, Sendable {
    /// Whether all comparisons held, so that `success` was executed.
    public var succeeded: Bool
    /// One result for each operation of the executed branch, in order.
    public var results: [OperationResult]

    public init(succeeded: Bool, results: [OperationResult] = []) {
        self.succeeded = succeeded
        self.results = results
    }
}

/// The result of one operation of a transaction.
///
/// `revision` is for the operation's own header: the store's revision after the operation, which is one higher than before the transaction as soon as
/// anything has changed. etcd leaves it at 0 for a nested transaction.
public enum OperationResult: Hashable, Sendable {
    case range(RangeResult, revision: Revision)
    case put(PutResult, revision: Revision)
    case deleteRange(DeleteResult, revision: Revision)
    case transaction(TransactionResult)
}
