internal import ChaosCore
internal import EtcdAPI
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
        state = .removing(try BackgroundCall("remove") { calls.reach(.removed) })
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
                try BackgroundCall("add") { [calls, isLearner] in calls.reach(.added(asLearner: isLearner)) })
        case .adding(let call):
            guard let isAdded = call.result else { return .going }
            guard isAdded else { return fail("could not be added again") }
            cluster.awaitEnd(of: member)
            try cluster.bringBack(member)
            let promotion = isLearner ? try BackgroundCall("promote") { [calls] in calls.reach(.promoted) } : nil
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

/// Changes the cluster's members through the etcd API. Retries through one member after the other until the cluster reports the expected state.
struct MembershipCalls: Sendable {
    enum Goal: Sendable {
        case removed
        case added(asLearner: Bool)
        case promoted
    }

    private static let timeout = Duration.seconds(2)
    private static let pause = Duration.milliseconds(100)
    /// In nanoseconds.
    private static let timeLimit: UInt64 = 60_000_000_000

    /// The members that receive the requests.
    let others: [SocketAddress]
    /// The peer URL of the member that is changed. It identifies the member, because nothing else stays the same.
    let peerURL: String

    /// Returns false if the goal was not reached in time.
    func reach(_ goal: Goal) -> Bool {
        let deadline = Clocks.monotonic() + Self.timeLimit
        while Clocks.monotonic() < deadline {
            for address in others where (try? isReached(goal, UnaryClient(address: address))) == true { return true }
            Clocks.sleep(Self.pause)
        }
        return false
    }

    /// Checks the state and requests the missing change. The next check shows whether it took effect.
    private func isReached(_ goal: Goal, _ client: UnaryClient) throws(CallError) -> Bool {
        let list: MemberListResponse = try client.call(
            .memberList, MemberListRequest(linearizable: true), timeout: Self.timeout)
        let member = list.members.first { $0.peerURLs == [peerURL] }
        switch (goal, member) {
        case (.removed, nil), (.added, _?): return true
        case (.promoted, let member?) where !member.isLearner: return true
        case (.removed, let member?):
            let _: MemberRemoveResponse = try client.call(
                .memberRemove, MemberRemoveRequest(id: member.id), timeout: Self.timeout)
        case (.added(let isLearner), nil):
            let _: MemberAddResponse = try client.call(
                .memberAdd, MemberAddRequest(peerURLs: [peerURL], isLearner: isLearner), timeout: Self.timeout)
        case (.promoted, let member?):
            let _: MemberPromoteResponse = try client.call(
                .memberPromote, MemberPromoteRequest(id: member.id), timeout: Self.timeout)
        case (.promoted, nil): break
        }
        return false
    }
}
