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

extension HoldfastClient {
    /// Converts the grants to a form that the servers can check with this write. etcd ignores tokens, so there each
    /// token becomes a condition on its key. If no transaction can contain the write, a read checks the conditions now.
    func checkable(_ grants: FencingContext, with message: some ProtobufMessage, of method: AnyMethod, hasID: Bool)
        async throws(HoldfastError) -> FencingContext
    {
        let (grants, isGuarded) = (try await grants.known(to: self), !hasID && RequestOp(message) != nil)
        // etcd rejects Holdfast's own methods.
        guard !method.path.hasPrefix("/holdfast."), grants.needsTokens(isGuarded: isGuarded), try await !knowsTokens()
        else { return grants }
        let keyed = try await grants.adding(conditions: withoutPrefix.condition)
        guard !isGuarded, let check = keyed.transaction(guarding: TxnRequest()) else { return keyed }
        let _: TxnResponse = try await withoutPrefix.read(.kvTxn, check).guardedResponse()
        return keyed
    }

    private func condition(of token: FencingToken) async throws(HoldfastError) -> Transaction.Condition {
        let (name, revision) = (token.name, Revision(token.number))
        if token.kind == "item", let slash = name.lastIndex(of: UInt8(ascii: "/")), token.number > 0 {
            return .revision(Key(Array(name[..<slash]) + ".taken".utf8 + name[slash...]), equals: revision)
        }
        guard token.kind == "lock", token.number > 0 else {
            throw HoldfastError(
                .unsupported, .notApplied,
                "etcd cannot check the fencing token \(token). Write to the cluster that has granted it, or without the token."
            )
        }
        var request = RangeRequest()
        (request.key, request.rangeEnd) = (name + [UInt8(ascii: "/")], name + [UInt8(ascii: "0")])
        (request.minCreateRevision, request.maxCreateRevision, request.keysOnly) = (token.number, token.number, true)
        guard let key = try await read(.kvRange, request).kvs.first?.key else { throw .lostGuard }
        return .comparison(Transaction.Comparison(Key(key), .equal, .created(revision)))
    }
}

extension HoldfastError {
    fileprivate static let lostGuard = HoldfastError(
        .staleToken, .notApplied,
        "the lock, election or queue item that this write depends on is lost: another client may have it")
}

extension TxnResponse {
    /// The response of the write that this transaction guarded.
    func guardedResponse<Response: ProtobufMessage>() throws(HoldfastError) -> Response {
        guard succeeded else { throw .lostGuard }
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
