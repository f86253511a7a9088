internal import ChildPrograms
internal import Holdfast
internal import LinuxSystem
internal import Workloads

/// Stands in for a child process, because a simulation has none. It may have started a child of its own that outlives
/// it, and it receives the signals for both.
final class SimulatedProgram: SupervisedProcess {
    /// What the program does at SIGTERM. With `exits` it returns its usual exit code, although its work is not done.
    enum Reaction: CaseIterable { case dies, ignores, exits }

    struct Record {
        var code: Int32?
        /// When it has succeeded with all its work.
        var doneAt: Duration?
        /// The signals that its command has sent.
        var signals: [Signal] = []
        /// When each of them first arrived, if the program itself still ran.
        var arrivals: [Signal: Duration] = [:]
        var endedAt: Duration?
        /// Whether a signal to all processes reached the program before its command. A command that is paused then
        /// cannot notice that.
        var wasSignalledFirst = false
        var childEnd = Duration.zero
        /// When its command has let that child run on as a daemon.
        var releasedAt: Duration?
        /// Whether SIGTERM or SIGKILL has reached that child.
        var hasSignalledChild = false
        /// When its machine was killed, if the program ran until then.
        var crashedAt: Duration?
    }

    let variables: [String: String]
    let began: Duration
    let record = Guarded(Record())
    private let worker: Worker
    private let plan: (time: Duration, code: Int32, reaction: Reaction, childIgnoresTerminate: Bool)
    private let onTerminate: @Sendable () -> Void
    private let end = AsyncStream.makeStream(of: Int32.self)

    /// - Parameter time: after it the program exits with `code` by itself.
    init(
        _ start: ProgramStart, for time: Duration, code: Int32, childTime: Duration, _ worker: Worker,
        onTerminate: @escaping @Sendable () -> Void = {}
    ) {
        (variables, began, self.worker, self.onTerminate) = (start.variables, worker.host.now, worker, onTerminate)
        plan = (time, code, worker.pick(Reaction.allCases), worker.happens(oneIn: 2))
        record.change { [began] in $0.childEnd = began + childTime }
    }

    var hasChildren: Bool { record.value.releasedAt == nil && worker.host.now < record.value.childEnd }

    /// Whether it has succeeded, and has left a child that its command has stopped.
    var hasLostDaemon: Bool { record.value.doneAt != nil && record.value.hasSignalledChild }

    func waitForChildren() async {
        await withoutCancellation { [self] in
            // The guard kills all descendants of a command that was killed.
            while hasChildren, !worker.host.isCallerDead { try? await HoldfastClock().sleep(for: .milliseconds(50)) }
            if worker.host.isCallerDead { record.change { $0.childEnd = .zero } }
        }
    }

    func releaseChildren() {
        if !worker.host.isCallerDead { record.change { [now = worker.host.now] in $0.releasedAt = now } }
    }

    var token: Int64 { variables["HOLDFAST_FENCE"].flatMap { FencingToken($0) }?.number ?? 0 }

    var mayCountAsDone: Bool {
        let run = record.value
        return !run.hasSignalledChild && (run.doneAt != nil || (run.code == 0 && run.wasSignalledFirst))
    }

    var isRunning: Bool { record.value.crashedAt == nil && (record.value.code == nil || hasChildren) }

    func send(_ signal: Signal, to receivers: SignalReceivers) {
        guard record.value.releasedAt == nil else { return }
        let (now, isDead, toAll) = (worker.host.now, worker.host.isCallerDead, receivers == .all)
        record.change { [plan] record in
            if isDead, record.code == nil, record.signals.isEmpty { record.crashedAt = now }
            record.signals.append(signal)
            if record.code == nil, record.arrivals[signal] == nil { record.arrivals[signal] = now }
            if toAll, now < record.childEnd, [.terminate, .kill].contains(signal) { record.hasSignalledChild = true }
            if (toAll && signal == .kill) || isDead { record.childEnd = .zero }
            if toAll, signal == .terminate, !plan.childIgnoresTerminate {
                record.childEnd = min(record.childEnd, now + .milliseconds(300))
            }
        }
        if signal == .kill || isDead { return exit(137) }
        guard signal == .terminate else { return }
        onTerminate()
        terminate()
    }

    func handles(_ signal: Signal) -> Bool { plan.reaction != .dies }

    /// Handles SIGTERM, from the command or from another process.
    func terminate() {
        if plan.reaction != .ignores { exit(plan.reaction == .dies ? 143 : plan.code) }
    }

    private func exit(_ code: Int32, isAtEnd: Bool = false) {
        record.change { [now = worker.host.now] record in
            if record.code == nil, code == 0, isAtEnd { record.doneAt = now }
            (record.code, record.endedAt) = (record.code ?? code, record.endedAt ?? now)
        }
        end.continuation.finish()
    }

    func dismiss() { if !record.value.signals.contains(.terminate) { send(.terminate, to: .all) } }

    func exitCode() async -> Int32 {
        await withoutCancellation { [self] in
            async let _ = {
                if (try? await HoldfastClock().sleep(for: plan.time)) != nil { exit(plan.code, isAtEnd: true) }
            }()
            for await _ in end.stream {}
            return record.value.code ?? 0
        }
    }
}
