internal import MVCC

/// A worker takes an item of a queue with a transaction that creates its ``QueueKey``.
extension Command {
    /// Whether a branch of its transaction takes an item.
    @inline(__always)
    public var mayTakeItems: Bool {
        switch self {
        case .transaction(let transaction), .registry(_, let transaction?): transaction.mayTakeItems
        default: false
        }
    }

    /// The keys of the items that it has taken.
    public func itemsTaken(_ result: CommandResult) -> [[UInt8]] {
        switch (self, result) {
        case (.transaction(let transaction), .transaction(let result)): transaction.itemsTaken(result)
        case (.registry(_, let transaction?), .registry(let whole)): whole.transaction.map(transaction.itemsTaken) ?? []
        default: []
        }
    }
}

extension Transaction {
    var mayTakeItems: Bool {
        func mayTake(_ operation: MVCC.Operation) -> Bool {
            switch operation {
            case .put(let put): put.takenItem != nil
            case .transaction(let nested): nested.mayTakeItems
            case .range, .deleteRange: false
            }
        }
        return success.contains(where: mayTake) || failure.contains(where: mayTake)
    }

    fileprivate func itemsTaken(_ result: TransactionResult) -> [[UInt8]] {
        zip(result.succeeded ? success : failure, result.results).flatMap { pair -> [[UInt8]] in
            switch pair {
            case (.put(let put), _): put.takenItem.map { [$0] } ?? []
            case (.transaction(let nested), .transaction(let inner)): nested.itemsTaken(inner)
            default: []
            }
        }
    }
}

extension PutOperation {
    fileprivate var takenItem: [UInt8]? { lease == .none ? nil : QueueKey.item(of: key, .taken) }
}
