internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf

/// A value that an owner wants, for ``HoldfastClient/claimAll(_:id:writing:)``.
public struct ClaimRequest: Hashable, Sendable {
    public var value: String
    public var namespace: String
    public var owner: String
    public var lease: LeaseID?
    public var time: Duration?
    public var metadata: Value

    /// The parameters are those of ``UniqueNames/claim(_:for:lease:lasting:metadata:id:)``.
    public init(
        _ value: String, in namespace: String, for owner: String, lease: LeaseID? = nil, lasting time: Duration? = nil,
        metadata: Value = ""
    ) {
        (self.value, self.namespace, self.owner) = (value, namespace, owner)
        (self.lease, self.time, self.metadata) = (lease, time, metadata)
    }

    /// Whether empty metadata erases that of the claim.
    package var replacesMetadata = false

    func change() throws(HoldfastError) -> ClaimChange {
        var change = ClaimChange()
        (change.namespace, change.value, change.owner) = (namespace, value, owner)
        (change.lease, change.milliseconds) = (lease?.number ?? 0, try UniqueNames.milliseconds(lasting: time))
        (change.metadata, change.replacesMetadata) = (metadata.bytes, replacesMetadata)
        return change
    }
}

/// The result of an attempt to claim several values.
public enum ClaimAllOutcome: Hashable, Sendable {
    /// The claims, in the order of the requests. The writes were made with them.
    case granted([Claim])
    /// Other owners have these values. Nothing was claimed or written.
    case taken([ClaimRequest])
}

extension HoldfastClient {
    /// Claims up to 32 values in any namespaces, and writes keys, in one atomic step: all of it, or nothing.
    ///
    /// ```swift
    /// let names = [ClaimRequest("ann", in: "users", for: "7"), ClaimRequest("ann@example.com", in: "emails", for: "7")]
    /// let outcome = try await client.claimAll(names, id: RequestID("sign-up-7")) { $0.put("accounts/7", "Ann") }
    /// ```
    ///
    /// - Parameter id: a retry with this ID changes nothing, and returns the result of the first call.
    /// - Throws: ``HoldfastError/Code/policyRejected`` if a namespace does not allow its value.
    public func claimAll(
        _ requests: [ClaimRequest], id: RequestID? = nil,
        writing build: (inout Transaction.Operations) -> Void = { _ in }
    ) async throws(HoldfastError) -> ClaimAllOutcome {
        var transaction = Transaction()
        transaction.then(build)
        for queue in transaction.queues { try queue.check(isOf: self) }
        var request = ChangeClaimsRequest()
        for wanted in requests { request.changes.append(try wanted.change()) }
        do throws(HoldfastError) {
            let claims = try await writing(addsItems: !transaction.queues.isEmpty) { () throws(HoldfastError) in
                try await claim(request, with: transaction.request, id: id)
            }
            return .granted(claims)
        } catch {
            guard error.code == .taken else { throw error }
            return .taken(requests.indices.filter { error.takenParts.contains($0 + 1) }.map { requests[$0] })
        }
    }

    private func claim(_ request: ChangeClaimsRequest, with writes: TxnRequest, id: RequestID?)
        async throws(HoldfastError) -> [Claim]
    {
        var request = request
        request.transaction = addingPrefix(to: writes).encoded()
        let response: ClaimsResponse = try await write(.uniqueChange, request, id: id)
        guard response.claims.count == request.changes.count else {
            throw HoldfastError(.failed, .unknown, "invalid response from the member: a claim is missing in it")
        }
        return response.claims.map(Claim.init)
    }
}
