public import MVCC

/// A request of a client that concerns request IDs themselves.
public enum ClientRequestCommand: Hashable, Sendable {
    /// Issues a client ID, under which the client numbers its requests.
    case open
    /// The client no longer needs its ID.
    case close(client: UInt64)
    /// Finds out what happened to a request. If it was not executed, this entry marks it as abandoned, so that the result stays true.
    case settle(ClientRequestID)
}

/// The result of a ``ClientRequestCommand``.
public enum ClientRequestResult: Equatable, Sendable {
    case opened(client: UInt64)
    /// Whether the client existed.
    case closed(Bool)
    case settled(ClientRequestOutcome)
}

/// What happened to a request.
public indirect enum ClientRequestOutcome: Equatable, Sendable {
    /// It was executed, with this result. `isWhole` says whether the complete result was stored.
    case applied(Result<CommandResult, StoreError>, revision: Revision, isWhole: Bool)
    /// It was not executed, and will not be.
    case notApplied
    /// It may have been executed or not: its result is no longer stored.
    case forgotten(RegistryError)
}
