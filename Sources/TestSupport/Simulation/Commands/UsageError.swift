internal import Bytes

/// An invalid command line, with one line for the user.
public struct UsageError: Error, Hashable, Sendable, CustomStringConvertible {
    public var description: String

    init(_ description: String) { self.description = description.printable }
}
