internal import Bytes
internal import EtcdAPI
internal import LinuxSystem

/// One row of the table of members.
public struct MemberRow: Hashable, Sendable {
    public var name: String
    /// Nil for a member that was added by hand.
    var spec: MemberSpec?
    public var client: String
    public var condition: MemberCondition
    /// Whether the cluster has it among its members.
    var isListed = true
    /// Whether the member counts for the quorum.
    var isVoter = true
    /// A number that is equal for members that reach each other.
    var side = 0
    /// What else matters about the member, such as `cut off`.
    var notes: [String] = []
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
        (spec, client) = (member, member.clientAddress.description)
        self.condition = condition
        self.pid = pid
        processorNanoseconds = process?.processorNanoseconds
        residentBytes = process?.residentBytes
        take(report)
    }

    /// The row of a member that was added by hand.
    ///
    /// - Parameter report: what the process at its client URL has reported.
    init(_ member: Member, report: MemberReport?) {
        name = member.shownName
        client = member.clientAddress?.description ?? member.clientURLs.first?.printable ?? "-"
        condition =
            if member.name.isEmpty {
                .down(.notStarted)
            } else if report == nil {
                .unknown
            } else {
                report?.memberID == member.id ? .up : .down(.unknown)
            }
        (isVoter, notes) = (member.isVoter, ["added by hand"])
        take(report)
    }

    /// The condition and the notes.
    var state: String { ([condition.description] + notes).joined(separator: ", ") }

    private mutating func take(_ report: MemberReport?) {
        guard condition == .up, let report, let status = report.status else { return }
        role =
            status.isLearner
            ? "learner" : status.leader == 0 ? "no leader" : status.leader == report.memberID ? "leader" : "follower"
        term = status.raftTerm
        appliedIndex = status.raftAppliedIndex
        revision = report.revision
        storeBytes = status.dbSize
        storeBytesMax = status.dbSizeQuota <= 0 ? nil : status.dbSizeQuota
        problems = status.errors
    }
}
