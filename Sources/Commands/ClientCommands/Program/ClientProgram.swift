internal import Synchronization
internal import Bytes
package import ChildPrograms
internal import EtcdAPI
internal import Holdfast
internal import LinuxSystem

/// The client program: parses a command line, runs the command, and reports the result.
public struct ClientProgram: Sendable {
    private let console: Console
    private let environment: [String: String]
    private let others: [CommandEntry]
    private let dialect: Dialect
    /// Starts programs in place of child processes, for the simulation.
    package var launcher: (any ProgramLauncher)?
    /// Receives the errors of a command as values, for the simulation.
    package var observer: (@Sendable (CommandEvent) -> Void)?

    /// What remains to be done after a command line was parsed.
    enum Start {
        /// Nothing: the line was invalid, or its command uses no cluster and has run.
        case ended(ExitCode)
        case pending(@Sendable () async -> ExitCode, runsPrograms: Bool)
    }

    /// - Parameters:
    ///   - environment: variables that set flags. Child processes inherit them.
    ///   - others: the commands that the program adds to the table.
    package init(
        console: Console, environment: [String: String], others: [CommandEntry] = [], dialect: Dialect = .holdfast
    ) {
        self.console = console
        self.dialect = dialect
        self.environment = environment
        self.others = others
    }

    /// Returns the exit code; see ``ExitCode``.
    public func run(_ arguments: [String]) async -> Int32 { await run(arguments, SignalHandler()) }

    package func run(_ arguments: [String], _ interruption: SignalHandler) async -> Int32 {
        switch start(arguments, interruption) {
        case .ended(let code): code.rawValue
        case .pending(let work, _): await work().rawValue
        }
    }

    /// Parses the command line. A command that uses no cluster runs immediately, on this thread.
    func start(_ arguments: [String], _ interruption: SignalHandler) -> Start {
        do throws(UsageError) {
            switch try parser(for: arguments).parse(arguments) {
            case .help(let path): return .ended(show(help: HelpText(CommandTable(others: others), path).text))
            case .topic(let topic): return .ended(show(help: topic.text()))
            case .program(let run, let arguments): return .ended(ExitCode(rawValue: run(arguments, environment)))
            case .local(let command): return .ended(carryOut(command))
            case .run(let make, var line):
                let command = try make(line)
                // A variable sets the format for all commands, so one that does not support it uses the default.
                if !command.formats.contains(line.options.format),
                    line.flags[ClientOptions.format.name]?.isVariable == true
                {
                    line.options.format = .simple
                }
                guard command.formats.contains(line.options.format) else {
                    let names = command.formats.map(\.rawValue).joined(separator: ", ")
                    throw line.problem("--write-out \(line.options.format.rawValue) is not supported: use \(names)")
                }
                var context = try CommandContext(line, console, environment, interruption, dialect, launcher)
                context.observer = observer
                if try line.has(ClientOptions.isVerbose) { for setting in line.settings { context.note(setting) } }
                let runsPrograms = (command as? any SupervisingCommand)?.runsPrograms == true
                return .pending(
                    { [line, context] in await carryOut(command, line, context) }, runsPrograms: runsPrograms)
            }
        } catch {
            _ = console.write(VisibleText.harmless(Array("\(error.message)\n".utf8)), .error)
            return .ended(.usage)
        }
    }

    private func parser(for arguments: [String]) -> ArgumentParser {
        // A member should not load the code and the texts of all client commands into its memory.
        let isOther = others.contains { entry in
            if case .program = entry.content { entry.name == arguments.first } else { false }
        }
        let commands = isOther ? others : CommandTable(others: others).commands
        return ArgumentParser(commands: commands, environment: environment, dialect: dialect)
    }

    private func show(help text: String) -> ExitCode {
        _ = console.write(Array(text.utf8), .output)
        return .done
    }

    private func carryOut(_ command: any LocalCommand) -> ExitCode {
        do {
            _ = console.write(Array(try command.run().utf8), .output)
            return .done
        } catch {
            _ = console.write(Array(("holdfast: \(error)".printable + "\n").utf8), .error)
            return .failed
        }
    }

    private func carryOut(_ command: any ClientCommand, _ line: ParsedArguments, _ context: CommandContext) async
        -> ExitCode
    {
        var context = context
        context.ignoresClosedOutput = command is any CheckingCommand
        defer {
            if command.changesData, Console.outputError.withLock({ $0 != nil }) {
                context.note(
                    "The result could not be printed, but the write may have been applied. Check that before you retry."
                )
            }
        }
        do {
            context = try await context.withDiscoveredMembers().withPassword(for: line)
            // If this process was started by `holdfast lock` or `elect`, its writes succeed only while the lock is held.
            return try await withFencingTokens(context.fences) { [context] in try await command.run(in: context) }
        } catch is OutputClosed {
            return .done
        } catch let end as Interrupted {
            return end.exitCode
        } catch let error as UsageError {
            context.note(error.message)
            return .usage
        } catch let error as HoldfastError {
            observer?(.ended(error, cause: error))
            context.note("holdfast \(line.command): \(ErrorText(error, changesData: command.changesData))")
            // `user add ""` has the same error.
            if error.etcdError == .userEmpty, line.words.first != "" {
                context.note(
                    "Authentication is enabled. Log in with --user, or set HOLDFAST_USER and HOLDFAST_PASSWORD.")
                if command is any TwoClusterCommand {
                    context.note("For the destination or second site, use --dest-user and HOLDFAST_DEST_PASSWORD.")
                }
            }
            if error.code == .staleToken, !context.fences.isEmpty {
                context.note(
                    "Writes carry the tokens in \(FencingToken.variable). If this cluster issued them, one is no longer valid, and the program must stop. For a write to another cluster, unset that variable."
                )
            }
            await context.explainDenial(error, line)
        } catch let rejection as CommandError {
            observer?(.ended(rejection, cause: rejection.cause))
            context.note("holdfast \(line.command): \(rejection.text)")
            if let cause = rejection.cause { await context.explainDenial(cause, line) }
            return rejection.code
        } catch {
            observer?(.ended(error, cause: (error as? ProgramRunner.Loss)?.cause))
            context.note("holdfast \(line.command): \(error)")
        }
        return .failed
    }
}

extension ClientProgram {
    /// Each command of the table by its path, such as `lease grant`, with the choices for its first word and the names of its own flags.
    package static func commands(adding others: [CommandEntry]) -> [(path: String, words: [String], flags: [String])] {
        func leaves(of entry: CommandEntry, after path: [String]) -> [(path: String, words: [String], flags: [String])]
        {
            let path = path + [entry.name]
            guard entry.commands.isEmpty else { return entry.commands.flatMap { leaves(of: $0, after: path) } }
            let choices = entry.words.first?.split { "[|]".contains($0) }.map(String.init) ?? []
            return [(path.joined(separator: " "), choices.count > 1 ? choices : [], entry.flags.map(\.name))]
        }
        return CommandTable(others: others).commands.flatMap { leaves(of: $0, after: []) }
    }

    /// The names of ``commonFlags``.
    package static var commonFlagNames: [String] { commonFlags.map(\.name) }

    /// The flags of all commands.
    package static var commonFlags: [any FlagDescription] { ClientOptions.flags }

    /// Splits a command line into the common flags that precede the command, and the rest.
    public static func splitAtCommand(_ arguments: [String]) -> (flags: [String], rest: [String]) {
        var rest = arguments[...]
        while let argument = rest.first, FlagSyntax.isFlag(argument), argument != "--" {
            rest.removeFirst()
            if ClientOptions.flags.first(spelled: argument)?.isSwitch == false { rest = rest.dropFirst() }
        }
        return (Array(arguments[..<rest.startIndex]), Array(rest))
    }
}
