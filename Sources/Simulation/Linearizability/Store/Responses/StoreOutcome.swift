/// The outcome of an operation.
public enum StoreOutcome: Hashable, Sendable {
    /// The response, the store's revision in it, and the time at which the client received it.
    case completed(StoreResponse, revision: Int64, at: UInt64)
    case rejected(StoreRejection, at: UInt64)
    /// The operation may take effect at any time after its call, once or never.
    case unknown
}

/// Why a request was rejected. A rejected request certainly had no effect.
public enum StoreRejection: Hashable, Sendable {
    /// The requested revision has been compacted.
    case compacted
    /// The requested revision does not exist yet.
    case futureRevision
    /// Any other definite error: no leader, too many requests, no permission.
    case notApplied
}
