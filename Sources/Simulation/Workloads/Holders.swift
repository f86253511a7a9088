internal import Holdfast

/// Checks the holders of resources that have one holder at a time.
final class Holders: Sendable {
    private struct Resource {
        /// The holder with the highest token so far.
        var latest: (name: String, token: Int64)?
        /// The tokens of the bodies that run.
        var running: [Int64] = []
        /// Until when the session of each is certainly valid, in true time.
        var sureUntil: [Int64: Duration] = [:]
    }

    private let host: WorkloadHost
    private let resources = Guarded<[String: Resource]>([:])
    private let writes = FencedWrites()

    /// The tokens whose entries an operator has tried to delete, and whether they are certainly gone.
    private let evictions = Guarded<[Int64: Bool]>([:])
    private let hasOperator: Bool

    init(_ host: WorkloadHost) {
        // Evictions need a cluster that checks tokens, because only its token keeps an evicted holder from writing.
        (self.host, hasOperator) = (host, host.choose(below: 2) == 0 && host.stress?.checksTokens != false)
    }

    func evictNowAndThen(_ worker: Worker, _ step: () async throws -> Void) async throws {
        if hasOperator { try await worker.takeTurns(every: .seconds(20), step) }
    }

    /// Deletes a holder's entry. The holder learns of this later, so it may overlap with the next holder, but it must
    /// stop.
    func evict(_ token: Int64, by deletion: () async throws -> Void) async throws {
        evictions.change { $0[token] = $0[token] ?? false }
        try await deletion()
        evictions.change { $0[token] = true }
        host.log("deleted the entry with token \(token)")
    }

    var unfinished: (Promise, String)? {
        let running = resources.value.values.flatMap(\.running).filter { evictions.value[$0] == true }
        return running.min().map {
            (.oneHolder, "the holder of token \($0) still works, although its entry was deleted")
        }
    }

    /// Whether the holder with this token, or any, works on the resource.
    func isRunning(_ resource: String, token: Int64? = nil) -> Bool {
        resources.value[resource]?.running.contains { token == nil || $0 == token } ?? false
    }

    /// Under stress, looks up holders, and writes with tokens that were lost.
    ///
    /// - Parameter lookUp: returns the token of the holder of the resource at this index.
    func probe(_ names: [String], _ worker: Worker, _ lookUp: (Int) async throws -> Int64?) async throws {
        guard let stress = host.stress else { return }
        async let late: Void = writes.writeLate(worker)
        try await worker.takeTurns(every: stress.period) {
            let index = worker.draw(below: names.count)
            let (before, found) = (sureToken(of: names[index]), try await lookUp(index))
            guard let before, before == sureToken(of: names[index]), found != before else { return }
            host.violate(.linearizable, "a lookup of \(names[index]) found token \(found ?? 0) while \(before) held it")
        }
        try await late
    }

    private func sureToken(of resource: String) -> Int64? {
        resources.value[resource]?.sureUntil.filter { $0.value > host.now && evictions.value[$0.key] == nil }.keys.max()
    }

    /// The body of a holder. It writes with its token, and takes some time to stop when it is cancelled.
    ///
    /// - Parameters:
    ///   - steps: how many writes it makes.
    ///   - session: as long as it has time left, the holder is sure of its resource.
    func hold(_ resource: String, _ fence: FencingToken, in session: Session, steps: Int = .max, _ worker: Worker)
        async throws
    {
        let token = fence.number
        let isSure = { session.remaining > .zero && !self.host.isCallerDead && self.evictions.value[token] == nil }
        let earlier = resources.change { resources in
            var entry = resources[resource] ?? Resource()
            let earlier = entry.latest
            if token > earlier?.token ?? 0 { entry.latest = (worker.name, token) }
            entry.running.append(token)
            resources[resource] = entry
            return earlier
        }
        defer { resources.change { $0[resource]?.running.removeAll { $0 == token } } }
        host.log("holds \(resource) with token \(token)")
        if let earlier, isSure(), earlier.token > token || (earlier.token == token && earlier.name != worker.name) {
            host.violate(
                .risingTokens,
                "\(worker.name) got \(resource) with token \(token), after \(earlier.name) with \(earlier.token)")
        }
        checkPredecessors(resource, token, worker)
        async let _ = noteValidity(of: session, resource, token, worker)
        func checkAlone() {
            guard isSure(), let latest = resources.value[resource]?.latest, latest.token > token else { return }
            host.violate(
                .oneHolder,
                "\(worker.name) still works on \(resource) with token \(token), and \(latest.name) has begun with \(latest.token)"
            )
        }
        do {
            var left = steps
            while left > 0 || evictions.value[token] == true {
                left -= 1
                checkAlone()
                await writes.write(resource, fence, worker)
                try await worker.pause(upTo: host.period(usually: .seconds(1)) * 2)
                checkAlone()
            }
        } catch {
            if worker.draw(below: 2) == 0 { await worker.finishWork(within: .seconds(2)) }
            checkAlone()
            throw error
        }
    }

    private func checkPredecessors(_ resource: String, _ token: Int64, _ worker: Worker) {
        let (now, others) = (host.now, resources.value[resource]?.sureUntil ?? [:])
        for (other, end) in others.sorted(by: { $0.key < $1.key })
        where other < token && end > now && evictions.value[other] == nil {
            host.violate(
                .oneHolder,
                "\(worker.name) got \(resource) with token \(token), and the session of \(other) has \(end - now) left")
        }
    }

    private func noteValidity(of session: Session, _ resource: String, _ token: Int64, _ worker: Worker) async {
        defer { resources.change { $0[resource]?.sureUntil[token] = nil } }
        repeat {
            // The clock of this machine may be two percent fast.
            let end = host.now + session.remaining * 0.97
            resources.change { $0[resource]?.sureUntil[token] = end }
        } while (try? await worker.client.clock.sleep(for: .milliseconds(400))) != nil
    }
}
