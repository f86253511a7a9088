internal import EtcdAPI

extension Transaction {
    /// Which of the two lists of operations was executed, with a result for each operation.
    public enum Outcome: Hashable, Sendable {
        case succeeded(Revision, [Response])
        case otherwise(Revision, [Response])

        /// Whether all conditions were true.
        public var isSuccess: Bool {
            if case .succeeded = self { return true }
            return false
        }
    }

    /// The result of one operation.
    public enum Response: Hashable, Sendable {
        case put
        case get([KeyValue])
        /// The number of deleted keys.
        case deleted(Int)
    }
}

extension Transaction.Response {
    init(_ operation: ResponseOp) {
        switch operation.response {
        case .range(let found): self = .get(found.kvs.map(KeyValue.init))
        case .deleteRange(let deletion): self = .deleted(Int(deletion.deleted))
        case .put, .txn, nil: self = .put
        }
    }
}

extension HoldfastClient {
    /// Executes a transaction that the closure describes.
    ///
    /// - Parameter id: a retry with this ID changes nothing, and returns the result of the first transaction.
    public func transaction(
        id: RequestID? = nil, _ build: (inout Transaction) -> Void
    ) async throws(HoldfastError) -> Transaction.Outcome {
        var transaction = Transaction()
        build(&transaction)
        for queue in transaction.queues { try queue.check(isOf: self) }
        let response: TxnResponse =
            if let id, !transaction.queues.isEmpty {
                try await writing(addsItems: true) { () throws(HoldfastError) in
                    try await write(.kvTxn, transaction.request, id: id)
                }
            } else {
                try await write(.kvTxn, transaction.request, id: id)
            }
        let (revision, responses) = (revision(response.header), response.responses.map(Transaction.Response.init))
        return response.succeeded ? .succeeded(revision, responses) : .otherwise(revision, responses)
    }
}
