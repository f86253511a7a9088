internal import Holdfast
internal import LinuxSystem

/// The client program: parses a command line, runs the command, and reports the result.
public struct ClientProgram: Sendable {
    private let console: Console
    private let environment: [String: String]
    private let table: CommandTable
    private let dialect: Dialect

    /// - Parameters:
    ///   - environment: variables that set flags. Child processes inherit them.
    ///   - others: further commands of the same program, for the help text.
    public init(
        console: Console, environment: [String: String], others: [OtherCommand] = [], dialect: Dialect = .holdfast
    ) {
        self.console = console
        self.dialect = dialect
        self.environment = environment
        table = CommandTable(others: others)
    }

    /// Returns the exit code; see ``ExitCode``.
    public func run(_ arguments: [String]) async -> Int32 { await run(arguments, SignalHandler()).rawValue }

    func run(_ arguments: [String], _ interruption: SignalHandler) async -> ExitCode {
        do throws(UsageError) {
            switch try parser.parse(arguments) {
            case .help(let path): return help(path)
            case .run(let make, let line):
                let command = try make(line)
                guard command.formats.contains(line.options.format) else {
                    let names = command.formats.map(\.rawValue).joined(separator: ", ")
                    throw line.problem("--write-out \(line.options.format.rawValue) is not supported: use \(names)")
                }
                let context = try CommandContext(line, console, environment, interruption, dialect)
                for note in line.notes { context.note("warning: \(note)") }
                if try line.has(ClientOptions.isVerbose) { for setting in line.settings { context.note(setting) } }
                return await carryOut(command, line, context)
            }
        } catch {
            let bytes = Array("\(error)\n".utf8)
            _ = console.write(console.isTerminal(.error) ? VisibleText.harmless(bytes) : bytes, .error)
            return .usage
        }
    }

    private var parser: ArgumentParser {
        ArgumentParser(commands: table.commands, environment: environment, dialect: dialect)
    }

    private func help(_ path: [CommandEntry]) -> ExitCode {
        _ = console.write(Array(HelpText(table, path).text.utf8), .output)
        return .done
    }

    private func carryOut(_ command: any ClientCommand, _ line: ParsedArguments, _ context: CommandContext) async
        -> ExitCode
    {
        do {
            let context = try await context.withDiscoveredMembers(for: line).withPassword(for: line)
            // If this process was started by `holdfast lock` or `elect`, its writes succeed only while the lock is held.
            return try await withFencingTokens(context.fences) { try await command.run(in: context) }
        } catch is OutputClosed {
            return .done
        } catch let end as Interrupted {
            return end.exitCode
        } catch let error as UsageError {
            context.note("\(error)")
            return .usage
        } catch let error as HoldfastError {
            context.note("holdfast \(line.command): \(ErrorText(error, changesData: command.changesData))")
        } catch let rejection as CommandError {
            context.note("holdfast \(line.command): \(rejection.text)")
            return rejection.code
        } catch {
            context.note("holdfast \(line.command): \(error)")
        }
        return .failed
    }
}

extension ClientProgram {
    /// Splits a command line into the common flags that precede the command, and the rest.
    public static func splitAtCommand(_ arguments: [String]) -> (flags: [String], rest: [String]) {
        var rest = arguments[...]
        while let argument = rest.first, argument.hasPrefix("-"), argument != "-", argument != "--" {
            rest.removeFirst()
            let flag = ClientOptions.flags.first { $0.spellings.contains(argument) }
            if let flag, !flag.isSwitch { rest = rest.dropFirst() }
        }
        return (Array(arguments[..<rest.startIndex]), Array(rest))
    }
}
