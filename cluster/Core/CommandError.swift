internal import Bytes
internal import LinuxSystem

/// Why a program failed: one line for standard error, and the exit code.
public struct CommandError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The exit code when the system or the cluster does not allow what was requested.
    public static let rejectedCode: Int32 = 1
    /// The exit code for an invalid command line.
    public static let usageCode: Int32 = 2

    public var description: String
    public var exitCode: Int32

    public init(_ description: String, exitCode: Int32 = rejectedCode) {
        self.description = description
        self.exitCode = exitCode
    }

    /// An invalid command line. The text may contain the user's arguments.
    public static func usage(_ text: String) -> CommandError { CommandError(text.printable, exitCode: usageCode) }

    /// Runs `body` and converts its system errors.
    static func translating<Result: ~Copyable>(
        _ body: () throws(SystemError) -> Result
    ) throws(CommandError) -> Result {
        do throws(SystemError) {
            return try body()
        } catch {
            throw CommandError(error.description)
        }
    }
}
