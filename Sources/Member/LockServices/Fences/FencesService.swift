internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Replica
package import ServiceCore

/// holdfast.v1.Fences: the highest fencing token of each resource outside the store.
package final class FencesService: Service {
    private unowned let member: ServiceHost

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.fencesAdvance) { [self] request, call throws(RequestError) in
                try member.write(.registry(.fence(fence(request)), nil), call)
            },
            Route(.fencesCheck) { [self] request, call throws(RequestError) in
                let fence = try self.fence(request)
                member.read(call) { [unowned self] () throws(RequestError) in try check(fence, call) }
            },
        ]
    }

    private func fence(_ request: FenceRequest) throws(RequestError) -> FenceAdvance {
        guard (1...FenceAdvance.nameBytesMax).contains(request.resource.count), request.token > 0 else {
            throw RequestError(
                .invalidArgument,
                "holdfast: resource must have 1 to \(FenceAdvance.nameBytesMax) bytes, and token must be above 0")
        }
        return FenceAdvance(resource: request.resource, token: request.token)
    }

    private func check(_ fence: FenceAdvance, _ call: Call) throws(RequestError) {
        let key = FenceAdvance.key(of: fence.resource)
        try member.requireReadable(KeyRange(key: key), call)
        let highest = member.node.state.view.get(key).map { FenceAdvance.token(in: $0.value) } ?? 0
        if let rejection = fence.rejection(highest: highest) { throw RequestError(rejection) }
        call.respond(HoldfastResponse.fence(highest, member.header()))
    }
}
