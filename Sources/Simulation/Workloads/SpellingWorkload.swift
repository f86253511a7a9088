package import Holdfast

/// Claims a few names in many spellings, while an operator adds and removes the steps `unicode` and `lookalike`.
package final class SpellingWorkload: Workload {
    package static let survivesRecovery = true

    /// For each normalisation step: lists of spellings that it maps to one name.
    private static let same: [(step: String, names: [[String]])] = [
        (
            "unicode",
            [
                ["Jos\u{E9}", "Jose\u{301}", "JOS\u{C9}", "Jos\u{E9}\u{A0}"],
                ["admin", "\u{FF41}dmin", "ad\u{200B}min"],
            ]
        ),
        ("lookalike", [["user1", "userl"], ["PayPaI", "paypal"], ["\u{440}\u{43E}\u{440}", "p0p"]]),
    ]
    private static let spellings = same.flatMap { $0.names.joined() }
    private static let policies = [["trim"], ["unicode"], ["unicode", "lookalike"], ["unicode", "lookalike"]]

    private let host: WorkloadHost
    private let quarantine: Duration

    package init(_ host: WorkloadHost) { (self.host, quarantine) = (host, .seconds(host.choose(below: 2))) }

    package func prepare(_ client: HoldfastClient) async throws {
        try await retryPreparation { try await client.uniqueNames(in: "people").define(policy(Self.policies[0])) }
    }

    private func policy(_ steps: [String]) -> NamePolicy {
        var policy = NamePolicy(comparing: steps)
        policy.quarantine = quarantine
        return policy
    }

    package func work(_ worker: Worker) async throws {
        let names = worker.client.uniqueNames(in: "people")
        try await worker.takeTurns(every: .milliseconds(400), expecting: [.conflict, .notFound]) {
            let (name, owner) = (worker.pick(Self.spellings), worker.name)
            switch worker.draw(below: 30) {
            case 0..<14: _ = try await names.claim(name, for: owner, lasting: worker.pick([nil, nil, .seconds(2)]))
            case ..<17: try await names.rename(name, to: worker.pick(Self.spellings), of: owner)
            case ..<19: try await names.transfer(name, from: owner, to: "c1")
            case ..<23: try await release(name, in: names)
            case ..<28: try await check(names)
            default: try await define(worker.pick(Self.policies), in: names)
            }
        }
    }

    private func release(_ name: String, in names: UniqueNames) async throws {
        if let claim = try await names.find(name) { try await names.release(claim.value, of: claim.owner) }
    }

    private func define(_ steps: [String], in names: UniqueNames) async throws {
        guard let known = try await names.definition(), Set(known.policy.steps) != Set(steps) else { return }
        let effect = try await names.define(policy(steps), replacing: known.version, isRehearsal: true)
        for name in effect.conflicts { try await release(name, in: names) }
        try await names.define(policy(steps), replacing: known.version)
        host.log("names are compared by \(steps.joined(separator: ","))")
    }

    private func check(_ names: UniqueNames) async throws {
        let (before, claims) = (try await names.definition(), try await names.list())
        guard let before, before.version == (try await names.definition())?.version else { return }
        for (step, lists) in Self.same where before.policy.steps.contains(step) {
            for spellings in lists {
                // Compares bytes, because Swift's strings treat some of these spellings as equal.
                let owned = claims.filter { claim in spellings.contains { $0.utf8.elementsEqual(claim.value.utf8) } }
                guard owned.count > 1 else { continue }
                host.violate(
                    .oneOwner,
                    "with the step \(step), \(owned.map { "\($0.owner) has \($0.value)" }.joined(separator: " and "))")
            }
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        try await check(client.uniqueNames(in: "people"))
        return nil
    }
}
