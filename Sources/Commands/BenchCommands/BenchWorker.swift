internal import Determinism
internal import Holdfast

/// Executes one operation after the other and measures the latencies.
struct BenchWorker: Sendable {
    let number: Int
    let plan: BenchPlan
    let pace: BenchRateLimiter
    let keys: BenchKeys
    let client: HoldfastClient

    func work() async -> BenchCounts {
        do {
            return try await workInScope()
        } catch {
            // The worker's watch or session was lost, and its measured latencies with it.
            var counts = BenchCounts()
            counts.fail(error)
            return counts
        }
    }

    private func workInScope() async throws -> BenchCounts {
        var random = SplitMix64(seed: .random(in: .min ... .max))
        switch plan.workload {
        case .put: return await measure { try await client.put(keys.any(&random), keys.value) }
        case .range: return await measure { _ = try await client.get(keys.any(&random)) }
        case .txn:
            return await measure {
                let key = keys.any(&random)
                _ = try await client.transaction {
                    $0.when(.exists(key))
                    $0.then {
                        $0.get(.key(key))
                        $0.put(key, keys.value)
                    }
                }
            }
        case .lease: return await measure { try await client.revoke(client.grantLease(timeToLive: .seconds(60)).id) }
        case .lock:
            return try await client.withSession { session in
                await measure { try await session.withLock("\(keys.own(number))") { _ in } }
            }
        case .claim:
            let names = client.uniqueNames(in: Workload.namespace)
            return try await client.withSession { session in
                var count = 0
                return await measure {
                    count += 1
                    let name = keys.name(count, of: number)
                    guard case .granted = try await names.claim(name, for: "bench", lease: session.lease) else {
                        throw HoldfastError(.failed, .notApplied, "a new name of the benchmark already has an owner")
                    }
                }
            }
        case .publish: return await measure { try await client.topic(keys.topic).publish(keys.value) }
        case .watch:
            let key = keys.own(number)
            return try await client.withWatch(of: .key(key)) { changes in
                await measure {
                    let revision = try await client.put(key, keys.value)
                    for try await batch in changes where batch.revision >= revision { break }
                }
            }
        }
    }

    private func measure(
        isolation: isolated (any Actor)? = #isolation, _ operation: () async throws -> Void
    ) async -> BenchCounts {
        var counts = BenchCounts()
        while let start = await pace.next() {
            do {
                try await operation()
                counts.latencies.record(.now - start)
            } catch {
                counts.fail(error)
                pace.countFailure()
            }
            pace.countOne()
        }
        return counts
    }
}
