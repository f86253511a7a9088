internal import LinuxSystem

/// `cluster up`: checks that the cluster can run here, and runs it.
public enum UpCommand {
    /// The time limit for the members of a killed supervisor to end.
    private static let leftoverTimeout = Duration.seconds(5)

    /// Runs the cluster until a stop is requested; returns the exit code. Call it on the first thread, before any other thread is started.
    public static func run(_ options: UpOptions, environment: [String: String]) throws(CommandError) -> Int32 {
        Signal.ignoreBrokenPipe()
        let screen = Screen()
        let directory = try ClusterDirectory.create(options.data)
        try directory.checkOwnership()
        let lock = try directory.lock()
        try endLeftovers(in: directory, options)
        let stored = options.isFresh ? nil : try directory.readState()?.layout
        let layout = try options.layout(stored: stored)
        // Without --peer-port the peer ports of a new cluster are derived from --client-port. Afterwards they are fixed by the members' data.
        let peerFlag = stored != nil ? nil : options.peerPortBase == nil ? "--client-port" : "--peer-port"
        try checkPorts(of: layout, peerFlag: peerFlag)
        if options.isFresh { try directory.removeData() }

        let state = ClusterState(layout: layout, supervisor: ProcessIdentity(of: ThisProcess.id))
        screen.emit("Starting \(layout.members.map(\.name).joined(separator: ", ")) in \(directory.path) …")
        let path = directory.path
        let supervisor: Supervisor
        do throws(SystemError) {
            let signals = try SignalDescriptor([.interrupt, .terminate, .hangup])
            supervisor = try Supervisor(
                directory, lock: lock, state: state, signals: signals, screen: screen,
                credentials: Credentials(environment)
            ) {
                member, layout in
                let flags = layout.flags(for: member, dataDirectory: "\(path)/\(member.name)", timing: options.timing)
                return ChildProgram.Launch(
                    ChildEntry.serve, [MemberLinks.argument(for: member, in: path)] + flags, environment: environment,
                    logPath: "\(path)/\(member.logName)")
            }
        } catch {
            throw CommandError("\(error)")
        }
        return try supervisor.run()
    }

    /// Kills the remaining members of an earlier supervisor and waits for their end. They end with their supervisor, but not at the same instant,
    /// and new members need their ports and the locks on their data.
    private static func endLeftovers(in directory: borrowing ClusterDirectory, _ options: UpOptions)
        throws(CommandError)
    {
        let stored: ClusterState?
        do throws(CommandError) {
            stored = try directory.readState()
        } catch {
            guard options.isFresh else {
                throw CommandError("\(error); use --fresh to delete the cluster with its data")
            }
            return
        }
        let left = stored?.processes.compactMap { $0 } ?? []
        for mark in left where mark.isAlive { mark.kill() }
        let deadline = Deadline(after: leftoverTimeout)
        while let mark = left.first(where: \.isAlive) {
            guard !deadline.hasPassed else {
                throw CommandError(
                    "process \(mark.pid), a member of the previous cluster in this directory, does not end: stop it first"
                )
            }
            Deadline.sleep(milliseconds: 10)
        }
    }

    /// Reports ports that are in use before the members are started, because a member would just exit.
    ///
    /// - Parameter peerFlag: the flag that changes the peer ports; nil if they cannot change.
    static func checkPorts(of layout: ClusterLayout, peerFlag: String?) throws(CommandError) {
        for member in layout.members {
            try checkPort(member.clientAddress, "\(member.name)'s port for clients", flag: "--client-port")
            try checkPort(member.peerAddress, "\(member.name)'s port for peers", flag: peerFlag)
        }
    }

    private static func checkPort(_ address: SocketAddress, _ what: String, flag: String?) throws(CommandError) {
        do throws(SystemError) {
            _ = try Socket.listen(on: address)
        } catch {
            guard error.errno == .addressInUse else { throw CommandError("\(what): \(error)") }
            let choice =
                flag.map { "or choose other ports with \($0), for example \($0) 4000 for 4001, 4002 and so on" }
                ?? "because the port of a member with data cannot change"
            throw CommandError("port \(address.port), \(what), is in use: stop the program that uses it, \(choice)")
        }
    }
}
