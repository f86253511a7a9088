internal import Holdfast
internal import ResponseChecks

/// A command line, and how it may end. Unchecked `Sendable`: a simulation has one thread.
struct CommandLineCall: @unchecked Sendable {
    struct Ending {
        var code: Int32
        /// The standard output in the format `simple`; nil for any.
        var output: String?
        /// Expected entries of ``CommandOutput/values``, for the other formats.
        var values: (CommandOutput.Format) -> [String: String] = { _ in [:] }

        static var failed: Self { Ending(code: 1, output: "") }

        static func done(_ output: String? = nil, json: [String: String] = [:], table: [String: String] = [:]) -> Self {
            Ending(code: 0, output: output) { $0 == .json ? json : $0 == .table ? table : [:] }
        }

        func admits(_ result: CommandOutput) -> Bool {
            guard result.code == code else { return false }
            guard result.format != .simple else { return output ?? result.output == result.output }
            // A command that prints something in one format must print something in every format.
            let isMissing = result.output.isEmpty && output?.isEmpty == false
            return !isMissing && result.has(values(result.format))
        }
    }

    var arguments: [String]
    var input = ""
    /// The approximate number of pieces in which the standard input arrives.
    var inputParts = 1
    /// What is typed at the prompt for the password of each user.
    var passwords: [String: String] = [:]
    /// The user that runs the command; nil for the client's user.
    var user: HoldfastClient.Configuration.User?
    /// The only endpoint that the command gets; nil for all of the client's.
    var endpoint: String?
    var programs: ScriptedPrograms?
    var isAtTerminal = false
    /// The output formats, of which one is drawn.
    var formats = CommandOutput.Format.common
    /// The markers that the command only compares with, and does not write.
    var compared: [String] = []
    /// Whether the command writes, so that its errors must say whether the write was applied.
    var changesData = false
    /// Whether it prints each event on its own.
    var isStream = false
    /// For a command that does not end by itself: its output is closed after this many lines.
    var linesMax: (CommandOutput.Format) -> Int = { _ in .max }
    /// Checks the progress that a command reports after an outage.
    var agreesAfterOutage: (CommandOutput) -> Bool = { _ in true }
    /// Returns all endings that agree with the model; nil if the model cannot decide.
    var endings: (Window, CommandOutput) -> [Ending]?

    init(_ arguments: [String], changesData: Bool = false, endings: @escaping (Window) -> [Ending]?) {
        (self.arguments, self.changesData, self.endings) = (arguments, changesData, { window, _ in endings(window) })
    }

    /// For a command whose allowed endings depend on its output.
    init(
        _ arguments: [String], formats: [CommandOutput.Format], endings: @escaping (Window, CommandOutput) -> [Ending]?
    ) {
        (self.arguments, self.formats, self.endings) = (arguments, formats, endings)
    }

    /// This call with all output formats, for a command that prints a response of etcd's API.
    var inAllFormats: Self {
        var call = self
        call.formats = CommandOutput.Format.allCases
        return call
    }
}
