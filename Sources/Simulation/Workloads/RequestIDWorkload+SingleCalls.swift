package import Holdfast

/// Operations that take one call each. Several processes retry them with the same request ID.
extension RequestIDWorkload {
    private static let namespaces = ["sign-up-users", "sign-up-emails"]

    package func prepare(_ client: HoldfastClient) async throws {
        for namespace in Self.namespaces {
            try await retryPreparation { try await client.uniqueNames(in: namespace).define() }
        }
    }

    /// Neighbouring accounts want the same name, or the same address.
    private static func names(of account: Int) -> [ClaimRequest] {
        zip(namespaces, [account / 2, (account + 1) / 2]).map { ClaimRequest("n\($1)", in: $0, for: "\(account)") }
    }

    func signUp(_ account: Int, _ client: HoldfastClient) async throws {
        let wanted = Self.names(of: account)
        let outcome = try await client.withPrefix("accounts/").claimAll(wanted, id: RequestID("sign-up-\(account)")) {
            $0.put("\(account)", "new")
        }
        let stored = try await client.get("accounts/\(account)").content
        switch outcome {
        case .granted(let claims):
            if claims.map(\.value) != wanted.map(\.value)
                || claims.contains(where: { $0.token.number != stored?.modified.number })
            {
                host.violate(.once, "account \(account) is \(stored as Any), and has the claims \(claims)")
            }
        case .taken(let taken):
            if stored != nil || taken.isEmpty {
                host.violate(.notApplied, "account \(account) has lost \(taken), and is \(stored as Any)")
            }
            for request in taken {
                let owner = try await client.uniqueNames(in: request.namespace).find(request.value)?.owner
                if owner ?? request.owner == request.owner {
                    host.violate(.notApplied, "no other account has \(request)")
                }
            }
        }
    }

    /// No name is claimed without its account.
    func checkSignUps(_ client: HoldfastClient) async throws {
        var owners: [String] = []
        for namespace in Self.namespaces { owners += try await client.uniqueNames(in: namespace).list().map(\.owner) }
        let accounts = Set(try await client.withPrefix("accounts/").list(.prefix("")).content.map(\.key.description))
        for owner in owners where !accounts.contains(owner) {
            host.violate(.noLostWrite, "a name belongs to account \(owner), which does not exist")
        }
    }

    /// Writes keys with a TTL. The model of the log checks their leases.
    func cache(_ order: Int, _ worker: Worker) async throws {
        let (client, key) = (worker.client.withPrefix("cached/"), Key("\(order % 2)"))
        switch worker.draw(below: 8) {
        case 0: try await client.put(key, "plain")
        case 1: try await client.delete(.prefix(""))
        case 2, 3: try await client.put(key, "short", timeToLive: .seconds(2))
        default:
            let id = RequestID("cache-\(order)")
            let first = try await client.put(key, "long", timeToLive: .seconds(600), id: id)
            let again = try await client.put(key, "long", timeToLive: .seconds(600), id: id)
            if again != first { host.violate(.once, "\(id) has the revisions \(first) and \(again)") }
        }
    }

    /// Each order takes one of three from the stock of its day.
    func reserve(_ order: Int, _ client: HoldfastClient) async throws {
        let (stock, id) = (client.withPrefix("stock/").counter("\(order / 5)"), RequestID("reserve-\(order)"))
        let first = try await stock.add(-1, within: -3...0, id: id)
        let (again, outcome) = (try await stock.add(-1, within: -3...0, id: id), try await client.outcome(of: id))
        if again != first || first ?? 0 < -3 || (first == nil) != (outcome == .notApplied) {
            host.violate(.once, "\(id) leaves \(first as Any), then \(again as Any), and is \(outcome)")
        }
        try await client.counter("orders-seen").add(1, id: RequestID("seen-\(order)"))
    }
}
