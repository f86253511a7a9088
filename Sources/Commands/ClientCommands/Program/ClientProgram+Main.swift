internal import ChildPrograms
internal import Guards
internal import LinuxSystem
internal import Synchronization

extension ClientProgram {
    /// Runs the command of this process and returns its exit code. For the entry points of programs: call it on the first thread, before any
    /// other thread is started.
    ///
    /// If the command has something to clean up, such as a lock, it receives the signals that would end the program. Otherwise the process ends.
    public func main(_ arguments: [String]) -> Int32 {
        Signal.ignoreBrokenPipe()
        let interruption = SignalHandler()
        do throws(SystemError) {
            switch start(arguments, interruption) {
            case .ended(let code): return code.rawValue
            case .pending(let work, let runsPrograms):
                guard !runsPrograms || ProcessTree.isReadable else {
                    let text =
                        "holdfast: mount /proc for this PID namespace, with a kernel that has CONFIG_PROC_CHILDREN. "
                        + "The processes of the program are found there. It was not started.\n"
                    _ = Console.standard.write(Array(text.utf8), .error)
                    return ExitCode.failed.rawValue
                }
                let code = try runToEnd(work, runsPrograms: runsPrograms, interruption)
                guard let error = Console.outputError.withLock({ $0 }) else { return code }
                throw SystemError(error, call: "write", subject: "standard output")
            }
        } catch {
            _ = Console.standard.write(Array("holdfast: \(error)\n".utf8), .error)
            return ExitCode.failed.rawValue
        }
    }

    private static var hasProcessFiles: Bool { (try? ProcessStatistics(pid: ThisProcess.id)) != nil }

    private func runToEnd(
        _ work: @escaping @Sendable () async -> ExitCode, runsPrograms: Bool, _ interruption: SignalHandler
    ) throws(SystemError) -> Int32 {
        let handled =
            runsPrograms
            ? LifeCycle.stopSignals + LifeCycle.passedSignals + LifeCycle.suspendSignals + [.child]
            : [.interrupt, .terminate, .hangup]
        if runsPrograms { try GuardPool.shared.adoptOrphans() }
        // Before any other thread, because new threads inherit the mask that blocks these signals.
        let signals = try SignalDescriptor(handled.filter { $0 != .hangup || !Signal.ignoresHangup })
        let end = CommandEnd(bell: try EventCounter(.nonBlocking))
        let poll = try EventPoll(eventsMax: 2)
        try signals.withRaw { (raw) throws(SystemError) in try poll.add(raw, .readable, data: 0) }
        try end.bell.withRaw { (raw) throws(SystemError) in try poll.add(raw, .readable, data: 1) }

        // Dispatch ends the process if it does not find its threads in /proc.
        if runsPrograms || !Self.hasProcessFiles { try TaskThreads.start() }
        Task {
            let code = await work()
            end.code.store(code.rawValue, ordering: .releasing)
            end.bell.ring()
        }
        var (code, hadControlC) = (Int32?.none, false)
        while true {
            _ = try poll.wait(milliseconds: -1)
            if end.bell.take() { code = end.code.load(ordering: .acquiring) }
            if let (signal, isFromTerminal) = try signals.nextWithOrigin() {
                hadControlC = hadControlC || (signal == .interrupt && isFromTerminal)
                if signal == .child {
                    GuardPool.shared.reapChildren()
                } else if code == nil, !interruption.report(signal, isFromTerminal: isFromTerminal) {
                    code = 128 + signal.rawValue
                }
            }
            guard let code else { continue }
            // A shell ends its script at Ctrl-C only if the signal has ended the command.
            if hadControlC, code == 128 + Signal.interrupt.rawValue, !ThisProcess.leadsGroup {
                Signal.interrupt.endThisProcess()
            }
            return code
        }
    }
}

/// Wakes the first thread with the exit code when the command's task has ended.
private final class CommandEnd: Sendable {
    let bell: EventCounter
    let code = Atomic<Int32>(0)

    init(bell: consuming EventCounter) { self.bell = bell }
}
