internal import ClientCore

/// Whether a client can reach its cluster. ``HoldfastClient/connectionStates`` reports it.
public enum ConnectionState: Hashable, Sendable {
    /// The first connection to a member is established.
    case connected
    /// No member is connected: each one has closed the connection, or has not responded for 15 seconds (with the default settings).
    ///
    /// Requests wait for a member until their timeout, and sessions continue. Data that is stored locally, such as a ``KeyCache``,
    /// may be outdated from now on.
    case suspended
    /// There is a connection again. After ``suspended``, no session was lost; after ``lost``, new sessions can be created.
    case reconnected
    /// A session was lost: no renewal succeeded within its TTL, or the cluster ended it. Its locks and keys may have other owners by now, or none.
    case lost

    init(_ state: ConnectionStateTracker.State) {
        self =
            switch state {
            case .connected: .connected
            case .suspended: .suspended
            case .reconnected: .reconnected
            case .lost: .lost
            }
    }
}
