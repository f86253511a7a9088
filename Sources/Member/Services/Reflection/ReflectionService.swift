internal import EtcdAPI
internal import GRPC
internal import HTTP2
internal import HoldfastAPI
internal import Protobuf

/// grpc.reflection, in both of its versions.
final class ReflectionService: Service {
    static let methods: [EtcdMethod] = [.reflection, .reflectionAlpha]

    private let reflection = Reflection(served: ServiceTable.methods)

    init(_ member: ServiceHost) {}

    func open(_ method: EtcdMethod, _ call: Call) { call.beginResponse() }

    @_optimize(none)
    func message(_ message: UnsafeRawBufferPointer, _ call: Call) {
        do throws(ProtobufError) {
            let response = reflection.respond(try ReflectionRequest(decoding: message)).encoded()
            guard call.send(response) == .accepted else {
                // A client that keeps sending requests without reading the responses does not need them.
                return call.fail(
                    RequestError(.resourceExhausted, "holdfast: the client does not read its responses"))
            }
        } catch {
            call.fail(RequestError(.internal, "grpc: error unmarshalling request: \(error)"))
        }
    }

    func halfClosed(_ call: Call) { call.finish() }
}
