/// A snapshot of the cluster's status.
public struct ClusterView: Hashable, Sendable {
    public let rows: [MemberRow]
    public let leadership: KnownLeader?

    /// Ignores a reported leader that is down or paused: other members may report it for up to an election timeout.
    ///
    /// - Parameter names: member names by ID, as known from earlier reports.
    public init(rows: [MemberRow], reports: [MemberReport], names: [UInt64: String] = [:]) {
        self.rows = rows
        let named = KnownLeader(in: reports, names: names)
        let leads = rows.first { $0.name == named?.name }.map { !$0.condition.isDown && $0.condition != .paused }
        leadership = leads == false ? nil : named
    }

    /// One line with the leader and the condition of each member. It changes only when there is news for the user.
    public var summary: String {
        let members = rows.map { "\($0.name) \($0.condition)" }.joined(separator: ", ")
        return "\(leader); \(members)"
    }

    /// For example `leader m2, term 3`.
    public var leader: String {
        guard let leadership else { return "no leader" }
        return "leader \(leadership.name ?? "unknown"), term \(leadership.term)"
    }

    /// The health of the cluster: first whether it works and how many more failures it tolerates, then the problems that members report.
    public var health: [String] {
        let (up, needed) = (rows.count { $0.condition == .up }, rows.count / 2 + 1)
        let spare = up - needed
        let meaning =
            if spare < 0 {
                "reads and writes fail until \(needed) are up"
            } else if leadership == nil {
                "writes fail until a leader is elected"
            } else {
                spare == 0
                    ? "the cluster stops if another member fails"
                    : "the cluster tolerates the failure of \(spare) member\(spare == 1 ? "" : "s")"
            }
        return ["\(up) of \(rows.count) members up; \(meaning)"]
            + rows.flatMap { row in row.problems.map { "\(row.name) reports: \($0)" } }
    }
}
