internal import LinuxSystem

/// Starts the members of a cluster, monitors them, executes requests from other terminals, and stops the members.
///
///     starting ─► ready ─► (members come and go) ─► stopping ─► end
///         └── no member is left ──────────────────────┘
///
/// Everything runs on the program's first thread, because the kernel kills the members when the thread that started them ends.
final class Supervisor {
    /// The interval at which members and requests are checked.
    static let lookMilliseconds: Int32 = 100
    /// If the cluster is not ready after this time, the supervisor prints where the members' logs are.
    static let timeLimit = Duration.seconds(15)

    /// The interval at which the terminal's table is redrawn if only numbers have changed.
    static let refreshNanoseconds: UInt64 = 500_000_000

    /// Part of the last log line of a member that has left the cluster.
    private static let removalText = "was removed from the cluster"

    private let directory: ClusterDirectory
    private let lock: DirectoryLock
    private let control: ControlFolder
    private let signals: SignalDescriptor
    private let poll: EventPoll
    private let screen: Screen
    private let launch: (MemberSpec, ClusterLayout) -> ChildProgram.Launch
    private let credentials: Credentials?
    private var members: [SupervisedMember]
    private let others = OtherMembers()
    /// The member list that the cluster last reported.
    private var membership: Membership?
    private var state: ClusterState
    private var isReady = false
    private var isStartOverdue = false
    private var mustStop = false
    /// Member names by ID, as far as the members have reported them.
    private var names: [UInt64: String] = [:]
    private var lastSummary = ""
    private var lastRefresh: UInt64 = 0
    private let startedAt = Clocks.monotonic()

    /// - Parameters:
    ///   - lock: the lock of the directory, released when the supervisor is deallocated.
    ///   - signals: must be created before any other thread is started.
    ///   - launch: returns how to start a member.
    init(
        _ directory: consuming ClusterDirectory, lock: consuming DirectoryLock, state: ClusterState,
        signals: consuming SignalDescriptor, screen: Screen, credentials: Credentials? = nil,
        launch: @escaping (MemberSpec, ClusterLayout) -> ChildProgram.Launch
    ) throws(SystemError) {
        control = try ControlFolder(in: directory)
        try control.clear()
        poll = try EventPoll(eventsMax: 1)
        self.signals = signals
        self.lock = lock
        self.screen = screen
        self.state = state
        var members: [SupervisedMember] = []
        for spec in state.layout.members {
            members.append(try SupervisedMember(spec, launch: launch(spec, state.layout), credentials))
        }
        (self.launch, self.credentials) = (launch, credentials)
        self.members = members
        self.directory = directory
    }

    /// Runs the cluster until a stop is requested, or until all members have ended before the cluster was ready. Returns the exit code.
    func run() throws(CommandError) -> Int32 {
        try directory.write(state)
        var code: Int32 = 0
        do throws(SystemError) {
            try signals.withRaw { (raw) throws(SystemError) in try poll.add(raw, .readable, data: 0) }
            for member in members { try member.start() }
            recordProcesses()
            while !mustStop {
                _ = try poll.wait(milliseconds: Self.lookMilliseconds)
                while try signals.next() != nil { mustStop = true }
                try reportEnds()
                try serveRequests()
                show()
                if !isReady, members.allSatisfy({ $0.process == nil }) {
                    screen.note("all members ended before the cluster was ready")
                    code = CommandError.rejectedCode
                    mustStop = true
                }
            }
        } catch {
            screen.note("\(error)")
            code = CommandError.rejectedCode
        }
        if !stopAll() { code = CommandError.rejectedCode }
        do throws(CommandError) {
            try directory.write(ClusterState(layout: state.layout))
        } catch {
            screen.note("\(error)")
        }
        return code
    }

    // MARK: Monitoring

    private func look() -> ClusterView {
        let looks = members.map { $0.look() } + others.look()
        let reports = looks.compactMap(\.report)
        for report in reports { names[report.memberID] = report.name }
        membership = Membership(reports) ?? membership
        others.update(membership?.others(than: state.layout) ?? [], credentials)
        var rows = looks.map(\.row)
        for (position, member) in members.enumerated() {
            rows[position].diskBytes = directory.dataBytes(of: member.spec)
        }
        return ClusterView(rows: rows, reports: reports, names: names, membership, state)
    }

    private func show() {
        let view = look()
        if !isReady {
            let reports = members.compactMap { $0.look().report }
            let removed = view.rows.count { $0.condition == .down(.removed) }
            if reports.count == members.count - removed, KnownLeader.isAgreed(reports) || view.needsLogin {
                isReady = true
                screen.emit(
                    ReadyText.text(
                        state.layout, view, dataPath: directory.path, shownPath: directory.shownPath,
                        seconds: Screen.seconds(Clocks.monotonic() - startedAt)))
                lastSummary = view.summary
            } else if !isStartOverdue, Clocks.monotonic() - startedAt > Self.timeLimit.nanoseconds {
                isStartOverdue = true
                screen.note("the cluster is not ready yet; the members' logs are \(directory.path)/m*.log")
            }
        }
        let summary = view.summary
        let hasChanged = summary != lastSummary
        if hasChanged {
            lastSummary = summary
            screen.note(summary)
        }
        let now = Clocks.monotonic()
        if hasChanged || now - lastRefresh >= Self.refreshNanoseconds {
            lastRefresh = now
            screen.show(StatusTable.lines(view.rows, columnsMax: screen.columns))
        }
    }

    /// Reports members that have ended unexpectedly, with their last log lines.
    private func reportEnds() throws(SystemError) {
        var anyEnded = false
        for member in members {
            guard let (process, ending) = try member.noticeEnd() else { continue }
            anyEnded = true
            if process.lastLogLines().contains(where: { $0.contains(Self.removalText) }) {
                screen.note("\(member.spec.name) has exited, because it was removed from the cluster")
                continue
            }
            screen.note("\(member.spec.name) \(EndingText.text(ending)); last lines of \(process.logPath):")
            for line in process.lastLogLines() { screen.emit("    \(line)") }
            screen.note(
                "\(member.spec.name) is not restarted automatically; run: \(command("start \(member.spec.name)"))")
        }
        if anyEnded { recordProcesses() }
    }

    private func command(_ command: String) -> String {
        ClusterCommand.commandLine(command, data: directory.shownPath)
    }

    // MARK: Requests

    private func serveRequests() throws(SystemError) {
        for (number, request) in try control.takeRequests() {
            try control.reply(to: number, carryOut(request))
        }
    }

    private func carryOut(_ request: ControlRequest?) -> ControlReply {
        do throws(CommandError) {
            switch request {
            case nil: throw CommandError("invalid request")
            case .stop:
                mustStop = true
                return ControlReply(isDone: true, text: "stopping")
            case .change(let change, let selector):
                defer { recordProcesses() }
                return ControlReply(isDone: true, text: try carryOut(change, try member(selector)))
            case .network(let change): return ControlReply(isDone: true, text: try carryOut(change))
            case .join(let spec, let list): return ControlReply(isDone: true, text: try join(spec, list))
            case .drop(let selector): return ControlReply(isDone: true, text: try drop(try member(selector)))
            }
        } catch {
            return ControlReply(isDone: false, text: error.description)
        }
    }

    private func member(_ selector: MemberSelector) throws(CommandError) -> SupervisedMember {
        let spec = try selector.resolve(in: state.layout, leadership: look().leadership)
        return members[state.layout.members.firstIndex(of: spec) ?? 0]
    }

    private func carryOut(_ change: NetworkChange) throws(CommandError) -> String {
        var changed = state
        try changed.faults.apply(change, to: state.layout) { (selector) throws(CommandError) in
            try member(selector).spec.number
        }
        guard isSplit(changed) || changed.faults.groups.isEmpty else {
            throw CommandError("all members would be on one side. Nothing was changed")
        }
        try publish(changed)
        let faults = state.faults.descriptions(in: state.layout, others: others.look().map(\.row.name))
        return faults.isEmpty
            ? "the network has no faults" : "\(faults.joined(separator: "; ")); to end it: \(command("heal"))"
    }

    private func isSplit(_ state: ClusterState) -> Bool {
        let members = state.layout.members.map(\.number) + others.look().map { _ in Int?.none }
        return Set(members.map(state.faults.side)).count > 1
    }

    /// Members read their links from the state file. See ``MemberLinks``.
    private func publish(_ changed: ClusterState) throws(CommandError) {
        try directory.write(changed)
        state = changed
        for member in members { try? member.process?.send(.urgent) }
    }

    private func join(_ spec: MemberSpec, _ initialCluster: String) throws(CommandError) -> String {
        var changed = state
        changed.layout = try Self.layout(of: state.layout.members + [spec])
        var start = launch(spec, changed.layout)
        start.arguments.append("--initial-cluster=\(initialCluster)")
        // Data under this name is that of a member that was removed.
        try CommandError.translating { () throws(SystemError) in try directory.removeData(of: spec) }
        try publish(changed)
        defer { recordProcesses() }
        try CommandError.translating { () throws(SystemError) in
            let member = try SupervisedMember(spec, launch: start, credentials)
            members = (members + [member]).sorted { $0.spec.number < $1.spec.number }
            try member.start()
        }
        return "started \(spec.name) as a learner: clients \(spec.clientAddress), peers \(spec.peerAddress)"
    }

    private func drop(_ member: SupervisedMember) throws(CommandError) -> String {
        var changed = state
        changed.layout = try Self.layout(of: state.layout.members.filter { $0 != member.spec })
        changed.setProcess(nil, of: member.spec)
        changed.faults.forget(member.spec.number)
        if !isSplit(changed) { changed.faults.removeCuts() }
        try CommandError.translating { () throws(SystemError) in try member.kill() }
        try publish(changed)
        members.removeAll { $0 === member }
        member.watcher.stop()
        member.watcher.join()
        try CommandError.translating { () throws(SystemError) in try directory.removeData(of: member.spec) }
        return "removed \(member.spec.name) and deleted its data; the endpoints are now \(state.layout.clientEndpoints)"
    }

    private static func layout(of members: [MemberSpec]) throws(CommandError) -> ClusterLayout {
        do throws(LayoutError) { return try ClusterLayout(changedTo: members) } catch { throw CommandError("\(error)") }
    }

    private func carryOut(_ change: MemberChange, _ member: SupervisedMember) throws(CommandError) -> String {
        let name = member.spec.name
        do {
            guard let process = member.process else {
                guard change == .start else {
                    throw CommandError("\(name) is down; to start it: \(command("start \(name)"))")
                }
                // Without a leader the list of members may be outdated.
                if look().leadership != nil, let membership, membership.member(member.spec) == nil {
                    throw CommandError(
                        "\(name) was removed from the cluster; to delete its data: \(command("remove \(name)"))")
                }
                try member.start()
                return "started \(name), process \(member.process?.pid ?? 0)"
            }
            switch (change, process.isPaused) {
            case (.kill, _):
                try member.kill()
                return "killed \(name); to start it again: \(command("start \(name)"))"
            case (.pause, false):
                try process.pause()
                return "paused \(name); to resume it: \(command("resume \(name)"))"
            case (.resume, true):
                try process.resume()
                return "resumed \(name)"
            case (.pause, true): throw CommandError("\(name) is already paused")
            case (.resume, false): throw CommandError("\(name) is not paused")
            case (.start, true): throw CommandError("\(name) is paused; to resume it: \(command("resume \(name)"))")
            case (.start, false): throw CommandError("\(name) is already running")
            }
        } catch let problem as CommandError {
            throw problem
        } catch {
            throw CommandError("\(error)")
        }
    }

    // MARK: State and shutdown

    /// Stores the current processes in the state file. An error is only reported, because running members matter more than this file.
    private func recordProcesses() {
        for member in members { state.setProcess(member.process?.mark, of: member.spec) }
        do throws(CommandError) { try directory.write(state) } catch { screen.note("\(error)") }
    }

    /// Stops all members. Returns false if one had to be killed or ended with an error.
    private func stopAll() -> Bool {
        screen.clear()
        for member in members { member.watcher.stop() }
        others.stop()
        let running = members.filter { $0.process != nil }
        if !running.isEmpty {
            screen.note("stopping \(running.map(\.spec.name).joined(separator: ", ")); press Ctrl-C again to kill them")
        }
        let ending = MemberStop(running.compactMap(\.process)).run(screen: screen) { (try? signals.next()) != nil }
        for member in members { member.watcher.join() }
        others.join()
        screen.note("stopped; the data is kept in \(directory.path)")
        return ending
    }
}
