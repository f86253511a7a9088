package import Holdfast

/// Reserves, confirms and releases a few names, in any order.
package final class NameWorkload: Workload {
    private struct Name {
        /// The claim that its owner has confirmed, or reserved until this time, and has not tried to release since.
        var held: (claim: Claim, until: Duration)?
        /// Owners with a release that may still be applied.
        var releasing: [String] = []
        var latest: Claim?
    }

    private static let values = ["ann", "bob", "cy", "di"]
    private let host: WorkloadHost
    private let names = Guarded<[String: Name]>([:])
    private let writes = FencedWrites()

    package init(_ host: WorkloadHost) { self.host = host }

    package func prepare(_ client: HoldfastClient) async throws {
        var policy = NamePolicy(comparing: ["ascii-lowercase"])
        policy.quarantine = .seconds(host.choose(below: 2))
        try await retryPreparation { try await client.uniqueNames(in: "users").define(policy) }
    }

    package func work(_ worker: Worker) async throws {
        async let late: Void = writes.writeLate(worker)
        try await worker.takeTurns(every: host.period(usually: .milliseconds(300))) {
            do {
                try await step(Self.values[worker.draw(below: Self.values.count)], worker)
            } catch let error as HoldfastError where error.kind == .conflict || error.kind == .notFound {
                host.log("rejected: \(error)")
            }
        }
        try await late
    }

    private func step(_ value: String, _ worker: Worker) async throws {
        let (users, owner, before) = (worker.client.uniqueNames(in: "users"), worker.name, names.value[value] ?? Name())
        switch worker.draw(below: 12) {
        case 0..<5:
            let (typed, sent) = (worker.draw(below: 2) == 0 ? value : value.uppercased(), host.now)
            guard case .granted(let claim) = try await users.claim(typed, for: owner, lasting: .seconds(1)) else {
                return
            }
            check(claim, of: value, before)
            guard host.stress != nil else { return }
            // Clocks may be a percent fast.
            note(claim, of: value, until: sent + .milliseconds(980))
            await withFencingTokens([claim.token]) { await writes.write(value, claim.token, worker) }
        case 5..<9:
            let claim = try await users.confirm(value, of: owner)
            check(claim, of: value, before)
            if let claim { note(claim, of: value, until: .seconds(Int32.max)) }
        case 9..<11: check(try await users.find(value), of: value, before)
        default:
            names.change { names in
                names[value, default: Name()].releasing.append(owner)
                if names[value]?.held?.claim.owner == owner { names[value]?.held = nil }
            }
            var isOver = true
            defer {
                names.change { names in
                    guard isOver, let place = names[value]?.releasing.firstIndex(of: owner) else { return }
                    names[value]?.releasing.remove(at: place)
                }
            }
            do throws(HoldfastError) {
                try await users.release(value, of: owner)
            } catch {
                isOver = error.outcome == .notApplied
                throw error
            }
        }
    }

    private func note(_ claim: Claim, of value: String, until end: Duration) {
        names.change { names in
            guard let name = names[value], !name.releasing.contains(claim.owner),
                name.held.map({ ($0.claim.token.number, $0.until) < (claim.token.number, end) }) ?? true
            else { return }
            names[value]?.held = (claim, end)
        }
    }

    /// - Parameter before: what was known when the request was sent.
    private func check(_ claim: Claim?, of value: String, _ before: Name) {
        if let (held, end) = before.held, host.now < end, names.value[value]?.held?.claim.token == held.token,
            claim?.token != held.token
        {
            host.violate(.oneOwner, "\(held.owner) owns \(value), and \(claim?.owner ?? "nobody") has it")
        }
        guard let claim else { return }
        if let latest = before.latest,
            claim.token.number < latest.token.number || (claim.token == latest.token && claim.owner != latest.owner)
        {
            host.violate(.risingTokens, "\(claim.owner) has \(claim.token), after \(latest.owner) had \(latest.token)")
        }
        names.change { names in
            if claim.token.number > names[value]?.latest?.token.number ?? 0 {
                names[value, default: Name()].latest = claim
            }
        }
        host.log("\(claim.owner) has \(claim.token)")
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        for value in Self.values {
            let before = names.value[value] ?? Name()
            check(try await client.uniqueNames(in: "users").find(value), of: value, before)
        }
        return nil
    }
}
