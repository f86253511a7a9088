internal import EtcdAPI

/// The cluster's leader according to the members' reports.
public struct KnownLeader: Hashable, Sendable {
    public var memberID: UInt64
    /// Nil when no responding member knows the leader's name.
    public var name: String?
    public var term: UInt64

    /// The leader that is reported with the highest term; nil if no member reports one.
    ///
    /// A member that was paused or is partitioned may still report the leader of an earlier term, possibly itself.
    ///
    /// - Parameter names: member names by ID, as known from earlier reports.
    public init?(in reports: [MemberReport], names: [UInt64: String] = [:]) {
        var found: (id: UInt64, term: UInt64)?
        for status in reports.compactMap(\.status) where status.leader != 0 {
            if let earlier = found, status.raftTerm <= earlier.term { continue }
            found = (status.leader, status.raftTerm)
        }
        guard let found else { return nil }
        memberID = found.id
        term = found.term
        name =
            reports.first { $0.memberID == found.id }?.name ?? names[found.id]
            ?? reports.lazy.compactMap { $0.members.first { $0.id == found.id }?.name }.first { !$0.isEmpty }
    }

    /// Whether all of these members respond, follow the same leader in the same term, and serve linearizable reads.
    static func isAgreed(_ reports: [MemberReport]) -> Bool {
        guard let leadership = KnownLeader(in: reports) else { return false }
        return reports.allSatisfy { report in
            report.status?.leader == leadership.memberID && report.status?.raftTerm == leadership.term
                && report.servesReads
        }
    }
}
