internal import LinuxSystem

/// A cluster whose supervisor runs in another process.
struct RunningCluster: ~Copyable {
    /// Ample, because a supervisor polls several times per second.
    private static let replyTimeout = Duration.seconds(10)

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

    /// The reports of all members, in member order. The members are queried in parallel.
    borrowing func probeMembers(timeout: Duration) throws(CommandError) -> [MemberReport] {
        let members = state.layout.members
        return try CommandError.translating { () throws(SystemError) in
            var queries: [MemberRequest] = []
            for member in members { queries.append(try MemberRequest(member, timeout: timeout)) }
            return queries.map { $0.wait() }
        }
    }
}
