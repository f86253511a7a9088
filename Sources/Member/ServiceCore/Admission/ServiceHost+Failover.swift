package import EtcdAPI
internal import GRPC
internal import HoldfastAPI
public import Replica

/// An unhealthy member declines the calls of clients that have other endpoints, instead of letting them wait.
extension ServiceHost {
    private static let failoverField = Array(Failover.field.utf8)

    /// This check comes before the login, which a member without a leader cannot verify. It reveals no more than
    /// `/health` does.
    @inline(__always)
    func checkFailover(_ call: Call) throws(RequestError) {
        guard flags.isImpaired else { return }
        try divertBeforeFirstLeader(call)
        guard call.hasConditions, call.number(of: Self.failoverField) == 1 else { return }
        throw declination
    }

    /// Converts a login error into a failover during a migration. A mirror or migration target has other users than the
    /// cluster in service, and a client may have the endpoints of both.
    package func loginError(_ error: EtcdError, _ call: Call) -> RequestError {
        guard isMigrating, call.hasConditions, call.number(of: Self.failoverField) == 1 else {
            return RequestError(error)
        }
        return RequestError(
            .unavailable, Failover.unablePrefix + "its cluster serves no clients yet: \(error.message)", .memberUnable)
    }

    @inline(never)
    private var declination: RequestError {
        guard let impairment = node.impairment, condition.unmet.isDisjoint(with: .ownData) else {
            let cause =
                condition.isJoining
                ? MemberCondition.joiningText : condition.isStarting ? "it is still starting" : "it has a CORRUPT alarm"
            return RequestError(.unavailable, Failover.unablePrefix + cause, .memberUnable)
        }
        return RequestError(
            .unavailable, (impairment.isOnlySlow ? Failover.slowPrefix : Failover.unablePrefix) + impairment.text,
            impairment.isOnlySlow ? .memberSlow : .memberUnable)
    }
}

extension MemberRequirements {
    /// The requirements that another member may meet while this one does not.
    static let ownData: MemberRequirements = [.joined, .localData, .permissions, .intactData]
}

extension Impairment {
    public var text: String {
        switch self {
        case .noLeader: "it has no leader"
        case .unheardByLeader: "its messages do not reach the leader"
        case .diskFull: "its disk is full"
        case .behind: "it lags behind the leader"
        case .slowDisk(let time): "a flush of its disk takes \(Int(time / .milliseconds(1))) ms"
        case .slowNetwork(let time): "a round trip to the other members takes \(Int(time / .milliseconds(1))) ms"
        }
    }
}
