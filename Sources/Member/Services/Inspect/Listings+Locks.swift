internal import Coordination
internal import HoldfastAPI
internal import MVCC

/// Fenced locks, and the locks and elections of etcd's API.
extension Listings {
    /// The entries that are shown for each lock of a list, and for a single lock.
    private static let entriesInList = 5
    private static let entriesMax = 1_000
    /// The keys of etcd's locks are not in queue order, so all of them must be read. Longer queues are only counted.
    private static let sortedInList = 200
    private static let sortedMax = 10_000
    private static let labelBytes = 256

    func locks(_ request: InspectRequest) -> LockListing {
        var listing = LockListing()
        listing.header = header
        listing.incomplete = !request.exact && state.leases.attached.leases.count > Self.examinedMax
        let fenced = fencedNames(request)
        let etcd = (request.exact ? [request.name] : etcdLockNames()).filter { name in
            name.starts(with: request.name) && !KeyRange.precedes(name + [0], request.from)
                && (fenced.next.isEmpty || KeyRange.precedes(name + [0], fenced.next))
                && !SystemKeyspace.contains(EtcdLockQueue(name).range.key) && mayRead(EtcdLockQueue(name).range)
        }
        let all = Set(fenced.names + etcd).sorted(by: KeyRange.precedes)
        listing.next = all.count > Self.rowsMax ? all[Self.rowsMax] + [0] : fenced.next
        let (areFenced, areEtcd) = (Set(fenced.names), Set(etcd))
        for name in all.prefix(Self.rowsMax) {
            if areFenced.contains(name), let queue = FencedLockQueue(name) {
                listing.locks.append(lock(queue, isAlone: request.exact))
            }
            if areEtcd.contains(name) { listing.locks.append(lock(EtcdLockQueue(name), isAlone: request.exact)) }
        }
        listing.locks.removeAll { $0.length == 0 && $0.delayedMilliseconds == 0 }
        return listing
    }

    /// The locks that have entries or delays.
    private func fencedNames(_ request: InspectRequest) -> (names: [[UInt8]], next: [UInt8]) {
        var (found, next) = names(below: FencedLockQueue.places, endingWith: 0, request)
        let first = FencedLockQueue.delays + request.name
        // A position is a name and a zero byte.
        let start = FencedLockQueue.delays + request.from.prefix { $0 != 0 }
        let wanted = (request.exact ? KeyRange(key: first, end: first + [0]) : .prefix(first)).overlap(.from(start))
        let records = wanted.flatMap { try? view.range(RangeQuery($0, limit: Int64(Self.examinedMax) + 1)) }?.keyValues
        for (index, queue) in (records ?? []).compactMap({ FencedLockQueue(delayKey: $0.key) }).enumerated() {
            guard next.isEmpty || KeyRange.precedes(queue.name + [0], next) else { break }
            guard index < Self.examinedMax else {
                next = queue.name + [0]
                found.removeAll { !KeyRange.precedes($0, queue.name) }
                break
            }
            if queue.delayedMilliseconds(in: state, at: now) > 0, mayRead(queue.range) { found.append(queue.name) }
        }
        return (found, next)
    }

    /// These locks are ordinary keys. Clients name them `NAME/LEASE`, and attach them to that lease.
    private func etcdLockNames() -> [[UInt8]] {
        let attached = state.leases.attached
        var names: Set<[UInt8]> = []
        for lease in attached.leases.prefix(Self.examinedMax) where attached.count(of: lease) <= Self.leaseKeysMax {
            let ending = EtcdLockQueue([]).key(of: lease)
            for key in attached.keys(of: lease)
            where key.count <= FencedLockLimits.nameBytesMax + ending.count && key.suffix(ending.count) == ending[...] {
                names.insert(key.dropLast(ending.count))
            }
        }
        return Array(names)
    }

    private func lock(_ queue: FencedLockQueue, isAlone: Bool) -> ListedLock {
        var lock = ListedLock()
        (lock.name, lock.length) = (queue.name, UInt64(view.count(queue.range)))
        lock.delayedMilliseconds = queue.delayedMilliseconds(in: state, at: now)
        let places = queue.places(in: view, atMost: isAlone ? Self.entriesMax : Self.entriesInList)
        let holders = queue.holders(among: places, behind: state.inheritedLocks, in: view, at: state.time).count
        lock.entries = places.enumerated().map { position, place in
            var entry = ListedLockEntry()
            let key = queue.key(of: place.token)
            (entry.token, entry.held) = (place.token, position < holders)
            (entry.label, entry.lease) = (
                Array(place.label.prefix(Self.labelBytes)), view.get(key)?.lease.rawValue ?? 0
            )
            entry.mode =
                switch place.mode {
                case .exclusive: "exclusive"
                case .shared: "shared"
                case .permit(let count): "\(count) permits"
                }
            var since = Revision(place.token)
            // An exclusive holder got the lock when the last entry ahead of it left. For the others the time of their request is shown.
            if entry.held, place.mode == .exclusive {
                let ahead = KeyRange(key: queue.range.key, end: key)
                since = max(since, view.lastDeletion(in: ahead, createdBefore: since, recordsMax: 64).revision)
            }
            entry.sinceUnixSeconds = times[since]
            return entry
        }
        return lock
    }

    private func lock(_ queue: EtcdLockQueue, isAlone: Bool) -> ListedLock {
        var lock = ListedLock()
        (lock.name, lock.etcd, lock.length) = (queue.name, true, UInt64(view.count(queue.range)))
        var query = queue.oldest
        query.limit = Int64(isAlone ? Self.entriesMax : Self.entriesInList)
        guard lock.length <= (isAlone ? Self.sortedMax : Self.sortedInList), let found = try? view.range(query) else {
            return lock
        }
        // As for fencing tokens, other keys below the name hold nothing.
        func isEntry(_ key: MVCC.KeyValue) -> Bool { key.lease != .none && key.key == queue.key(of: key.lease) }
        let holder = found.keyValues.firstIndex(where: isEntry)
        lock.entries = found.keyValues.enumerated().map { position, key in
            var entry = ListedLockEntry()
            (entry.token, entry.held, entry.mode) = (
                key.created.number, position == holder, isEntry(key) ? "exclusive" : ListedLockEntry.otherKey
            )
            (entry.label, entry.lease) = (Array(key.value.prefix(Self.labelBytes)), key.lease.rawValue)
            entry.sinceUnixSeconds = times[key.created]
            entry.inherited = isEntry(key) && state.inheritedLocks.include(key)
            guard entry.held else { return entry }
            let left = view.lastDeletion(in: queue.range, createdBefore: key.created, recordsMax: 256)
            entry.sinceUnixSeconds = left.isComplete ? times[max(key.created, left.revision)] : 0
            return entry
        }
        return lock
    }
}
