internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica

/// holdfast.v1.Operations: clients whose writes are executed once, the outcome of a write, and cluster time.
package final class OperationsService: Service {
    private unowned let member: ServiceHost

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.operationsOpen) { [self] _, call throws(RequestError) in try member.write(.operation(.open), call) },
            Route(.operationsClose) { [self] request, call throws(RequestError) in
                try member.write(.operation(.close(client: request.client)), call)
            },
            Route(.operationsOutcome, settle), Route(.operationsTime, time),
        ]
    }

    private func settle(_ request: OutcomeRequest, _ call: Call) throws(RequestError) {
        guard let (id, _) = Array(request.id.utf8).withUnsafeBytes(ConditionsText.operation) else {
            throw RequestError(.invalidArgument, "holdfast: id must be the holdfast-request-id of the write")
        }
        try member.checkShare(for: id, call)
        try member.write(.operation(.settle(id)), call)
    }

    private func time(_ request: TimeRequest, _ call: Call) throws(RequestError) {
        var response = TimeResponse()
        response.header = member.header()
        response.milliseconds = member.node.clusterTime(at: member.loop.now) / 1_000_000
        response.history = member.node.state.history.id
        response.dataID = member.node.state.history.dataID
        response.bookmark = member.node.state.bookmark?.text ?? ""
        response.longestHoldMilliseconds = member.node.state.history.longestHoldMilliseconds
        call.respond(response.encoded())
    }
}
