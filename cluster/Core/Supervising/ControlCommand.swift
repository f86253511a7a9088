internal import LinuxSystem

/// The commands that control a running cluster from another terminal. Each returns the text to print.
public enum ControlCommand {
    /// Longer than the time that the supervisor gives its members to stop.
    private static let stopTimeout = Duration.seconds(30)

    /// `cluster status`: shows the leader, the data directory, and the table of members.
    public static func status(data: String, _ credentials: Credentials? = nil) throws(CommandError) -> String {
        let cluster = try RunningCluster(in: data)
        let view = try cluster.look(credentials).view
        let head = "\(view.leader); data in \(cluster.directory.path); supervisor is process \(cluster.supervisor.pid)"
        return ([head] + view.health + StatusTable.lines(view.rows)).joined(separator: "\n")
    }

    /// `cluster kill`, `pause`, `resume`, `start`: sends the request to the supervisor.
    public static func change(_ change: MemberChange, _ member: MemberSelector, data: String) throws(CommandError)
        -> String
    {
        try RunningCluster(in: data).ask(.change(change, member))
    }

    /// `cluster isolate`, `partition`, `slow`, `heal`.
    public static func change(_ change: NetworkChange, data: String) throws(CommandError) -> String {
        try RunningCluster(in: data).ask(.network(change))
    }

    /// The members of a running cluster.
    public static func layout(data: String) throws(CommandError) -> ClusterLayout {
        try RunningCluster(in: data).state.layout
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
}
