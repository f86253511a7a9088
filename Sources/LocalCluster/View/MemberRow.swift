internal import EtcdAPI
public import LinuxSystem

/// One row of the table of members.
public struct MemberRow: Hashable, Sendable {
    public var name: String
    public var client: SocketAddress
    public var condition: MemberCondition
    /// `leader`, `follower`, `learner` or `no leader`; nil if the member did not respond.
    public var role: String?
    public var term: UInt64?
    public var appliedIndex: UInt64?
    public var revision: Int64?
    /// The size of the member's store, and its quota. At the quota only deletions are accepted.
    public var storeBytes: Int64?
    public var storeBytesMax: Int64?
    /// The size of the member's files, whether or not it runs.
    public var diskBytes: Int?
    /// The problems that the member reports.
    public var problems: [String] = []
    public var pid: Int32?
    public var processorNanoseconds: UInt64?
    public var residentBytes: Int?

    /// - Parameters:
    ///   - process: nil if the member is down.
    ///   - report: the member's last report; ignored unless the member is up.
    init(
        _ member: MemberSpec, condition: MemberCondition, pid: Int32?, process: ProcessStatistics?,
        report: MemberReport?
    ) {
        name = member.name
        client = member.clientAddress
        self.condition = condition
        self.pid = pid
        processorNanoseconds = process?.processorNanoseconds
        residentBytes = process?.residentBytes
        guard condition == .up, let report, let status = report.status else { return }
        role =
            status.isLearner
            ? "learner" : status.leader == 0 ? "no leader" : status.leader == report.memberID ? "leader" : "follower"
        term = status.raftTerm
        appliedIndex = status.raftAppliedIndex
        revision = report.revision
        storeBytes = status.dbSize
        storeBytesMax = status.dbSizeQuota == 0 ? nil : status.dbSizeQuota
        problems = status.errors
    }
}
