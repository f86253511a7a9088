internal import ChaosCore
internal import LinuxSystem
internal import LocalCluster

/// Removes a member and adds it again as a new one, with only its name and its addresses.
///
///     removing ─► ending ─► adding ─► joining ─► done
final class MemberReplacement: OperatorAction {
    private enum State {
        case removing(BackgroundCall<Bool>)
        /// The member detects that it was removed and exits, or is killed after this time.
        case ending(until: UInt64)
        case adding(BackgroundCall<Bool>)
        /// The member finds the others and catches up. A learner is promoted to a voter.
        case joining(BackgroundCall<Bool>?, since: UInt64)
    }

    /// Nanoseconds for a removed member to exit on its own, and for a new one to follow the leader.
    private static let endTimeout: UInt64 = 3_000_000_000
    private static let joinTimeout: UInt64 = 60_000_000_000

    private let member: Int
    private let isLearner: Bool
    private let cluster: ChaosCluster
    private let monitor: ClusterMonitor
    private let calls: MembershipCalls
    private var state: State

    init(_ member: Int, asLearner isLearner: Bool, _ cluster: ChaosCluster, _ monitor: ClusterMonitor)
        throws(SystemError)
    {
        self.member = member
        self.isLearner = isLearner
        self.cluster = cluster
        self.monitor = monitor
        let calls = MembershipCalls(
            others: cluster.present.filter { $0.number != member }.map(\.clientAddress),
            peerURL: cluster.layout.members[member - 1].proxyURL)
        self.calls = calls
        state = .removing(try BackgroundCall("remove") { calls.isReached(.removed) })
        cluster.awaitEnd(of: member)
    }

    func tick() throws(SystemError) -> OperatorActionProgress {
        let now = Clocks.monotonic()
        switch state {
        case .removing(let call):
            guard let isRemoved = call.result else { return .going }
            guard isRemoved else { return fail("could not be removed") }
            state = .ending(until: now + Self.endTimeout)
        case .ending(let until):
            guard cluster.pid(of: member) == nil || now > until else { return .going }
            cluster.leaveOut(member)
            try DataDirectory(cluster.dataPath(of: member)).suffer(.emptied(names: 0))
            state = .adding(
                try BackgroundCall("add") { [calls, isLearner] in calls.isReached(.added(asLearner: isLearner)) })
        case .adding(let call):
            guard let isAdded = call.result else { return .going }
            guard isAdded else { return fail("could not be added again") }
            cluster.awaitEnd(of: member)
            try cluster.bringBack(member)
            let promotion = isLearner ? try BackgroundCall("promote") { [calls] in calls.isReached(.promoted) } : nil
            state = .joining(promotion, since: now)
        case .joining(let promotion, let since):
            // A joining member exits with an error if the others are unreachable.
            if cluster.exitCode(of: member) != nil {
                cluster.awaitEnd(of: member)
                try cluster.start(member)
            }
            if promotion?.result != false, now - since < Self.joinTimeout {
                guard promotion == nil || promotion?.result == true,
                    monitor.isAgreed(memberCount: cluster.present.count, since: since)
                else { return .going }
                cluster.forgetEnd(of: member)
                return .done
            }
            return fail("was added again, but did not follow the leader")
        }
        return .going
    }

    private func fail(_ text: String) -> OperatorActionProgress {
        cluster.forgetEnd(of: member)
        cluster.remark("m\(member) \(text)")
        return .done
    }
}

extension MembershipCalls {
    fileprivate func isReached(_ goal: Goal) -> Bool { (try? reach(goal)) != nil }
}
