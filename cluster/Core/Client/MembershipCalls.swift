public import EtcdAPI
internal import GRPC
public import LinuxSystem

/// Changes the cluster's members through the etcd API. Retries through one member after the other until the cluster reports the expected state.
public struct MembershipCalls: Sendable {
    public enum Goal: Sendable {
        case removed
        case added(asLearner: Bool)
        case promoted
    }

    private static let timeout = Duration.seconds(2)
    private static let pauseMilliseconds: Int32 = 100

    private let others: [SocketAddress]
    private let peerURL: String
    private let credentials: Credentials?

    /// - Parameters:
    ///   - others: the members that receive the requests.
    ///   - peerURL: of the member that is changed. It identifies the member, because nothing else stays the same.
    public init(others: [SocketAddress], peerURL: String, credentials: Credentials? = nil) {
        (self.others, self.peerURL, self.credentials) = (others, peerURL, credentials)
    }

    /// Returns the members once the goal is reached. Otherwise throws the most informative error of all attempts.
    @discardableResult
    public func reach(_ goal: Goal, within time: Duration = .seconds(60)) throws(CallError) -> [Member] {
        let deadline = Deadline(after: time)
        var failure = CallError(.timedOut, reach: .unknown)
        repeat {
            for address in others {
                do throws(CallError) {
                    let client = UnaryClient(address: address)
                    let metadata = try credentials?.logIn(client, timeout: Self.timeout) ?? Metadata()
                    // The second step sees the effect of the first.
                    for _ in 0..<2 { if let members = try step(to: goal, client, metadata) { return members } }
                } catch {
                    if error.needsLogin { throw error }
                    let isOfLearner = error.etcdError == .notSupportedForLearner
                    if error.status != nil, !isOfLearner { failure = error }
                }
            }
            Deadline.sleep(milliseconds: Self.pauseMilliseconds)
        } while !deadline.hasPassed
        throw failure
    }

    /// Returns the members if the goal is reached, and otherwise requests the missing change.
    private func step(to goal: Goal, _ client: UnaryClient, _ metadata: Metadata) throws(CallError) -> [Member]? {
        let list: MemberListResponse = try client.call(
            .memberList, MemberListRequest(linearizable: true), metadata: metadata, timeout: Self.timeout)
        let member = list.members.first { $0.peerURLs.contains(peerURL) }
        switch (goal, member) {
        case (.removed, nil), (.added, _?): return list.members
        case (.promoted, let member?) where !member.isLearner: return list.members
        case (.removed, let member?):
            let _: MemberRemoveResponse = try client.call(
                .memberRemove, MemberRemoveRequest(id: member.id), metadata: metadata, timeout: Self.timeout)
        case (.added(let isLearner), nil):
            let request = MemberAddRequest(peerURLs: [peerURL], isLearner: isLearner)
            let _: MemberAddResponse = try client.call(.memberAdd, request, metadata: metadata, timeout: Self.timeout)
        case (.promoted, let member?):
            let _: MemberPromoteResponse = try client.call(
                .memberPromote, MemberPromoteRequest(id: member.id), metadata: metadata, timeout: Self.timeout)
        case (.promoted, nil): break
        }
        return nil
    }
}
