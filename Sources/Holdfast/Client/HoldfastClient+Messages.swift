package import EtcdAPI
package import Protobuf

/// Calls of etcd's API with its own messages, for tools that print the responses of members.
extension HoldfastClient {
    /// Sends a read request.
    package func ask<Response: ProtobufMessage>(
        _ method: EtcdMethod, _ message: some ProtobufMessage
    ) async throws(HoldfastError) -> Response { try await read(method, message) }

    /// Sends a write request, with a request ID if the cluster supports one for this method.
    package func change<Response: ProtobufMessage>(
        _ method: EtcdMethod, _ message: some ProtobufMessage
    ) async throws(HoldfastError) -> Response {
        let takesID =
            switch method {
            case .kvPut, .kvDeleteRange, .kvTxn, .kvCompact, .leaseGrant, .leaseRevoke: true
            default: false
            }
        return try await write(method, message, takesID: takesID)
    }
}

extension WatchEvents {
    /// The header of the last response: the member that sent it, and the revision of its store.
    package var header: ResponseHeader? { reader.header }
}
