package import Holdfast

/// Publishes to a topic that a consumer group shares, and to one that keeps five messages. Each process also subscribes to both.
package final class ConsumerGroupWorkload: Workload {
    private static let kept = 5
    /// A topic with such a small retention applies it every 16 messages.
    private static let storedMax = kept + 16
    private let host: WorkloadHost
    /// The keys of the acknowledged messages, by offset.
    private let published = Guarded<[Int64: Value]>([:])
    private let processed = Guarded<Set<Int64>>([])

    package init(_ host: WorkloadHost) { self.host = host }

    package func prepare(_ client: HoldfastClient) async throws {
        try await client.topic("jobs").configure()
        try await client.topic("recent").configure(keeping: .init(messages: Self.kept, age: .seconds(10)))
    }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await worker.takeTurns(every: .seconds(1)) { try await self.publish(worker) } },
            { try await worker.keep("a subscription") { while true { try await self.subscribe(worker) } } },
            {
                try await worker.keep("a member of a consumer group") {
                    while true { try await worker.runShift(upTo: .seconds(30)) { try await self.consume(worker) } }
                }
            },
        ])
    }

    private func publish(_ worker: Worker) async throws {
        guard worker.draw(below: 2) == 0 else {
            try await worker.client.topic("recent").publish("a", "b")
            for status in try await worker.client.topics()
            where status.name == "recent" && status.messages > Self.storedMax {
                host.violate(.messageOrder, "a topic that keeps \(Self.kept) messages has \(status.messages)")
            }
            return
        }
        let key = Value("\(worker.draw(below: 5))")
        let offset = try await worker.client.topic("jobs").publish(key)
        published.change { $0[offset] = key }
    }

    private func consume(_ worker: Worker) async throws {
        try await worker.client.topic("jobs")
            .consume(inGroup: "workers", partitions: 3, timeToLive: worker.timeToLive, key: \.value) { [self] message in
                try await worker.pause(upTo: .milliseconds(100))
                let earlier = published.value.filter { $0.key < message.offset && $0.value == message.value }
                if let skipped = Set(earlier.keys).subtracting(processed.value).min() {
                    host.violate(.messageOrder, "offset \(message.offset) came before \(skipped) of the same key")
                }
                processed.change { _ = $0.insert(message.offset) }
                host.log("processed offset \(message.offset)")
            }
    }

    private func subscribe(_ worker: Worker) async throws {
        do {
            try await worker.client.withMessages(of: ["jobs": .next, "recent": .oldest]) { messages in
                var (offsets, revision) = ([String: Int64](), Revision(0))
                for try await message in messages {
                    let last = offsets.updateValue(message.offset, forKey: message.topic) ?? message.offset - 1
                    if message.offset != last + 1 || message.revision < revision {
                        host.violate(.messageOrder, "offset \(message.offset) of \(message.topic) is out of order")
                    }
                    revision = message.revision
                }
            }
        } catch let error as HoldfastError where error.code == .offsetGone || error.kind == .unavailable {
            // A subscription waits through outages only once it has begun.
            host.logFailure(error)
            try await worker.pause(upTo: .seconds(1))
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        if let offset = Set(published.value.keys).subtracting(processed.value).min() {
            return (.goesOn, "the group has not processed offset \(offset)")
        }
        let status = try await client.topic("jobs").status()
        return status.consumers.values.contains { $0 < status.nextOffset }
            ? (.goesOn, "the group has not committed offset \(status.nextOffset)") : nil
    }
}
