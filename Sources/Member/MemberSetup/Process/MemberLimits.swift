package import Coordination
package import Raft
package import Replica
package import Services
package import Storage

/// Changes limits for which there is no flag. The simulation makes them tiny, so that its runs reach them.
package struct MemberLimits: Sendable {
    package var replica: @Sendable (inout Replica.Options) -> Void = { _ in }
    package var storage: @Sendable (inout StorageOptions) -> Void = { _ in }
    /// The most items in a page of a response, and in the part of a long job that one turn does.
    package var sliceMax = Int.max
    /// Lowers the clients' own part of the memory.
    package var clientBytesMax = Int.max
    /// Receives the state with which the member starts.
    package var observeStart: (@Sendable (CoordinationState) -> Void)?
    /// Gets the committed entries before they are applied, if the replica reports them.
    package var observeEntries: (@Sendable ([Entry]) -> Void)?
    /// Gets what is counted for calls, once a second.
    package var observeUsage: (@Sendable ([TableUsage]) -> Void)?
    /// Gets the services at the end of each turn.
    package var observeTurn: (@Sendable (ServiceHost) -> Void)?
    /// Only `cluster` sets it. Called at the start, for each new configuration, and after ``LinuxSystem/Signal/urgent``.
    package var readLinkFaults: (@Sendable () -> InjectedLinkFaults)?

    package init() {}
}
