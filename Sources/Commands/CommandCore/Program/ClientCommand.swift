package import Holdfast

/// A parsed command, ready to run.
package protocol ClientCommand: Sendable {
    /// Whether an error message must say if data was changed.
    var changesData: Bool { get }
    /// The output formats that the command supports.
    var formats: [OutputFormat] { get }

    func run(in context: CommandContext) async throws -> ExitCode
}

extension ClientCommand {
    package var changesData: Bool { false }
    package var formats: [OutputFormat] { OutputFormat.common }
}

/// A command whose output is a single response of etcd's API.
package protocol ResponseCommand: ClientCommand {}

extension ResponseCommand {
    package var formats: [OutputFormat] { OutputFormat.allCases }
}

/// A parsed command that uses no cluster, such as `snapshot status`.
package protocol LocalCommand: Sendable {
    /// Returns the text for standard output. The description of an error must be a complete message.
    func run() throws -> String
}

/// The exit code of the program.
package struct ExitCode: RawRepresentable, Hashable, Sendable {
    package var rawValue: Int32

    package init(rawValue: Int32) {
        self.rawValue = rawValue
    }

    package static let done = ExitCode(rawValue: 0)
    /// The command failed.
    package static let failed = ExitCode(rawValue: 1)
    /// The command line is invalid.
    package static let usage = ExitCode(rawValue: 2)
    /// Another process holds the lock. The number is `EX_TEMPFAIL` of sysexits.h.
    package static let busy = ExitCode(rawValue: 75)
}

/// Why a command failed, as a complete message.
package struct CommandError: Error, CustomStringConvertible {
    package var text: String
    package var code: ExitCode
    /// The error of the cluster that the text describes.
    package var cause: HoldfastError?

    package var description: String { text }

    package init(_ text: String, code: ExitCode = .failed, cause: HoldfastError? = nil) {
        self.text = text
        self.code = code
        self.cause = cause
    }

    /// For a command that makes many writes, and has made some.
    ///
    /// - Parameter done: such as `12 messages were published`.
    package init(_ error: HoldfastError, after done: String, _ advice: String) {
        let outcome = error.outcome == .unknown ? ", and the next write may have been applied" : ""
        self.init("\(error.codeAndMessage)\nBefore that, \(done)\(outcome). \(advice)\(error.requestHint)")
        cause = error
    }
}

/// A command whose exit code is a result. It runs to its end even if nothing reads its output, which would otherwise count as a success.
package protocol CheckingCommand: ClientCommand {}
