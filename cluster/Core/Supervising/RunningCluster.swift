internal import EtcdAPI
internal import LinuxSystem

/// A cluster whose supervisor runs in another process.
struct RunningCluster: ~Copyable {
    /// Ample, because a supervisor polls several times per second.
    private static let replyTimeout = Duration.seconds(10)
    private static let statusTimeout = Duration.milliseconds(1500)

    let directory: ClusterDirectory
    let state: ClusterState
    let supervisor: ProcessIdentity

    /// Finds the cluster. If none is running, the error says how to start one.
    init(in data: String) throws(CommandError) {
        let start = ClusterCommand.commandLine("up", data: data)
        let nothing = CommandError(
            "no cluster is running in \(data); start one with \"\(start)\", or name the directory of a running one with --data"
        )
        guard let found = try Self.openIfPresent(data) else { throw nothing }
        guard let state = try found.readState(), let supervisor = state.supervisor, supervisor.isAlive else {
            throw nothing
        }
        self.directory = found
        self.state = state
        self.supervisor = supervisor
    }

    private static func openIfPresent(_ data: String) throws(CommandError) -> ClusterDirectory? {
        do throws(SystemError) {
            return ClusterDirectory(try Directory.open(data), shownPath: data)
        } catch {
            if error.errno == .noSuchFile { return nil }
            throw CommandError(error.description)
        }
    }

    /// Sends a request to the supervisor and returns the text of its reply.
    borrowing func ask(_ request: ControlRequest) throws(CommandError) -> String {
        guard let reply = try CommandError.translating({ () throws(SystemError) in try exchange(request) }) else {
            throw CommandError("no response from the supervisor of the cluster, process \(supervisor.pid)")
        }
        guard reply.isDone else { throw CommandError(reply.text) }
        return reply.text
    }

    /// Nil if there was no reply.
    private borrowing func exchange(_ request: ControlRequest) throws(SystemError) -> ControlReply? {
        let control = try ControlFolder(in: directory)
        let number = try control.submit(request)
        let deadline = Deadline(after: Self.replyTimeout)
        while true {
            if let reply = try control.takeReply(to: number) { return reply }
            guard supervisor.isAlive, !deadline.hasPassed else { break }
            Deadline.sleep(milliseconds: 20)
        }
        // Removes the request, so that it is not executed later, when the user no longer expects it.
        try control.withdraw(number)
        return try control.takeReply(to: number)
    }

    /// Asks all members for their status.
    borrowing func look(_ credentials: Credentials?) throws(CommandError) -> (
        view: ClusterView, membership: Membership?
    ) {
        let layout = state.layout
        var reports = try Self.probe(layout.members.map { ($0.name, $0.clientAddress) }, credentials)
        var rows: [MemberRow] = []
        for (member, report) in zip(layout.members, reports) {
            rows.append(Self.row(member, state.process(of: member), report))
            rows[rows.count - 1].diskBytes = directory.dataBytes(of: member)
        }
        let membership = Membership(reports)
        for other in membership?.others(than: layout) ?? [] {
            let report = try Self.probe(other.clientAddress.map { [(other.shownName, $0)] } ?? [], credentials).first
            rows.append(MemberRow(other, report: report))
            if let report, report.memberID == other.id { reports.append(report) }
        }
        return (ClusterView(rows: rows, reports: reports, membership, state), membership)
    }

    /// The members are queried in parallel.
    private static func probe(_ members: [(name: String, address: SocketAddress)], _ credentials: Credentials?)
        throws(CommandError)
        -> [MemberReport]
    {
        try CommandError.translating { () throws(SystemError) in
            var queries: [MemberRequest] = []
            for (name, address) in members {
                queries.append(try MemberRequest(name, at: address, credentials, timeout: statusTimeout))
            }
            return queries.map { $0.wait() }
        }
    }

    private static func row(_ member: MemberSpec, _ mark: ProcessIdentity?, _ report: MemberReport) -> MemberRow {
        guard let mark, let statistics = mark.statistics else {
            return MemberRow(member, condition: .down(.unknown), pid: nil, process: nil, report: nil)
        }
        let condition: MemberCondition =
            statistics.state == "T" ? .paused : report.hasResponded ? .up : .unresponsive
        return MemberRow(member, condition: condition, pid: mark.pid, process: statistics, report: report)
    }
}
