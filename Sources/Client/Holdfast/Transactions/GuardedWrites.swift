internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf

/// Writes that depend on a key instead of a fencing token: under a lock on etcd, and for an item of a queue.
/// A transaction executes each write only if that key still exists.
extension FencingContext {
    /// The write with the conditions. Nil if there are none, or if a transaction cannot contain the request, such as a change of leases.
    func transaction(guarding message: some ProtobufMessage) -> TxnRequest? {
        guard !isEmpty, !conditions.isEmpty, let operation = RequestOp(message) else { return nil }
        var request = TxnRequest()
        request.compares = conditions.flatMap(\.compares)
        request.success = [operation]
        return request
    }

    /// A transaction can guard only changes of keys without a request ID, so all other writes carry the tokens of the items instead.
    func addingItemTokens() -> FencingContext { isEmpty ? self : openItems.reduce(self) { $0.adding($1.token) } }
}

extension TxnResponse {
    /// The response of the write that this transaction guarded.
    func guardedResponse<Response: ProtobufMessage>() throws(HoldfastError) -> Response {
        guard succeeded else {
            throw HoldfastError(
                .staleToken, .notApplied,
                "the lock, leadership or queue item that this write depends on is lost: another client may have it")
        }
        guard let response = responses.first?.respond(header) as? Response else {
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
