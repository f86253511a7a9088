internal import Holdfast
internal import ResponseChecks

/// A command line, and how it may end. Unchecked: a simulation has one thread.
struct CommandLineCall: @unchecked Sendable {
    struct Ending {
        var code: Int32
        /// The standard output in the format `simple`; nil for any.
        var output: String?
        /// Some of ``CommandOutput/values``, for the other formats.
        var values: (CommandOutput.Format) -> [String: String] = { _ in [:] }

        static var failed: Self { Ending(code: 1, output: "") }

        static func done(_ output: String? = nil, json: [String: String] = [:], table: [String: String] = [:]) -> Self {
            Ending(code: 0, output: output) { $0 == .json ? json : $0 == .table ? table : [:] }
        }

        func admits(_ result: CommandOutput) -> Bool {
            guard result.code == code else { return false }
            guard result.format != .simple else { return output ?? result.output == result.output }
            // What prints something in one format does so in all.
            let isMissing = result.output.isEmpty && output?.isEmpty == false
            return !isMissing && result.has(values(result.format))
        }
    }

    var arguments: [String]
    var input = ""
    /// In about how many parts it arrives.
    var inputParts = 1
    /// What is typed at the prompt for the password of each user.
    var passwords: [String: String] = [:]
    /// Nil for that of the client.
    var user: HoldfastClient.Configuration.User?
    var programs: ScriptedPrograms?
    var isAtTerminal = false
    /// One of them is drawn.
    var formats = CommandOutput.Format.common
    /// The marks that it only compares with.
    var compared: [String] = []
    /// Whether its errors must say what has become of the data.
    var changesData = false
    /// Whether it prints each event on its own.
    var isStream = false
    /// For a command that goes on: the reader of its output ends after this many lines.
    var linesMax: (CommandOutput.Format) -> Int = { _ in .max }
    /// For a command that says how far it has got.
    var agreesAfterOutage: (CommandOutput) -> Bool = { _ in true }
    /// All that agree with the model; nil if it cannot tell.
    var endings: (Window, CommandOutput) -> [Ending]?

    init(_ arguments: [String], changesData: Bool = false, endings: @escaping (Window) -> [Ending]?) {
        (self.arguments, self.changesData, self.endings) = (arguments, changesData, { window, _ in endings(window) })
    }

    /// For endings that depend on what it has printed.
    init(
        _ arguments: [String], formats: [CommandOutput.Format], endings: @escaping (Window, CommandOutput) -> [Ending]?
    ) {
        (self.arguments, self.formats, self.endings) = (arguments, formats, endings)
    }

    /// For a command that prints a response of etcd's API.
    var inAllFormats: Self {
        var call = self
        call.formats = CommandOutput.Format.allCases
        return call
    }
}
