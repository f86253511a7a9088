internal import EtcdAPI

/// The status that a member reports about itself.
public struct MemberStatus: Hashable, Sendable {
    public var id: MemberID
    public var cluster: UInt64 = 0
    /// The version of the server.
    public var version = ""
    /// The revision of its store.
    public var revision = Revision(0)
    /// The Raft leader that this member knows; nil if it knows none.
    public var leader: MemberID?
    /// The Raft term, which rises with each Raft election.
    public var term: UInt64 = 0
    /// The last committed entry of its log, and the last one that it has applied.
    public var committedIndex: UInt64 = 0
    public var appliedIndex: UInt64 = 0
    public var isLearner = false
    /// The size of its store in bytes, and the quota at which writes fail; 0 if the member does not report it.
    public var storeBytes: Int64 = 0
    public var storeBytesMax: Int64 = 0
    /// Problems that the member reports.
    public var errors: [String] = []

    public init(id: MemberID) { self.id = id }

    init(_ message: StatusResponse) {
        id = MemberID(message.header?.memberID ?? 0)
        cluster = message.header?.clusterID ?? 0
        version = message.version
        revision = Revision(message.header?.revision ?? 0)
        leader = message.leader == 0 ? nil : MemberID(message.leader)
        term = message.raftTerm
        committedIndex = message.raftIndex
        appliedIndex = message.raftAppliedIndex
        isLearner = message.isLearner
        storeBytes = message.dbSize
        storeBytesMax = max(message.dbSizeQuota, 0)
        errors = message.errors
    }
}

extension HoldfastClient {
    /// Reads the status of a member, even if the cluster has no leader.
    ///
    /// The response can come from any of the ``Configuration/endpoints``. For a specific member, use a client with only its endpoint.
    public func status() async throws(HoldfastError) -> MemberStatus {
        let response: StatusResponse = try await read(.status, StatusRequest())
        return MemberStatus(response)
    }
}
