internal import Bytes

/// Evaluates a transaction that only reads, on one view and in steps.
public struct TransactionRead: Sendable {
    private var store: VersionedStore
    /// Nil once it has begun.
    private var transaction: Transaction?

    public init(_ transaction: Transaction, on view: StoreView) {
        (store, self.transaction) = (VersionedStore(view), transaction)
    }

    /// Visits up to `keysMax` more keys. Returns the result once the read is complete.
    public mutating func advance(keysMax: Int) throws(StoreError) -> TransactionResult? {
        var budget = keysMax
        let progress =
            if let first = transaction.take() {
                store.apply(.transaction(first), leaseExists: { _ in false }, budget: &budget)
            } else {
                store.continueApply(leaseExists: { _ in false }, budget: &budget)
            }
        guard case .done(let outcome) = progress else { return nil }
        guard case .transaction(let result) = try outcome.result.get() else {
            unreachable("a transaction has the result of a transaction")
        }
        return result
    }
}
