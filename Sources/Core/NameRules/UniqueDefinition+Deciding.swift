internal import MVCC
internal import Registries

extension UniqueDefinition {
    /// - Parameter count: if new steps begin a ``PolicyConversion``, the size of its first slice.
    func decide(in registry: RegistryView, converting count: Int? = nil) -> RegistryDecision<UniqueResult> {
        do throws(RegistryError) {
            let key = ClaimName.namespaceKey(name)
            let current = registry[key]
            var (draft, next, conversion) = (ClaimChanges(registry), namespace, PolicyConversion?.none)
            if let current {
                let old = UniqueNamespace(current.value)
                guard namespace.version != 0 else {
                    throw RegistryError(.exists, "there is such a namespace", current: Int64(clamping: old.version))
                }
                try old.check(namespace.version)
                guard !old.isConverting else { throw UniqueNamespace.beingChanged }
                guard old.indexesOwners == namespace.indexesOwners || !draft.isInUse(name) else {
                    throw UniqueNamespace.indexIsSettled
                }
                let isStill = standstill == current.modified && old.standsStillUntil > registry.time
                if old.policy.steps == namespace.policy.steps {
                    guard old.standsStillUntil <= registry.time || isStill else { throw UniqueNamespace.beingChanged }
                } else {
                    guard isStill || !draft.isInUse(name) else { throw UniqueNamespace.changedSinceScan }
                }
                try draft.move(claims, blocks, in: name)
                conversion = PolicyConversion(formerSteps: old.policy.steps)
            } else if namespace.version != 0 {
                throw RegistryError(.notFound, "there is no such namespace")
            } else if ClaimName.hasRemains(of: name, in: registry.store) {
                throw RegistryError(.busy, "the names of the removed namespace are still being deleted")
            } else {
                // A request that was prepared for a namespace of this name that has been removed must not fit the new one.
                next.version = registry.removedVersion
            }
            next.version += 1
            next.standsStillUntil = 0
            draft[key] = ClaimChanges.Kept(value: next.encoded)
            if let conversion, let count { draft.advance(conversion, by: count, of: name, next) }
            return .done(draft.operations, .namespace(version: next.version))
        } catch {
            return .rejected(error)
        }
    }
}

extension ClaimChanges {
    fileprivate func isInUse(_ namespace: [UInt8]) -> Bool {
        count(.prefix(ClaimName.claims(in: namespace))) + count(.prefix(ClaimName.blocks(in: namespace))) > 0
    }

    /// Whether all claims and blocks of a namespace have ended. Throws if there are too many ended blocks to read; a
    /// sweep will delete them.
    func isEmpty(_ namespace: [UInt8]) throws(RegistryError) -> Bool {
        var left = registry.allows(.sweeps) ? registry.bounds.keysPerSweep : .max
        var isEmpty = count(.prefix(ClaimName.claims(in: namespace))) == countEnded(in: namespace)
        registry.store.scan(.prefix(ClaimName.blocks(in: namespace))) { _, value in
            isEmpty = isEmpty && ClaimBlock(value).isOver(at: registry.time)
            left -= 1
            return isEmpty && left >= 0
        }
        if isEmpty, left < 0 { throw RegistryError(.busy, "the blocks that have ended are still being deleted") }
        return isEmpty
    }
}
