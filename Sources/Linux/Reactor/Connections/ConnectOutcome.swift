public import LinuxSystem

/// The result of a connection attempt.
public enum ConnectOutcome {
    case connected(Connection)
    /// The host rejected the connection: no process listens on the port.
    case refused
    /// No response within the timeout.
    case timedOut
    /// No route to the host, or a local error.
    case unreachable(SystemError)
}
