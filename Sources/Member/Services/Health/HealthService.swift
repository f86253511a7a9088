internal import EtcdAPI
internal import GRPC
internal import Protobuf

/// grpc.health.v1.Health. Only the service "" exists, as in etcd.
final class HealthService: Service {
    static let methods: [EtcdMethod] = [.healthCheck, .healthWatch]

    private unowned let member: ServiceHost

    init(_ member: ServiceHost) { self.member = member }

    func request(_ method: EtcdMethod, _ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        let request: HealthCheckRequest = try member.decode(message)
        let isKnown = request.service.isEmpty
        guard method == .healthWatch else {
            guard isKnown else { throw RequestError(.notFound, "unknown service") }
            return call.respond(HealthCheckResponse(status: .serving).encoded())
        }
        // The stream stays open: a member that responds at all is serving.
        call.send(HealthCheckResponse(status: isKnown ? .serving : .serviceUnknown).encoded())
    }
}
