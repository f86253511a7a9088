internal import Coordination
internal import MVCC

/// The expected holders of locks after each committed entry: a simple queue for each lock, computed from the log.
struct LockModel {
    private struct Place {
        var token: Int64
        var mode: FencedLockEntry.Mode
        var lease: LeaseID
        var delay: UInt64
    }

    /// The place of a holder stays taken until this time, once that has left.
    private struct Delay {
        var token: Int64
        var mode: FencedLockEntry.Mode
        var end: UInt64
        /// The same without the minimum time, and the end of that by the time of day.
        var delayEnd: UInt64
        var minimumEnd: UInt64
    }

    private struct Queue {
        var places: [Place] = []
        /// The last token that was issued.
        var lastToken: Int64?
        var delays: [Delay] = []
        /// The keys of etcd's lock with this name that a move from etcd has brought along.
        var inherited: Set<[UInt8]> = []

        /// The tokens of the current holders: the longest start of the queue whose modes are compatible with each other and with the delays.
        func holders(at time: UInt64) -> [Int64] {
            guard inherited.isEmpty else { return [] }
            let former = delays.filter { delay in delay.end > time && !places.contains { $0.token == delay.token } }
                .map(\.mode)
            var count = 0
            while count < places.count, Self.fit(former + places[...count].map(\.mode)) { count += 1 }
            return places[..<count].map(\.token)
        }

        private static func fit(_ modes: [FencedLockEntry.Mode]) -> Bool {
            switch modes[0] {
            case .exclusive: modes.count == 1
            case .shared: modes.allSatisfy { $0 == .shared }
            case .permit(let count): modes.count <= count && modes.allSatisfy { $0 == modes[0] }
            }
        }

        mutating func delay(_ place: Place, until end: UInt64, epoch: UInt64? = nil, at time: UInt64) {
            // One delay stands for all shared holders.
            let (mode, token) = (place.mode, place.mode == .shared ? 0 : place.token)
            func isSame(_ other: Delay) -> Bool { other.token == token && other.mode == mode }
            let last = delays.first { isSame($0) && $0.end > time }
            delays.removeAll(where: isSame)
            delays.append(
                Delay(
                    token: token, mode: mode, end: max(last?.end ?? 0, end),
                    delayEnd: max(last?.delayEnd ?? 0, epoch == nil ? end : 0),
                    minimumEnd: max(last?.minimumEnd ?? 0, epoch.map { $0 &+ end } ?? 0)))
        }

        /// After a new entry, no minimum time ends later than by the time of day.
        mutating func shortenMinimumTimes(epoch: UInt64?, at time: UInt64) {
            guard let epoch else { return }
            for (index, delay) in delays.enumerated() where delay.minimumEnd != 0 {
                let left = max(0, Int64(bitPattern: delay.minimumEnd &- epoch &- time))
                delays[index].end = min(delay.end, max(delay.delayEnd, time + UInt64(left)))
            }
        }
    }

    /// The time of day at cluster time 0.
    var epoch: UInt64?
    private var queues: [FencedLockQueue: Queue] = [:]
    /// The highest token that each guarded resource has seen.
    private var seen: [[UInt8]: Int64] = [:]
    /// The tokens that have held a lock, or have waited only for its delay.
    private(set) var fronts: Set<Int64> = []

    init() {}

    init(_ view: StoreView, movedFromEtcdAt moved: Revision?) {
        if let moved {
            for stored in view.list(.from([1])) where stored.modified <= moved && stored.lease != .none {
                guard stored.value.isEmpty, let slash = stored.key.lastIndex(of: UInt8(ascii: "/")),
                    let name = FencedLockQueue(Array(stored.key[..<slash])),
                    stored.key == EtcdLockQueue(name.name).key(of: stored.lease)
                else { continue }
                queues[name, default: Queue()].inherited.insert(stored.key)
            }
        }
        for stored in view.list(.prefix(FencedLockQueue.places)) {
            guard let (name, token) = FencedLockQueue.place(ofKey: stored.key),
                let entry = name.places(in: view).first(where: { $0.token == token })
            else { continue }
            queues[name, default: Queue()].places.append(
                Place(token: token, mode: entry.mode, lease: stored.lease, delay: entry.delayMilliseconds))
        }
        for stored in view.list(registry: "lock-delay/") {
            guard let name = FencedLockQueue(delayKey: stored.key) else { continue }
            queues[name, default: Queue()].delays = name.delays(in: view).all.map {
                Delay(token: $0.token, mode: $0.mode, end: $0.end, delayEnd: $0.delayEnd, minimumEnd: $0.minimumEnd)
            }
        }
        for stored in view.list(registry: "fence/") { seen[stored.key] = FenceAdvance.token(in: stored.value) }
        for queue in queues.values { fronts.formUnion(queue.holders(at: .max)) }
    }

    // MARK: The log

    /// Applies a command and returns a violation, if there is one.
    mutating func record(
        _ command: FencedLockCommand, _ outcome: Outcome, leases: Set<LeaseID>, at time: UInt64
    ) -> RegistryModel.Finding? {
        switch command {
        case .acquire(let request): take(request, outcome, isAlive: leases.contains(request.lease), at: time)
        case .release(let queue, let token): release(token, of: queue, outcome)
        case .keep(let queue, let token, let milliseconds): keep(token, of: queue, for: milliseconds, outcome, at: time)
        }
    }

    mutating func dropInherited(changedBy outcome: Outcome) {
        for (name, queue) in queues where !queue.inherited.isEmpty {
            queues[name]?.inherited.subtract(outcome.changes.map(\.current.key))
            fronts.formUnion(queues[name]?.holders(at: .max) ?? [])
        }
    }

    private mutating func keep(
        _ token: Int64, of queue: FencedLockQueue, for milliseconds: UInt64, _ outcome: Outcome, at time: UInt64
    )
        -> RegistryModel.Finding?
    {
        let isKept = outcome.rejection == nil
        guard isKept == (milliseconds == 0 || holds(token, of: queue, at: time)) else {
            return (.l9, "\(isKept ? "keeps" : "does not keep") the place of token \(token)")
        }
        if milliseconds == 0 {
            queues[queue]?.delays.removeAll { token == 0 || $0.token == token }
        } else if isKept, let place = queues[queue]?.places.first(where: { $0.token == token }) {
            queues[queue]?.delay(place, until: time + milliseconds * 1_000_000, epoch: epoch, at: time)
        }
        return nil
    }

    /// Why the request must be rejected.
    private func obstacle(to request: FencedLockRequest, isAlive: Bool, at time: UInt64) -> RegistryError.Code? {
        guard isAlive else { return .expired }
        var queue = queues[request.queue] ?? Queue()
        if let own = queue.places.first(where: { $0.lease == request.lease }) {
            return own.mode == request.mode ? nil : .exists
        }
        let compared = queue.places.filter { $0.mode != .exclusive && $0.mode != .shared }
        if case .permit = request.mode, let first = compared.first, first.mode != request.mode { return .exists }
        queue.shortenMinimumTimes(epoch: epoch, at: time)
        queue.places.append(Place(token: .max, mode: request.mode, lease: request.lease, delay: 0))
        return request.mayWait || queue.holders(at: time).contains(.max) ? nil : .taken
    }

    private mutating func take(
        _ request: FencedLockRequest, _ outcome: Outcome, isAlive: Bool, at time: UInt64
    ) -> RegistryModel.Finding? {
        let obstacle = obstacle(to: request, isAlive: isAlive, at: time)
        guard case .success(.registry(let result)) = outcome.result,
            case .hold(.placed(let token, let holds, _))? = result.result
        else {
            return obstacle != nil && obstacle == outcome.rejection?.code
                ? nil : (.l6, "rejects a place with \(outcome.result)")
        }
        if let obstacle { return (.l6, "gives a place that it must reject as \(obstacle.name)") }
        var queue = queues[request.queue] ?? Queue()
        if let own = queue.places.first(where: { $0.lease == request.lease }) {
            guard own.token == token else { return (.l6, "gives token \(token) to the lease of token \(own.token)") }
        } else {
            if let last = queue.lastToken, token <= last { return (.l4, "gives token \(token) after \(last)") }
            queue.places.append(
                Place(token: token, mode: request.mode, lease: request.lease, delay: request.delayMilliseconds))
            queue.lastToken = token
            queue.shortenMinimumTimes(epoch: epoch, at: time)
            queues[request.queue] = queue
            fronts.formUnion(queue.holders(at: .max))
        }
        guard queue.holders(at: time).contains(token) != holds else { return nil }
        return (.l6, "says that token \(token) \(holds ? "holds" : "does not hold") the lock, and it is otherwise")
    }

    /// Compares the entries and the delays in the store with the queues.
    func compare(_ view: StoreView, at time: UInt64) -> RegistryModel.Finding? {
        for (name, queue) in queues.sorted(by: { KeyRange.precedes($0.key.name, $1.key.name) }) {
            let stored = view.list(name.range)
            guard stored.map(\.key) == queue.places.map({ name.key(of: $0.token) }),
                stored.map(\.lease) == queue.places.map(\.lease)
            else {
                return (.l6, "leaves lock \(name.name.text) with other entries than \(queue.places.map(\.token))")
            }
            let end = queue.delays.map(\.end).max() ?? 0
            guard max(name.delays(in: view).end, time) == max(end, time) else {
                return (.l9, "leaves lock \(name.name.text) with another delay than until \(end)")
            }
            guard end > time, queue.inherited.isEmpty else { continue }
            guard name.holders(behind: InheritedLocks(), in: view, at: time) == queue.holders(at: time) else {
                return (.l9, "leaves lock \(name.name.text) with other holders than \(queue.holders(at: time))")
            }
        }
        return nil
    }

    private mutating func release(
        _ token: Int64, of queue: FencedLockQueue, _ outcome: Outcome
    ) -> RegistryModel.Finding? {
        let place = queues[queue]?.places.firstIndex { $0.token == token }
        if case .success(.registry) = outcome.result {
            guard let place else { return (.l6, "releases token \(token), which has no place") }
            queues[queue]?.places.remove(at: place)
            fronts.formUnion(queues[queue]?.holders(at: .max) ?? [])
            return nil
        }
        return place == nil ? nil : (.l6, "does not release token \(token), which has a place")
    }

    /// Removes all queue entries of the leases. A holder may leave a delay behind.
    mutating func end(_ leases: [LeaseID], at time: UInt64) {
        for name in queues.keys {
            guard var queue = queues[name] else { continue }
            let holders = queue.holders(at: time)
            for place in queue.places where leases.contains(place.lease) && place.delay > 0 {
                guard holders.contains(place.token) else { continue }
                queue.delay(place, until: time + place.delay * 1_000_000, at: time)
            }
            queue.places.removeAll { leases.contains($0.lease) }
            queues[name] = queue
            fronts.formUnion(queue.holders(at: .max))
        }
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

    /// Whether the token holds the lock at this point of the log.
    func holds(_ token: Int64, of queue: FencedLockQueue, at time: UInt64) -> Bool {
        queues[queue]?.holders(at: time).contains(token) ?? false
    }
}
