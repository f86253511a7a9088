public import LocalCluster

/// A command of the program `chaos`.
public enum ChaosCommand: Hashable, Sendable {
    /// The hidden command with which `all` starts each of its runs.
    public static let singleRunCommand = "trial"

    /// The hidden command with which a child process starts another program, which is still killed when the parent ends.
    public static let becomeCommand = "become"

    /// List workloads and nemeses, then run three short tests.
    case smoke
    case help(HelpPage)
    /// List workloads and nemeses.
    case list
    case run(RunOptions)
    /// Run many tests of all kinds.
    case all(MatrixOptions)
    /// Run tests of all kinds until the program is interrupted.
    case soak(MatrixOptions)
    /// Corrupt every kind of file in every way.
    case corrupt(CorruptionOptions)
    /// Check the history in a directory again.
    case replay(directory: String)
    /// Print the history in a directory for other checkers.
    case history(HistoryOptions)
    /// Run a member. Hidden: the program starts itself with this command. The value contains the arguments after `serve`.
    case serve([String])
    /// Run one test of `all`. Hidden. The value contains the arguments after `singleRun`.
    case singleRun([String])
    /// Run another program. Hidden. The value contains the arguments after `become`.
    case become([String])
    /// Run a client of the workload `lock`. Hidden. The value contains the arguments after `hold`.
    case hold([String])

    /// - Parameter arguments: without the program's own name.
    public init(_ arguments: [String]) throws(CommandError) {
        let rest = Array(arguments.dropFirst())
        switch arguments.first {
        case nil: self = .smoke
        case "list": self = .list
        case "help", "--help", "-h": self = .help(HelpPage(about: rest))
        case "run":
            let isHelp = rest.prefix { $0 != "--" }.contains("--help")
            self = isHelp ? .help(HelpPage(about: arguments)) : .run(try RunOptions(rest))
        case "all": self = rest.contains("--help") ? .help(.overview) : .all(try MatrixOptions(rest))
        case "soak": self = rest.contains("--help") ? .help(.overview) : .soak(try MatrixOptions(soak: rest))
        case "corrupt": self = rest.contains("--help") ? .help(.overview) : .corrupt(try CorruptionOptions(rest))
        case "history": self = rest.contains("--help") ? .help(.overview) : .history(try HistoryOptions(rest))
        case Self.singleRunCommand: self = .singleRun(rest)
        case "replay":
            guard rest.count == 1, let directory = rest.first, !directory.isEmpty, !directory.hasPrefix("-") else {
                throw .usage("chaos replay requires one argument: the directory of a kept run")
            }
            self = .replay(directory: directory)
        case ChildEntry.serve: self = .serve(rest)
        case Self.becomeCommand: self = .become(rest)
        case HolderFlags.command: self = .hold(rest)
        case let unknown?:
            throw .usage("unknown command \(unknown); use list, run, all, soak, corrupt, replay, history or help")
        }
    }
}
