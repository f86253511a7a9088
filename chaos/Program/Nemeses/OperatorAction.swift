internal import LinuxSystem

/// An action that operators perform on a cluster, in several steps. It has no fixed duration.
protocol OperatorAction: AnyObject {
    /// Runs the next step if that is possible without waiting.
    func tick() throws(SystemError) -> OperatorActionProgress
}

enum OperatorActionProgress {
    case going
    case done
    /// The action failed, possibly because of other faults.
    case failed(String)
}
