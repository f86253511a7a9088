internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Protobuf
internal import ServerConfiguration

/// Transactions of clients: of etcdserverpb.KV, and those that are executed atomically with a write to a registry.
extension ServiceHost {
    /// Converts and validates a transaction, and checks that the store has room for it.
    func accepted(_ request: TxnRequest) throws(RequestError) -> Transaction {
        let transaction = try Transaction(request)
        try checked { () throws(StoreError) in try transaction.validate(storeLimits, by: .client) }
        let bytes = StoreQuota.cost(of: transaction)
        if bytes > 0 { try checkRoom(for: bytes) }
        return transaction
    }

    /// The transaction in the last field of a request; nil if there is none. The rules for separate transactions apply to it.
    func attachedTransaction(_ bytes: [UInt8]) throws(RequestError) -> Transaction? {
        guard !bytes.isEmpty else { return nil }
        let request: TxnRequest
        do throws(ProtobufError) {
            request = try TxnRequest(decoding: bytes)
        } catch {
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

    func checked(_ body: () throws(StoreError) -> Void) throws(RequestError) {
        do throws(StoreError) { try body() } catch { throw RequestError(error) }
    }
}
