package import Holdfast

/// Several processes pay the same orders, each with the order's request ID: with a lock, without one, or with a token that is no longer valid.
package final class RequestIDWorkload: Workload {
    private struct State {
        var revisions: [Int: Revision] = [:]
        /// Orders for which `outcome` has said "not applied".
        var abandoned: Set<Int> = []
        var oldToken: FencingToken?
        /// A token of the lock from before a later one.
        var staleToken: FencingToken?
        /// Additions to the counter that were acknowledged, and those that may have been applied.
        var (added, tried) = (0, 0)
    }

    /// Too long for a stored result.
    private static let holder = Value(String(repeating: "x", count: 4_200))
    let host: WorkloadHost
    private let state = Guarded(State())

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .milliseconds(500)) {
            let order = Int(host.now / .seconds(1)) + worker.draw(below: 3)
            switch worker.draw(below: 16) {
            case 0..<3: try await pay(order, worker, isFenced: false)
            case 3..<5:
                guard let token = state.value.oldToken else { return }
                try await withFencingTokens([token]) { try await pay(order, worker, isFenced: true) }
            case 5..<7: try await payWithLock(order, worker)
            case 7: try await ask(about: order - 2, worker.client)
            case 8 where worker.draw(below: 3) == 0: try await book(order, worker.client)
            case 10, 11: try await callTogether(order, worker)
            case 12: try await signUp(order, worker.client)
            case 13, 14: try await cache(order, worker)
            case 15: try await reserve(order, worker.client)
            default: try await count(worker.client)
            }
        }
    }

    private func payWithLock(_ order: Int, _ worker: Worker) async throws {
        try await worker.withSession { [self] session in
            let token = try await session.tryLock("pay") { lock in
                try await pay(order, worker, isFenced: true)
                return lock.token
            }
            state.change { state in
                guard let token else { return }
                if let old = state.oldToken, old.number < token.number { state.staleToken = old }
                state.oldToken = token
            }
        }
    }

    /// The client sends these calls as one batch.
    private func callTogether(_ order: Int, _ worker: Worker) async throws {
        try await together([
            { [self] in try await pay(order, worker, isFenced: false) },
            { [self] in try await pay(order + 1, worker, isFenced: false) },
            { [self] in try await count(worker.client) },
            { [self] in try await writeWithStaleToken(worker.client) },
        ])
    }

    private func writeWithStaleToken(_ client: HoldfastClient) async throws {
        guard let token = state.value.staleToken else { return }
        do {
            _ = try await withFencingTokens([token]) { try await client.put("stale", "") }
            host.violate(.fencing, "a write with the stale token \(token) was applied")
        } catch let error as HoldfastError where error.code == .staleToken {}
    }

    private func pay(_ order: Int, _ worker: Worker, isFenced: Bool) async throws {
        do throws(HoldfastError) {
            note(order, at: try await worker.client.put(Key("orders/\(order)"), "paid", id: RequestID("pay-\(order)")))
        } catch {
            if error.code == .staleToken, !isFenced {
                host.violate(.once, "order \(order) was rejected for the token of another process")
            }
            guard error.code == .requestAbandoned else { throw error }
            note(order, at: nil)
        }
    }

    /// Loses a compare-and-set, and retries it.
    private func book(_ order: Int, _ client: HoldfastClient) async throws {
        if try await client.count("seat").content == 0 { try await client.put("seat", Self.holder) }
        let id = RequestID("book-\(order)")
        for _ in 0..<2 {
            let outcome = try await client.compareAndSet("seat", expected: .missing, to: "booked", id: id)
            guard case .otherwise(let found) = outcome, found?.value == Self.holder else {
                return host.violate(.once, "booking \(order) has the result \(outcome)")
            }
        }
        if case .applied = try await client.outcome(of: id) {
            host.violate(.notApplied, "booking \(order) lost, and counts as applied")
        }
    }

    private func ask(about order: Int, _ client: HoldfastClient) async throws {
        switch try await client.outcome(of: RequestID("pay-\(order)")) {
        case .applied(let revision): note(order, at: revision)
        case .notApplied: note(order, at: nil)
        case .forgotten: host.violate(.once, "the request ID of order \(order) is forgotten already")
        }
    }

    /// - Parameter revision: nil if the order was not applied, and will not be.
    private func note(_ order: Int, at revision: Revision?) {
        let state = state.change { state in
            if let revision {
                state.revisions[order] = state.revisions[order] ?? revision
            } else {
                state.abandoned.insert(order)
            }
            return state
        }
        guard let first = state.revisions[order] else { return }
        if state.abandoned.contains(order) {
            host.violate(.notApplied, "order \(order) is both applied and not applied")
        }
        if let revision, revision != first {
            host.violate(.once, "order \(order) has revisions \(first) and \(revision)")
        }
        host.log("order \(order) has revision \(first)")
    }

    private func count(_ client: HoldfastClient) async throws {
        let before = state.change { state in
            state.tried += 1
            return state.added
        }
        do throws(HoldfastError) {
            let sum = try await client.counter("counter").add()
            if sum <= before || sum > state.value.tried {
                host.violate(.once, "the counter is \(sum) after \(before) additions of \(state.value.tried)")
            }
            state.change { $0.added += 1 }
        } catch {
            if error.outcome == .notApplied { state.change { $0.tried -= 1 } }
            throw error
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        try await checkSignUps(client)
        let known = state.value.revisions.keys.sorted()
        let stored = try await client.list(.prefix("orders/")).content
        for found in stored {
            if found.version > 1 { host.violate(.once, "\(found.key) was written \(found.version) times") }
            if let order = Int(found.key.description.dropFirst("orders/".count)) { note(order, at: found.modified) }
        }
        for order in known where !stored.contains(where: { $0.key == Key("orders/\(order)") }) {
            host.violate(.noLostWrite, "order \(order) was applied, and is missing")
        }
        return nil
    }
}
