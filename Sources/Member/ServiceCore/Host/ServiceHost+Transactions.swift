internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
package import MVCC
internal import Protobuf
internal import ServerConfiguration

/// Transactions of clients: of etcdserverpb.KV, and those that are executed atomically with a write to a registry.
extension ServiceHost {
    /// Converts and checks a transaction.
    func accepted(_ request: TxnRequest, of call: Call? = nil) throws(RequestError) -> Transaction {
        let transaction = try Transaction(request)
        try check(transaction, of: call)
        return transaction
    }

    /// Validates a transaction.
    func check(_ transaction: Transaction, of call: Call?) throws(RequestError) {
        do throws(StoreError) {
            try transaction.validate(storeLimits, by: .client)
        } catch {
            guard error == .tooManyOperations, call?.number(of: Self.readSetField) == 1 else {
                throw RequestError(error)
            }
            try checked { () throws(StoreError) in try validateReadSet(of: transaction) }
        }
    }

    private static let readSetField = Array(ReadSet.field.utf8)

    /// Comparisons have a higher limit of their own here. The `EntryBudget` limits their work.
    private func validateReadSet(of transaction: Transaction) throws(StoreError) {
        var count = 0
        try transaction.withoutComparisons(counting: &count).validate(storeLimits, by: .client)
        guard count <= ReadSet.comparisonsMax else { throw .tooManyOperations }
        try transaction.validate(.replicated, by: .client)
    }

    /// The transaction in the last field of a request; nil if there is none. The rules for separate transactions apply to it.
    package func attachedTransaction(_ bytes: [UInt8]) throws(RequestError) -> Transaction? {
        guard !bytes.isEmpty else { return nil }
        let request: TxnRequest
        do throws(ProtobufError) {
            request = try TxnRequest(decoding: bytes)
        } catch {
            if error == .tooDeep || error == .tooManyElements { throw RequestError(error) }
            throw RequestError(
                .invalidArgument, "holdfast: transaction must be an encoded etcdserverpb.TxnRequest")
        }
        return try accepted(request)
    }

    var storeLimits: StoreLimits {
        var limits = StoreLimits.standard
        limits.transactionOperationsMax = settings.transactionOperationsMax
        return limits
    }

    package func checked(_ body: () throws(StoreError) -> Void) throws(RequestError) {
        do throws(StoreError) { try body() } catch { throw RequestError(error) }
    }
}

extension Transaction {
    /// The transaction without its comparisons, which are counted. It includes nested transactions, whose depth the
    /// decoder limits.
    fileprivate func withoutComparisons(counting count: inout Int) -> Transaction {
        count += comparisons.count
        func stripped(_ operations: [Operation]) -> [Operation] {
            operations.map { operation in
                guard case .transaction(let nested) = operation else { return operation }
                return .transaction(nested.withoutComparisons(counting: &count))
            }
        }
        return Transaction(success: stripped(success), failure: stripped(failure))
    }
}
