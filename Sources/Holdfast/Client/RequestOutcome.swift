internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem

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
    /// For an ID of the application the response is reliable for ``RequestID/lifetime``. After "not applied" the ID can no longer be used.
    /// To make sure that the write happens, do not ask: send it again with the same ID.
    ///
    /// - Parameter request: from ``HoldfastError/request``, or the ID that the application gave the write, also in an earlier run.
    public func outcome(of request: RequestID) async throws(HoldfastError) -> RequestOutcome {
        guard request.isNamed else { return try await outcome(ofText: request.text) }
        guard !request.isTooOld else { return .forgotten }
        return try await withEachExpiry(of: request, orElse: .forgotten) { text throws(HoldfastError) in
            let outcome = try await outcome(ofText: text)
            return outcome == .forgotten ? nil : outcome
        }
    }

    private func outcome(ofText text: String) async throws(HoldfastError) -> RequestOutcome {
        var query = OutcomeRequest()
        query.id = text
        let response: OutcomeResponse = try await read(.operationsOutcome, query)
        switch response.state {
        case .applied where response.status == 0: return .applied(Revision(response.revision))
        // The cluster rejected the write, so it changed nothing.
        case .applied, .notApplied: return .notApplied
        default: return .forgotten
        }
    }

    /// Sends a write with an ID of the application.
    func perform(_ request: CallRequest, named id: RequestID) async throws(HoldfastError) -> CallResponse {
        guard id.isNamed, (3...130).contains(id.text.utf8.count) else {
            throw HoldfastError(
                .invalidArgument, .notApplied, "a write needs a RequestID with a name of 1 to 128 bytes")
        }
        var failure = HoldfastError(
            .requestForgotten, .unknown, "request ID \(id) is older than 12 hours: the cluster may have forgotten it")
        if !id.isTooOld {
            do throws(HoldfastError) {
                let response = try await withEachExpiry(of: id, orElse: nil) {
                    text throws(HoldfastError) -> CallResponse?? in
                    var request = request
                    request.namedID = text
                    do throws(HoldfastError) {
                        return try await runtime.perform(request)
                    } catch {
                        failure = error
                        return error.code == .requestMismatch ? nil : .some(nil)
                    }
                }
                if let response { return response }
            } catch {
                // This call has written nothing, but another one with the ID may have.
                failure = error
                failure.outcome = .unknown
            }
        }
        if failure.code == .requestMismatch {
            failure.outcome = .notApplied
            failure.message = "request ID \(id) was used before, for a write with other contents"
        }
        failure.request = id
        throw failure
    }

    /// Calls `attempt` with each text that the ID may have had, until it returns a result.
    private func withEachExpiry<Success>(
        of id: RequestID, orElse fallback: Success, _ attempt: (String) async throws(HoldfastError) -> Success?
    ) async throws(HoldfastError) -> Success {
        var tried: [UInt64] = []
        while true {
            // Read again each time: another process may have used the ID just after the next step began.
            let time: TimeResponse = try await read(.operationsTime, TimeRequest())
            let candidates = NamedRequestExpiry.candidates(atMilliseconds: time.milliseconds)
            guard tried.count <= candidates.count, let expiry = candidates.first(where: { !tried.contains($0) }) else {
                return fallback
            }
            tried.append(expiry)
            if let result = try await attempt("\(id.text);expires=\(expiry)") { return result }
        }
    }
}

extension RequestID {
    fileprivate var isTooOld: Bool {
        guard let createdAt else { return false }
        return createdAt < Int64(Clocks.realtime() / 1_000_000_000) - Self.lifetime.components.seconds
    }
}
