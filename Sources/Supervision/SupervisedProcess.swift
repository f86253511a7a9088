/// A running program that relies on something that this process holds.
package protocol SupervisedProcess: Sendable {
    /// Requests the program to exit, as SIGTERM does. Nothing that it has started may outlive it.
    func dismiss()

    /// Ends it at once. Has no effect after its end.
    func kill()

    /// Waits for its end, also in a cancelled task, and returns the exit code that a shell would report.
    func exitCode() async throws -> Int32
}
