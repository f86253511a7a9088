package import ChildPrograms
internal import Coordination
package import Holdfast
internal import LinuxSystem

/// A user's program that a command runs while it holds something: its flags, and its ``ProgramRunner``.
package struct SupervisedProgram: Sendable {
    package static let graceFlag = Flag(
        "grace", .timeLimit, "time between SIGTERM and SIGKILL when the program has to stop (default: 10s)")
    package static let daemonsFlag = Flag(
        "keep-daemons",
        "let the processes that the program has started run on, if it exits with 0 by itself")
    package static let timeToLiveFlag = Flag(
        "ttl", .durationOrSeconds, "time until another process continues after this one fails (default: 10s)")
    package static let finishFlag = Flag(
        "finish", .timeLimit,
        "when this command is stopped, let the program finish for this time before it gets SIGTERM (default: 15s)")
    /// This time and the grace period together are less than the 30 seconds for which Kubernetes waits.
    private static let finishingTime = Duration.seconds(15)
    package static let lockDelayFlag = Flag(
        "lock-delay", .timeLimit,
        "extra wait of the next process after this one fails, up to 10m (default: 0s)")
    package static let maxHoldFlag = Flag(
        "max-hold", .duration,
        "stop the program after this time, and exit with 1 (default: no limit)")
    package static let outputFlag = Flag(
        "output", .text("KEY"), "if the program exits with 0, store its output in KEY as the lock is released")

    /// The JSON API accepts 8,192 bytes of metadata, which also has the auth token and the request ID.
    private static let tokenBytesMax = 7_000

    private static let health = Flag(
        "health", .text("COMMAND"), "a shell command that exits with 0 while the program is healthy")
    private static let healthInterval = Flag(
        "health-interval", .duration, "time between two health checks, and the timeout of each (default: 5s)")
    private static let healthFailures = Flag(
        "health-failures", .number(in: 1...1_000), "failed checks in a row that make the program unhealthy (default: 3)"
    )
    private static let healthStart = Flag(
        "health-start", .timeLimit, "extra time for a new program to pass its first check (default: 0s)")
    package static let healthFlags: [any FlagDescription] = [health, healthInterval, healthFailures, healthStart]
    static let stopFlags: [any FlagDescription] = [graceFlag, daemonsFlag]

    /// Whether `holdfast help programs` explains the flag, so that the help of a command only names it.
    package static func isExplainedInTopic(_ flag: any FlagDescription) -> Bool {
        (stopFlags + healthFlags).contains { $0.name == flag.name }
    }

    package private(set) var settings: ProgramRunner.Settings

    package var command: [String] { settings.command }
    package var timeToLive: Duration { settings.timeToLive }

    package init(_ line: ParsedArguments, _ kind: LifeCycle.Kind) throws(UsageError) {
        guard kind == .once || !line.child.isEmpty else { throw line.problem("missing program: put it after --") }
        settings = ProgramRunner.Settings(kind, line.child)
        settings.timeToLive = try line.value(of: Self.timeToLiveFlag) ?? settings.timeToLive
        settings.grace = try line.value(of: Self.graceFlag) ?? (kind == .once ? nil : Supervisor.defaultGrace)
        settings.lockDelay = try line.value(of: Self.lockDelayFlag) ?? .zero
        guard settings.lockDelay <= Session.lockDelayMax else { throw line.problem("--lock-delay can be at most 10m") }
        settings.keepsDaemons = try line.has(Self.daemonsFlag)
        settings.maxHold = try line.value(of: Self.maxHoldFlag)
        if let key = try line.bytes(of: Self.outputFlag) {
            guard !key.isEmpty else { throw line.problem("--output is empty") }
            guard !line.child.isEmpty else { throw line.problem("--output needs a program: put it after --") }
            settings.outputKey = Key(key)
        }
        guard let command = try line.value(of: Self.health) else {
            guard let flag = Self.healthFlags.first(where: { line.flags[$0.name] != nil }) else { return }
            throw line.problem("--\(flag.name) needs --health")
        }
        guard !command.allSatisfy(\.isWhitespace) else { throw line.problem("--health is empty") }
        var check = HealthCheck(command)
        check.interval = try line.value(of: Self.healthInterval) ?? check.interval
        check.failures = try line.value(of: Self.healthFailures) ?? check.failures
        check.startTime = try line.value(of: Self.healthStart) ?? check.startTime
        guard check.interval <= .seconds(86_400) else { throw line.problem("--health-interval can be at most 24h") }
        settings.health = check
    }

    /// For a program that ends by itself when its item, message or batch is done.
    package init(worker line: ParsedArguments) throws(UsageError) {
        try self.init(line, .repeated)
        settings.finishingTime = try line.value(of: Self.finishFlag) ?? Self.finishingTime
    }

    /// For a command that holds nothing, so that no other process waits for the end of a daemon.
    package init(holdingNothing command: [String]) {
        settings = ProgramRunner.Settings(.repeated, command)
        (settings.keepsDaemons, settings.sharesInput) = (true, true)
    }

    /// For a program that runs once, and whose output may have any size.
    package init(listing command: [String]) {
        self.init(holdingNothing: command)
        settings.spoolsOutput = true
    }

    package func checkExists(in context: CommandContext) throws(CommandError) {
        guard context.launcher == nil, let name = command.first, ProgramPath.find(name, in: context.environment) == nil
        else { return }
        throw CommandError(missingProgram: name)
    }

    /// Rejects a hold under which each write of the program would fail, because a write carries all its tokens.
    ///
    /// - Parameter names: of the resources whose tokens the command adds.
    package func checkTokensFit(adding names: [String] = [""], in context: CommandContext) throws(CommandError) {
        let added = Set(names.map { Array($0.utf8) }).map { FencingToken("held", $0, .max) }
        let tokens = context.fences + added
        let bytes = tokens.reduce(0) { $0 + $1.description.utf8.count }
        guard tokens.count > Conditions.fencesMax || bytes > Self.tokenBytesMax else { return }
        throw CommandError(
            "with those in \(FencingToken.variable), the program would have \(tokens.count) fencing tokens of \(bytes) bytes, "
                + "and a write can carry \(Conditions.fencesMax) tokens of \(Self.tokenBytesMax) bytes in all. "
                + "Nothing was changed. Hold fewer locks at a time, or use shorter names.", code: .usage)
    }

    /// Runs `body` when the locks are held or the election is won. See ``ProgramRunner/hold(_:until:with:wanted:_:)``.
    package func hold(
        _ resource: String, until deadline: HoldfastClock.Instant? = nil, in context: CommandContext,
        wanted: @escaping @Sendable () -> Acquisition,
        _ body: @escaping @Sendable (Hold, ProgramRunner.Attempt) async throws -> Int32
    ) async throws -> ExitCode {
        try checkTokensFit(in: context)
        // etcdctl never waits again.
        let deadline = context.dialect == .etcdctl ? HoldfastClock().now : deadline
        return try await run(in: context, reportsLossItself: true) { runner, client in
            try await runner.hold(resource, until: deadline, with: client, wanted: wanted, body)
        }
    }

    /// Runs a command that starts this program again and again, until a signal arrives.
    package func serve(
        in context: CommandContext, _ body: @escaping @Sendable (ProgramRunner, HoldfastClient) async throws -> Void
    ) async throws -> ExitCode {
        try checkTokensFit(in: context)
        return try await run(in: context) { runner, client in
            try await body(runner, client)
            return 0
        }
    }

    package func run(
        in context: CommandContext, reportsLossItself: Bool = false,
        _ body: @escaping @Sendable (ProgramRunner, HoldfastClient) async throws -> Int32
    ) async throws -> ExitCode {
        // A missing program is reported now. Otherwise a standby would fail only when it is needed.
        try checkExists(in: context)
        return try await context.withQueuedErrors { context in
            let processes = ProcessLauncher(context)
            defer { processes.close() }
            let console = context.console
            let isAtTerminal = console.isTerminal(.error) || console.isInputTyped || console.isInForeground()
            let runner = ProgramRunner(settings, isAtTerminal: isAtTerminal, context.launcher ?? processes) {
                context.note("holdfast: \($0)")
            }
            let configuration = try context.loggingConfiguration { !reportsLossItself || $0["of"] != nil }
            do {
                return try await context.interruption.passingSignals(to: { runner.receive($0, isTyped: $1) }) {
                    try await HoldfastClient.connected(with: configuration) { client in
                        ExitCode(rawValue: try await runner.run { try await body(runner, client) })
                    }
                }
            } catch let stop as ProgramRunner.Stopped {
                throw Interrupted(signal: stop.signal)
            } catch let failure as ProgramRunner.Failure {
                throw CommandError(failure.description, code: ExitCode(rawValue: failure.code))
            }
        }
    }
}

/// A command that has a ``SupervisedProgram``. It gets the signals that are meant for that.
package protocol SupervisingCommand: ClientCommand { var runsPrograms: Bool { get } }

extension SupervisingCommand {
    package var runsPrograms: Bool { true }
}

extension CommandContext {
    /// For a command that runs for a long time: the warnings of its client go to standard error.
    ///
    /// - Parameter isShown: decides by the fields of a warning. Those about one resource have `of`.
    package func loggingConfiguration(isShown: @escaping @Sendable ([String: String]) -> Bool = { _ in true }) throws
        -> HoldfastClient.Configuration
    {
        var configuration = try options.configuration
        if let observer {
            configuration.hooks.measure = { if let error = $0.error { observer(.requestFailed(error)) } }
        }
        configuration.hooks.log = { entry in
            guard entry.level == .warning, isShown(entry.fields) else { return }
            note(
                ([entry.message] + entry.fields.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }).map(
                    VisibleText.line
                ).joined(
                    separator: "; "))
        }
        return configuration
    }
}
