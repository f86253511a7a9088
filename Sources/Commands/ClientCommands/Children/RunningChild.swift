internal import ChildPrograms
internal import Glibc
internal import Holdfast
internal import LinuxSystem
internal import Synchronization

/// A user's program that a command has started. It shares the standard streams.
final class RunningChild: SupervisedProcess {
    /// The file descriptors that this process needs for each program.
    static let descriptors = 2

    /// For a program that relies on something that this process holds.
    struct Supervision {
        /// Whether it gets a process group. It then cannot read from a terminal. Without one, only one supervised program may run.
        var ownGroup: Bool
        var mark: ProcessMark
        var siblings: ProcessLauncher.Children
    }

    private struct State {
        let process: ChildProcess
        /// Nil if the program is not supervised, and once all its processes have ended: their IDs may be reused then.
        var family: ProcessFamily?
        var wasDismissed = false
        /// As they were when the program ended.
        var lastSignals: ProcessSignals?
        var otherGroups: [Int32: GuardedGroup] = [:]
    }

    /// A group in another session, which is killed when this process ends.
    private final class GuardedGroup: Sendable {
        static let countMax = 16
        private let killOnExit: KillOnExit

        init(_ group: Int32) throws {
            killOnExit = try KillOnExit()
            killOnExit.apply(to: group, toGroup: true)
        }
    }

    private let pid: Int32
    private let state: Mutex<State>
    private let supervision: Supervision?
    private let killOnExit: KillOnExit
    /// A file in memory. Unlike a pipe it needs no reader while the program runs.
    private let outputFile = Mutex<InputFile?>(nil)

    /// More than any cluster accepts in one request.
    private static let outputBytesMax = 64 << 20

    /// - Parameters:
    ///   - command: the program, found as in a shell, and its arguments.
    ///   - additions: environment variables in addition to those of this process.
    ///   - input: its standard input, instead of that of this process.
    init(
        _ command: [String], adding additions: [String: String], input: [UInt8]? = nil, capturesOutput: Bool = false,
        supervision: Supervision? = nil,
        in context: CommandContext
    ) throws(CommandError) {
        let name = command.first ?? ""
        guard let path = ProgramPath.find(name, in: context.environment) else {
            throw CommandError(missingProgram: name)
        }
        var environment = context.environment
        // Client commands that the child runs then use the same cluster.
        environment.merge(context.options.variables(beside: context.environment)) { $1 }
        environment.merge(additions) { _, new in new }
        let variables = environment.map { "\($0.key)=\($0.value)" }.sorted()
        let ownGroup = supervision?.ownGroup == true
        self.supervision = supervision
        do throws(SystemError) {
            let file = try input.map(InputFile.init)
            defer { extendLifetime(file) }
            let output = try outputFile.withLock { file throws(SystemError) in
                if capturesOutput { file = try InputFile([]) }
                return file?.descriptor
            }
            let streams = ChildProcess.Streams(input: file?.descriptor ?? 0, output: output ?? 1)
            let killOnExit = try KillOnExit()
            let ownsOrphans = supervision?.ownGroup == false && ProcessFamily.adoptOrphans()
            var started: ChildProcess?
            // Under the lock, or a child that ends at once could be taken for an orphan.
            try (supervision?.siblings ?? ProcessLauncher.Children()).pids.withLock { pids throws(SystemError) in
                let process: ChildProcess
                do throws(SystemError) {
                    process = try ChildProcess(
                        path: path, arguments: command, environment: variables, streams: streams, ownGroup: ownGroup)
                } catch {
                    // As in a shell and execvp(3), this is a script without `#!`.
                    guard error.errno.rawValue == ENOEXEC, Self.isText(path) else { throw error }
                    process = try ChildProcess(
                        path: "/bin/sh", arguments: ["/bin/sh", path] + command.dropFirst(), environment: variables,
                        streams: streams, ownGroup: ownGroup)
                }
                pids.insert(process.pid)
                started = process
            }
            guard let process = started else { preconditionFailure("the child has started") }
            if supervision != nil { killOnExit.apply(to: process.pid, toGroup: ownGroup) }
            self.killOnExit = killOnExit
            pid = process.pid
            let family = supervision.map { [pid] in
                ownGroup
                    ? ProcessFamily(ofLeader: pid, mark: $0.mark)
                    : ProcessFamily(of: pid, mark: $0.mark, ownsOrphans: ownsOrphans)
            }
            state = Mutex(State(process: process, family: family))
        } catch {
            throw CommandError("cannot start \(name): \(error)")
        }
    }

    /// False for a program for another processor, and for an empty file, which would succeed without doing anything.
    private static func isText(_ path: String) -> Bool {
        let bytes = (try? File.contents(of: path, bytesMax: 1 << 24)) ?? []
        return !bytes.isEmpty && !bytes.prefix(80).contains(0)
    }

    func output() throws -> [UInt8] {
        try outputFile.withLock { file in
            guard let file else { return [] }
            let size = Int(lseek(file.descriptor, 0, SEEK_END))
            guard size <= Self.outputBytesMax else {
                throw CommandError("the output of the program is not stored, because it has \(size) bytes")
            }
            var bytes = [UInt8](repeating: 0, count: max(size, 0))
            guard pread(file.descriptor, &bytes, bytes.count, 0) == size else {
                throw CommandError("the output of the program is not stored, because it cannot be read")
            }
            return bytes
        }
    }

    func protect(with processGuard: borrowing ProcessGuard) { processGuard.share(killOnExit) }

    func send(_ signal: Signal, to receivers: SignalReceivers) {
        state.withLock { state in
            if receivers == .programOutsideOwnGroup, getpgid(pid) == getpgrp() { return }
            guard receivers == .all || receivers == .allOutsideOwnGroup else {
                return _ = try? state.process.send(signal)
            }
            if signal == .terminate { state.wasDismissed = true }
            let canBeHandled = ![.kill, .stop, .resume].contains(signal)
            state.family?.send(
                signal, sparingOwnGroup: receivers == .allOutsideOwnGroup,
                sparingSupervised: canBeHandled)
            for group in state.family?.groupsOfOtherSessions ?? []
            where state.otherGroups[group] == nil && state.otherGroups.count < GuardedGroup.countMax {
                state.otherGroups[group] = try? GuardedGroup(group)
            }
            // A process may have made a new group just before it was stopped.
            if signal == .stop { state.family?.send(signal) }
            // A process that was stopped, for example because it read from a terminal, handles no signal.
            if receivers == .all, canBeHandled { state.family?.send(.resume) }
            // The program itself counts also in a session of its own.
            if state.family.map({ !$0.contains(pid) && getsid(pid) != getsid(0) }) ?? true {
                try? state.process.send(signal)
            }
        }
    }

    func dismiss() { if !state.withLock({ $0.wasDismissed }) { send(.terminate, to: .all) } }

    func handles(_ signal: Signal) -> Bool {
        state.withLock { $0.process.ending == nil ? ProcessSignals(pid: pid) : $0.lastSignals }?.handles(signal) ?? true
    }

    var hasChildren: Bool {
        state.withLock { state in
            if state.family?.isRunning() == true { return true }
            killOnExit.cancel()
            state.family = nil
            return false
        }
    }

    func exitCode() async throws -> Int32 { try await ending().rawValue }

    /// Waits for the process to end, even if the task is cancelled. To end the process, send a signal.
    func ending() async throws(SystemError) -> ExitCode {
        var thread: SystemThread?
        let result: Result<ExitCode, SystemError>? = await withCheckedContinuation { continuation in
            do throws(SystemError) {
                thread = try SystemThread(name: "holdfast-child") { [self] in
                    continuation.resume(returning: waitForEnd())
                }
            } catch {
                continuation.resume(returning: nil)
            }
        }
        if let ended = thread.take() { ended.join() }
        if let result { return try result.get() }
        return try await withoutCancellation { [self] in await pollForEnd() }.get()
    }

    /// At the limit on tasks the process may have started although no thread can.
    private func pollForEnd() async -> Result<ExitCode, SystemError> {
        defer { supervision?.siblings.pids.withLock { _ = $0.remove(pid) } }
        while true {
            do throws(SystemError) {
                let ending = try state.withLock { state throws(SystemError) in try state.process.poll() }
                if let ending { return .success(Self.code(ending)) }
            } catch {
                return .failure(error)
            }
            try? await HoldfastClock().sleep(for: .milliseconds(50))
        }
    }

    private func waitForEnd() -> Result<ExitCode, SystemError> {
        do throws(SystemError) {
            // The process is reaped under the lock. So its PID is not reused before, and no signal can reach another process.
            let siblings = supervision?.siblings
            func isOrphan(_ other: Int32) -> Bool { siblings?.pids.withLock { $0.contains(other) } == false }
            // The first process of a container gets all orphans.
            let adoptsOrphans = supervision.map { !$0.ownGroup || ThisProcess.id == 1 } ?? false
            try ChildProcess.awaitEnd(of: pid, isOrphan: adoptsOrphans ? isOrphan : nil)
            state.withLock { $0.lastSignals = ProcessSignals(pid: pid) }
            defer { siblings?.pids.withLock { _ = $0.remove(pid) } }
            return .success(try state.withLock { state throws(SystemError) in Self.code(try state.process.wait()) })
        } catch {
            return .failure(error)
        }
    }

    /// The exit code that a shell would report.
    private static func code(_ ending: ChildProcess.Ending) -> ExitCode {
        switch ending {
        case .exited(let code): ExitCode(rawValue: code)
        case .killed(let signal): ExitCode(rawValue: 128 + signal.rawValue)
        }
    }
}

extension CommandError {
    init(missingProgram name: String) {
        let exists = name.contains("/") && access(name, F_OK) == 0
        self.init("\(exists ? "not an executable file" : "program not found"): \(UsageError.quoted(name))")
    }
}
