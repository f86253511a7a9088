internal import ChildPrograms
internal import Holdfast
internal import LinuxSystem

/// A user's program that a command runs while it holds something: once, or for each partition, item or batch of changes.
struct SupervisedProgram: Sendable {
    static let graceFlag = Flag(
        "grace", .timeLimit, "time between SIGTERM and SIGKILL when the program has to stop (default: 10s)")
    static let timeToLiveFlag = Flag(
        "ttl", .durationOrSeconds, "time until another process continues after this one has failed (default: 10s)")

    /// The program ended with another exit code than 0.
    struct Failure: Error, CustomStringConvertible {
        var program: String
        var code: ExitCode
        var description: String { "\(program) exited with code \(code.rawValue)" }
    }

    let command: [String]
    let timeToLive: Duration
    let grace: Duration?

    /// - Parameter runsOnce: whether it is for ``hold(_:until:in:_:)``, which needs no program.
    init(_ line: ParsedArguments, runsOnce: Bool = false) throws(UsageError) {
        guard runsOnce || !line.child.isEmpty else { throw line.problem("missing program: put it after --") }
        command = line.child
        timeToLive = try line.value(of: Self.timeToLiveFlag) ?? .seconds(10)
        grace = try line.value(of: Self.graceFlag) ?? (runsOnce ? nil : Supervisor.defaultGrace)
    }

    /// Runs a command that supervises this program until a signal arrives. It ends with the exit code of a program that has failed.
    func serve(
        in context: CommandContext, _ body: @escaping @Sendable (HoldfastClient) async throws -> Void
    ) async throws -> ExitCode {
        // Otherwise every item of a queue would fail.
        guard ProgramPath.find(command[0], in: context.environment) != nil else {
            throw CommandError("program not found: \(UsageError.quoted(command[0]))")
        }
        do {
            try await context.withLoggingClient { client in
                try await context.interruption.cancelling { try await body(client) }
            }
            return .done
        } catch let failure as Failure {
            throw CommandError(failure.description, code: failure.code)
        }
    }

    /// Returns if the program exits with code 0 by itself. After SIGTERM that code does not prove that the work is done.
    func run(in session: Session, _ context: CommandContext, variables: [String: String], input: [UInt8] = [])
        async throws
    {
        try Task.checkCancellation()
        let supervisor = Supervisor(session, grace: grace)
        guard supervisor.mayStart else { throw Supervisor.interruption }
        let child = try RunningChild(
            command, adding: variables, ownGroup: true, input: input, isSupervised: true, in: context)
        guard case .exited(let code) = try await supervisor.supervise(child) else { throw Supervisor.interruption }
        guard code == 0 else { throw Failure(program: command[0], code: ExitCode(rawValue: code)) }
    }
}

extension CommandContext {
    /// Runs `body` with a client for a command that runs for a long time. Its warnings go to standard error.
    func withLoggingClient<Result>(_ body: (HoldfastClient) async throws -> Result) async throws -> Result {
        try await withQueuedErrors { try await HoldfastClient.connected(with: try $0.loggingConfiguration(), body) }
    }

    func loggingConfiguration() throws -> HoldfastClient.Configuration {
        var configuration = try options.configuration
        configuration.hooks.log = { entry in
            guard entry.level == .warning else { return }
            note(
                ([entry.message] + entry.fields.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }).joined(
                    separator: "; "))
        }
        return configuration
    }
}
