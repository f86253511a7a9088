internal import ChildPrograms
internal import Glibc
internal import Guards
internal import LinuxSystem
internal import Synchronization

/// A user's program that a command has started. It shares the standard streams.
final class RunningChild: SupervisedProcess {
    private let program: GuardedProgram
    private let wasDismissed = Atomic(false)
    private let captured: CapturedOutput?
    private let spool: SpoolFile?

    /// - Parameter environment: the variables that all programs of the command get.
    init(_ start: ProgramStart, environment: [String: String]) throws(CommandError) {
        let name = start.command.first ?? ""
        guard let path = ProgramPath.find(name, in: environment) else { throw CommandError(missingProgram: name) }
        let variables = environment.merging(start.variables) { $1 }.map { $0.key + "=" + $0.value }.sorted()
        let spool = start.spoolsOutput ? try SpoolFile(environment: environment) : nil
        self.spool = spool
        do throws(SystemError) {
            let file = try start.input.map(InputFile.init)
            defer { extendLifetime(file) }
            let captured = start.capturesOutput ? try CapturedOutput() : nil
            defer { captured?.closeWriteEnd() }
            self.captured = captured
            let output = spool?.descriptor ?? captured?.writeEnd
            func run(_ path: String, _ arguments: [String]) throws(SystemError) -> GuardedProgram {
                try GuardedProgram(
                    path: path, arguments: arguments, environment: variables,
                    streams: .init(input: file?.descriptor ?? 0, output: output ?? 1), sharesGroup: start.sharesTerminal
                )
            }
            do throws(SystemError) {
                program = try run(path, start.command)
            } catch {
                // As in a shell and execvp(3), this is a script without `#!`.
                guard error.errno.rawValue == ENOEXEC, Self.isText(path) else { throw error }
                program = try run("/bin/sh", ["/bin/sh", path] + start.command.dropFirst())
            }
        } catch {
            throw CommandError("cannot start \(name): \(error)")
        }
    }

    /// False for a program for another processor, and for an empty file, which would succeed without doing anything.
    private static func isText(_ path: String) -> Bool {
        let bytes = (try? File.contents(of: path, bytesMax: 1 << 24)) ?? []
        return !bytes.isEmpty && !bytes.prefix(80).contains(0)
    }

    func output() async throws -> [UInt8] { try await captured?.whole() ?? [] }

    func output(at offset: Int, atMost count: Int) throws -> [UInt8] {
        try spool?.read(at: offset, atMost: count) ?? []
    }

    func send(_ signal: Signal, to receivers: SignalReceivers) {
        let toFamily = receivers == .all || receivers == .allOutsideOwnGroup
        if toFamily, signal == .terminate { wasDismissed.store(true, ordering: .releasing) }
        program.send(
            signal, toFamily: toFamily,
            sparingOwnGroup: receivers == .programOutsideOwnGroup || receivers == .allOutsideOwnGroup)
    }

    func dismiss() { if !wasDismissed.exchange(true, ordering: .acquiringAndReleasing) { program.send(.terminate) } }

    func handles(_ signal: Signal) -> Bool { program.handles(signal) }

    func exitCode() async -> Int32 { await program.waitForExit() }

    var hasChildren: Bool { program.hasFamily }

    func waitForChildren() async { await program.waitForFamily() }

    func releaseChildren() { program.release() }
}

extension CommandError {
    init(missingProgram name: String) {
        let exists = name.contains("/") && access(name, F_OK) == 0
        self.init("\(exists ? "not an executable file" : "program not found"): \(UsageError.quoted(name))")
    }
}
