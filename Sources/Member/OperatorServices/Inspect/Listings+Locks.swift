internal import Coordination
internal import HoldfastAPI
internal import LockServices
internal import MVCC
internal import ServiceCore

/// Fenced locks, and the locks and elections of etcd's API.
extension Listings {
    /// The entries that are shown for each lock of a list, and for a single lock.
    private static let entriesInList = 5
    private static let entriesMax = 1_000
    private static let labelBytes = 256

    func locks(_ request: InspectRequest) -> LockListing {
        var listing = LockListing()
        listing.header = header
        listing.recoveryMilliseconds = state.locks.recoveryMilliseconds
        listing.leasesWaitingForEtcd = UInt64(state.leases.waitingForEtcd)
        let fenced = fencedNames(request)
        let etcd = (request.exact ? [request.name] : etcdLockNames(request)).filter { name in
            name.starts(with: request.name) && !request.hides(name) && !KeyRange.precedes(name + [0], request.from)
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

    /// The deadlocks with a lock that the request names, and that the user may read.
    func texts(of deadlocks: [Deadlock], _ request: InspectRequest) -> [String] {
        func isWanted(_ name: LockName) -> Bool {
            (request.exact ? name.bytes == request.name : name.bytes.starts(with: request.name)) && mayRead(name.range)
        }
        let wanted = request.from.isEmpty ? deadlocks.filter { $0.holders.map(\.name).contains(where: isWanted) } : []
        return wanted.prefix(Self.rowsMax).map { $0.text(state.locks, mayRead: mayRead) }
    }

    /// The locks that have entries or delays.
    private func fencedNames(_ request: InspectRequest) -> (names: [[UInt8]], next: [UInt8]) {
        var (found, next) = names(below: FencedLockQueue.places, endingWith: 0, hiding: request.hiddenLocks, request)
        for (index, name) in delayed(below: FencedLockQueue.delays, request).enumerated() {
            guard case .lock(let queue) = name else { continue }
            guard next.isEmpty || KeyRange.precedes(queue.name + [0], next) else { break }
            guard index < Self.examinedMax else {
                next = queue.name + [0]
                found.removeAll { !KeyRange.precedes($0, queue.name) }
                break
            }
            guard !request.hides(queue.name) else { continue }
            if name.delayedMilliseconds(in: state, at: now) > 0, mayRead(queue.range) { found.append(queue.name) }
        }
        return (found, next)
    }

    private func delayed(below prefix: [UInt8], _ request: InspectRequest) -> [LockName] {
        let first = prefix + request.name
        // A position is a name and a zero byte.
        let start = prefix + request.from.prefix { $0 != 0 }
        let wanted = (request.exact ? KeyRange(key: first, end: first + [0]) : .prefix(first)).overlap(.from(start))
        let records = wanted.flatMap { try? view.range(RangeQuery($0, limit: Int64(Self.examinedMax) + 1)) }?.keyValues
        return (records ?? []).compactMap { LockName(delayKey: $0.key) }
    }

    /// The names that have keys of etcd's form, or the delay of an election.
    private func etcdLockNames(_ request: InspectRequest) -> [[UInt8]] {
        state.locks.namesWithKeys.filter { $0.count <= FencedLockLimits.nameBytesMax }
            + delayed(below: FencedLockQueue.delays + LockName.electionDelays, request).map(\.bytes)
    }

    private func lock(_ name: LockName, length: Int) -> ListedLock {
        var lock = ListedLock()
        (lock.name, lock.length) = (name.bytes, UInt64(length))
        lock.delayedMilliseconds = name.delayedMilliseconds(in: state, at: now)
        return lock
    }

    private func entry(_ token: Int64, in name: LockName, label: [UInt8]) -> ListedLockEntry {
        var entry = ListedLockEntry()
        let lease = state.locks.lease(of: token, in: name)
        (entry.token, entry.lease, entry.label) = (token, lease.rawValue, Array(label.prefix(Self.labelBytes)))
        (entry.held, entry.broken) = (
            state.locks.standing(of: token, in: name) == .holds, state.leases[lease]?.isBroken == true
        )
        (entry.mode, entry.sinceUnixSeconds) = ("exclusive", times[Revision(token)])
        if entry.held { entry.fence = ConditionsText.text(of: name, token: token) }
        return entry
    }

    private func lock(_ queue: FencedLockQueue, isAlone: Bool) -> ListedLock {
        var lock = lock(.lock(queue), length: view.count(queue.range))
        lock.entries = queue.places(in: view, atMost: isAlone ? Self.entriesMax : Self.entriesInList).map { place in
            var entry = entry(place.token, in: .lock(queue), label: place.label)
            switch place.mode {
            case .shared: entry.mode = "shared"
            case .permit(let count): entry.mode = "\(count) permits"
            // An exclusive holder got the lock when the last entry ahead of it left. For the others the time of their request is shown.
            case .exclusive where entry.held:
                let (ahead, asked) = (
                    KeyRange(key: queue.range.key, end: queue.key(of: place.token)), Revision(place.token)
                )
                entry.sinceUnixSeconds =
                    times[max(asked, view.lastDeletion(in: ahead, createdBefore: asked, recordsMax: 64).revision)]
            case .exclusive: break
            }
            return entry
        }
        return lock
    }

    private func lock(_ queue: EtcdLockQueue, isAlone: Bool) -> ListedLock {
        let name = LockName.election(queue)
        var lock = lock(name, length: state.locks.keyCount(of: queue))
        lock.etcd = true
        lock.entries = state.locks.tickets(in: name, atMost: isAlone ? Self.entriesMax : Self.entriesInList).map {
            _, ticket in
            var entry = entry(ticket.token, in: name, label: view.get(queue.key(of: ticket.lease))?.value ?? [])
            entry.inherited = state.locks.isInLock(ticket.token, of: queue)
            guard entry.held else { return entry }
            let left = view.lastDeletion(in: queue.range, createdBefore: Revision(ticket.token), recordsMax: 256)
            entry.sinceUnixSeconds = left.isComplete ? times[max(Revision(ticket.token), left.revision)] : 0
            return entry
        }
        guard isAlone, view.count(queue.range) > Int(lock.length) else { return lock }
        let others = otherKeys(below: queue)
        lock.length += UInt64(others.count)
        lock.entries = (lock.entries + others).sorted { $0.token < $1.token }
        return lock
    }

    /// Keys below a lock's name that are not queue entries. etcd's clients wait for them nevertheless.
    private func otherKeys(below queue: EtcdLockQueue) -> [ListedLockEntry] {
        let keys = (try? view.range(RangeQuery(queue.range, limit: Int64(Self.entriesMax))))?.keyValues ?? []
        return keys.filter { EtcdLockQueue(key: $0.key, of: $0.lease) != queue && StandIn(key: $0.key) == nil }.map {
            key in
            var entry = ListedLockEntry()
            (entry.token, entry.mode, entry.lease) = (key.created.number, ListedLockEntry.otherKey, key.lease.rawValue)
            (entry.label, entry.sinceUnixSeconds) = (Array(key.value.prefix(Self.labelBytes)), times[key.created])
            return entry
        }
    }
}

extension InspectRequest {
    /// The prefix of Holdfast's internal locks, which a list omits unless it asks for that prefix.
    fileprivate var hiddenLocks: [UInt8]? {
        name.starts(with: FencedLockQueue.internalPrefix) ? nil : FencedLockQueue.internalPrefix
    }

    fileprivate func hides(_ lock: [UInt8]) -> Bool { hiddenLocks.map { lock.starts(with: $0) } ?? false }
}
