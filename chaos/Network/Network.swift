public import LinuxSystem

/// A network between processes of this machine whose links can have faults.
public protocol Network: Sendable {
    /// Runs `start`, which must start a process, and assigns that process to a member.
    ///
    /// - Parameter start: returns the process ID.
    func settle(at place: Int, _ start: () throws(SystemError) -> Int32) throws(SystemError)

    /// Sets the conditions of links. Links that are not named have no fault.
    func set(_ states: [NetworkLink: LinkCondition])

    /// Stops forwarding all traffic.
    func stop()
}
