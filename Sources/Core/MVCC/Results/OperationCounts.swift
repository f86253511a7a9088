/// The number of operations that a store has executed since it was created. For monitoring only: no decision may depend on it.
public struct OperationCounts: Hashable, Sendable {
    public private(set) var puts: UInt64 = 0
    public private(set) var deletes: UInt64 = 0
    public private(set) var transactions: UInt64 = 0
    /// Ranges in transactions that were executed as writes.
    public private(set) var ranges: UInt64 = 0

    public init() {}

    mutating func countPut() { puts &+= 1 }

    mutating func count(_ response: WriteResult) {
        switch response {
        case .put: puts &+= 1
        case .deleteRange: deletes &+= 1
        case .transaction(let result): count(result)
        case .compact: break
        }
    }

    /// Counts operations that were executed without results.
    mutating func count(_ operations: [Operation]) {
        for operation in operations {
            switch operation {
            case .range: ranges &+= 1
            case .put: puts &+= 1
            case .deleteRange: deletes &+= 1
            case .transaction: transactions &+= 1
            }
        }
    }

    private mutating func count(_ result: TransactionResult) {
        transactions &+= 1
        result.forEachResult { step in
            switch step {
            case .range: ranges &+= 1
            case .put: puts &+= 1
            case .deleteRange: deletes &+= 1
            case .transaction(let inner): count(inner)
            }
        }
    }
}
