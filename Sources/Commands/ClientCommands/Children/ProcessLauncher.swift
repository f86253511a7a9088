internal import ChildPrograms
internal import LinuxSystem
internal import Synchronization

/// Starts the programs of one command as child processes. They and their descendants are killed if this process ends first, even by SIGKILL.
final class ProcessLauncher: ProgramLauncher {
    /// The children that have not been reaped.
    final class Children: Sendable {
        let pids = Mutex<Set<Int32>>([])
    }

    private let context: CommandContext
    private let mark = ProcessMark()
    private let children = Children()
    private let innerLoss = DescendantNotice()
    private let started = Atomic(0)
    private let processGuard = Mutex<ProcessGuard?>(nil)
    private let witness = Mutex<SignalWitness?>(nil)

    init(_ context: CommandContext) { self.context = context }

    var isNested: Bool { !ProcessGuard.supervisors(in: context.environment).isEmpty }

    var broadcast: Broadcast {
        guard let signals = witness.withLock({ $0?.signals }) else { return .unknown }
        let seen = LifeCycle.stopSignals.first { signals.isPending($0) && ($0 != .hangup || !Signal.ignoresHangup) }
        return seen.map(Broadcast.seen) ?? .absent
    }

    func takeAgeOfInnerLoss() -> Duration? { innerLoss?.takeAge() }

    func reportLoss() { DescendantNotice.send(to: ProcessGuard.supervisors(in: context.environment)) }

    func start(_ program: ProgramStart) throws -> any SupervisedProcess {
        let number = started.add(1, ordering: .relaxed).newValue
        // Without the guard, the program's children would outlive a SIGKILL of this process, and so its lock.
        do throws(SystemError) {
            try processGuard.withLock { running throws(SystemError) in
                if running == nil { running = try ProcessGuard(of: mark) }
            }
        } catch {
            throw CommandError("cannot start \(program.command[0]): \(error)")
        }
        // This fork may fail at the limit on tasks, and is then tried again with the next program.
        if program.input != nil { witness.withLock { if $0 == nil { $0 = try? SignalWitness(of: program.command) } } }
        let own = mark.numbered(number)
        let child = try RunningChild(
            program.command, adding: program.variables.merging([own.name: own.value]) { $1 }, input: program.input,
            capturesOutput: program.capturesOutput,
            supervision: .init(ownGroup: !program.sharesTerminal, mark: own, siblings: children), in: context)
        processGuard.withLock { processGuard in
            switch processGuard {
            case .some(let running): child.protect(with: running)
            case .none: break
            }
        }
        return child
    }

    func suspendThisProcess() { Signal.suspendThisProcess() }

    /// Call it when all programs have ended.
    func close() {
        processGuard.withLock { $0 = nil }
        witness.withLock { $0 = nil }
    }
}
