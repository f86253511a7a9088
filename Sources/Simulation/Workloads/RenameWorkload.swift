package import Holdfast

/// Renames and transfers four claims, while the rules of their namespace change. No step may add or lose one.
package final class RenameWorkload: Workload {
    package static let survivesRecovery = true
    /// Each owner may have one claim. With two, a rename of one to the other would merge them.
    private static let owners = ["ann", "bob", "cy", "di", "ed", "flo"]
    private static let values = ["a", "b", "c", "d", "e", "f", "A", "B", "C"]
    private static let count = 4
    private let host: WorkloadHost

    package init(_ host: WorkloadHost) { self.host = host }

    private static func policy(ignoringCase: Bool) -> NamePolicy {
        var policy = NamePolicy(comparing: ignoringCase ? ["ascii-lowercase"] : [], allowed: "a-zA-Z")
        (policy.indexesOwners, policy.claimsPerOwnerMax) = (true, 1)
        return policy
    }

    package func prepare(_ client: HoldfastClient) async throws {
        let names = client.uniqueNames(in: "handles")
        try await retryPreparation { try await names.define(Self.policy(ignoringCase: false)) }
        for number in 0..<Self.count { _ = try await names.claim(Self.values[number], for: Self.owners[number]) }
    }

    package func work(_ worker: Worker) async throws {
        let names = worker.client.uniqueNames(in: "handles")
        try await worker.takeTurns(every: .milliseconds(500), expecting: [.conflict, .notFound]) {
            guard case .taken(let claim) = try await names.state(of: worker.pick(Self.values)) else { return }
            // Lists whose pages overlap with the change. A list fails while the rules change, or if its revision is
            // compacted.
            async let lists = [try? names.list(), try? names.list()].compactMap(\.self)
            switch worker.draw(below: 8) {
            case 0..<4: try await names.rename(claim.value, to: worker.pick(Self.values), of: claim.owner)
            case 4..<7: try await names.transfer(claim.value, from: claim.owner, to: worker.pick(Self.owners))
            default:
                guard let known = try await names.definition() else { return }
                try await names.define(
                    Self.policy(ignoringCase: known.policy.steps.isEmpty), replacing: known.version,
                    isRehearsal: worker.draw(below: 3) == 0)
            }
            for known in try await worker.client.namespaces()
            where known.name == "handles" && known.claims != Self.count {
                host.violate(.allOrNone, "the namespace counts \(known.claims) claims, not \(Self.count)")
            }
            for all in await lists where all.count != Self.count || Set(all.map(\.owner)).count != Self.count {
                host.violate(.allOrNone, "a list has the claims \(all.map(\.value)) of \(all.map(\.owner))")
            }
            host.log("changed the claim of \(claim.value)")
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let names = client.uniqueNames(in: "handles")
        let (ignoresCase, all) = (try await names.definition()?.policy.steps.isEmpty == false, try await names.list())
        guard Set(all.map { ignoresCase ? $0.value.lowercased() : $0.value }).count == Self.count,
            all.count == Self.count
        else { return (.oneOwner, "the claims are \(all.map(\.value))") }
        for owner in Self.owners {
            let own = try await names.list(of: owner)
            guard own == all.filter({ $0.owner == owner }), own.count <= 1 else {
                return (.allOrNone, "the index has \(own.map(\.value)) for \(owner)")
            }
        }
        return nil
    }
}
