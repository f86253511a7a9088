internal import Holdfast

/// Uses a few keys through a client with a prefix. Each transaction compares a property of a key, and reads the key in both branches.
package final class ComparisonWorkload: Workload {
    private static let keys = ["a", "b", "c"]
    private let host: WorkloadHost

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        let client = worker.client.withPrefix("compared/")
        try await together([
            {
                // A lease may expire before its key is written.
                try await worker.takeTurns(every: .seconds(1), expecting: [.notFound]) {
                    try await self.step(client, worker)
                }
            },
            { try await worker.takeTurns(every: .seconds(10)) { try await self.watch(client, worker) } },
        ])
    }

    private func step(_ client: HoldfastClient, _ worker: Worker) async throws {
        let (key, value) = (worker.pick(Self.keys), "\(worker.draw(below: 3))")
        switch worker.draw(below: 8) {
        case 0: try await client.delete(key)
        case 1: try await client.put(key, value, lease: try await client.grantLease(timeToLive: .seconds(3)).id)
        case 2: try await client.compareAndSet(key, expected: .missing, to: value)
        default: try await compare(key, writing: value, client, worker)
        }
    }

    private func compare(_ name: String, writing value: String, _ client: HoldfastClient, _ worker: Worker) async throws
    {
        let (key, seen) = (Key(name), try await client.get(name).content)
        let property: Transaction.Comparison.Property = worker.pick([
            .value(Value(value)), .version(seen?.version ?? 0), .created(seen?.created ?? Revision(0)),
            .modified(seen?.modified ?? Revision(0)), .lease(seen?.lease),
        ])
        let comparison = Transaction.Comparison(key, worker.pick([.equal, .notEqual, .less, .greater]), property)
        try await worker.pause(upTo: .milliseconds(500))
        let outcome = try await client.transaction {
            $0.when(.comparison(comparison))
            $0.then {
                $0.get(.key(name))
                $0.put(name, value)
            }
            $0.otherwise {
                $0.get(.key(name))
                $0.delete(.key(name + "-unused"))
            }
        }
        switch outcome {
        case .succeeded(_, let responses), .otherwise(_, let responses):
            guard case .get(let found)? = responses.first, found.allSatisfy({ $0.key == key }),
                outcome.isSuccess == Self.holds(comparison, for: found.first)
            else { return host.violate(.linearizable, "\(comparison) has the outcome \(outcome)") }
            host.log("compared \(key)")
        }
    }

    private static func holds(_ comparison: Transaction.Comparison, for found: KeyValue?) -> Bool {
        let (own, other): (Int64, Int64)
        switch comparison.property {
        case .value(let digit):
            guard let found else { return false }
            (own, other) = (Int64(found.value.bytes.first ?? 0), Int64(digit.bytes.first ?? 0))
        case .version(let version): (own, other) = (found?.version ?? 0, version)
        case .created(let revision): (own, other) = (found?.created.number ?? 0, revision.number)
        case .modified(let revision): (own, other) = (found?.modified.number ?? 0, revision.number)
        case .lease(let lease): (own, other) = (found?.lease?.number ?? 0, lease?.number ?? 0)
        }
        return switch comparison.relation {
        case .equal: own == other
        case .notEqual: own != other
        case .less: own < other
        case .greater: own > other
        }
    }

    private func watch(_ client: HoldfastClient, _ worker: Worker) async throws {
        try await worker.runShift(upTo: .seconds(10)) { [host] in
            try await client.withWatch(of: .all) { changes in
                for try await batch in changes {
                    for event in batch.events where !Self.keys.contains("\(event.key)") {
                        host.violate(.watchContents, "a watch through a prefix got key \(event.key)")
                    }
                }
            }
        }
    }
}
