internal import ChildPrograms
internal import ClientCommands
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem
internal import ResponseChecks
internal import Workloads

/// One run of a command: its flags, its signals, and its programs.
final class ProgramCommand: ProgramLauncher {
    static let minimumTime = Duration.seconds(4)
    static let lockDelay = Duration.seconds(6)
    static let failure: Int32 = 3
    static let serviceKey = "services/\(ProgramWorkload.name)/host:1"

    struct Record {
        var programs: [SimulatedProgram] = []
        var errors = ""
        /// The error with which the command has ended, and the cluster's error that caused it.
        var error: (any Error)?
        var cause: HoldfastError?
        /// Whether a request has failed at a limit, which other workloads reach without a fault.
        var hasMetShortage = false
        var checks: [(at: Duration, passes: Bool)] = []
        var stoppedAt: Duration?
        /// When a signal that is sent to all processes of the command reaches the last of them.
        var broadcastAt: Duration?
        var unhealthySince: Duration?
        /// Whether the command has ended without any fault.
        var wasUndisturbed = false
        /// Whether an operator has tried to delete its entry.
        var wasRemoved = false
        /// The programs whose successors have started before they ended.
        var overlaps: [String] = []
    }

    let job: ProgramWorkload.Job
    /// Identifies the command's entry in the store.
    let label: String
    let worker: Worker
    let began: Duration
    /// The end of a lock delay, before which the command's program must not start.
    let delayEnd: Duration?
    let flags: [String]
    let window: Window
    let record = Guarded(Record())
    private let pauses: Int
    private unowned let workload: ProgramWorkload

    init(_ job: ProgramWorkload.Job, label: String, delayEnd: Duration?, _ worker: Worker, _ workload: ProgramWorkload)
    {
        self.delayEnd = delayEnd
        (self.job, self.label, self.worker, self.workload) = (job, label, worker, workload)
        (began, pauses) = (worker.host.now, worker.host.pausesOfCaller)
        window = worker.beginWindow()
        let chosen = Self.choices(for: job).filter { _ in worker.happens(oneIn: 3) }
        flags = chosen.flatMap { worker.pick($0) } + ["--ttl=\(worker.pick([3, 5]))"]
    }

    /// Lists of alternative flags. A command has at most one element of each list.
    private static func choices(for job: ProgramWorkload.Job) -> [[[String]]] {
        let health = [[], ["--health-failures=2"], ["--health-start=1s"]].map {
            ["--health=check", "--health-interval=500ms"] + $0
        }
        let (delay, finish) = ([["--lock-delay=\(lockDelay.components.seconds)s"]], [["--finish=0s"], ["--finish=1s"]])
        let own: [[[String]]] =
            switch job {
            case .lock: [health, delay, [["--min-hold=\(minimumTime.components.seconds)s"]]]
            case .elect: [health, delay]
            case .service: [health, [["--keep-running"]]]
            case .partition: [[["--rejoin=0s"]]]
            case .feed, .queue: [finish]
            case .consume: [finish, [["--batch=4"]]]
            }
        return own + [[["--grace=2s"]], [["--keep-daemons"]]]
    }

    /// For ``CommandCoverage``: each command with all flags that it may draw.
    static var lines: [[String]] {
        ProgramWorkload.Job.allCases.map {
            words(of: $0, label: "", member: "") + choices(for: $0).joined().joined() + ["--ttl"]
        }
    }

    func has(_ flag: String) -> Bool { flags.contains { $0.hasPrefix("--\(flag)") } }

    /// Call this only in the command's process.
    var wasPausedOrKilled: Bool { worker.host.pausesOfCaller != pauses || worker.host.isCallerDead }

    /// Whether no fault has hit the command so far. Call this only in the command's process.
    var isUndisturbed: Bool {
        let host = worker.host
        return !wasPausedOrKilled && !host.hasTinyStore && host.calmSince.map { $0 + .seconds(3) < began } == true
    }

    private static func words(of job: ProgramWorkload.Job, label: String, member: String) -> [String] {
        let name = ProgramWorkload.name
        return switch job {
        case .lock: ["lock", name, "--label", label]
        case .elect: ["elect", name, label]
        case .service: ["service", "register", name, "host:1", "--metadata", label]
        case .partition: ["partition", "join", name, member, "--metadata", label]
        case .feed: ["feed", "follow", name, "\(name)-source"]
        case .queue: ["queue", "work", "\(name)-queue", "--attempts=1000"]
        case .consume: ["topic", "consume", name, "\(name)-consumer"]
        }
    }

    private var arguments: [String] {
        Self.words(of: job, label: label, member: worker.name) + (job == .consume ? workload.consumed.flags : [])
            + flags + ["--", "program"]
    }

    /// Returns the exit code.
    func run() async -> Int32 {
        let console = Console(
            write: { [record] bytes, _ in
                record.change { $0.errors += String(decoding: bytes, as: UTF8.self) }
                return true
            }, readInput: { [] }, isTerminal: { _ in false }, readSecret: { _ in nil })
        var environment = worker.commandEnvironment
        if job == .partition, environment["HOLDFAST_USER"] != nil {
            environment["HOLDFAST_USER"] = "\(ProgramWorkload.name):\(ProgramWorkload.name)"
        }
        var program = ClientProgram(console: console, environment: environment)
        program.launcher = self
        program.observer = { [record] event in
            record.change { record in
                switch event {
                case .ended(let error, let cause): (record.error, record.cause) = (error, cause)
                case .requestFailed(let error):
                    let isShortage =
                        [.resourceExhausted, .requestForgotten].contains(error.code) || error.errorClass.action == .wait
                    record.hasMetShortage = record.hasMetShortage || isShortage
                }
            }
        }
        CommandCoverage.record(arguments, worker.host)
        let signals = SignalHandler()
        async let _ = send(to: signals)
        return await program.run(arguments, signals)
    }

    private func send(to signals: SignalHandler) async throws {
        // Some stops come while the command connects, or joins the queue.
        try await worker.client.clock.sleep(for: .microseconds(100))
        try await worker.pause(upTo: worker.pick([.milliseconds(20), .seconds(4), .seconds(4), .seconds(12)]))
        if worker.happens(oneIn: 3) != has("health") {
            _ = signals.report(worker.pick([.user1, .user2]))
            record.change { [now = worker.host.now] in $0.unhealthySince = now }
            if has("health") { try await worker.client.clock.sleep(for: .seconds(3)) }
            try await worker.pause(upTo: .seconds(4))
            workload.checkHealth(of: self)
        }
        let signalsPrograms = job.isWorker && worker.happens(oneIn: 2)
        if signalsPrograms, worker.happens(oneIn: 2) { try await beginBroadcast() }
        record.change { [now = worker.host.now] in $0.stoppedAt = now }
        for _ in 0...worker.draw(below: 2) { _ = signals.report(.terminate) }
        if signalsPrograms { for program in record.value.programs { program.terminate() } }
        if worker.happens(oneIn: 2) { try await workload.removeEntry(of: self) }
    }

    /// Signals the command and its programs, as systemd does with a unit. The programs may get the signal first, but
    /// only by less than the time that the command waits for it.
    private func beginBroadcast() async throws {
        let (now, running) = (worker.host.now, record.value.programs.filter(\.isRunning))
        let lead = worker.happens(oneIn: 2) ? running.map { (now - $0.began) / 8 }.min() ?? .zero : .zero
        record.change { $0.broadcastAt = now + min(lead, .milliseconds(100)) }
        guard lead > .zero else { return }
        for program in running {
            program.record.change { $0.wasSignalledFirst = true }
            program.terminate()
        }
        try await worker.client.clock.sleep(for: min(lead, .milliseconds(100)))
    }

    var broadcast: Broadcast {
        record.value.broadcastAt.map { $0 <= worker.host.now } == true ? .seen(.terminate) : .absent
    }

    /// Whether the program's work must count as done: it has finished, and the command can tell that no stop signal has
    /// reached it or its child.
    func mustCount(_ program: SimulatedProgram) -> Bool {
        let (own, run) = (record.value, program.record.value)
        guard let end = run.doneAt, own.broadcastAt == nil, !run.signals.contains(.terminate) else { return false }
        guard !run.hasSignalledChild else { return false }
        // The command waits a moment after each program.
        return !program.handles(.terminate)
            || own.stoppedAt.map { max($0 - end, end - $0) > LifeCycle.reactionTime * 2 } ?? true
    }

    /// Whether `feed follow` has ended because it had to stop the child of its last program.
    var hasFailedForChild: Bool {
        let own = record.value
        return job == .feed && own.programs.last?.hasLostDaemon == true
            && own.error.map { "\($0)".contains("left processes running") } == true
    }

    func start(_ start: ProgramStart) -> any SupervisedProcess {
        guard start.command == ["program"] else {
            let passes = record.value.unhealthySince == nil
            record.change { [now = worker.host.now] in $0.checks.append((now, passes)) }
            return SimulatedProgram(start, for: .milliseconds(5), code: passes ? 0 : 1, childTime: .zero, worker)
        }
        let longest: Duration =
            job == .consume ? .milliseconds(600) : job == .feed || job == .queue ? .seconds(3) : .seconds(15)
        let time = longest * worker.draw(below: 1_000) / 1_000
        let fails = job == .consume ? worker.happens(oneIn: 5) : start.variables["HOLDFAST_PARTITION"] == "0"
        let code = fails || (job.runsOnce && worker.happens(oneIn: 4)) ? Self.failure : 0
        let childTime = Duration.seconds(worker.pick([0, 0, 0, 0, 5, 1_000]))
        let program = SimulatedProgram(
            start, for: fails ? .zero : time, code: code, childTime: childTime, worker
        ) { [weak self] in
            if let self { workload.checkWithdrawal(of: self) }
        }
        record.change { $0.programs.append(program) }
        workload.begin(program, of: self)
        workload.checkToken(of: program, input: start.input ?? [], self)
        if job.isWorker { workload.committed.add(program, input: start.input ?? []) }
        // A restored cluster lacks later messages, and serves before the workloads are told of it.
        if job == .consume, !workload.hasRecovered.value, !workload.host.isRecovering {
            workload.consumed.check(start.input ?? [], of: program)
        }
        return program
    }

    func suspendThisProcess() {}
}
