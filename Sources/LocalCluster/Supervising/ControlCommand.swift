internal import LinuxSystem

/// The commands that control a running cluster from another terminal. Each returns the text to print.
public enum ControlCommand {
    /// Longer than the time that the supervisor gives its members to stop.
    private static let stopTimeout = Duration.seconds(30)
    private static let statusTimeout = Duration.milliseconds(1500)

    /// `cluster status`: shows the leader, the data directory, and the table of members.
    public static func status(data: String) throws(CommandError) -> String {
        let cluster = try RunningCluster(in: data)
        let members = cluster.state.layout.members
        let reports = try cluster.probeMembers(timeout: statusTimeout)
        var rows = zip(members, reports).map { row($0, cluster.state.process(of: $0), $1) }
        for member in members { rows[member.number - 1].diskBytes = cluster.directory.dataBytes(of: member) }
        let view = ClusterView(rows: rows, reports: reports)
        let head = "\(view.leader); data in \(cluster.directory.path); supervisor is process \(cluster.supervisor.pid)"
        return ([head] + view.health + StatusTable.lines(rows)).joined(separator: "\n")
    }

    /// `cluster kill`, `pause`, `resume`, `start`: sends the request to the supervisor.
    public static func change(_ change: MemberChange, _ member: MemberSelector, data: String) throws(CommandError)
        -> String
    {
        try RunningCluster(in: data).ask(.change(change, member))
    }

    /// `cluster stop`: returns when the supervisor has ended.
    public static func stop(data: String) throws(CommandError) -> String {
        let cluster = try RunningCluster(in: data)
        _ = try cluster.ask(.stop)
        let deadline = Deadline(after: stopTimeout)
        while cluster.supervisor.isAlive {
            guard !deadline.hasPassed else {
                throw CommandError(
                    "the cluster has not stopped yet; its supervisor is process \(cluster.supervisor.pid)")
            }
            Deadline.sleep(milliseconds: 20)
        }
        return "stopped; the data is kept in \(cluster.directory.path)"
    }

    private static func row(_ member: MemberSpec, _ mark: ProcessIdentity?, _ report: MemberReport) -> MemberRow {
        guard let mark, let statistics = mark.statistics else {
            return MemberRow(member, condition: .down(.unknown), pid: nil, process: nil, report: nil)
        }
        let condition: MemberCondition =
            statistics.state == "T" ? .paused : report.status == nil ? .unresponsive : .up
        return MemberRow(member, condition: condition, pid: mark.pid, process: statistics, report: report)
    }
}
