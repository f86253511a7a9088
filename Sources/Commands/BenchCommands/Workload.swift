internal import Holdfast

/// The kind of operation that a benchmark measures.
package enum Workload: String, CaseIterable, Sendable {
    case put, range, txn, watch, lease, lock, claim, publish

    /// Describes one operation.
    var summary: String {
        switch self {
        case .put: "write a key"
        case .range: "read a key"
        case .txn: "read and write a key in a transaction"
        case .watch: "write a key, and receive the change from a watch"
        case .lease: "grant a lease, and revoke it"
        case .lock: "acquire a lock that no other client wants, and release it"
        case .claim: "claim a name that has no owner"
        case .publish: "append a message to a topic"
        }
    }
}

extension Workload {
    /// Remains after the benchmark, because a namespace cannot be deleted. The claims in it end with their sessions.
    static let namespace = "holdfast-bench"

    /// A note about data that remains after the benchmark; empty if there is none.
    var remains: String { self == .claim ? " The empty namespace \(Self.namespace) is kept." : "" }

    /// Creates the data that the workload needs.
    func prepare(_ client: HoldfastClient, _ keys: BenchKeys) async throws {
        switch self {
        case .put, .watch, .lease, .lock: break
        case .range, .txn: try await keys.make(client)
        case .claim:
            let names = client.uniqueNames(in: Self.namespace)
            if try await names.definition() == nil { try await names.define() }
        case .publish: try await client.topic(keys.topic).configure()
        }
    }

    /// Deletes the data that does not expire by itself.
    func cleanUp(_ client: HoldfastClient, _ keys: BenchKeys) async throws {
        switch self {
        case .lease, .lock, .claim: break
        case .put, .range, .txn, .watch: try await client.delete(.prefix(keys.prefix))
        case .publish: try await client.topic(keys.topic).delete()
        }
    }
}
