internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Policies are stored and shown as they were given, and lookups show the claims of the model.
extension RecipeCallWorkload {
    /// Each of these may or may not exist. With small pages, listing them takes several pages.
    private static let namespaces = ["recipes", "recipes-2"]
    private static let values = ["ann", "Ann", "bob", "root", "x"]

    func useNamespace(_ observed: ObservedClient) async throws {
        let (worker, start) = (observed.worker, observed.start())
        let names = observed.client.uniqueNames(in: worker.pick([Self.namespaces[0]] + Self.namespaces))
        switch worker.draw(below: 20) {
        case 0:
            var request = RemoveNamespaceRequest()
            (request.name, request.force) = (names.namespace, true)
            _ = try await observed.client.change(.uniqueRemove, request)
            // The claims of the removed namespace may still be stored.
            if worker.happens(oneIn: 2) { try await define(names, observed) }
        case 1:
            let listed = try await observed.client.namespaces()
            for name in Self.namespaces { check(listed.first { $0.name == name }, of: name, observed, since: start) }
            observed.check(since: start) { _ in
                listed.map(\.name) == Set(listed.map(\.name)).sorted()
                    ? nil : "the namespaces are \(listed.map(\.name))"
            }
        case 2: try await rehearse(in: names, observed)
        case 3..<9: try await define(names, observed)
        default: try await claim(in: names, observed)
        }
    }

    /// The namespace in each of its states since the start.
    private func states(of name: String, since start: ObservedClient.Start, _ history: CommittedHistory)
        -> [UniqueNamespace?]
    {
        let key = ClaimName.namespaceKey(Array(name.utf8))
        return history.states(of: key, in: start.window.revisions)
            .map { history.keys[key, at: $0].map { UniqueNamespace($0.value) } }
    }

    private func check(
        _ shown: NamespaceDefinition?, of name: String, _ observed: ObservedClient, since start: ObservedClient.Start
    ) {
        observed.check(since: start) { history in
            let counts = start.window.claims(in: name).map(\.count)
            return states(of: name, since: start, history).contains { stored in
                guard let stored, let shown else { return stored == nil && shown == nil }
                return stored.has(shown.policy) && shown.version == Int(stored.version) && counts.contains(shown.claims)
            } ? nil : "namespace \(name) is shown as \(shown, default: "missing")"
        }
    }

    private func drawPolicy(_ worker: Worker) -> NamePolicy {
        var policy = NamePolicy(
            comparing: worker.pick([[], ["ascii-lowercase"], ["trim", "ascii-lowercase"]]),
            allowed: worker.pick(["", "a-zA-Z"]))
        guard !worker.happens(oneIn: 3) else { return policy }
        (policy.bytesMin, policy.bytesMax, policy.reserved) = (
            worker.pick([1, 2]), worker.pick([nil, 9]), worker.pick([[], ["root"]])
        )
        (policy.indexesOwners, policy.claimsMax, policy.claimsPerOwnerMax) = (
            true, worker.pick([nil, 7]), worker.pick([nil, 5])
        )
        (policy.hidesOwners, policy.ownersAreUsers) = (worker.happens(oneIn: 4), worker.happens(oneIn: 6))
        policy.quarantine = worker.pick([.zero, .milliseconds(600)])
        return policy
    }

    private func define(_ names: UniqueNames, _ observed: ObservedClient) async throws {
        let (worker, name, read) = (observed.worker, names.namespace, observed.start())
        let known = try await names.definition()
        check(known, of: name, observed, since: read)
        let policy = known.flatMap { worker.happens(oneIn: 4) ? $0.policy : nil } ?? drawPolicy(worker)
        let (kind, start) = (worker.draw(below: 6), observed.start())
        let result: Result<Int?, any Error> = await attempt {
            switch kind {
            case 0: return try await names.createIfMissing(policy) ? nil : 0
            case 1 where policy == NamePolicy(comparing: policy.steps, allowed: policy.allowed):
                try await names.define(comparing: policy.steps, allowed: policy.allowed)
                return nil
            case 1, 2: return try await names.define(policy).version
            default: return try await names.define(policy, replacing: known?.version ?? 0).version
            }
        }
        observed.check(since: start) { history in
            let stored = states(of: name, since: start, history).compactMap { $0 }
            let isRight: Bool
            if case .success(let version) = result {
                isRight =
                    version == 0
                    ? !stored.isEmpty
                    : stored.contains { $0.has(policy) && version ?? Int($0.version) == Int($0.version) }
            } else {
                // Only a replacement has conflicts of claims.
                let isRejected = result.holdfastError?.code == .exists && kind < 3
                isRight = !isRejected || stored.contains { !$0.has(policy) }
            }
            return isRight ? nil : "definition \(kind) of \(name) as \(policy) ends with \(result)"
        }
    }

    /// A dry run changes nothing, and names the claims that new steps make equal.
    private func rehearse(in names: UniqueNames, _ observed: ObservedClient) async throws {
        guard let known = try await names.definition() else { return }
        var policy = known.policy
        (policy.claimsMax, policy.steps) = (1_000 + lastNumber.next(), ["ascii-lowercase"])
        let (name, start) = (names.namespace, observed.start())
        let effect = try await names.define(policy, replacing: known.version, isRehearsal: true)
        observed.check(since: start) { history in
            let isStored = states(of: name, since: start, history).contains { $0?.has(policy) == true }
            let isReported = start.window.claims(in: name).contains { claims in
                claims.count { ["ann", "Ann"].contains(String(decoding: $0.name.value, as: UTF8.self)) } < 2
                    || !effect.conflicts.isEmpty
            }
            return !isStored && isReported && effect.reasons.count == effect.conflicts.count
                ? nil : "a dry run of \(policy) in \(name) returns \(effect)"
        }
    }

    private func claim(in names: UniqueNames, _ observed: ObservedClient) async throws {
        let (worker, name, start) = (observed.worker, names.namespace, observed.start())
        let value = worker.pick(Self.values)
        /// The claim of the value at each moment, by any policy that the namespace has had.
        func stored(_ history: CommittedHistory) -> [Coordination.Claim?] {
            let forms = states(of: name, since: start, history).compactMap {
                try? $0?.policy.normalised(Array(value.utf8))
            }
            return start.window.claims(in: name).flatMap { claims in
                forms.map { form in claims.first { $0.name.value == form } }
            }
        }
        func expect(_ shown: Holdfast.Claim?, _ what: String) {
            observed.check(.oneOwner, since: start) { history in
                stored(history).contains { claim in
                    guard let claim, let shown else { return claim == nil && shown == nil }
                    return shown.token.subject == ("claim", "\(name)/\(shown.normalized)")
                        && [shown.normalized, shown.value, shown.owner].map { Array($0.utf8) }
                            == [claim.name.value, claim.record.original, claim.record.owner]
                        && shown.token.number == claim.record.token.number
                } ? nil : "\(what) of \(value) in \(name) returns \(shown, default: "nothing")"
            }
        }
        switch worker.draw(below: 4) {
        case 0:
            // A claim from before the policy is not found if the policy rejects its value.
            if let found = try await names.find(value) { expect(found, "a search") }
        case 1:
            switch try await names.state(of: value) {
            case .taken(let claim): expect(claim, "the state")
            case .free, .blocked: expect(nil, "the state")
            case .unfit:
                observed.check(since: start) { history in
                    states(of: name, since: start, history).contains {
                        (try? $0?.policy.admitted(Array(value.utf8))) == nil
                    }
                        ? nil : "\(value) is unfit for \(name)"
                }
            }
        default:
            let time: Duration = worker.pick([.zero, .microseconds(10), .seconds(2), .seconds(5), .seconds(5)])
            let outcome = try await names.claim(value, for: worker.pick(["root", "other"]), lasting: time)
            observed.check(.oneOwner, since: start) { history in
                switch outcome {
                case .granted(let claim):
                    let key = ClaimName(Array(name.utf8), Array(claim.normalized.utf8)).claimKey
                    let written = history.changes(of: key, in: start.window.revisions).filter { $0.kind == .put }
                    return time > .zero && !written.contains { Coordination.Claim($0.current)?.record.expires == 0 }
                        ? nil : "a claim for \(time) is permanent"
                case .taken(let since):
                    return stored(history).contains { $0?.record.token.number == since.number }
                        ? nil : "\(value) in \(name) is taken since \(since)"
                }
            }
        }
    }
}

extension UniqueNamespace {
    /// Whether the namespace has the rules of this policy. A policy without a maximum length matches any.
    fileprivate func has(_ given: NamePolicy) -> Bool {
        let steps = NamingPolicy.Steps.named.filter { policy.steps.contains($0.step) }.map(\.name)
        return Set(steps) == Set(given.steps) && policy.allowed == Array(given.allowed.utf8)
            && (policy.bytesMin, policy.bytesMax) == (given.bytesMin, given.bytesMax ?? policy.bytesMax)
            && policy.reserved.split(separator: UInt8(ascii: "\n")).map(Array.init)
                == given.reserved.map { Array($0.utf8) }
            && (Int(claimsMax), Int(claimsPerOwnerMax)) == (given.claimsMax ?? 0, given.claimsPerOwnerMax ?? 0)
            && Duration.milliseconds(quarantineMilliseconds) == given.quarantine
            && (hidesOwners, ownersAreUsers, indexesOwners) == (
                given.hidesOwners, given.ownersAreUsers, given.indexesOwners
            )
    }
}
