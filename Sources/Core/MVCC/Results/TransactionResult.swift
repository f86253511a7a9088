public struct TransactionResult: Equatable, Sendable {
    /// Whether all comparisons held, so that `success` was executed.
    public var succeeded: Bool
    private var list: [OperationResult] = []
    /// The only result, if it has no keys. It needs no list.
    private var only: Plain?

    enum Plain: Sendable {
        case put(Revision)
        case deleted(Bool, Revision)

        fileprivate var result: OperationResult {
            switch self {
            case .put(let revision): .put(PutResult(), revision: revision)
            case .deleted(let existed, let revision):
                .deleteRange(DeleteResult(deleted: existed ? 1 : 0), revision: revision)
            }
        }
    }

    public init(succeeded: Bool, results: [OperationResult] = []) { (self.succeeded, list) = (succeeded, results) }

    init(succeeded: Bool, only: Plain) { (self.succeeded, self.only) = (succeeded, only) }

    /// One result for each operation of the executed branch, in order.
    public var results: [OperationResult] {
        get { only.map { [$0.result] } ?? list }
        _modify {
            if let plain = only.take() { list = [plain.result] }
            yield &list
        }
    }

    public var resultCount: Int { only == nil ? list.count : 1 }

    /// Visits ``results`` without an allocation.
    public func forEachResult(_ body: (OperationResult) -> Void) {
        if let only { return body(only.result) }
        for result in list { body(result) }
    }

    public static func == (a: Self, b: Self) -> Bool { a.succeeded == b.succeeded && a.results == b.results }
}

/// The result of one operation of a transaction.
///
/// `revision` is for the operation's own header: the store's revision after the operation, which is one higher than before the transaction as soon as
/// anything has changed. etcd leaves it at 0 for a nested transaction.
public enum OperationResult: Equatable, Sendable {
    case range(RangeResult, revision: Revision)
    case put(PutResult, revision: Revision)
    case deleteRange(DeleteResult, revision: Revision)
    case transaction(TransactionResult)
}
