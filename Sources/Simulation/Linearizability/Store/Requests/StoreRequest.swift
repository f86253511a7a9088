/// A request of a client.
public enum StoreRequest: Hashable, Sendable {
    /// A linearizable operation on the latest state.
    case command(StoreCommand)
    /// A read of the state at an earlier revision or, without one, of the member's current state.
    case read(StoreRange, at: Int64?, StoreReadMode)
    /// Deletes the history before this revision.
    case compact(through: Int64)
}

/// The consistency of a read.
public enum StoreReadMode: Hashable, Sendable {
    /// The read returns a state that includes everything acknowledged before its call.
    case linearizable
    /// The read may return an old state, but revisions never decrease within a session. A session is one client connected to one member.
    case serializable(session: UInt64)
}
