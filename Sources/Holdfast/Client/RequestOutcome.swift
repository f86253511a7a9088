internal import EtcdAPI
internal import HoldfastAPI

/// What happened to a write.
public enum RequestOutcome: Hashable, Sendable {
    /// The write was applied. The store had this revision afterwards.
    case applied(Revision)
    /// The write was not applied, and will not be.
    case notApplied
    /// The cluster no longer has the result: the write may have been applied or not.
    case forgotten
}

extension HoldfastClient {
    /// Returns what happened to a write that ended with ``HoldfastError/Outcome/unknown``.
    ///
    /// A write that has not been applied before this call will never be applied.
    ///
    /// - Parameter request: from ``HoldfastError/request``.
    public func outcome(of request: RequestID) async throws(HoldfastError) -> RequestOutcome {
        var query = OutcomeRequest()
        query.id = request.text
        let response: OutcomeResponse = try await read(.operationsOutcome, query)
        switch response.state {
        case .applied where response.status == 0: return .applied(Revision(response.revision))
        // The cluster rejected the write, so it changed nothing.
        case .applied, .notApplied: return .notApplied
        default: return .forgotten
        }
    }
}
