package import Replica
package import Services
package import Storage

/// Changes limits for which there is no flag. The simulation makes them tiny, so that its runs reach them.
package struct MemberLimits: Sendable {
    package var replica: @Sendable (inout Replica.Options) -> Void = { _ in }
    package var storage: @Sendable (inout StorageOptions) -> Void = { _ in }
    /// Gets what is counted for calls, once a second.
    package var observeUsage: (@Sendable ([TableUsage]) -> Void)?
    /// Gets the services at the end of each turn.
    package var observeTurn: (@Sendable (ServiceHost) -> Void)?
    /// Only `cluster` sets it. Called at the start, for each new configuration, and after ``LinuxSystem/Signal/urgent``.
    package var readLinkFaults: (@Sendable () -> InjectedLinkFaults)?

    package init() {}
}
