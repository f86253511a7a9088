internal import MVCC

/// Removes deleted keys and released names from stored results. The outcome of each request stays known.
struct ResultEraser {
    let store: StoreView
    let time: UInt64
    /// Errors after this revision are newer than the erasure.
    let through: Revision

    /// The state stores this text, so it never changes.
    private static let reason = "the request was rejected, and the reason was erased"

    /// Nil if the record stays as it is.
    func erasing(_ record: ClientRequestRecord) -> ClientRequestRecord? {
        guard record.result != .abandoned, record.result != CachedResult.plainPut,
            case .success(let result) = record.outcome.result
        else { return nil }
        var kept = result.keyValues.allSatisfy(isKept) ? result : result.withoutKeyValues
        if case .rejected(let error) = kept, record.revision <= through { kept = .rejected(Self.withoutReason(error)) }
        if case .registry(var registry) = kept, case .unique(.claims(let claims)) = registry.result {
            registry.result = .unique(.claims(claims.map(remainder)))
            kept = .registry(registry)
        }
        guard kept != result else { return nil }
        return ClientRequestRecord(
            digest: record.digest, revision: record.revision, result: .shortened(CachedResult.encode(.success(kept))))
    }

    private func isKept(_ read: KeyValue) -> Bool { store.hasVersion(of: read.key, at: read.modified) }

    /// Replaces the reason, which is free text and may contain a name. The reasons of limit errors contain none, and
    /// stay.
    private static func withoutReason(_ error: RegistryError) -> RegistryError {
        var error = error
        if error.code != .limit { error.reason = reason }
        error.others = error.others.map(withoutReason)
        return error
    }

    /// A claim that has ended keeps its namespace and its token.
    private func remainder(of claim: Claim) -> Claim {
        var kept = claim
        let current = store.get(claim.name.claimKey).flatMap(Claim.init)?.record
        if current?.metadata != claim.record.metadata { kept.record.metadata = [] }
        if current?.token == claim.record.token, current?.isOver(at: time) == false { return kept }
        kept.name.value = []
        (kept.record.owner, kept.record.original, kept.record.metadata, kept.record.lookalikes) = ([], [], [], [])
        return kept
    }
}
