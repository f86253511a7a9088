internal import Coordination
internal import MVCC

/// The expected holders of locks and elections after each committed entry: a simple queue for each name, computed from the log.
struct LockModel {
    typealias Finding = RegistryModel.Finding
    typealias Place = LockQueueModel.Place

    /// The time of day at cluster time 0.
    var epoch: UInt64?
    /// Whether the feature level makes a name one lock for Holdfast's and etcd's clients.
    var isOneLock = false
    var queues: [[UInt8]: LockQueueModel] = [:]
    var broken: Set<LeaseID> = []
    var recoveryEnd: UInt64?
    /// The fencing tokens of locks and elections that the current command carries.
    var carriedTokens: [Int64] = []
    /// The highest token that each guarded resource has seen.
    private var seen: [[UInt8]: Int64] = [:]
    /// The tokens that have held a lock or won an election, or have waited only for a delay.
    private(set) var fronts: Set<Int64> = []

    init() {}

    init(_ state: CoordinationState) {
        let view = state.view
        (epoch, isOneLock) = (state.history.epoch, state.allows(.oneLock))
        broken = Set(state.leases.byDeadline.filter(\.lease.isBroken).map(\.id))
        recoveryEnd = view.get(Recovery.key).map { Recovery.end(in: $0.value) }
        for stored in view.list(.prefix(FencedLockQueue.places)) {
            guard let (queue, token) = FencedLockQueue.place(ofKey: stored.key),
                let entry = state.locks.entry(token, in: .lock(queue))
            else { continue }
            self[queue.name].places.append(
                Place(token: token, mode: entry.mode, lease: stored.lease, delay: entry.delayMilliseconds))
        }
        for stored in view.list(registry: "lock-delay/") {
            guard let queue = FencedLockQueue(delayKey: stored.key) else { continue }
            self[queue.name].delays = queue.delays(in: view).all.map {
                .init(token: $0.token, mode: $0.mode, end: $0.end, delayEnd: $0.delayEnd, minimumEnd: $0.minimumEnd)
            }
        }
        loadKeys(state)
        for stored in view.list(registry: "fence/") { seen[stored.key] = FenceAdvance.token(in: stored.value) }
        noteFronts()
    }

    subscript(name: [UInt8]) -> LockQueueModel {
        get { queues[name] ?? LockQueueModel() }
        set { queues[name] = newValue }
    }

    /// The name under which the delays of this lock or election are stored.
    func delayed(_ name: LockName) -> [UInt8] {
        if case .lock = name { name.bytes } else { "holdfast/elections/".utf8 + name.bytes }
    }

    /// The tokens at the front of the queue, including those whose lease is broken or whose key is deleted.
    private func first(in name: LockName, at time: UInt64) -> [Int64] {
        guard recoveryEnd == nil else { return [] }
        if case .lock = name { return self[name.bytes].holders(at: time, isOneLock: isOneLock) }
        guard self[delayed(name)].formerHolders(at: time).isEmpty else { return [] }
        return self[name.bytes].firstInElection.map { [$0] } ?? []
    }

    /// Whether the token holds the lock, or is the election's winner, at this point of the log.
    func holds(_ token: Int64, in name: LockName, at time: UInt64) -> Bool {
        lease(of: token, in: name).map { !broken.contains($0) } == true && first(in: name, at: time).contains(token)
    }

    private func lease(of token: Int64, in name: LockName) -> LeaseID? {
        if case .lock = name { return self[name.bytes].places.first { $0.token == token }?.lease }
        return self[name.bytes].keys.first { $0.token == token }?.lease
    }

    /// Each name as an election, and as a lock if it can be one. Sorted, so that every run has the same findings.
    var names: [LockName] {
        queues.keys.sorted(by: KeyRange.precedes).flatMap {
            [FencedLockQueue($0).map(LockName.lock), .election(EtcdLockQueue($0))].compactMap(\.self)
        }
    }

    /// Call this after each entry that has changed keys.
    mutating func noteFronts() {
        queues = queues.filter { _, queue in
            !queue.places.isEmpty || !queue.delays.isEmpty || !queue.keys.isEmpty || !queue.candidates.isEmpty
                || !queue.standIns.isEmpty
        }
        for name in names { fronts.formUnion(first(in: name, at: .max)) }
    }

    // MARK: The log

    /// Applies a command and returns a violation, if there is one.
    mutating func record(
        _ command: FencedLockCommand, _ outcome: Outcome, hasTransaction: Bool, leases: Set<LeaseID>, at time: UInt64
    ) -> Finding? {
        switch command {
        case .acquire(let request): return take(LockTake(request), outcome, leases, at: time)
        case .take(let request): return take(request, outcome, leases, at: time)
        case .release(let queue, let token):
            return leave(LockLeave([.lock(queue)], token: token), outcome, hasTransaction && isOneLock, at: time)
        case .leave(let request): return leave(request, outcome, hasTransaction, at: time)
        case .keep(let queue, let token, let milliseconds):
            return keep(token, of: queue, for: milliseconds, outcome, at: time)
        case .clearElection(let queue):
            self[delayed(.election(queue))].delays = []
            return nil
        }
    }

    private mutating func keep(
        _ token: Int64, of queue: FencedLockQueue, for milliseconds: UInt64, _ outcome: Outcome, at time: UInt64
    ) -> Finding? {
        let isKept = outcome.rejection == nil
        guard isKept == (milliseconds == 0 || holds(token, in: .lock(queue), at: time)) else {
            return (.l9, "\(isKept ? "keeps" : "does not keep") the place of token \(token)")
        }
        if milliseconds == 0 {
            let others = self[queue.name].places.filter {
                isOneLock && !broken.contains($0.lease) && !carriedTokens.contains($0.token)
            }.map(\.token)
            self[queue.name].delays.removeAll { token == 0 ? !others.contains($0.token) : $0.token == token }
        } else if isKept, let place = self[queue.name].places.first(where: { $0.token == token }) {
            self[queue.name].delay(place, until: time + milliseconds * 1_000_000, epoch: epoch, at: time)
        }
        return nil
    }

    /// The model with the entries of a new request.
    private func adding(_ request: LockTake, token: Int64, at time: UInt64) -> LockModel {
        var model = self
        let place = Place(token: token, mode: request.mode, lease: request.lease, delay: request.delayMilliseconds)
        for name in request.names {
            if case .lock = name {
                model[name.bytes].places.append(place)
                model[name.bytes].shortenMinimumTimes(epoch: epoch, at: time)
            } else {
                model[name.bytes].candidates.append(place)
                model[name.bytes].keys.append(LockQueueModel.Key(token: token, lease: request.lease))
            }
        }
        return model
    }

    /// The entry of the lease in each queue. A key of etcd's clients has none.
    private func ownPlaces(of request: LockTake) -> [Place??] {
        request.names.map { name in
            let queue = self[name.bytes]
            if case .lock = name { return queue.places.first { $0.lease == request.lease }.map { $0 } }
            return queue.keys.first { $0.lease == request.lease }.map { key in
                queue.candidates.first { $0.token == key.token }
            }
        }
    }

    /// Why the request must be rejected.
    private func obstacle(to request: LockTake, _ leases: Set<LeaseID>, at time: UInt64) -> RegistryError.Code? {
        guard leases.contains(request.lease) ? !broken.contains(request.lease) : request.timeToLive != nil else {
            return .expired
        }
        let own = ownPlaces(of: request)
        if own.contains(where: { $0 != nil }) {
            return own.allSatisfy { $0??.mode == request.mode && $0??.token == own[0]??.token } ? nil : .exists
        }
        let added = adding(request, token: .max - 1, at: time)
        for name in request.names {
            let compared = self[name.bytes].places.filter { $0.mode != .exclusive && $0.mode != .shared }
            if case .permit = request.mode, let first = compared.first, first.mode != request.mode { return .exists }
            if !request.mayWait, !added.holds(.max - 1, in: name, at: time) { return .taken }
        }
        return nil
    }

    private mutating func take(_ request: LockTake, _ outcome: Outcome, _ leases: Set<LeaseID>, at time: UInt64)
        -> Finding?
    {
        let obstacle = obstacle(to: request, leases, at: time)
        guard case .hold(.placed(let token, let isHeld, _)) = outcome.registryOutput else {
            return obstacle != nil && obstacle == outcome.rejection?.code
                ? nil : (.l6, "rejects a place with \(outcome.result)")
        }
        if let obstacle { return (.l6, "gives a place that it must reject as \(obstacle.name)") }
        if case let own?? = ownPlaces(of: request)[0] {
            guard own.token == token else { return (.l6, "gives token \(token) to the lease of token \(own.token)") }
        } else {
            guard token == outcome.revision.number else { return (.l4, "gives token \(token) at another revision") }
            self = adding(request, token: token, at: time)
        }
        guard request.names.allSatisfy({ holds(token, in: $0, at: time) }) != isHeld else { return nil }
        return (.l6, "says that token \(token) \(isHeld ? "holds" : "does not hold") the lock, and it is otherwise")
    }

    private mutating func leave(_ request: LockLeave, _ outcome: Outcome, _ mustHold: Bool, at time: UInt64) -> Finding?
    {
        let token = request.token
        let exists = request.names.contains { name in
            lease(of: token, in: name) != nil || entries(in: name).contains { $0.token == token }
        }
        let isHeld = request.names.allSatisfy { holds(token, in: $0, at: time) }
        guard (outcome.registryOutput != nil) == (exists && (isHeld || !mustHold)) else {
            return (
                .l6,
                "ends the release of token \(token), which \(exists ? "has a" : "has no") place, with \(outcome.result)"
            )
        }
        guard outcome.registryOutput != nil, !request.sparesHolder || !isHeld else { return nil }
        remove(from: request.names, beginsDelay: request.beginsDelay, at: time) { $0.token == token }
        return nil
    }

    private func entries(in name: LockName) -> [Place] {
        if case .lock = name { self[name.bytes].places } else { self[name.bytes].candidates }
    }

    /// Removes entries from the queues. A request starts delays only if it was first in all its queues.
    private mutating func remove(
        from names: [LockName], beginsDelay: Bool, at time: UInt64, where isGone: (Place) -> Bool
    ) {
        let waiting = names.flatMap { Set(entries(in: $0).map(\.token)).subtracting(first(in: $0, at: time)) }
        for name in names {
            for place in entries(in: name)
            where beginsDelay && isGone(place) && place.delay > 0 && !waiting.contains(place.token) {
                self[delayed(name)].delay(place, until: time + place.delay * 1_000_000, at: time)
                if case .election = name { self[name.bytes].hasOwnDelay = true }
            }
            if case .lock = name {
                self[name.bytes].places.removeAll(where: isGone)
            } else {
                self[name.bytes].candidates.removeAll(where: isGone)
            }
        }
    }

    /// Removes all entries of the leases. A holder's removal may start a lock delay.
    mutating func end(_ leases: [LeaseID], at time: UInt64) {
        remove(from: names, beginsDelay: true, at: time) { leases.contains($0.lease) }
        broken.subtract(leases)
    }

    /// Compares the entries and the delays in the store with the queues.
    func compare(_ view: StoreView, at time: UInt64) -> Finding? {
        for case .lock(let name) in names {
            let (stored, queue) = (view.list(name.range), self[name.name])
            guard stored.map(\.key) == queue.places.map({ name.key(of: $0.token) }),
                stored.map(\.lease) == queue.places.map(\.lease)
            else {
                return (.l6, "leaves lock \(name.name.text) with other entries than \(queue.places.map(\.token))")
            }
            let end = queue.delays.map(\.end).max() ?? 0
            guard max(name.delays(in: view).end, time) == max(end, time) else {
                return (.l9, "leaves lock \(name.name.text) with another delay than until \(end)")
            }
        }
        let count = queues.values.reduce(0) { $0 + $1.places.count }
        return view.count(.prefix(FencedLockQueue.places)) == count
            ? nil : (.l6, "leaves an entry in a lock that is free")
    }

    // MARK: L5

    mutating func record(_ advance: FenceAdvance, _ outcome: Outcome) -> RegistryModel.Finding? {
        let isTaken = if case .success(.registry) = outcome.result { true } else { false }
        let key = FenceAdvance.key(of: advance.resource)
        let seen = self.seen[key] ?? 0
        self.seen[key] = max(seen, advance.token)
        guard isTaken != (advance.token >= seen) else { return nil }
        return (.l5, "\(isTaken ? "takes" : "rejects") token \(advance.token) after \(seen)")
    }
}

extension Outcome {
    var registryOutput: RegistryOutput? {
        if case .success(.registry(let whole)) = result { whole.result } else { nil }
    }
}
