internal import CGuards
internal import Glibc
package import LinuxSystem
internal import Synchronization

/// One run of a program under a guard. Its *family* is the program with all its descendants. The guard kills them if this process ends first.
package final class GuardedProgram: Sendable {
    private struct State {
        /// Nil when the family has ended or was released. The guard may have another program then.
        var parent: Guard?
        var exit: (code: Int32, handledSignals: UInt64)?
        var exitWaiters: [CheckedContinuation<Void, Never>] = []
        var endWaiters: [CheckedContinuation<Void, Never>] = []
    }

    private let pid: Int32?
    private let state: Mutex<State>

    /// - Parameters:
    ///   - arguments: begin with the program's own name.
    ///   - environment: has the form `NAME=value`.
    ///   - sharesGroup: whether the program stays in the process group of this process, and so may read from its terminal.
    package init(
        path: String, arguments: [String], environment: [String], streams: ChildProcess.Streams = .init(),
        sharesGroup: Bool = false
    ) throws(SystemError) {
        guard CurrentSimulation.system == nil else {
            throw SystemError(.notSupported, call: "posix_spawn", subject: path)
        }
        var bytes: [CChar] = []
        // A zero byte ends a string, as in execve(2), and cannot begin another variable.
        func append(_ text: UnsafePointer<CChar>) { bytes += UnsafeBufferPointer(start: text, count: strlen(text) + 1) }
        for word in [path] + arguments { append(word) }
        for variable in environment { append(ProgramEnvironment.original(of: variable)) }
        var request = cguards_request()
        (request.argument_count, request.shares_group) = (Int32(arguments.count), sharesGroup ? 1 : 0)
        let pool = GuardPool.shared
        let parent = try pool.useGuard(sharingGroup: sharesGroup) { parent throws(SystemError) in
            try parent.send(
                CGUARDS_START, request, descriptors: [streams.input, streams.output, streams.error], bytes: bytes)
        }
        parent.waitForData(on: parent.socket)
        // A guard that is killed now may have started the program. The pool finds its socket closed.
        pid = parent.receive()?.value
        if let pid, pid < 0 {
            pool.dismiss(parent)
            throw SystemError(Errno(rawValue: -pid), call: "posix_spawn", subject: path)
        }
        state = Mutex(State(parent: parent))
        try pool.follow(self, under: parent, isReusable: !sharesGroup)
    }

    /// The code that a shell would report; nil while the program itself runs.
    package var exitCode: Int32? { state.withLock { $0.exit?.code } }

    /// Whether a process of the family runs, and has not been released.
    package var hasFamily: Bool { state.withLock { $0.parent != nil } }

    /// The IDs of the family, parents first.
    package var family: [Int32] { state.withLock { $0.parent?.pid }.map(ProcessTree.descendants) ?? [] }

    /// After SIGKILL for the family, the guard kills until no process is left.
    ///
    /// - Parameters:
    ///   - toFamily: false for the program alone.
    ///   - sparingOwnGroup: for a signal that the group of this process has got already.
    package func send(_ signal: Signal, toFamily: Bool = true, sparingOwnGroup: Bool = false) {
        var request = cguards_request()
        request.signal = signal.rawValue
        (request.reaches_family, request.spares_group) = (toFamily ? 1 : 0, sparingOwnGroup ? 1 : 0)
        // Sending fails only if the guard was killed, and then the family is killed too.
        state.withLock { try? $0.parent?.send(CGUARDS_SIGNAL, request) }
    }

    /// Lets the processes that the program has left run on, also after the end of this process. That counts as the end of the family.
    package func release() { state.withLock { try? $0.parent?.send(CGUARDS_RELEASE) } }

    /// Whether the program has a handler for the signal; after its end, whether it had one or blocked the signal to wait for it.
    ///
    /// The mask of a running program does not count, because a shell blocks signals whenever it starts a child.
    package func handles(_ signal: Signal) -> Bool {
        var signals = cguards_signals()
        if let handled = state.withLock({ $0.exit?.handledSignals }) { return signal.isIn(handled) }
        return pid.map { cguards_read_signals($0, &signals) } == 1 && signal.isIn(signals.caught)
    }

    /// Waits for the end of the program itself, also in a cancelled task.
    package func waitForExit() async -> Int32 {
        await withCheckedContinuation { waiter in
            state.withLock { if $0.exit == nil { $0.exitWaiters.append(waiter) } else { waiter.resume() } }
        }
        guard let exitCode else { preconditionFailure("the waiters are resumed after the exit") }
        return exitCode
    }

    /// Waits until ``hasFamily`` is false, also in a cancelled task.
    package func waitForFamily() async {
        await withCheckedContinuation { waiter in
            state.withLock { if $0.parent != nil { $0.endWaiters.append(waiter) } else { waiter.resume() } }
        }
    }

    /// Takes a report of the guard. Without one the guard was killed, and the family with it.
    func record(_ report: cguards_report?) {
        let waiters = state.withLock { state in
            if let report, report.has(CGUARDS_EXITED) { state.exit = (report.value, report.handled) }
            if report.map({ $0.has(CGUARDS_EMPTY | CGUARDS_RELEASED) }) ?? true {
                (state.parent, state.exit) = (nil, state.exit ?? (128 + SIGKILL, 0))
            }
            let waiters = state.exitWaiters + (state.parent == nil ? state.endWaiters : [])
            state.exitWaiters = []
            if state.parent == nil { state.endWaiters = [] }
            return waiters
        }
        for waiter in waiters { waiter.resume() }
    }
}

extension Signal {
    /// In a mask of the kernel.
    func isIn(_ mask: UInt64) -> Bool { mask >> (rawValue - 1) & 1 != 0 }
}
