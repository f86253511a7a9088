internal import EtcdAPI
internal import Protobuf

extension TxnResponse {
    /// The result of the transaction that was attached to a change of a registry.
    init(attached bytes: [UInt8]) throws(HoldfastError) {
        do {
            try self.init(decoding: bytes, limits: .response)
        } catch {
            throw HoldfastError(.failed, .unknown, "invalid response from the member: \(error)")
        }
    }
}
