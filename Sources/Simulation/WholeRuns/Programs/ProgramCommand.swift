internal import ChildPrograms
internal import ClientCommands
internal import Holdfast
internal import LinuxSystem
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
        var stoppedAt: Duration?
        /// When a signal for all its processes reaches the last of them.
        var broadcastAt: Duration?
        var unhealthySince: Duration?
        /// Whether it has ended without any fault.
        var wasUndisturbed = false
        /// Whether an operator has tried to delete its entry.
        var wasRemoved = false
        /// Those whose successors have started too early.
        var overlaps: [String] = []
    }

    let job: ProgramWorkload.Job
    /// Identifies its entry.
    let label: String
    let worker: Worker
    let began: Duration
    /// Its program must not begin before.
    let delayEnd: Duration?
    let flags: [String]
    let record = Guarded(Record())
    private let pauses: Int
    private unowned let workload: ProgramWorkload

    init(_ job: ProgramWorkload.Job, label: String, delayEnd: Duration?, _ worker: Worker, _ workload: ProgramWorkload)
    {
        self.delayEnd = delayEnd
        (self.job, self.label, self.worker, self.workload) = (job, label, worker, workload)
        (began, pauses) = (worker.host.now, worker.host.pausesOfCaller)
        let (health, delay) = ("--health=check", "--lock-delay=\(Self.lockDelay.components.seconds)s")
        let finish = worker.pick(["--finish=0s", "--finish=1s"])
        let choices: [String] =
            switch job {
            case .lock: [health, delay, "--min-hold=\(Self.minimumTime.components.seconds)s"]
            case .elect: [health, delay]
            case .service: [health, "--keep-running"]
            case .partition: ["--rejoin=0s"]
            case .feed, .queue: [finish]
            case .consume: [finish, "--batch=4"]
            }
        let chosen = (choices + ["--grace=2s"]).filter { _ in worker.happens(oneIn: 3) }
        flags = chosen + (chosen.contains(health) ? ["--health-interval=500ms"] : []) + ["--ttl=\(worker.pick([3, 5]))"]
    }

    func has(_ flag: String) -> Bool { flags.contains { $0.hasPrefix("--\(flag)") } }

    /// Only the process of the command can ask this.
    var wasPausedOrKilled: Bool { worker.host.pausesOfCaller != pauses || worker.host.isCallerDead }

    /// Whether no fault has touched it so far. Only the process of the command can ask this.
    var isUndisturbed: Bool {
        let host = worker.host
        return !wasPausedOrKilled && !host.hasTinyStore && host.calmSince.map { $0 + .seconds(3) < began } == true
    }

    private var arguments: [String] {
        let name = ProgramWorkload.name
        let words =
            switch job {
            case .lock: ["lock", name, "--label", label]
            case .elect: ["elect", name, label]
            case .service: ["service", "register", name, "host:1", "--metadata", label]
            case .partition: ["partition", "join", name, worker.name, "--metadata", label]
            case .feed: ["feed", "follow", name, "\(name)-source"]
            case .queue: ["queue", "work", "\(name)-queue", "--attempts=1000"]
            case .consume: ["topic", "consume", name, "\(name)-consumer"] + workload.consumed.flags
            }
        return words + flags + ["--", "program"]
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
        let signals = SignalHandler()
        async let _ = send(to: signals)
        return await program.run(arguments, signals)
    }

    private func send(to signals: SignalHandler) async throws {
        // Some stops come while it connects, or takes its place in the queue.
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

    /// As systemd does with all processes of a unit. The programs may be first, by less than the command waits for that.
    private func beginBroadcast() async throws {
        let (now, running) = (worker.host.now, record.value.programs.filter(\.isRunning))
        let lead = worker.happens(oneIn: 2) ? running.map { (now - $0.began) / 8 }.min() ?? .zero : .zero
        record.change { $0.broadcastAt = now + min(lead, .milliseconds(100)) }
        guard lead > .zero else { return }
        for program in running { program.terminate() }
        try await worker.client.clock.sleep(for: min(lead, .milliseconds(100)))
    }

    var broadcast: Broadcast {
        record.value.broadcastAt.map { $0 <= worker.host.now } == true ? .seen(.terminate) : .absent
    }

    /// Whether the program is done, and the command can tell that no stop signal has reached it.
    func mustCount(_ program: SimulatedProgram) -> Bool {
        let (own, run) = (record.value, program.record.value)
        guard let end = run.doneAt, own.broadcastAt == nil, !run.signals.contains(.terminate) else { return false }
        // The command waits a moment after each program.
        return !program.handles(.terminate)
            || own.stoppedAt.map { max($0 - end, end - $0) > LifeCycle.reactionTime * 2 } ?? true
    }

    func start(_ start: ProgramStart) -> any SupervisedProcess {
        guard start.command == ["program"] else {
            return SimulatedProgram(
                start, for: .milliseconds(5), code: record.value.unhealthySince == nil ? 0 : 1, childTime: .zero, worker
            )
        }
        let longest: Duration =
            job == .consume ? .milliseconds(600) : job == .feed || job == .queue ? .seconds(3) : .seconds(15)
        let time = longest * worker.draw(below: 1_000) / 1_000
        let fails = job == .consume ? worker.happens(oneIn: 5) : start.variables["HOLDFAST_PARTITION"] == "0"
        let childTime = Duration.seconds(worker.pick([0, 0, 0, 0, 5, 1_000]))
        let program = SimulatedProgram(
            start, for: fails ? .zero : time, code: fails ? Self.failure : 0, childTime: childTime, worker
        ) { [weak self] in
            if let self { workload.checkWithdrawal(of: self) }
        }
        record.change { $0.programs.append(program) }
        workload.begin(program, of: self)
        // A restored cluster lacks later messages, and serves before the workloads are told of it.
        if job == .consume, !workload.hasRecovered.value, !workload.host.isRecovering {
            workload.consumed.check(start.input ?? [], of: program)
        }
        return program
    }

    func suspendThisProcess() {}
}
