/// A running program that relies on something that this process holds, with the processes that it has started.
package protocol SupervisedProcess: Sendable {
    /// Requests all of them to exit, as SIGTERM does. A second request has no effect.
    func dismiss()

    /// Ends all of them at once.
    func kill()

    /// Waits for the end of the program itself, also in a cancelled task, and returns the exit code that a shell would report.
    func exitCode() async throws -> Int32

    /// After that: whether a process that it has started still runs.
    var hasChildren: Bool { get }
}
