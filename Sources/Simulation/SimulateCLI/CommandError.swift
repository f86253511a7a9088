/// An error that ends the program: one line for standard error, and the exit code.
struct CommandError: Error, CustomStringConvertible {
    /// An invariant was violated, or a system call failed.
    static let failureCode: Int32 = 1
    /// The command line is invalid.
    static let usageCode: Int32 = 2

    var description: String
    var exitCode: Int32

    init(_ description: String, exitCode: Int32 = failureCode) {
        self.description = description
        self.exitCode = exitCode
    }
}
