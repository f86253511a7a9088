/// A syntax error in a YAML document: the line, counted from 1, and the reason.
public struct YAMLError: Error, Hashable, Sendable, CustomStringConvertible {
    public var line: Int
    public var reason: String

    public init(line: Int, _ reason: String) {
        self.line = line
        self.reason = reason
    }

    public var description: String { "line \(line): \(reason)" }
}

/// The limits of a document. A larger one is rejected with an error that names the limit.
public enum YAMLLimits {
    public static let bytesMax = 1 << 20
    /// The maximum nesting depth of maps and lists.
    public static let depthMax = 32
}
