internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// What a program does in one session: calls one after the other, and writes and further calls in their bodies.
final class HoldProgram: Sendable {
    let workload: HoldWorkload
    let observed: ObservedClient
    let session: Session
    /// Whether the program runs in a task other than that of the session's body.
    private let isBeside: Bool
    /// The start of the program. Nothing is checked if the cluster has been replaced since then.
    let start: ObservedClient.Start
    /// The last holds whose bodies have ended.
    private let former = Guarded<[(held: Held, leadership: Leadership?)]>([])

    var worker: Worker { observed.worker }
    var client: HoldfastClient { observed.client }

    init(
        _ workload: HoldWorkload, _ observed: ObservedClient, _ session: Session, isBeside: Bool,
        since start: ObservedClient.Start
    ) {
        (self.workload, self.observed, self.session, self.start) = (workload, observed, session, start)
        self.isBeside = isBeside
    }

    func run() async throws {
        while observed.goesOn, session.remaining > .zero, !worker.happens(oneIn: 30) {
            try await take(inside: [])
            guard worker.happens(oneIn: 2) else { continue }
            try await worker.pause(upTo: .seconds(1))
            try await observed.waitOut(.leftBehind, for: ObservedClient.cleaningTime, since: start) { history in
                let left = entries(of: HoldRequest.resources, in: history)
                return left.isEmpty ? nil : "the calls of a session have left \(left.map(\.text))"
            }
        }
    }

    /// The entries of this session.
    func entries(of names: [String], in history: CommittedHistory) -> [MVCC.KeyValue] {
        names.flatMap { HoldRequest.entries(of: $0, in: history) }.filter { $0.lease.rawValue == session.lease.number }
    }

    /// Makes a call, and often the same one again at once, however the first has ended.
    private func take(inside outer: [Held]) async throws {
        let request = HoldRequest(inside: outer, worker)
        repeat {
            // Only commands take key locks, and only in the body of a valid session.
            guard request.call != .keyLock || (!isBeside && session.remaining > .zero) else { return }
            try await worker.cancelSometimes { await HoldCall(request, inside: outer, self).run() }
            try Task.checkCancellation()
        } while worker.happens(oneIn: outer.isEmpty ? 2 : 4)
    }

    /// Plays the user's code under the lock. It ends only by a cancellation, and continues after all other errors.
    ///
    /// - Parameter scope: everything that is held, outermost first.
    func work(holding scope: [Held], _ leadership: Leadership?) async throws {
        defer { if let held = scope.last { former.change { $0 = $0.suffix(2) + [(held, leadership)] } } }
        for _ in 0..<worker.draw(below: 4) {
            do {
                switch worker.draw(below: 24) {
                case 0..<7: try await write(in: scope)
                case 7..<12: if scope.count < 3 { try await take(inside: scope) }
                case 12..<15: if let leadership, let held = scope.last { try await announce(leadership, held) }
                case 15..<18: try await useFormerHold(in: scope)
                case 18: try await lose(worker.pick(scope))
                default: try await worker.pause(upTo: .milliseconds(300))
                }
            } catch let error as HoldfastError {
                worker.host.logFailure(error)
            }
            try Task.checkCancellation()
        }
        guard dependsOnSession(scope), session.remaining == .zero else { return }
        try await observed.waitOut(.oneHolder, for: .seconds(1), since: start) { _ in
            "a body runs after the end of its session"
        }
    }

    private func dependsOnSession(_ scope: [Held]) -> Bool {
        !isBeside || scope.contains { $0.request.ownSession == nil }
    }

    /// A write has the tokens of all scopes around it, and they are valid while their entries exist.
    private func write(in scope: [Held]) async throws {
        let wasAlive = session.remaining > .zero || !dependsOnSession(scope)
        let result = await attempt { try await client.put(observed.relative("holds/data"), worker.name).number }
        observed.check(.fencing, since: start) { history in
            guard case .success(let revision) = result else {
                return result.holdfastError?.code == .staleToken && scope.allSatisfy { $0.exists(in: history) }
                    ? "a body runs under \(scope.map(\.token)), and its write fails with \(result)" : nil
            }
            guard wasAlive else { return "a write was sent after its session was lost" }
            let expected = scope.map { held in
                let name = Array(held.name.utf8)
                let queue = held.request.isFenced ? FencedLockQueue(name) : nil
                return Coordination.Fence(queue.map { .hold($0) } ?? .queue(name), token: held.token.number)
            }
            let logged = history.moment(making: revision)?.conditions.fences ?? []
            return Set(logged) == Set(expected) ? nil : "a write under \(scope.map(\.token)) has \(logged.map(\.token))"
        }
        _ = try result.get()
    }

    private func announce(_ leadership: Leadership, _ held: Held) async throws {
        let (value, asked) = ("value-\(worker.draw(below: 1_000_000))", observed.start())
        let wasLeader = start.window.history.map(held.exists) == true
        let result = await attempt { try await leadership.announce(value) }
        observed.check(since: start) { history in
            guard let entry = held.entry else { return nil }
            let put = history.changes(of: entry.key, in: asked.window.revisions).first {
                $0.current.value == Array(value.utf8)
            }
            if let put, !wasLeader || (put.current.created, put.current.lease) != (entry.created, entry.lease) {
                return "the leader with token \(held.token) has announced \(put.current.text)"
            }
            return put == nil && result.error == nil ? "the announcement of \(held.token) has no effect" : nil
        }
    }

    /// Checks that a token whose entry is gone is rejected, even beside valid tokens, or while its session holds the
    /// resource again.
    private func useFormerHold(in scope: [Held]) async throws {
        let same = former.value.last { $0.held.name == scope.last?.name }
        guard let (held, leadership) = same ?? former.value.last,
            start.window.history.map(held.exists) == false
        else { return }
        if let leadership { return try await announce(leadership, held) }
        // Nested commands pass their tokens in one text.
        let texts = [held.token.description] + scope.prefix(worker.draw(below: 2)).map(\.token.description)
        let parsed = FencingToken(texts.joined(separator: " "))
        let result = await withFencingTokens(parsed.map { [$0] } ?? []) {
            await attempt { try await client.put(observed.relative("holds/data"), "stale") }
        }
        observed.check(.fencing, since: start) { _ in
            result.error == nil || result.holdfastError?.kind == .invalid
                ? "a write with the tokens \(texts) ends with \(result)" : nil
        }
    }

    /// The body must be cancelled when an entry of its scope is deleted.
    private func lose(_ held: Held) async throws {
        guard let entry = held.entry else { return }
        try await workload.evict(entry, from: held.name, worker)
        try await observed.waitOut(.oneHolder, for: ObservedClient.noticingTime, since: start) { history in
            held.exists(in: history) ? nil : "the body of \(held.token) runs, and its entry is deleted"
        }
    }
}
