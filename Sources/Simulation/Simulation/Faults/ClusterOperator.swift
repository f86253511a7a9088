internal import Coordination
internal import Determinism
internal import Raft
internal import Replica

/// The operator of the cluster, who requests membership changes and leadership transfers.
final class ClusterOperator: WorldPart {
    private static let firstRequestID: UInt64 = 1 << 48

    unowned let world: World

    init(_ world: World) {
        self.world = world
        world.routeResponses(from: Self.firstRequestID) { _, response, _ in self.record(response) }
    }

    /// Sends operator requests to the given member, or to a random one that is up.
    func request(
        _ operations: [Request.Operation], of target: SimulatedMember?, _ chance: inout SplitMix64
    ) -> Bool {
        let up = members.filter { $0.isUp && !$0.isPaused && configuration.contains($0.id) }
        guard !up.isEmpty, !operations.isEmpty else { return false }
        let member = target ?? chance.pick(up)
        let deadline = Instant(
            nanoseconds: member.reading(at: now).nanoseconds + 20 * world.options.electionNanoseconds)
        let requests = operations.map { operation in
            world.counters[.operatorRequests] += 1
            world.log("the operator asks m\(member.index + 1): \(operation)")
            return Request(
                id: RequestID(Self.firstRequestID + UInt64(world.counters[.operatorRequests])), operation: operation,
                deadline: deadline)
        }
        world.step(member, .requests(requests))
        return true
    }

    /// Records the response to an operator request.
    private func record(_ response: Reply) {
        switch response {
        case .leader: world.marks.hit(.transferred)
        case .configuration: world.marks.hit(.configurationChanged)
        case .rejected: world.marks.hit(.operatorRejected)
        case .applied(let outcome) where outcome.result == .success(.stamp): break
        case .applied, .readable: violate(.k5, "a request of the operator gets a response as another kind")
        }
    }
}
