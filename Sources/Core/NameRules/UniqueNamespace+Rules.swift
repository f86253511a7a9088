package import MVCC
public import Registries

extension UniqueNamespace {
    public static let beingChanged = RegistryError(
        .busy, "the namespace gets another policy, and nothing is claimed in it until that is done")

    public static let indexIsSettled = RegistryError(
        .exists, "whether claims are found by their owners is settled before anything is claimed")

    static let changedSinceScan = RegistryError(
        .stalePlan, "claims may have been made since they were looked through")

    /// Throws if a request was prepared with another version of the policy.
    func check(_ version: UInt64) throws(RegistryError) {
        guard version != self.version else { return }
        throw RegistryError(
            .stalePolicy, "the namespace has version \(self.version) of its policy, not \(version)",
            current: Int64(clamping: self.version))
    }

    func check(_ step: ClaimStep, at time: UInt64) throws(RegistryError) {
        try check(step.policy)
        switch step.action {
        case .claim, .claimFree, .rename, .block, .blockAsWritten:
            guard standsStillUntil <= time else { throw Self.beingChanged }
        case .confirm, .release, .transfer, .unblock: guard !isConverting else { throw Self.beingChanged }
        }
    }
}

extension RegistryView {
    package func namespace(_ name: [UInt8]) throws(RegistryError) -> UniqueNamespace {
        guard let kept = self[ClaimName.namespaceKey(name)] else {
            throw RegistryError(.notFound, "there is no namespace \(String(decoding: name, as: UTF8.self))")
        }
        return UniqueNamespace(kept.value)
    }

    /// The highest version that a removed namespace had.
    var removedVersion: UInt64 { self[ClaimName.removedVersionKey]?.value.reduce(0) { $0 << 8 | UInt64($1) } ?? 0 }

    /// The changes that give later ends to the reservations and blocks that have not ended.
    package func claimEnds(postponedBy nanoseconds: UInt64) -> [MVCC.Operation] {
        func later(_ end: UInt64) -> UInt64 { end + min(nanoseconds, .max - end) }
        var (draft, namespaces) = (ClaimChanges(self), [[UInt8]]())
        let prefix = ClaimName.namespaceKey([])
        store.scan(.prefix(prefix)) { key, _ in
            namespaces.append(Array(key.dropFirst(prefix.count)))
            return true
        }
        for namespace in namespaces {
            for ending in ClaimName.Ending.allCases {
                store.scan(ClaimName.due(ending, in: namespace, by: .max - 1)) { key, _ in
                    let name = ClaimName(ofDue: Array(key), in: namespace)
                    if ending == .claim, var record = draft.claim(name), record.expires != 0 {
                        record.expires = later(record.expires)
                        draft.set(name, record)
                    } else if ending == .block, var block = draft.block(name), block.until != 0 {
                        block.postpone(later)
                        draft.set(name, block)
                    }
                    return true
                }
            }
        }
        return draft.operations
    }

    /// Reserves values for their former owners if the claims ended with their leases, as after a release.
    package func quarantines(after keys: [[UInt8]]) -> [PutOperation] {
        var draft = ClaimChanges(self)
        var known: (name: [UInt8], namespace: UniqueNamespace?)?
        for name in keys.compactMap(ClaimName.init(claimKey:)) {
            if known?.name != name.namespace { known = (name.namespace, try? namespace(name.namespace)) }
            guard let namespace = known?.namespace, namespace.quarantineMilliseconds > 0 || draft.hasNameRules,
                let record = draft.claim(name)
            else { continue }
            draft.quarantine(name, after: record, in: namespace)
        }
        return draft.operations.compactMap { if case .put(let put) = $0 { put } else { nil } }
    }
}
