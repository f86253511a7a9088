/// Executes `success` if all comparisons hold, otherwise `failure`. All changes get one revision.
///
/// All comparisons, also those of nested transactions, use the state before the first write.
public struct Transaction: Hashable, Sendable {
    public var comparisons: [Comparison]
    public var success: [Operation]
    public var failure: [Operation]

    public init(comparisons: [Comparison] = [], success: [Operation] = [], failure: [Operation] = []) {
        self.comparisons = comparisons
        self.success = success
        self.failure = failure
    }

    /// Whether no branch can change anything, so that the transaction needs no log entry. As in etcd,
    /// a nested transaction counts as a write, whatever it contains.
    public var isReadOnly: Bool {
        (success + failure).allSatisfy { operation in
            if case .range = operation { true } else { false }
        }
    }

    /// Whether every range is serializable, so that a member may respond from its own state. Only valid if ``isReadOnly`` is true.
    public var isSerializable: Bool {
        (success + failure).allSatisfy { operation in
            if case .range(let query) = operation { query.serializable } else { false }
        }
    }
}
