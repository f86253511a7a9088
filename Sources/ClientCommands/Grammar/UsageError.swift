/// An invalid command line: what is wrong with it, and what is allowed.
struct UsageError: Error, Hashable, CustomStringConvertible {
    /// The command as far as it was recognized, such as `lease grant`.
    var command: String
    var problem: String

    init(_ command: String, _ problem: String) {
        self.command = command
        self.problem = problem
    }

    var description: String {
        let name = command.isEmpty ? "holdfast" : "holdfast \(command)"
        return "\(name): \(problem)\nTry: \(command.isEmpty ? "holdfast help" : "holdfast help \(command)")"
    }

    /// The text as it appears in messages: in quotes if it is empty or contains spaces.
    static func quoted(_ text: String) -> String { text.isEmpty || text.contains(" ") ? "\"\(text)\"" : text }
}
