package import Holdfast
package import HoldfastAPI

/// Combines all rules of a namespace on a few short names. The simulator compares each entry with its model of names.
package final class NameRuleWorkload: Workload {
    package static let survivesRecovery = true
    package static let needsRoot = true

    private let host: WorkloadHost
    private let choices: NameChoices
    private let hasRecovered = Guarded(false)

    package init(_ host: WorkloadHost) {
        self.host = host
        choices = NameChoices(namespace: "aliases", unit: .seconds(2)) { host.choose(below: $0) }
    }

    package func prepare(_ client: HoldfastClient) async throws {
        try await retryPreparation {
            try await client.uniqueNames(in: choices.namespace).define(choices.policy { host.choose(below: $0) })
        }
    }

    package func goOn(with copy: RecoveredCopy?) { hasRecovered.change { $0 = true } }

    package func work(_ worker: Worker) async throws {
        let names = worker.client.uniqueNames(in: choices.namespace)
        var (lease, known) = (LeaseID?.none, [Claim]())
        try await worker.takeTurns(every: .milliseconds(150), expecting: [.conflict, .notFound, .lost]) {
            do {
                switch worker.draw(below: 100) {
                case 0..<4: try await define(choices.policy(worker.draw), in: names)
                case ..<6: try await retry(in: names, worker)
                case ..<10: lease = try await worker.client.grantLease(timeToLive: .seconds(3)).id
                case ..<20: known = try await names.list()
                case ..<25: _ = try await names.state(of: choices.name(worker.draw))
                case 25 where worker.happens(oneIn: 4):
                    var request = RemoveNamespaceRequest()
                    (request.name, request.force) = (choices.namespace, worker.happens(oneIn: 2))
                    _ = try await worker.client.change(.uniqueRemove, request)
                    try await names.createIfMissing(choices.policy(worker.draw))
                default:
                    let owned = known.map { (name: $0.value, owner: $0.owner) }
                    try await names.makeAll(choices.changes(owned, lease: lease?.number ?? 0, worker.draw))
                }
            } catch let error as HoldfastError where error.code == .policyRejected || error.code == .limit {
                host.logFailure(error)
            }
        }
    }

    private func define(_ policy: NamePolicy, in names: UniqueNames) async throws {
        guard let known = try await names.definition() else { return _ = try await names.createIfMissing(policy) }
        for name in try await names.define(policy, replacing: known.version, isRehearsal: true).conflicts {
            if let claim = try await names.find(name) { try await names.release(claim.value, of: claim.owner) }
        }
        try await names.define(policy, replacing: known.version)
    }

    /// Retries a claim after its name has become reserved.
    private func retry(in names: UniqueNames, _ worker: Worker) async throws {
        let (name, id) = (choices.name(worker.draw), RequestID("name-\(worker.draw(below: 1 << 40))"))
        let first = try await names.claim(name, for: worker.name, lasting: choices.unit, id: id)
        guard let known = try await names.definition() else { return }
        var policy = known.policy
        policy.reserved = [name]
        try await names.define(policy, replacing: known.version)
        var second: ClaimOutcome?
        do throws(HoldfastError) {
            second = try await names.claim(name, for: worker.name, lasting: choices.unit, id: id)
        } catch {
            guard error.code == .policyRejected else { throw error }
        }
        guard second != first, !hasRecovered.value else { return }
        host.violate(.once, "the retry of a claim returns \(second as Any) after \(first)")
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let names = client.uniqueNames(in: choices.namespace)
        // A list fails until a conversion is done.
        if try await names.definition() != nil { _ = try await names.list() }
        return nil
    }
}

/// Random names, rules and changes, for the simulator and for a test with one member.
package struct NameChoices: Sendable {
    package typealias Draw = (_ below: Int) -> Int

    /// The letters of one group are equal or look alike, in some spelling or after some normalisation step.
    private static let groups = [
        ["i", "I", "l", "L", "1", "\u{456}", "\u{406}"], ["o", "O", "0", "\u{43E}", "\u{41E}", "\u{3BF}"],
        ["n", "N", "v", "\u{3BD}", "\u{39D}"], ["h", "H", "\u{43D}", "\u{41D}"], ["m", "rn", "M", "RN"],
        ["\u{E9}", "e\u{301}", "\u{C9}", "e"], ["a", "A", "\u{FF41}"],
    ]
    private static let extras = [" ", "\u{A0}", "\u{200B}", "\u{202E}", "\u{2800}"]
    private static let steps = [
        [], ["trim"], ["ascii-lowercase"], ["trim", "ascii-lowercase"], ["unicode"], ["unicode", "lookalike"],
        ["unicode", "lookalike"], ["unicode", "lookalike"],
    ]
    private static let owners = ["x", "y", "z"]

    package let namespace: String
    /// Reservations, blocks and quarantines last for one to three of these.
    package let unit: Duration
    /// The groups for the first and the second letter of a name. They are few, so that names often collide.
    private let places: [[String]]

    package init(namespace: String, unit: Duration, _ draw: Draw) {
        (self.namespace, self.unit) = (namespace, unit)
        places = [Self.groups[draw(2) * draw(4)], Self.groups[draw(Self.groups.count)]]
    }

    package func name(_ draw: Draw) -> String {
        let name = places.prefix(1 + draw(2)).map { $0[draw($0.count)] }.joined()
        guard draw(8) == 0 else { return name }
        let extra = Self.extras[draw(Self.extras.count)]
        return draw(2) == 0 ? extra + name : name + extra
    }

    package func policy(_ draw: Draw) -> NamePolicy {
        var policy = NamePolicy(comparing: Self.steps[draw(Self.steps.count)])
        policy.reserved = (0..<draw(2) * draw(3)).map { _ in name(draw) }
        // Members reject a policy with a reserved word that its steps reject.
        if policy.steps.contains("unicode") {
            policy.reserved.removeAll { $0.unicodeScalars.contains { ["\u{202E}", "\u{2800}"].contains($0) } }
        }
        (policy.bytesMin, policy.quarantine, policy.indexesOwners) = (draw(6) == 0 ? 2 : 1, unit * draw(3), true)
        (policy.claimsMax, policy.claimsPerOwnerMax) = (draw(4) == 0 ? 4 : nil, draw(4) == 0 ? 2 : nil)
        return policy
    }

    /// The changes of one request.
    ///
    /// - Parameter owned: claims that probably exist.
    package func changes(_ owned: [(name: String, owner: String)], lease: Int64, _ draw: Draw) -> [ClaimChange] {
        (0...(draw(5) == 0 ? 1 + draw(2) : 0)).map { _ in
            var change = ClaimChange()
            let actions: [ClaimChange.Action] = [
                .claim, .claim, .claim, .claim, .claim, .release, .release, .rename, .rename, .confirm, .transfer,
                .block,
                .unblock, .unblock, draw(2) == 0 ? .restore : .quarantine,
            ]
            (change.action, change.namespace) = (actions[draw(actions.count)], namespace)
            (change.value, change.owner) = (name(draw), Self.owners[draw(3)])
            if !owned.isEmpty, draw(5) < ([.release, .rename, .confirm, .transfer].contains(change.action) ? 4 : 1) {
                (change.value, change.owner) = owned[draw(owned.count)]
            }
            if change.action == .rename { change.newValue = name(draw) }
            if change.action == .transfer { change.newOwner = Self.owners[draw(3)] }
            let isBlock = change.action == .block || change.action == .quarantine
            guard isBlock || [.claim, .restore, .rename, .confirm].contains(change.action) else { return change }
            if draw(8) < (isBlock ? 7 : 3) { change.milliseconds = UInt64(unit * (1 + draw(3)) / .milliseconds(1)) }
            guard !isBlock else { return change }
            if draw(5) == 0 { change.lease = lease }
            guard change.action != .confirm else { return change }
            (change.metadata, change.replacesMetadata) = (draw(3) == 0 ? [UInt8(0x61 + draw(26))] : [], draw(8) == 0)
            return change
        }
    }
}
