internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// Adds items to two queues, and completes each together with a write that shows it. Some items always fail, and some runs have a tiny quota.
package final class QueueWorkload: Workload {
    private struct Poison: Error {}

    /// The first never gives up on an item.
    private static let queues: [(name: Key, attempts: Int)] = [("q/mail", 1_000), ("q/mail/urgent", 3)]

    package static let needsNewestLevel = true
    private let host: any WorkloadHost
    private let hasOperator: Bool
    private let lastItem = Guarded(0)
    private let accepted = Guarded<[Value]>([])

    package init(_ host: any WorkloadHost) { (self.host, hasOperator) = (host, host.choose(below: 3) == 0) }

    package func prepare(_ client: HoldfastClient) async throws {
        var quota = TenantQuota()
        quota.prefix = Array("q/".utf8)
        switch host.choose(below: 4) {
        case 0: quota.keys = 8
        case 1: quota.bytes = 600
        default: return
        }
        let _: PolicyResponse = try await client.change(.quotasSet, quota)
    }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await self.produce(worker) }, { try await self.consume(0, worker) },
            { try await self.consume(1, worker) },
            { try await worker.takeTurns(every: .seconds(10)) { try await self.clearFailed(worker.client) } },
            { if self.hasOperator { try await self.evictWorkers(worker) } },
        ])
    }

    /// Revokes the lease of a worker that has taken an item.
    private func evictWorkers(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(3), expecting: [.notFound]) {
            let leases = try await worker.client.list(.prefix("q/")).content.compactMap(\.lease)
            if !leases.isEmpty { try await worker.client.revoke(worker.pick(leases)) }
        }
    }

    private func produce(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(4)) {
            let queue = worker.draw(below: 2)
            for _ in 0...worker.draw(below: 4) {
                let isPoison = queue == 1 && worker.draw(below: 4) == 0
                let value = Value("\(queue)-\(lastItem.next())\(isPoison ? "-poison" : "")")
                try await worker.client.queue(Self.queues[queue].name).put(value)
                if !isPoison { accepted.change { $0.append(value) } }
            }
        }
    }

    private func consume(_ queue: Int, _ worker: Worker) async throws {
        let (name, attempts) = Self.queues[queue]
        let retries = WorkQueue.Retries(attempts: attempts, delay: .seconds(worker.draw(below: 2)))
        try await worker.pause(upTo: .seconds(10))
        try await worker.keep("a worker of \(name)") {
            try await worker.client.queue(name).work(retries, timeToLive: worker.timeToLive) {
                [host, hasOperator] item in
                if !item.value.description.hasPrefix("\(queue)-") {
                    host.violate(.itemsOnce, "a worker of \(name) got \(item.id) of another queue")
                }
                if item.attempt > attempts {
                    host.violate(.ownAttempts, "item \(item.value) has attempt \(item.attempt)")
                }
                // It does not notice that it has lost the item meanwhile.
                await worker.finishWork(within: .milliseconds(hasOperator ? 2_000 : 500))
                if item.value.description.hasSuffix("poison") { throw Poison() }
                try await item.complete { $0.put(Key("done/\(item.value)"), Value(worker.name)) }
                host.log("completed item \(item.value) in attempt \(item.attempt)")
            }
        }
    }

    private func clearFailed(_ client: HoldfastClient) async throws {
        for (name, attempts) in Self.queues {
            for item in try await client.queue(name).failedItems() {
                if attempts == Self.queues[0].attempts {
                    host.violate(.ownAttempts, "item \(item.value) has failed: \(item.reason)")
                }
                let queue = client.queue(name)
                _ =
                    item.value.description.hasSuffix("poison")
                    ? try await queue.discard(item) : try await queue.retry(item)
            }
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        try await clearFailed(client)
        let accepted = accepted.value
        let done = try await client.list(.prefix("done/")).content
        for item in done where item.version > 1 {
            host.violate(.itemsOnce, "\(item.key) was written \(item.version) times")
        }
        let keys = Set(done.map(\.key))
        if let item = accepted.first(where: { !keys.contains(Key("done/\($0)")) }) {
            return (.itemsDone, "item \(item) is not done")
        }
        for (name, _) in Self.queues {
            let status = try await client.queue(name).status()
            if status.waiting + status.taken + status.failed > 0 { return (.itemsDone, "\(name) has \(status)") }
        }
        return try await client.list(.prefix("q/"), limit: 1).content.first.map { (.itemsDone, "\($0.key) is left") }
    }
}
