internal import EtcdAPI
internal import GRPC
internal import HTTP2
internal import HoldfastAPI
internal import Protobuf
package import ServiceCore

/// grpc.reflection, in both of its versions.
package final class ReflectionService: Service {
    /// Built for the first request, because that takes longer than the rest of a member's services.
    private lazy var reflection = Reflection(served: AnyMethod.all)

    package init(_ member: ServiceHost) {}

    package var routes: [Route] {
        [AnyMethod.reflection, .reflectionAlpha].map { Route.opening($0) { call in call.beginResponse() } }
    }

    package func message(_ message: UnsafeRawBufferPointer, _ call: Call) {
        do throws(ProtobufError) {
            let response = reflection.respond(try ServerReflectionRequest(decoding: message)).encoded()
            guard call.send(response) == .accepted else {
                // A client that keeps sending requests without reading the responses does not need them.
                return call.fail(
                    RequestError(.resourceExhausted, "holdfast: the client does not read its responses"))
            }
        } catch {
            call.fail(RequestError(error))
        }
    }

    package func halfClosed(_ call: Call) { call.finish() }
}
