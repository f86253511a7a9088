internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import Protobuf

extension HoldfastClient {
    /// Calls a method of `holdfast.v1.Inspect`.
    func inspect<Response: ProtobufMessage>(_ method: EtcdMethod, _ request: InspectRequest) async throws -> Response {
        do throws(HoldfastError) {
            return try await ask(method, request)
        } catch {
            guard error.code == .unsupported else { throw error }
            throw CommandError(
                "a member at these endpoints runs an older release, or etcd: upgrade it, or ask another member")
        }
    }
}
