internal import EtcdAPI
internal import Protobuf

/// Writes under a lock, for servers that do not know fencing tokens. A transaction executes each write only if the holder's key still exists.
extension HoldfastClient {
    /// Makes a write with the conditions of its locks. Returns nil if a transaction cannot contain the request, such as a change of leases.
    func compare<Response: ProtobufMessage>(
        _ message: some ProtobufMessage, _ timeout: Duration?, _ grants: FencingContext
    ) async throws(HoldfastError) -> Response? {
        guard let operation = RequestOp(message) else { return nil }
        var request = TxnRequest()
        request.compares = grants.conditions.flatMap(\.compares)
        request.success = [operation]
        var unconditional = grants
        unconditional.conditions = []
        let response: TxnResponse = try await write(.kvTxn, request, within: timeout, grants: unconditional)
        guard response.succeeded else {
            throw HoldfastError(
                .staleToken, .notApplied,
                "the lock or leadership that this write depends on is lost: another client may have it")
        }
        guard let response = response.responses.first?.respond(response.header) as? Response else {
            throw HoldfastError(.failed, .unknown, "invalid response from the member")
        }
        return response
    }
}

extension RequestOp {
    fileprivate init?(_ message: some ProtobufMessage) {
        switch message {
        case let put as PutRequest: self.init(request: .put(put))
        case let deletion as DeleteRangeRequest: self.init(request: .deleteRange(deletion))
        case let transaction as TxnRequest: self.init(request: .txn(transaction))
        default: return nil
        }
    }
}

extension ResponseOp {
    /// The response that the operation would have had without the transaction.
    fileprivate func respond(_ header: ResponseHeader?) -> (any ProtobufMessage)? {
        switch response {
        case .put(var put):
            put.header = header
            return put
        case .deleteRange(var deletion):
            deletion.header = header
            return deletion
        case .txn(var transaction):
            transaction.header = header
            return transaction
        case .range, nil: return nil
        }
    }
}
