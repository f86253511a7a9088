internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// Adds items to two queues, and completes each together with a write that shows it. Some items always fail, some of those as large as a request,
/// and some runs have a tiny quota. Others begin with many items that stay taken, or with an application's keys below the names of the queues.
package final class QueueWorkload: Workload {
    private struct Poison: Error {}

    /// The first queue allows so many attempts that it never gives up on an item.
    private static let queues: [(name: Key, attempts: Int)] = [("q/mail", 1_000), ("q/mail/urgent", 3)]

    private let host: WorkloadHost
    private let hasOperator: Bool
    /// Whether the items of the first queue have IDs that the producer chooses.
    private let hasOwnIDs: Bool
    /// The keys that no worker or operator may touch.
    private let settings = Guarded<[Key]>([])
    private let lastItem = Guarded(0)
    private let accepted = Guarded<[Value]>([])
    /// For each item, the tokens of its attempts, and the revisions of the writes that carried them.
    private let attempts = Guarded<[String: [Int64: Revision?]]>([:])
    /// The keys of the items that stay taken until the end.
    private let parked = Guarded<[Key]>([])

    package init(_ host: WorkloadHost) {
        (self.host, hasOperator, hasOwnIDs) = (host, host.choose(below: 3) == 0, host.choose(below: 2) == 0)
    }

    private func queue(_ name: Key, _ client: HoldfastClient) -> WorkQueue {
        hasOwnIDs && name == Self.queues[0].name ? client.queue(name).withOwnIDs() : client.queue(name)
    }

    package func prepare(_ client: HoldfastClient) async throws {
        var quota = TenantQuota()
        quota.prefix = Array("q/".utf8)
        switch host.choose(below: 4) {
        case 0: quota.keys = 8
        case 1: quota.bytes = 600
        case 2 where !host.hasTinyStore: return try await park(client)
        default: return try await addSettings(client)
        }
        _ = try await client.change(.quotasSet, quota)
    }

    private func addSettings(_ client: HoldfastClient) async throws {
        let keys = ["/password", "/t1-limit", "/t19", "/url", ".failed/count", ".taken/count", ".attempts/limit"].map {
            Key("q/mail/urgent\($0)")
        }
        _ = try await client.transaction { $0.then { for key in keys { $0.put(key, "setting") } } }
        settings.change { $0 = keys }
    }

    /// Adds old items, and marks nearly all as taken.
    private func park(_ client: HoldfastClient) async throws {
        for batch in 0..<2 {
            var pairs: [(key: Key, value: Value)] = []
            for number in 0..<50 {
                let id = "t\(batch)\(String(0x1000 + number * 300, radix: 16))".padded(to: hasOwnIDs ? 20 : 33)
                guard host.choose(below: 20) == 0 else {
                    pairs += [(Key("q/mail/\(id)"), ""), (Key("q/mail.taken/\(id)"), "")]
                    continue
                }
                pairs.append((Key("q/mail/\(id)"), Value("0-old-\(id)")))
            }
            _ = try await client.transaction { $0.then { for (key, value) in pairs { $0.put(key, value) } } }
            parked.change { [pairs] in $0 += pairs.filter { $0.value == "" }.map(\.key) }
            accepted.change { [pairs] in $0 += pairs.map(\.value).filter { $0 != "" } }
        }
    }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await self.produce(worker) }, { try await self.consume(0, worker) },
            { try await self.consume(1, worker) },
            { try await worker.takeTurns(every: .seconds(10)) { try await self.clearFailed(worker.client) } },
            { if self.hasOwnIDs { try await self.rewrite(worker) } },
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

    /// Writes an item with a short ID twice. The second value must be done, whether the first is waiting, taken or complete.
    private func rewrite(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(5)) {
            let number = lastItem.next()
            let (key, last) = (Key("q/mail/r\(number)"), Value("0-\(number)-again"))
            try await worker.client.put(key, Value("0-\(number)"))
            try await worker.pause(upTo: .milliseconds(500))
            try await worker.client.put(key, last)
            accepted.change { $0.append(last) }
        }
    }

    private func produce(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(4)) {
            let queue = worker.draw(below: 2)
            for _ in 0...worker.draw(below: 4) {
                let isPoison = queue == 1 && worker.draw(below: 4) == 0
                let size = isPoison && worker.draw(below: 3) == 0 ? host.requestBytesMax : nil
                let text = "\(queue)-\(lastItem.next())".padded(to: (size ?? 0) - 150 - worker.draw(below: 250))
                let value = Value("\(text)\(isPoison ? "-poison" : "")")
                try await worker.client.queue(Self.queues[queue].name).put(value)
                if !isPoison { accepted.change { $0.append(value) } }
            }
        }
    }

    private func consume(_ queue: Int, _ worker: Worker) async throws {
        let (name, attempts) = Self.queues[queue]
        let retries = WorkQueue.Retries(attempts: attempts, delay: worker.pick([nil, .zero, .seconds(1)]))
        let lastFailure = Guarded<(item: String, attempt: Int, lease: LeaseID, at: Duration)?>(nil)
        let own = self.queue(name, worker.client)
        try await worker.pause(upTo: .seconds(10))
        try await worker.keep("a worker of \(name)") {
            try await own.work(retries, timeToLive: worker.timeToLive, while: { true }) {
                [host, hasOperator] item, session in
                // A failure that cannot be recorded ends the session.
                if let last = lastFailure.value,
                    (last.item, last.attempt + 1, last.lease) == (item.id, item.attempt, session.lease),
                    !hasOperator, host.now - last.at < retries.delay / 2, host.calmSince.map({ $0 < last.at }) == true
                {
                    host.violate(.delay, "item \(item.id) comes again \(host.now - last.at) after its failure")
                }
                if !item.value.description.hasPrefix("\(queue)-") {
                    host.violate(.itemsOnce, "a worker of \(name) got \(item.id) of another queue, or of none")
                }
                if item.attempt > attempts {
                    host.violate(.ownAttempts, "item \(item.id) has attempt \(item.attempt)")
                }
                self.note(item, writtenAt: nil)
                // The closure does not notice if it loses the item meanwhile.
                await worker.finishWork(within: .milliseconds(hasOperator ? 2_000 : 500))
                if item.value.description.hasSuffix("poison") {
                    lastFailure.change { $0 = (item.id, item.attempt, session.lease, host.now) }
                    throw Poison()
                }
                if hasOperator { await self.writeWithToken(of: item, worker.client) }
                try await item.complete { $0.put(Key("done/\(item.value)"), Value(worker.name)) }
                host.log("completed item \(item.value) in attempt \(item.attempt)")
            }
        }
    }

    /// As a program of `queue work` does. With a request ID only the token guards the write.
    private func writeWithToken(of item: QueueItem, _ client: HoldfastClient) async {
        let revision = await withoutCancellation {
            try? await withFencingTokens([item.token]) {
                try await client.put("fenced-item", "", id: RequestID("item-\(item.token.number)"))
            }
        }
        if let revision { note(item, writtenAt: revision) }
    }

    private func note(_ item: QueueItem, writtenAt revision: Revision?) {
        let known = attempts.change { attempts in
            attempts[item.id, default: [:]].updateValue(revision, forKey: item.token.number)
            return attempts[item.id] ?? [:]
        }
        // A token is the revision at which its attempt began.
        for case (let token, let written?) in known.sorted(by: { $0.key < $1.key })
        where known.keys.contains(where: { token < $0 && $0 < written.number }) {
            host.violate(
                .fencing,
                "token \(token) of item \(item.id) wrote at revision \(written), after another attempt had begun")
        }
    }

    private func clearFailed(_ client: HoldfastClient) async throws {
        for (name, attempts) in Self.queues {
            for item in try await queue(name, client).failedItems() {
                if attempts == Self.queues[0].attempts {
                    host.violate(.ownAttempts, "item \(item.value) has failed: \(item.reason)")
                }
                let queue = queue(name, client)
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
        for key in parked.value {
            try await client.delete(.key(key))
            parked.change { $0.removeFirst() }
        }
        for (name, _) in Self.queues {
            let status = try await queue(name, client).status()
            if status.waiting + status.taken + status.failed > 0 { return (.itemsDone, "\(name) has \(status)") }
        }
        if !settings.value.isEmpty { try await client.queue(Self.queues[1].name).removeFailed(retrying: true) }
        let left = try await client.list(.prefix("q/"), limit: 20).content.map(\.key)
        if let key = left.first(where: { !settings.value.contains($0) }) { return (.itemsDone, "\(key) is left") }
        return settings.value.first { !left.contains($0) }.map { (.noLostWrite, "\($0), which is no item, is gone") }
    }
}

extension String {
    fileprivate func padded(to count: Int) -> String {
        self + String(repeating: "0", count: max(0, count - utf8.count))
    }
}
