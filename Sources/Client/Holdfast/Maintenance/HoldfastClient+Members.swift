internal import EtcdAPI

/// Manages the members of the cluster. These changes have no request ID: if one ends with an unknown outcome, check ``members(_:)``.
extension HoldfastClient {
    /// Returns the members, ordered by ID.
    ///
    /// - Parameter consistency: with ``Consistency/local`` any member responds with the configuration that it knows,
    ///   even if the cluster has no leader.
    public func members(_ consistency: Consistency = .linearizable) async throws(HoldfastError) -> [Member] {
        let request = MemberListRequest(linearizable: consistency == .linearizable)
        let response: MemberListResponse = try await read(.memberList, request)
        return response.members.map(Member.init).sorted { $0.id < $1.id }
    }

    /// Adds a member, which must then be started. It becomes a voter when it has caught up.
    ///
    /// - Parameters:
    ///   - peerURLs: the URLs at which the other members will reach it.
    ///   - asLearner: whether it stays a learner, without a vote, until ``promote(_:)``.
    @discardableResult
    public func addMember(peerURLs: [String], asLearner: Bool = false) async throws(HoldfastError) -> Member {
        let request = MemberAddRequest(peerURLs: peerURLs, isLearner: asLearner)
        let response: MemberAddResponse = try await write(.memberAdd, request)
        guard let member = response.member else {
            throw HoldfastError(.failed, .unknown, "invalid response from the member: the new member is missing in it")
        }
        return Member(member)
    }

    /// Removes a member permanently. It stops, and its data directory cannot be used again.
    public func remove(_ member: MemberID) async throws(HoldfastError) {
        _ = try await write(
            .memberRemove, MemberRemoveRequest(id: member.number))
    }

    /// Makes a learner a voter. Fails with ``HoldfastError/Code/failedPrecondition`` if it has not caught up.
    public func promote(_ member: MemberID) async throws(HoldfastError) {
        _ = try await write(
            .memberPromote, MemberPromoteRequest(id: member.number))
    }

    /// Changes the URLs at which the other members reach a member.
    public func setPeerURLs(_ urls: [String], of member: MemberID) async throws(HoldfastError) {
        _ = try await write(
            .memberUpdate, MemberUpdateRequest(id: member.number, peerURLs: urls))
    }
}

/// A member in the cluster's configuration.
public struct Member: Hashable, Sendable {
    public var id: MemberID
    /// Empty until the member has started for the first time.
    public var name = ""
    /// The URLs at which other members reach it.
    public var peerURLs: [String] = []
    /// The URLs at which clients reach it, as the member announces them. Empty until it has started for the first time.
    public var clientURLs: [String] = []
    /// Whether the member only receives the log and does not vote yet.
    public var isLearner = false

    public init(id: MemberID) { self.id = id }

    init(_ message: EtcdAPI.Member) {
        id = MemberID(message.id)
        name = message.name
        peerURLs = message.peerURLs
        clientURLs = message.clientURLs
        isLearner = message.isLearner
    }
}
