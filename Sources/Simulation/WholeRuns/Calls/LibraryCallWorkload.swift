internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Uses the functions of the library that make several requests, or decide something themselves, and compares their results with the model.
final class LibraryCallWorkload: ModelWorkload {
    private let host: WorkloadHost
    let draw = CallParameters(prefix: "library/", hasEmptyName: true)
    /// The number of consumers that have an uncommitted message.
    let uncommitted = Guarded(0)

    init(_ host: WorkloadHost) { self.host = host }

    func work(_ worker: Worker) async throws {
        try await together([
            { try await worker.makeCalls(every: .milliseconds(600)) { try await self.call(worker) } },
            { try await worker.makeCalls(every: .seconds(2)) { try await self.consumeOne(worker) } },
            {
                try await worker.makeCalls(every: .seconds(2)) {
                    try await worker.runShift(upTo: .seconds(5)) { try await self.follow(worker) }
                }
            },
        ])
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        draw.checkUnapplied(client, host)
        return uncommitted.value == 0 ? nil : (.goesOn, "a consumer has not committed its last message")
    }

    private func call(_ worker: Worker) async throws {
        switch worker.draw(below: 16) {
        case 0..<7: try await transact(worker)
        case 7..<10: try await compareAndSet(worker)
        // Two concurrent additions, so that one has a conflict.
        case 10..<12: try await together([{ try await self.count(worker) }, { try await self.count(worker) }])
        case 12: try await useFence(worker)
        case 13: try await writeInScopes(worker)
        default:
            let barrier = worker.client.barrier("library-barrier")
            try await worker.happens(oneIn: 2) ? barrier.close() : barrier.open()
        }
    }

    private func compareAndSet(_ worker: Worker) async throws {
        let (scope, key, value) = (ClientScope(worker, mayUse: draw.prefix), Array(draw.key(worker).utf8), draw.mark())
        let (stored, window) = (draw.stored(key, worker), worker.beginWindow())
        let expected: Expectation = worker.pick([
            .missing, .value(Value(stored.value)), .value(""), .revision(Holdfast.Revision(max(1, stored.modRevision))),
            .revision(Holdfast.Revision(max(1, stored.createRevision))),
        ])
        func isMet(by found: MVCC.KeyValue?) -> Bool {
            switch expected {
            case .missing: found == nil
            case .value(let value): found?.value == value.bytes
            case .revision(let revision): found?.modified.number == revision.number
            }
        }
        let lease = worker.happens(oneIn: 6) ? try await worker.client.grantLease(timeToLive: .seconds(3)).id : nil
        let id = worker.happens(oneIn: 4) ? RequestID(value) : nil
        func call() async throws -> CompareAndSetOutcome {
            try await scope.client.compareAndSet(
                scope.relative(key), expected: expected, to: value, lease: lease, id: id)
        }
        let outcome = try await call()
        if id != nil, case let again = try await call() {
            worker.expect(.once, in: window, "a compare-and-set returns \(outcome), and then \(again)") { _ in
                again == outcome
            }
        }
        worker.expect(in: window, "a compare-and-set of \(key.text) for \(expected) returns \(outcome)") { history in
            switch outcome {
            case .set(let revision):
                return isMet(by: history.keys[key, at: revision.number - 1])
                    && history.keys.changes(at: revision.number).map(\.current.value) == [Array(value.utf8)]
                    && history.keys[key, at: revision.number]?.lease.rawValue == lease?.number ?? 0
            case .otherwise(let current):
                return window.revisions.map { history.keys[key, at: $0] }.contains {
                    !isMet(by: $0) && $0?.message == current.map(scope.absolute)
                }
            }
        }
    }

    /// Adds to a counter with varying limits, so its value is sometimes outside them.
    private func count(_ worker: Worker) async throws {
        let (key, amount, limits) = (
            "library-counter", worker.pick([-3, -2, -1, 1, 2, 3]), worker.pick([0...4, -1...2])
        )
        let window = worker.beginWindow()
        let sum = try await worker.client.counter(key).add(amount, within: limits)
        worker.expect(in: window, "adding \(amount) within \(limits) returns \(sum as Any)") { history in
            let values = window.revisions.map {
                history.keys[Array(key.utf8), at: $0].flatMap { Int($0.value.string) } ?? 0
            }
            func fits(_ sum: Int) -> Bool { amount < 0 ? sum >= limits.lowerBound : sum <= limits.upperBound }
            guard let sum else { return values.contains { !fits($0 + amount) } }
            return fits(sum) && zip(values, values.dropFirst()).contains { $0 == sum - amount && $1 == sum }
        }
    }

    private func useFence(_ worker: Worker) async throws {
        let (name, advances, window) = (
            worker.pick(["library", "library-2"]), worker.happens(oneIn: 2), worker.beginWindow()
        )
        let (fence, number) = (worker.client.fence(for: name), Int64(host.now / .seconds(4)) + worker.pick([1, 2, 3]))
        guard let token = FencingToken("held/library=\(number)") else { return }
        var highest: Int64?
        do throws(HoldfastError) {
            try await advances ? fence.advance(to: token) : fence.check(token)
        } catch {
            guard error.code == .staleToken else { throw error }
            highest = error.current ?? 0
        }
        worker.expect(.fencing, in: window, "fence \(name) responds to \(number) with \(highest as Any)") { history in
            window.revisions.contains { revision in
                let stored =
                    history.keys[FenceAdvance.key(of: Array(name.utf8)), at: revision]
                    .map { FenceAdvance.token(in: $0.value) } ?? 0
                guard let highest else { return advances ? stored == number : stored <= number }
                return stored == highest && highest > number
            }
        }
    }

    /// A write carries the tokens of all scopes around it, and of none that has ended.
    private func writeInScopes(_ worker: Worker) async throws {
        let (client, name) = (worker.client, "library-\(draw.mark().filter(\.isNumber))")
        @Sendable func write(under tokens: [FencingToken]) async throws {
            let window = worker.beginWindow()
            let revision = try await client.put(draw.key(worker), draw.mark()).number
            worker.expect(.fencing, in: window, "the write at \(revision) has the tokens \(tokens)") { history in
                history.moments(at: revision).first.map { history.moments[$0].conditions.fences.map(\.token).sorted() }
                    == tokens.map(\.number).sorted()
            }
        }
        try await client.withSession(timeToLive: .seconds(5)) { session in
            try await session.withLeadership(of: Key(name), announcing: "first") { leadership in
                try await session.withLocks(["\(name)-b", "\(name)-a"], worker.pick([.exclusive, .shared])) { locks in
                    try await write(
                        under: [leadership.token] + locks.values.map(\.token).sorted { $0.number < $1.number })
                }
                try await write(under: [leadership.token])
                try await leadership.announce("second")
                let (window, leader) = (worker.beginWindow(), try await client.leader(of: Key(name)))
                worker.expect(in: window, "the leader of \(name) is \(leader as Any)") { _ in
                    leader == Leader(value: "second", token: leadership.token.number)
                        || window.lacks(leadership.key.bytes)
                }
            }
        }
    }
}
