internal import Bytes

/// An invalid command line: what is wrong with it, and what is allowed.
public struct UsageError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The command as far as it was recognized, such as `lease grant`. May be empty.
    public var command: String
    public var problem: String

    public init(_ command: String, _ problem: String) {
        self.command = command
        self.problem = problem
    }

    public init(_ problem: String) { self.init("", problem) }

    /// One line without control characters.
    public var description: String { (command.isEmpty ? problem : "\(command): \(problem)").printable }

    /// The text as it appears in messages: in quotes if it is empty or contains spaces.
    public static func quoted(_ text: String) -> String { text.isEmpty || text.contains(" ") ? "\"\(text)\"" : text }
}
