internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Long-lived programs that use leases, counters, barriers, registrations, fenced files, namespaces and users.
final class RecipeCallWorkload: ModelWorkload {
    static let needsRoot = true
    static let prefix = "recipes/"

    let lastNumber = Guarded(0)
    /// The last ones that were granted. Some have ended.
    private let leases = Guarded<[Holdfast.LeaseID]>([])
    private let running = Guarded(0)

    init(_ host: WorkloadHost) {}

    func work(_ worker: Worker) async throws {
        running.change { $0 += 1 }
        defer { running.change { $0 -= 1 } }
        try await ObservedClient.run(worker, prefix: Self.prefix) { observed in
            try await together([
                { try await observed.repeatStep(every: .milliseconds(350)) { try await self.call(observed) } },
                { try await observed.repeatStep(every: .seconds(1)) { try await self.register(observed) } },
                { try await observed.repeatStep(every: .seconds(1)) { try await self.waitAtBarrier(observed) } },
                {
                    try await observed.repeatStep(every: .seconds(3)) {
                        try await observed.withCheckedSession { try await self.meet(in: $0, since: $1, observed) }
                    }
                },
            ])
        }
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        running.value == 0 ? nil : (.goesOn, "a call of a recipe has not returned")
    }

    private func call(_ observed: ObservedClient) async throws {
        let worker = observed.worker
        switch worker.draw(below: 64) {
        case 0..<12: try await useLease(observed)
        // Concurrent additions, so that one has a conflict.
        case 12..<22:
            try await together(
                Array(repeating: { try await worker.cancelSometimes { try await self.count(observed) } }, count: 2))
        case 22..<26: try await resetCounter(observed)
        case 26..<34: try await changeBarrier(observed)
        case 34..<37: try await disturbRegistration(observed)
        case 37..<39: await useFencedFile(observed)
        case 39..<60: try await useNamespace(observed)
        case 60: try await manageUsers(observed)
        default: try await maintain(observed)
        }
    }

    func drawLease(_ worker: Worker) -> Holdfast.LeaseID? { worker.pick([nil] + leases.value.suffix(2)) }

    // MARK: Leases

    private func useLease(_ observed: ObservedClient) async throws {
        let (worker, client, start) = (observed.worker, observed.client, observed.start())
        guard !worker.happens(oneIn: 3), let id = worker.pick([nil] + leases.value) else {
            let (asked, seconds): (Duration, Int) = worker.pick([
                (.seconds(2), 2), (.milliseconds(2_001), 3), (.seconds(6), 6),
            ])
            let id = worker.happens(oneIn: 2) ? Holdfast.LeaseID(Int64(1 << 50 + lastNumber.next())) : nil
            let lease = try await client.grantLease(timeToLive: asked, id: id)
            leases.change { $0 = $0.suffix(3) + [lease.id] }
            return observed.check(since: start) { history in
                lease.id == id ?? lease.id
                    && [lease.timeToLive, lease.remaining] == [.seconds(seconds), .seconds(seconds)]
                    && timeToLive(of: lease.id, since: start, history) == lease.timeToLive
                    ? nil : "a grant for \(asked) returns \(lease)"
            }
        }
        let lease = MVCC.LeaseID(id.number)
        do throws(HoldfastError) {
            switch worker.draw(below: 6) {
            case 0:
                try await client.revoke(id)
                observed.check(.leaseEnds, since: start) {
                    $0.has(id) ? "lease \(id) exists after its revocation" : nil
                }
            case 1, 2:
                let time = try await client.renew(id)
                observed.check(.leaseLasts, since: start) {
                    timeToLive(of: id, since: start, $0) == time ? nil : "a renewal of lease \(id) returns \(time)"
                }
            default:
                let withKeys = worker.happens(oneIn: 2)
                let found = try await worker.client.lease(id, withKeys: withKeys)
                observed.check(.keysOfLease, since: start) { history in
                    let hasKeys = history.states(of: Self.prefix.utf8, in: start.window.revisions).contains {
                        revision in
                        history.keys.list(.prefix(Array(Self.prefix.utf8)), at: revision)
                            .filter { withKeys && $0.lease == lease }.map(\.key) == found.keys.map(\.bytes)
                    }
                    return hasKeys && found.id == id && found.timeToLive == timeToLive(of: id, since: start, history)
                        && found.remaining <= found.timeToLive ? nil : "lease \(id) is \(found)"
                }
            }
        } catch {
            guard error.code == .notFound else { throw error }
            observed.check(since: start) { _ in start.window.lacks(lease) ? nil : "lease \(id) is not found" }
        }
    }

    /// Nil if the lease has not existed since the start.
    private func timeToLive(of id: Holdfast.LeaseID, since start: ObservedClient.Start, _ history: CommittedHistory)
        -> Duration?
    {
        start.window.moments.lazy.compactMap { history.lease(MVCC.LeaseID(id.number), at: $0) }.first
            .map { .milliseconds($0.milliseconds) }
    }

    // MARK: Counters

    private static let counter = "recipes/counter"

    /// Gives the counter a lease, a value near an end of its range, or one that is no number.
    private func resetCounter(_ observed: ObservedClient) async throws {
        let worker = observed.worker
        guard !worker.happens(oneIn: 5) else { return _ = try await worker.client.delete(Self.counter) }
        let value = worker.pick(["0", "7", "-7", "0", "\(Int.max - 50)", "\(Int.min + 50)", "seven"])
        try await worker.client.put(Self.counter, value, lease: drawLease(worker))
    }

    /// No two additions have the same amount, so each one is found in the changes of the key.
    private func count(_ observed: ObservedClient) async throws {
        let (worker, start, key) = (observed.worker, observed.start(), Array(Self.counter.utf8))
        let counter = observed.client.counter(observed.relative(Self.counter))
        let amount = worker.happens(oneIn: 5) ? 0 : (100 + lastNumber.next()) * worker.pick([1, -1])
        let result = await attempt { try await amount == 0 ? counter.value() : counter.add(amount) }
        observed.check(.once, since: start) { history in
            func number(_ stored: MVCC.KeyValue?) -> Int? {
                stored.map { Int(String(decoding: $0.value, as: UTF8.self)) } ?? 0
            }
            let values = history.states(of: key, in: start.window.revisions).map { number(history.keys[key, at: $0]) }
            let own = history.changes(of: key, in: start.window.revisions).filter { change in
                switch history.moment(making: change.current.modified.number)?.command {
                case .transaction, .registry(.key, _):
                    number(change.previous).map { $0 &+ amount } == number(change.current)
                default: false
                }
            }
            let isRight: Bool
            if case .success(let sum) = result {
                isRight =
                    amount == 0
                    ? values.contains(sum)
                    : own.count == 1 && number(own[0].current) == sum
                        && own[0].current.lease.rawValue == own[0].previous?.lease.rawValue ?? 0
                        && number(own[0].previous)?.addingReportingOverflow(amount).overflow == false
            } else if let error = result.holdfastError, error.outcome == .notApplied {
                let overflows = values.contains { $0?.addingReportingOverflow(amount).overflow == true }
                isRight =
                    own.isEmpty
                    && (error.code == .failedPrecondition
                        ? values.contains(nil)
                        : error.code == .limit && overflows || observed.isExcused(error, since: start))
            } else {
                isRight = own.count <= 1
            }
            return isRight
                ? nil : "adding \(amount) to \(values) ends with \(result), and has made \(own.map(\.current.text))"
        }
    }

    // MARK: Files

    /// A new file gets some tokens, one after the other.
    private func useFencedFile(_ observed: ObservedClient) async {
        let (worker, file) = (observed.worker, FencedFile("/fenced-\(lastNumber.next())"))
        var (highest, contents) = (Int64(0), Value?.none)
        for step in 0..<5 where !observed.host.isCallerDead {
            let (number, writes) = (Int64(8 + step + worker.draw(below: 3)), worker.happens(oneIn: 2))
            guard let token = FencingToken("held/file=\(number)") else { return }
            let result = await attempt {
                if !writes { return try await file.contents(under: token) }
                try await file.replace(with: Value("step \(step)"), under: token)
                contents = Value("step \(step)")
                return contents
            }
            let error = result.holdfastError
            // The disk may be full.
            guard error == nil || error?.code == .staleToken else { return }
            if number < highest ? error?.current != highest : error != nil || (try? result.get()) != contents {
                observed.host.violate(.fencing, "a file with token \(highest) responds to \(number) with \(result)")
            }
            highest = max(highest, number)
        }
    }
}
