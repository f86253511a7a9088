public import MVCC
public import Registries

/// What the registry of unique names leaves to a ``Sweep``.
extension RegistryView {
    /// Deletes the claims and blocks of a namespace, with their indexes.
    func deletingContents(of namespace: [UInt8]) -> [MVCC.Operation] {
        ClaimName.contents(of: namespace).flatMap { prefix in
            allows(.sweeps)
                ? HiddenKeys(below: prefix, adding: store).deleting(atMost: bounds.keysAtOnce, in: store)
                : [.deleteRange(DeleteRangeOperation(.prefix(prefix)))]
        }
    }

    /// Later claims delete a few names that have ended. This begins a sweep if there are many.
    package func beginningSweep(ofEndedNamesIn namespace: [UInt8]) -> [MVCC.Operation] {
        guard allows(.sweeps), ClaimName.needsSweep(namespace, in: store, at: time, bounds) else { return [] }
        return [.put(PutOperation(key: Sweep(.endedNames, namespace).key, value: []))]
    }

    /// A piece of that sweep. A claim has up to five keys, and a block has two.
    package func clearingEndedNames(of namespace: [UInt8]) -> [MVCC.Operation] {
        var draft = ClaimChanges(self)
        let most = max(bounds.keysPerSweep / 8, 1)
        draft.clear(namespace, most: most)
        let hasRest = ClaimName.Ending.allCases.contains {
            store.count(ClaimName.due($0, in: namespace, by: time)) > most
        }
        return draft.operations + (hasRest ? [] : [Sweep(.endedNames, namespace).deletion])
    }
}

extension ClaimName {
    /// Whether keys of a removed namespace are still stored. A new namespace of that name would take them for its own.
    public static func hasRemains(of namespace: [UInt8], in store: StoreView) -> Bool {
        guard contents(of: namespace).contains(where: { HiddenKeys(below: $0, in: store) != nil }) else { return false }
        return true
    }

    /// Whether many claims and blocks have ended, and no sweep deletes them yet.
    package static func needsSweep(_ namespace: [UInt8], in store: StoreView, at time: UInt64, _ bounds: RegistryBounds)
        -> Bool
    {
        Ending.allCases.reduce(0) { $0 + store.count(due($1, in: namespace, by: time)) } >= bounds.keysPerSweep
            && store.get(Sweep(.endedNames, namespace).key) == nil
    }
}
