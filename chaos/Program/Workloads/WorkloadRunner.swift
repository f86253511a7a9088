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
    func begin(_ phase: Phase)
    /// Why the run cannot continue; nil while it can.
    var failure: String? { get }
    /// Called repeatedly after the clients have stopped, while the members still run, until it returns true.
    func check(_ history: inout History) throws(SystemError) -> Bool
}

extension WorkloadRunner {
    func begin(_ phase: Phase) {}
    var failure: String? { nil }
    func check(_ history: inout History) -> Bool { true }
}
