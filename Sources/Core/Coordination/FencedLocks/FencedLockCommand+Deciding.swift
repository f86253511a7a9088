internal import Bytes
internal import MVCC

extension FencedLockCommand {
    func decide(in registry: RegistryView) -> RegistryDecision {
        switch self {
        case .acquire(let request): return request.decide(in: registry)
        case .release(let queue, let token):
            let key = queue.key(of: token)
            guard registry[key] != nil else {
                return .rejected(RegistryError(.staleToken, "no place of this lock has token \(token) any more"))
            }
            return .done([.deleteRange(DeleteRangeOperation(KeyRange(key: key)))], .hold(.released))
        }
    }
}

extension FencedLockRequest {
    fileprivate func decide(in registry: RegistryView) -> RegistryDecision {
        let store = registry.store
        guard registry.leases[lease] != nil else {
            return .rejected(
                RegistryError(.expired, "lease \(String(lease.rawValue, radix: 16)) has ended or never was"))
        }
        let range = queue.range
        if let own = ownPlace(in: range, registry) {
            guard own.mode == mode else {
                return .rejected(
                    RegistryError(.exists, "the lease has a place of another mode in this queue", current: own.token))
            }
            return .done([], output(own.token, queue.standing(of: own.token, in: store, at: registry.time)))
        }
        let count = store.count(range)
        guard count < FencedLockLimits.placesMax else {
            return .rejected(
                RegistryError(.limit, "as many wait for this lock as may", current: Int64(FencedLockLimits.placesMax)))
        }
        let hold = FencedLockEntry(
            token: registry.revision.number, mode: mode, delayMilliseconds: delayMilliseconds, label: label)
        // An exclusive entry is compatible with no other, so the others need not be read.
        let places = mode == .exclusive ? [] : queue.places(in: store)
        if case .permit = mode, let other = places.first, other.mode != mode {
            return .rejected(
                RegistryError(
                    .exists, "the lock is in use with another number of permits, or without any", current: other.token))
        }
        let holders = FencedLockQueue.holders(of: places)
        let isDelayed = queue.delayedUntil(in: store) > registry.time
        let fits = mode == .exclusive ? count == 0 : holders.count == places.count && hold.fits(beside: holders)
        guard mayWait || (fits && !isDelayed) else {
            return .rejected(RegistryError(.taken, "the lock is held", current: firstToken(store)))
        }
        let put = PutOperation(key: queue.key(of: hold.token), value: hold.encode(), lease: lease)
        return .done(
            [.put(put)], output(hold.token, fits && !isDelayed ? .holds : .waits(behind: fits ? 0 : count)))
    }

    private func output(_ token: Int64, _ standing: FencedLockQueue.Standing) -> RegistryOutput {
        switch standing {
        case .holds: .hold(.placed(token: token, isHeld: true, behind: 0))
        case .waits(let count): .hold(.placed(token: token, isHeld: false, behind: count))
        case .gone: unreachable("a place that was just found is there")
        }
    }

    /// The lease's entry in this queue, found among the few keys that are attached to the lease.
    private func ownPlace(in range: KeyRange, _ registry: RegistryView) -> FencedLockEntry? {
        registry.leases.attached.first(of: lease, in: range).flatMap(registry.store.get).flatMap(FencedLockEntry.init)
    }

    private func firstToken(_ store: StoreView) -> Int64 { queue.places(in: store, atMost: 1).first?.token ?? 0 }
}

extension RegistryView {
    /// Delays for locks whose holders lost them with their leases, if the holders had requested a delay.
    func delays(after keys: [[UInt8]]) -> [PutOperation] {
        var ends: [FencedLockQueue: UInt64] = [:]
        var queues: [FencedLockQueue] = []
        for key in keys {
            guard let queue = FencedLockQueue.place(ofKey: key)?.queue,
                let hold = store.get(key).flatMap(FencedLockEntry.init),
                hold.delayMilliseconds > 0, queue.standing(of: hold.token, in: store, at: time) == .holds
            else { continue }
            if ends[queue] == nil { queues.append(queue) }
            let (end, overflow) = time.addingReportingOverflow(hold.delayMilliseconds * 1_000_000)
            ends[queue] = max(ends[queue] ?? 0, overflow ? .max : end)
        }
        return queues.map { queue in
            var value: [UInt8] = []
            value.appendBigEndian(max(ends[queue] ?? 0, queue.delayedUntil(in: store)))
            return PutOperation(key: queue.delayKey, value: value)
        }
    }

    /// The delays that have not ended, each with a later end.
    func delays(postponedBy nanoseconds: UInt64) -> [PutOperation] {
        var queues: [FencedLockQueue] = []
        store.scan(.prefix(FencedLockQueue.delays)) { key, _ in
            if let queue = FencedLockQueue(Array(key.dropFirst(FencedLockQueue.delays.count))) { queues.append(queue) }
            return true
        }
        return queues.compactMap { queue in
            let end = queue.delayedUntil(in: store)
            guard end > time else { return nil }
            var value: [UInt8] = []
            value.appendBigEndian(end + min(nanoseconds, .max - end))
            return PutOperation(key: queue.delayKey, value: value)
        }
    }
}
