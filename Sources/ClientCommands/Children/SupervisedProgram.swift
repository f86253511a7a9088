internal import Holdfast
internal import LinuxSystem
internal import Synchronization

/// A user's program that a command runs again and again: for a partition, an item or a batch of changes.
///
/// When its task is cancelled, or the session has a quarter of its TTL left, the program gets SIGTERM. It gets SIGKILL after the grace period,
/// and in any case before the session can have expired.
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
    private let grace: Duration

    init(_ line: ParsedArguments) throws(UsageError) {
        guard !line.child.isEmpty else { throw line.problem("missing program: put it after --") }
        command = line.child
        timeToLive = try line.value(of: Self.timeToLiveFlag) ?? .seconds(10)
        grace = try line.value(of: Self.graceFlag) ?? .seconds(10)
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
        guard session.remaining > session.timeToLive / 4 else { throw Self.stopped }
        let child = try RunningChild(
            command, adding: variables, ownGroup: true, input: input, isSupervised: true, in: context)
        let isCancelled = Switch()
        // Not a child task: it must go on after a cancellation.
        let supervisor = Task { await supervise(child, session, isCancelled) }
        let code = try await withTaskCancellationHandler {
            defer { supervisor.cancel() }
            return try await child.ending()
        } onCancel: {
            isCancelled.isOn.store(true, ordering: .releasing)
            if session.remaining == .zero { child.send(.kill) }
        }
        if await supervisor.value { throw Task.isCancelled ? CancellationError() : Self.stopped }
        guard code == .done else { throw Failure(program: command[0], code: code) }
    }

    private static let stopped = HoldfastError(
        .sessionExpired, .notApplied, "no response from the cluster for too long, so the program was stopped")

    private final class Switch: Sendable {
        let isOn = Atomic(false)
    }

    /// Returns whether it has told the program to stop.
    private func supervise(_ child: RunningChild, _ session: Session, _ isCancelled: Switch) async -> Bool {
        var killAt: ContinuousClock.Instant?
        while !Task.isCancelled {
            if killAt == nil, isCancelled.isOn.load(ordering: .acquiring) || session.remaining <= session.timeToLive / 4
            {
                killAt = .now + grace
                child.dismiss()
            }
            if let killAt, killAt <= .now || session.remaining == .zero {
                child.send(.kill)
                break
            }
            try? await Task.sleep(for: min(.milliseconds(50), session.remaining))
        }
        return killAt != nil
    }
}

extension CommandContext {
    /// Runs `body` with a client for a command that runs for a long time. Its warnings go to standard error.
    fileprivate func withLoggingClient(_ body: (HoldfastClient) async throws -> Void) async throws {
        var configuration = try options.configuration
        configuration.hooks.log = { entry in
            guard entry.level == .warning else { return }
            note(
                ([entry.message] + entry.fields.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }).joined(
                    separator: "; "))
        }
        try await HoldfastClient.connected(with: configuration, body)
    }
}
