internal import MVCC

extension Sweep {
    /// The changes of the next piece.
    func changes(in registry: RegistryView) -> [MVCC.Operation] {
        guard registry[key] != nil else { return [] }
        switch kind {
        case .keys:
            guard let hidden = HiddenKeys(below: SystemKeyspace.prefix + name, in: registry.store) else { return [] }
            return hidden.deleting(atMost: registry.bounds.keysPerSweep, in: registry.store)
        case .endedNames: return registry.clearingEndedNames(of: name)
        case .quota: return QuotaCount(of: name).step(keysMax: registry.bounds.keysPerSweep, in: registry.store)
        case .placement:
            guard var group = PartitionGroup(name, decidedIn: registry) else { return [deletion] }
            return group.place(in: registry).map(MVCC.Operation.put) + [deletion]
        }
    }
}

extension SweepTurns {
    mutating func next(in store: StoreView) -> [Deadline] {
        hasChanged = false
        guard store.count(.prefix(Sweep.root)) > 0 else { return [] }
        return Sweep.Kind.allCases.compactMap { kind in
            let all = KeyRange.prefix(kind.prefix)
            var found: [UInt8]?
            for start in [last[kind].map { $0 + [0] } ?? all.key, all.key] where found == nil {
                store.scan(KeyRange(key: start, end: all.end)) { key, _ in
                    found = Array(key)
                    return false
                }
            }
            last[kind] = found
            return found.map { Deadline(.sweep, Array($0.dropFirst(Sweep.root.count))) }
        }
    }
}

extension CoordinationState {
    /// Whether ``nextSweeps()`` may have more than at its last call.
    public var hasNewSweeps: Bool {
        get { deadlines.sweeps.hasChanged }
        set { deadlines.sweeps.hasChanged = newValue }
    }

    /// One sweep of each kind, in turns, so that a long one holds up no other. ``DeadlineCommand/due(_:)`` does a piece of it.
    public mutating func nextSweeps() -> [Deadline] {
        let store = view
        let next = deadlines.sweeps.next(in: store) + (isErasing ? [.erasure] : [])
        return next
    }
}
