internal import EtcdAPI
internal import GRPC
internal import LinuxSystem

/// `cluster add` and `cluster remove`. They change the cluster through its API, and ask the supervisor to start or stop the process.
/// After an interruption the same command completes the change.
public enum MembershipCommand {
    /// Longer than an election.
    private static let changeTimeout = Duration.seconds(5)
    private static let catchUpTimeout = Duration.seconds(300)

    /// - Parameter progress: receives a line for each step.
    public static func add(data: String, _ credentials: Credentials?, progress: (String) -> Void) throws(CommandError)
        -> String
    {
        let cluster = try RunningCluster(in: data)
        let (layout, (view, membership)) = (cluster.state.layout, try cluster.look(credentials))
        let unfinished = layout.members.first { membership?.member($0)?.isLearner == true }
        let others = membership?.others(than: layout).filter { !$0.name.isEmpty } ?? []
        guard let member = unfinished ?? layout.nextMember(except: others.map(\.name), isFree: { isFree($0, others) })
        else {
            let hasName = layout.nextNumber(except: others.map(\.name)) != nil
            throw CommandError(
                hasName
                    ? "no ports are free for another member"
                    : "all names from m1 to m\(ClusterLayout.membersMax) are taken; remove a member first")
        }
        let calls = calls(about: member.proxyURL, view, layout, credentials)
        if unfinished == nil {
            if let absent = membership?.others(than: layout).first(where: { $0.name.isEmpty && !$0.isLearner }) {
                let command = ClusterCommand.commandLine("remove \(absent.shownName)", data: data)
                throw CommandError(
                    "member \(absent.shownName) was added but never started. Start it, or run: \(command)")
            }
            let members = try reach(.added(asLearner: true), calls, view, "\(member.name) was not started")
            // A joining member compares only the URLs of the others, and some may have no name yet.
            let list = members.flatMap { one in
                one.peerURLs.map { "\($0 == member.proxyURL ? member.name : String(one.id, radix: 16))=\($0)" }
            }
            progress(try cluster.ask(.join(member, initialCluster: list.joined(separator: ","))))
        }
        try promote(member, calls, credentials, data: data, progress)
        let endpoints = try RunningCluster(in: data).state.layout.clientEndpoints
        return "\(member.name) is a voter; the endpoints are now \(endpoints)"
    }

    public static func remove(
        _ selector: MemberSelector, data: String, _ credentials: Credentials?, progress: (String) -> Void
    )
        throws(CommandError) -> String
    {
        let cluster = try RunningCluster(in: data)
        let (layout, (view, membership)) = (cluster.state.layout, try cluster.look(credentials))
        // If an earlier `remove leader` was interrupted, another member is the leader by now.
        if selector == .leader, let removed = view.rows.first(where: { $0.spec != nil && !$0.isListed }) {
            let command = ClusterCommand.commandLine("remove \(removed.name)", data: data)
            throw CommandError("the removal of \(removed.name) is not complete; first run: \(command)")
        }
        let name = selector == .leader ? view.leadership?.name : selector.description
        if let other = membership?.others(than: layout).first(where: { $0.shownName == name }),
            let url = other.peerURLs.first
        {
            let calls = calls(about: url, view, layout, credentials)
            try reach(.removed, calls, view, "\(other.shownName) is still a member")
            return "removed \(other.shownName); it was added by hand, so its data is not deleted"
        }
        let member = try selector.resolve(in: layout, leadership: view.leadership)
        guard layout.memberCount > 1 else {
            throw CommandError("\(member.name) is the last member that this program runs. Nothing was changed")
        }
        let calls = calls(about: member.proxyURL, view, layout, credentials)
        progress("removing \(member.name)")
        try reach(.removed, calls, view, "The data of \(member.name) is kept")
        return try cluster.ask(.drop(.named(member.name)))
    }

    private static func isFree(_ port: UInt16, _ others: [Member]) -> Bool {
        !others.contains { ($0.peerURLs + $0.clientURLs).contains { $0.hasSuffix(":\(port)") } }
            && (try? Socket.listen(on: .loopback(port: port))) != nil
    }

    /// Uses the other members that are up, or all if there are none.
    private static func calls(
        about peerURL: String, _ view: ClusterView, _ layout: ClusterLayout,
        _ credentials: Credentials?
    ) -> MembershipCalls {
        let up = view.rows.filter { $0.condition == .up && $0.spec?.proxyURL != peerURL }
            .compactMap { SocketAddress($0.client) }
        return MembershipCalls(
            others: up.isEmpty ? layout.members.map(\.clientAddress) : up, peerURL: peerURL, credentials: credentials)
    }

    @discardableResult
    private static func reach(
        _ goal: MembershipCalls.Goal, _ calls: MembershipCalls, _ view: ClusterView, _ consequence: String
    ) throws(CommandError) -> [Member] {
        do throws(CallError) {
            return try calls.reach(goal, within: changeTimeout)
        } catch {
            let remedy =
                error.needsLogin
                ? "Set HOLDFAST_USER and HOLDFAST_PASSWORD to a user with the role root"
                : "Run the command again when the members are up and reach each other (\(view.summary))"
            throw CommandError("\(error.status?.message ?? error.description)\n\(consequence). \(remedy)")
        }
    }

    private static func promote(
        _ member: MemberSpec, _ calls: MembershipCalls, _ credentials: Credentials?, data: String,
        _ progress: (String) -> Void
    ) throws(CommandError) {
        let deadline = Deadline(after: catchUpTimeout)
        while true {
            do throws(CallError) {
                try calls.reach(.promoted, within: changeTimeout)
                return
            } catch {
                let cluster = try RunningCluster(in: data)
                let rows = try cluster.look(credentials).view.rows
                guard let row = rows.first(where: { $0.spec == member }), !row.condition.isDown, !error.needsLogin,
                    !deadline.hasPassed
                else {
                    throw CommandError(
                        "\(member.name) is still a learner: \(error.status?.message ?? error.description). Its log is"
                            + " \(cluster.directory.logPath(of: member)). To continue: \(ClusterCommand.commandLine("add", data: data))"
                    )
                }
                let behind = (rows.compactMap(\.appliedIndex).max() ?? 0) - (row.appliedIndex ?? 0)
                progress("\(member.name) is \(row.state), and \(behind) log entries behind")
            }
        }
    }
}
