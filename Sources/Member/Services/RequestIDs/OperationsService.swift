internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import Protobuf
internal import Reactor
internal import Replica

/// holdfast.v1.Operations: clients whose writes are executed once, what became of a write, and cluster time.
final class OperationsService: Service {
    static let methods: [EtcdMethod] = [.operationsOpen, .operationsClose, .operationsOutcome, .operationsTime]

    private unowned let member: ServiceHost

    init(_ member: ServiceHost) { self.member = member }

    func request(_ method: EtcdMethod, _ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        switch method {
        case .operationsOpen: try member.write(.operation(.open), call)
        case .operationsClose:
            let request: CloseRequest = try member.decode(message)
            try member.write(.operation(.close(client: request.client)), call)
        case .operationsOutcome:
            let request: OutcomeRequest = try member.decode(message)
            guard let (id, _) = Array(request.id.utf8).withUnsafeBytes(ConditionsText.operation) else {
                throw RequestError(.invalidArgument, "holdfast: id must be the holdfast-request-id of the write")
            }
            try member.checkShare(for: id, call)
            try member.write(.operation(.settle(id)), call)
        default:
            var response = TimeResponse()
            response.header = member.header()
            response.milliseconds = (member.node?.clusterTime(at: member.loop.now) ?? 0) / 1_000_000
            response.history = member.node?.state.history.id ?? 0
            call.respond(response.encoded())
        }
    }
}
