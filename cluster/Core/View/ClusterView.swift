internal import Arguments
internal import EtcdAPI

/// A snapshot of the cluster's status.
public struct ClusterView: Hashable, Sendable {
    public let rows: [MemberRow]
    public let leadership: KnownLeader?
    /// Whether members respond, but none reports its status without a login.
    let needsLogin: Bool
    /// One sentence for each injected fault of the network.
    private var networkFaults: [String] = []

    /// The note of a member that cannot reach a quorum.
    private static let cutOff = "cut off"

    /// Ignores a reported leader that is down, paused or cut off: other members may report it for up to an election timeout.
    ///
    /// - Parameter names: member names by ID, as known from earlier reports.
    public init(rows: [MemberRow], reports: [MemberReport], names: [UInt64: String] = [:]) {
        self.rows = rows
        needsLogin = reports.contains(where: \.needsLogin) && reports.allSatisfy { $0.status == nil }
        let named = KnownLeader(in: reports, names: names)
        let leads = rows.first { $0.name == named?.name }.map {
            !$0.condition.isDown && $0.condition != .paused && !$0.notes.contains(Self.cutOff)
        }
        leadership = leads == false ? nil : named
    }

    /// Corrects the rows by what the cluster itself knows about its members, and by the faults of the network.
    ///
    /// - Parameter rows: those of the layout's members, and of the members that were added by hand.
    init(
        rows: [MemberRow], reports: [MemberReport], names: [UInt64: String] = [:], _ membership: Membership?,
        _ state: ClusterState
    ) {
        var rows = rows
        for index in rows.indices {
            rows[index].side = state.faults.side(of: rows[index].spec?.number)
            guard let spec = rows[index].spec, let membership else { continue }
            let member = membership.member(spec)
            (rows[index].isListed, rows[index].isVoter) = (member != nil, member?.isVoter == true)
            if member == nil, rows[index].condition.isDown { rows[index].condition = .down(.removed) }
        }
        let voters = rows.filter(\.isVoter)
        for (index, row) in rows.enumerated() {
            let reached = voters.count { $0.side == row.side }
            if reached < voters.count, reached <= voters.count / 2 { rows[index].notes.append(Self.cutOff) }
            if let spec = row.spec, state.faults.delays[spec.number] != nil { rows[index].notes.append("slow") }
        }
        self.init(rows: rows, reports: reports, names: names)
        networkFaults = state.faults.descriptions(in: state.layout, others: rows.filter { $0.spec == nil }.map(\.name))
    }

    /// One line with the leader and the condition of each member. It changes only when there is news for the user.
    public var summary: String {
        let members = rows.map { "\($0.name) \($0.condition)" }.joined(separator: ", ")
        return ([leader, members] + networkFaults).joined(separator: "; ")
    }

    /// For example `leader m2, term 3`.
    public var leader: String {
        guard let leadership else { return needsLogin ? "leader unknown without a login" : "no leader" }
        return "leader \(leadership.name ?? "unknown"), term \(leadership.term)"
    }

    /// The health of the cluster: first whether it works and how many more failures it tolerates, then the problems that members report.
    public var health: [String] {
        let members = rows.filter { $0.condition != .down(.removed) }
        let (up, voters) = (members.count { $0.condition == .up }, members.filter(\.isVoter))
        let running = voters.filter { $0.condition == .up }
        let connected = Dictionary(grouping: running, by: \.side).values.map(\.count).max() ?? 0
        let needed = voters.count / 2 + 1
        let spare = connected - needed
        let meaning =
            if voters.contains(where: { $0.condition == .unknown }) {
                "the state of the others is unknown"
            } else if spare < 0 {
                "reads and writes fail until "
                    + (needed == 1
                        ? "\(voters.first?.name ?? "it") is up"
                        : "\(needed)\(voters.count < members.count ? " voters" : "") are up")
                    + (connected < running.count ? " and reach each other" : "")
            } else if needsLogin {
                "to see more, set or correct HOLDFAST_USER and HOLDFAST_PASSWORD; a login needs a leader"
            } else if leadership == nil {
                "writes fail until a leader is elected"
            } else {
                spare == 0
                    ? "the cluster stops if \(members.count == 1 ? "its only" : "another") member fails"
                    : "the cluster tolerates the failure of \(CountText.text(spare, "member"))"
            }
        return ["\(up) of \(members.count) members up; \(meaning)"] + networkFaults
            + rows.flatMap { row in row.problems.map { "\(row.name) reports: \($0)" } }
    }
}
