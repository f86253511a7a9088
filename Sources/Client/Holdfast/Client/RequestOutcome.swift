internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf

/// What happened to a write.
public enum RequestOutcome: Hashable, Sendable {
    /// The write was applied. The store had this revision afterwards.
    case applied(Revision)
    /// The write was not applied, and will not be. That includes a rejected write, and a transaction that changed nothing because a comparison failed.
    case notApplied
    /// The cluster no longer has the result: the write may have been applied or not.
    case forgotten
}

/// The stored result of the first execution of a write.
package struct RequestReport: Sendable {
    package var outcome: RequestOutcome
    /// The error with which the cluster rejected it.
    package var rejection: String?
    /// The revision at which a comparison failed. The write was applied if its second branch changed something.
    package var failedAt: Revision?
    /// The encoded response.
    var result: [UInt8] = []

    /// Whether the cluster has executed or rejected a write with this ID.
    package var hasResult: Bool { ![.notApplied, .forgotten].contains(outcome) || rejection != nil || failedAt != nil }
}

extension RequestReport {
    fileprivate init(_ response: OutcomeResponse) throws(HoldfastError) {
        guard response.state == .applied else {
            self.init(outcome: response.state == .notApplied ? .notApplied : .forgotten)
            return
        }
        guard response.status == 0 else {
            self.init(outcome: .notApplied, rejection: response.message)
            return
        }
        self.init(outcome: .applied(Revision(response.revision)), result: response.result)
        if response.responseType == AddResponse.name, (try? AddResponse(decoding: response.result))?.added == false {
            (outcome, rejection) = (.notApplied, "the sum would leave the limits")
        }
        // A change of a registry has this response type too, if its attached transaction has failed.
        guard response.responseType == "etcdserverpb.TxnResponse" else { return }
        let transaction = try TxnResponse(attached: response.result)
        guard transaction.hasFailed else { return }
        failedAt = Revision(response.revision)
        if ResponseOp(response: .txn(transaction)).changes == 0 { outcome = .notApplied }
    }
}

extension TxnResponse {
    /// Also checks nested transactions, because the write of a queue's worker is nested in a transaction that guards
    /// it.
    fileprivate var hasFailed: Bool {
        guard succeeded, responses.count == 1, case .txn(let guarded) = responses[0].response else { return !succeeded }
        return guarded.hasFailed
    }
}

extension HoldfastClient {
    /// Returns what happened to a write that ended with ``HoldfastError/Outcome/unknown``.
    ///
    /// A write that has not been applied before this call will never be applied.
    ///
    /// For an ID that the application has chosen, the result is reliable for ``RequestID/lifetime``. After "not
    /// applied" the ID can no longer be used. To make sure that the write happens, do not call this: send the write
    /// again with the same ID.
    ///
    /// - Parameter request: from ``HoldfastError/request``, or the ID that the application gave the write, also in an
    ///   earlier run.
    public func outcome(of request: RequestID) async throws(HoldfastError) -> RequestOutcome {
        try await report(on: request).outcome
    }

    /// Like ``outcome(of:)``, but with the stored result or rejection.
    package func report(on request: RequestID) async throws(HoldfastError) -> RequestReport {
        guard !request.isTooOld else { return RequestReport(outcome: .forgotten) }
        var query = OutcomeRequest()
        query.id = request.sentText
        return try RequestReport(await read(.operationsOutcome, query))
    }

    /// Sends a write with an ID of the application.
    func perform(_ request: CallRequest, named id: RequestID) async throws(HoldfastError) -> CallResponse {
        guard id.hasValidName else {
            throw HoldfastError(.invalidArgument, .notApplied, "a write needs a RequestID with \(RequestID.nameRule)")
        }
        var request = request
        request.namedID = id.sentText
        if Self.addsItems { request.fields.append((NewItems.field, "1")) }
        do throws(HoldfastError) {
            guard !id.isTooOld else {
                throw HoldfastError(
                    .requestForgotten, .unknown,
                    "request ID \(id) is older than 12 hours: the cluster may have forgotten it")
            }
            try await requireRequestIDs()
            return try await performAtRate(request)
        } catch {
            throw error.of(id)
        }
    }

    @TaskLocal private static var addsItems = false

    /// Sends a write that may add items to queues. A retry generates new IDs for them, so the member must leave those
    /// out when it compares the contents.
    func writing<Success: Sendable>(addsItems: Bool, _ write: () async throws(HoldfastError) -> Success)
        async throws(HoldfastError) -> Success
    {
        let result = await Self.$addsItems.withValue(addsItems) { () async -> Result<Success, HoldfastError> in
            do throws(HoldfastError) { return .success(try await write()) } catch { return .failure(error) }
        }
        return try result.get()
    }

    /// Fails for etcd, which would silently ignore a request ID.
    private func requireRequestIDs() async throws(HoldfastError) {
        do throws(HoldfastError) {
            guard try await !knowsTokens() else { return }
            throw HoldfastError(.unsupported, .unknown, "etcd does not support request IDs")
        } catch var error {
            // This call has written nothing, but another one with the ID may have.
            error.outcome = .unknown
            throw error
        }
    }
}

extension HoldfastError {
    /// Adapts this error to a write whose request ID the application has chosen.
    fileprivate func of(_ id: RequestID) -> HoldfastError {
        var error = self
        // This call may have sent nothing, but another call with the ID may have.
        if kind == .cancelled { error.outcome = .unknown }
        if code == .requestMismatch {
            error.outcome = .notApplied
            error.message = "request ID \(id) was used before, for a write with other contents"
        }
        error.request = id
        return error
    }
}

extension RequestID {
    /// The value of `holdfast-request-id`. A member decodes the name, so an escaped semicolon is the same ID, and is not
    /// parsed as the start of an expiry.
    fileprivate var sentText: String {
        let name = text.replacing(";expires=", with: "%3bexpires=")
        return expiry.map { "\(name);expires=\($0)" } ?? name
    }

    fileprivate var isTooOld: Bool {
        guard let createdAt else { return false }
        return createdAt < Int64(Clocks.realtime() / 1_000_000_000) - Self.lifetime.components.seconds
    }
}
