internal import ChildPrograms
internal import Guards
internal import LinuxSystem
internal import Synchronization

/// Starts the programs of one command, each under a guard. They and their descendants are killed if this process ends first, even by SIGKILL.
final class ProcessLauncher: ProgramLauncher {
    private let environment: [String: String]
    private let innerLoss = DescendantNotice()
    private let witness = Mutex<SignalWitness?>(nil)

    init(_ context: CommandContext) {
        // Client commands that a program runs then use the same cluster, as the same user.
        environment = context.environment.merging(context.options.variables(beside: context.environment)) { $1 }
    }

    var isNested: Bool { !ProcessTree.supervisors.isEmpty }

    var broadcast: Broadcast {
        guard let signals = witness.withLock({ $0 })?.received(of: LifeCycle.stopSignals) else { return .unknown }
        return signals.first { $0 != .hangup || !Signal.ignoresHangup }.map(Broadcast.seen) ?? .absent
    }

    func takeAgeOfInnerLoss() -> Duration? { innerLoss?.takeAge() }

    func reportLoss() { DescendantNotice.send(to: ProcessTree.supervisors) }

    func start(_ program: ProgramStart) throws -> any SupervisedProcess {
        // This fork may fail at the limit on tasks, and is then tried again with the next program.
        if program.input != nil { witness.withLock { if $0 == nil { $0 = try? SignalWitness(of: program.command) } } }
        return try RunningChild(program, environment: environment)
    }

    func suspendThisProcess() { Signal.suspendThisProcess() }

    /// Call it when all programs have ended.
    func close() {
        witness.withLock { $0 = nil }
        GuardPool.shared.dismissIdleGuards()
    }
}
