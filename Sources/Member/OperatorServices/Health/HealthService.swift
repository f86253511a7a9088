internal import EtcdAPI
internal import GRPC
internal import Protobuf
package import ServiceCore

/// grpc.health.v1.Health. Only the service "" exists, as in etcd.
package final class HealthService: Service {
    package init(_ member: ServiceHost) {}

    package var routes: [Route] {
        [
            Route(.healthCheck) { request, call throws(RequestError) in
                guard request.service.isEmpty else { throw RequestError(.notFound, "unknown service") }
                call.respond(HealthCheckResponse(status: .serving).encoded())
            },
            // The stream stays open: a member that responds at all is serving.
            Route(.healthWatch) { request, call throws(RequestError) in
                call.send(HealthCheckResponse(status: request.service.isEmpty ? .serving : .serviceUnknown).encoded())
            },
        ]
    }
}
