internal import ClientCommands
internal import Holdfast
internal import LinuxSystem
internal import Server
internal import ServerCommands
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Runs the commands of the operator through the code of the program `holdfast`, in the calling process.
struct CommandRunner: Sendable {
    /// A command that has been started.
    final class Running: Sendable {
        fileprivate let signals = SignalHandler()
        fileprivate let result = Guarded<CommandOutput?>(nil)

        var hasEnded: Bool { result.value != nil }
    }

    /// The exit code after Ctrl-C.
    static let interrupted: Int32 = 130
    /// The time limit for a command that must end, and for anything that must happen while there is no fault.
    private static let timeMax = Duration.seconds(40)
    private static let commonFlags = ["endpoints", "user", "timeout", "write-out"]

    let run: WholeRun
    /// The name with which the program is started.
    var program = "holdfast"
    var instruments = CommandInstruments()
    /// What is typed at a prompt.
    var password: String?

    // MARK: Commands

    /// Runs a command until it ends by itself.
    ///
    /// - Parameter format: nil to leave the flag out.
    func execute(_ path: String, _ arguments: [String], in format: CommandOutput.Format? = nil) async throws
        -> CommandOutput
    {
        let result = await execute(path, arguments, format, Running())
        try Task.checkCancellation()
        return result
    }

    /// Runs a command that must end with this exit code.
    @discardableResult
    func expect(_ code: Int32, _ path: String, _ arguments: [String], in format: CommandOutput.Format? = nil)
        async throws -> CommandOutput
    {
        let line = ([path] + arguments).joined(separator: " ")
        async let _ = violate("`\(line)` does not end, and should exit with \(code)", after: Self.timeMax)
        let result = try await execute(path, arguments, in: format)
        require(result.code == code, "`\(line)` should exit with \(code)", result)
        return result
    }

    /// Runs a command beside `body`, and then presses Ctrl-C unless it has ended.
    @discardableResult
    func running(_ path: String, _ arguments: [String], _ body: (Running) async throws -> Void) async throws
        -> CommandOutput
    {
        let command = Running()
        let result = try await withThrowingTaskGroup(of: CommandOutput.self) { group in
            group.addTask { await execute(path, arguments, nil, command) }
            try await body(command)
            // A process that does not handle the signal ends at once.
            if !command.hasEnded, !command.signals.report(.interrupt) { group.cancelAll() }
            return try await group.next()
        }
        try Task.checkCancellation()
        guard let result else { throw CancellationError() }
        return result
    }

    private func execute(_ path: String, _ arguments: [String], _ format: CommandOutput.Format?, _ command: Running)
        async -> CommandOutput
    {
        checkIsListed(path, arguments)
        let streams = Guarded((output: [UInt8](), errors: [UInt8]()))
        let console = Console(
            write: { bytes, stream in
                streams.change { if stream == .output { $0.output += bytes } else { $0.errors += bytes } }
                return true
            }, readInput: { [] }, isTerminal: { _ in false },
            readSecret: { [password] _ in password.map { Array($0.utf8) } })
        let commands = ProgramCommands(program: program)
        let client = ClientProgram(
            console: console, environment: [:], others: commands.entries, dialect: commands.dialect)
        let line =
            path.split(separator: " ").map(String.init) + arguments
            + (format.map { ["--write-out", $0.rawValue] } ?? [])
        run.world.log("runs \(line.joined(separator: " "))")
        run.world.log(CommandCoverage.traceLine(of: CommandCoverage.uses(in: line)))
        let code = await CommandInstruments.$current.withValue(instruments) {
            await ProgramCommands.$restoreLimits.withValue(run.world.features.limits) {
                await client.run(commands.normalized(line), command.signals)
            }
        }
        let result = CommandOutput(
            format ?? .simple, code: code, output: streams.value.output, errors: streams.value.errors, isStream: false)
        run.world.log("`\(path)` \(result.ending)")
        command.result.change { $0 = result }
        return result
    }

    private func checkIsListed(_ path: String, _ arguments: [String]) {
        // `CommandWorkload` covers the flags of `snapshot save`.
        guard path != "snapshot save" else { return }
        guard let listed = OperatorCommands.lines[path] else {
            return run.world.violate(.test, "OperatorCommands lacks `\(path)`")
        }
        for argument in arguments where argument.hasPrefix("--") {
            let flag = String(argument.dropFirst(2).prefix { $0 != "=" })
            if !(listed + Self.commonFlags).contains(flag) {
                run.world.violate(.test, "OperatorCommands lacks `\(path) --\(flag)`")
            }
        }
    }

    // MARK: Checks

    /// K10: reports a violation unless the condition holds.
    func require(_ holds: Bool, _ rule: @autoclosure () -> String, _ result: CommandOutput? = nil) {
        if !holds { run.violate(.command, rule() + (result.map { ", and it \($0.ending)" } ?? "")) }
    }

    /// Waits until the check returns nil. A finding that remains at the time limit is a violation.
    func waitUntilNil(_ finding: () async throws -> String?) async throws {
        var (waited, pause) = (Duration.zero, Duration.milliseconds(20))
        while let found = try await finding() {
            guard waited < Self.timeMax else { return run.violate(.command, "after \(Self.timeMax), \(found)") }
            try await sleep(for: pause)
            (waited, pause) = (waited + pause, min(pause * 2, .milliseconds(500)))
        }
    }

    func waitForEnd(of command: Running, _ cause: String) async throws {
        try await waitUntilNil { command.hasEnded ? nil : "a command goes on although \(cause)" }
    }

    private func violate(_ finding: String, after time: Duration) async throws {
        try await sleep(for: time)
        run.violate(.command, finding)
    }

    // MARK: Chance and time

    func happens(oneIn count: Int) -> Bool { run.choose(below: count) == 0 }

    func pick<Choice>(_ choices: [Choice]) -> Choice { choices[run.choose(below: choices.count)] }

    /// A random subset of the flags.
    func some(of flags: [String], oneIn count: Int = 2) -> [String] { flags.filter { _ in happens(oneIn: count) } }

    func sleep(for time: Duration) async throws { try await HoldfastClock().sleep(for: time) }
}

extension CommandOutput {
    fileprivate var ending: String {
        "exits with \(code): \(output.prefix(800).debugDescription), \(errors.suffix(800).debugDescription)"
    }

    /// A number in JSON or in a table.
    func number(at path: String) -> Int64? { values?[path].flatMap { Int64($0) } }

    /// The number that follows these words in the standard output.
    func number(after words: String) -> Int64? {
        output.firstRange(of: words).flatMap { Int64(output[$0.upperBound...].prefix(while: \.isNumber)) }
    }
}

extension HoldfastClient.Configuration {
    /// The flags with which a command uses this cluster as this user.
    ///
    /// - Parameter name: the flag for the endpoints.
    func flags(as name: String = "endpoints") -> [String] {
        ["--\(name)=\(endpoints.joined(separator: ","))"] + (user.map { ["--user=\($0.name):\($0.password)"] } ?? [])
    }
}
