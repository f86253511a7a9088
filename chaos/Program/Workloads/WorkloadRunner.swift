internal import LinuxSystem
internal import ChaosCore

/// The clients that use the cluster during a run.
protocol WorkloadRunner {
    /// The status of the clients, for the progress output.
    var text: String { get }
    /// Called repeatedly while the clients are active.
    func tick() throws(SystemError)
    /// Stops the clients and adds their results to the history.
    func stop(reporting history: inout History)
}
