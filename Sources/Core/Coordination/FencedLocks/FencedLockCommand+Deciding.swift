#if Mutations
    internal import Mutations
#endif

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
        case .keep(let queue, let token, milliseconds: 0):
            var delays = queue.delays(in: registry.store)
            delays.remove(of: token)
            if token != 0, !delays.all.isEmpty {
                return .done([.put(PutOperation(key: queue.delayKey, value: delays.encoded))], .hold(.released))
            }
            let deletion = MVCC.Operation.deleteRange(DeleteRangeOperation(KeyRange(key: queue.delayKey)))
            return .done(registry[queue.delayKey] == nil ? [] : [deletion], .hold(.released))
        case .keep(let queue, let token, let milliseconds):
            guard let holder = registry[queue.key(of: token)].flatMap(FencedLockEntry.init),
                registry.standing(of: token, in: queue) == .holds
            else { return .rejected(RegistryError(.staleToken, "token \(token) does not hold this lock")) }
            #if Mutations
                if hasMutation(.keepsNoMinimumTime) { return .done([], .hold(.released)) }
            #endif
            var delays = queue.delays(in: registry.store)
            delays.add(
                of: holder, milliseconds: milliseconds, after: registry.time, timeOfDay: registry.timeOfDay,
                isPerHolder: true)
            let put = MVCC.Operation.put(PutOperation(key: queue.delayKey, value: delays.encoded))
            return .done([put] + registry.deletionsOfEndedDelays(besides: queue), .hold(.released))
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
            return .done([], output(own.token, registry.standing(of: own.token, in: queue)))
        }
        var (delays, changes) = (queue.delays(in: store), [MVCC.Operation]())
        if delays.isPerHolder, delays.shortenMinimumTimes(at: registry.time, timeOfDay: registry.timeOfDay) {
            changes.append(.put(PutOperation(key: queue.delayKey, value: delays.encoded)))
        }
        let (count, former) = (store.count(range), queue.formerHolders(delays, in: store, at: registry.time))
        guard count + former.count(where: { $0.token != 0 }) < FencedLockLimits.placesMax else {
            return .rejected(
                RegistryError(.limit, "as many wait for this lock as may", current: Int64(FencedLockLimits.placesMax)))
        }
        let hold = FencedLockEntry(
            token: registry.revision.number, mode: mode, delayMilliseconds: delayMilliseconds, label: label)
        // An exclusive entry is compatible with no other, so the others need not be read.
        let places = mode == .exclusive ? [] : queue.places(in: store)
        let first = places.first {
            if case .permit = $0.mode { true } else { !registry.allows(.semaphoresWait) }
        }
        if case .permit = mode, let other = first, other.mode != mode {
            return .rejected(
                RegistryError(
                    .exists, "the lock is in use with another number of permits, or without any", current: other.token))
        }
        let holders = FencedLockQueue.holders(of: places)
        let isDelayed = !former.isEmpty && !hold.fits(beside: former + holders)
        let fits = mode == .exclusive ? count == 0 : holders.count == places.count && hold.fits(beside: holders)
        var standing: FencedLockQueue.Standing = fits && !isDelayed ? .holds : .waits(behind: fits ? 0 : count)
        if registry.inheritedLocks.block(queue, in: store) {
            guard mayWait else {
                return .rejected(RegistryError(.taken, "the lock is held since before the move from etcd"))
            }
            standing = .waits(behind: count + 1)
        }
        guard mayWait || standing == .holds else {
            return .rejected(RegistryError(.taken, "the lock is held", current: firstToken(store)))
        }
        let put = PutOperation(key: queue.key(of: hold.token), value: hold.encode(), lease: lease)
        if delayMilliseconds > 0, registry.allows(.delayPerHolder) {
            changes += registry.deletionsOfEndedDelays(besides: queue)
        }
        return .done([.put(put)] + changes, output(hold.token, standing))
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
