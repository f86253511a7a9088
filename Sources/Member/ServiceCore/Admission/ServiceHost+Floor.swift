internal import Coordination
internal import GRPC
internal import Raft
public import Replica

/// Explains why a member below the lowest feature level serves no clients.
extension ServiceHost {
    /// Names the members that keep the cluster below the lowest feature level, and the remedy; nil if there are none.
    public var floorProblem: String? {
        guard node.isBelowFloor, !condition.isJoining else { return nil }
        let names = node.membersBelowFloor.map { "\(name(of: $0) ?? "") (\($0))" }
        guard !names.isEmpty else { return nil }
        return """
            this member serves no clients below feature level \(CommandSet.floor), and the cluster has level \
            \(node.state.featureLevel). These members last ran a release before 0.4.0: \(names.joined(separator: ", ")). \
            Start them with this release, or remove those that are lost with `holdfast member remove`
            """
    }

    /// The error for a request that the replica has rejected. Below the lowest feature level it names that as the cause
    /// of a timeout.
    public func requestError(for reason: RequestFailureReason) -> RequestError {
        switch reason {
        case .featureLevel, .timedOutBeforeHandOver:
            if let floorProblem { return RequestError(.unavailable, "holdfast: \(floorProblem)") }
            return RequestError(node.isBelowFloor && node.isOutOfSpace ? .diskFull : reason)
        default: return RequestError(reason)
        }
    }
}
