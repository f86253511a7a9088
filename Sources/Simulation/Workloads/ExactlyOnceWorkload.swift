internal import Bytes
internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// A group and a single consumer count the messages of each key in their commits. Some commit each batch, and some only when they stop.
package final class ExactlyOnceWorkload: Workload {
    private static let partitions = 3
    private let host: WorkloadHost
    /// Whether the group has a position from before feature level 7.
    private let isOldGroup: Bool
    /// The highest offset that was acknowledged for the consumer `overlapping`.
    private let committed = Guarded<Int64>(0)

    package init(_ host: WorkloadHost) { (self.host, isOldGroup) = (host, host.choose(below: 2) == 0) }

    package func prepare(_ client: HoldfastClient) async throws {
        try await client.topic("payments").configure()
        try await client.partitions(of: "stopping").configure(partitions: 2)
        if isOldGroup { try await client.topic("payments").commit(0, of: "billing/0") }
    }

    package func work(_ worker: Worker) async throws {
        let (topic, member) = (
            worker.client.topic("payments"), PartitionMember(worker.name, metadata: Value("\(worker.name):80"))
        )
        try await together([
            { try await worker.takeTurns(every: .seconds(1)) { try await self.publish(to: topic, worker) } },
            {
                try await self.takeShifts("a member of a consumer group", worker) { work in
                    try await topic.consumeGroup(
                        "billing", as: member, partitions: Self.partitions, timeToLive: worker.timeToLive,
                        grace: .seconds(20), key: { Key($0.value.bytes) }, work)
                }
            },
            {
                try await self.takeShifts("a consumer", worker) { work in
                    try await topic.withConsumer("single", timeToLive: worker.timeToLive, grace: .seconds(20), work)
                }
            },
            {
                try await worker.takeTurns(every: .seconds(2), expecting: [.conflict]) {
                    try await worker.cancel(after: .seconds(worker.pick([2, 10]))) { try await self.join(worker) }
                }
            },
        ])
    }

    /// Publishes messages, and commits a batch that may overlap a batch of another process.
    private func publish(to topic: Topic, _ worker: Worker) async throws {
        let first = try await topic.publish((0...worker.draw(below: 3)).map { _ in Value("\(worker.draw(below: 5))") })
        var request = CommitRequest()
        (request.topic, request.consumer, request.change) = (topic.name, "overlapping", .batch)
        (request.first, request.offset) = (max(1, first - Int64(worker.draw(below: 4))), first + 1)
        let known = committed.value
        do {
            _ = try await worker.client.change(.topicsCommit, request)
        } catch {
            guard error.code == .exists else { throw error }
            return
        }
        if request.first < known { host.violate(.once, "a batch from \(request.first) is committed after \(known)") }
        committed.change { $0 = max($0, first + 1) }
    }

    private func takeShifts(
        _ what: String, _ worker: Worker,
        _ consume: @escaping @Sendable (@escaping @Sendable (Consumer) async throws -> Void) async throws -> Void
    ) async throws {
        try await worker.keep(what) {
            while true {
                if !host.isStopping, worker.happens(oneIn: 2) {
                    try await worker.cancel(after: .seconds(1 + worker.draw(below: 8))) {
                        try await consume { try await self.count(with: $0, commitsEachBatch: false, worker) }
                    }
                } else {
                    try await worker.runShift(upTo: .seconds(15)) {
                        try await consume { try await self.count(with: $0, commitsEachBatch: true, worker) }
                    }
                }
            }
        }
    }

    private func count(with consumer: Consumer, commitsEachBatch: Bool, _ worker: Worker) async throws {
        let (pauses, start) = (host.pausesOfCaller, host.now)
        var pending: [Message] = []
        let table = consumer.partition == nil ? nil : try await worker.client.partitions(of: "billing").table()
        while let messages = try await consumer.next(atMost: 1 + worker.draw(below: 4)) {
            if let table, let partition = consumer.partition { checkRoutes(of: messages, partition, table, worker) }
            pending += messages
            guard commitsEachBatch else { continue }
            try await worker.pause(upTo: .milliseconds(100))
            try await commit(pending, with: consumer)
            pending = []
        }
        // Later than that, the grace period may have passed during a commit.
        if host.now < start + .seconds(15) { checkGrace(pauses: pauses) }
        try await commit(pending, with: consumer)
        // This commit has nothing new: at most what the previous call has committed.
        try await consumer.commit()
    }

    /// Commits a counter for each key: the number of its messages, and the last of their offsets.
    private func commit(_ messages: [Message], with consumer: Consumer) async throws {
        var repeated: Int64?
        try await consumer.commit { transaction in
            repeated = nil
            for message in messages {
                let key = "counts/\(consumer.partition == nil ? "single" : "group")/\(message.value)"
                let (count, last) = Self.numbers(in: try await transaction.get(key))
                if message.offset <= last { repeated = message.offset }
                transaction.put(key, "\(count + 1) \(message.offset)")
            }
        }
        if let repeated { host.violate(.once, "offset \(repeated) is counted again, or out of order") }
        if let last = messages.last { host.log("counted offset \(last.offset)") }
    }

    private static func numbers(in value: Value?) -> (count: Int64, last: Int64) {
        let numbers = (value?.description ?? "").split(separator: " ").compactMap { Int64($0) }
        return (numbers.first ?? 0, numbers.last ?? 0)
    }

    private func checkRoutes(of messages: [Message], _ partition: Partition, _ table: PartitionTable, _ worker: Worker)
    {
        for key in messages.map({ Key($0.value.bytes) }) {
            var hash = StableHash()
            hash.add(key.bytes)
            if isOldGroup, hash.value % UInt64(Self.partitions) != partition.number {
                host.violate(.messageOrder, "key \(key) of an old group has moved to partition \(partition.number)")
            }
            let isOwner =
                table[partition.number].owner != nil && table[partition.number].epoch == partition.token.number
            if table.partition(of: key) != partition.number || !partition.contains(key)
                || isOwner && table.owner(of: key)?.metadata != Value("\(worker.name):80")
            {
                host.violate(.onePartition, "a router does not find key \(key) in partition \(partition.number)")
            }
        }
    }

    /// Checks that work that has just been asked to stop is not cancelled before its grace period.
    private func checkGrace(pauses: Int) {
        guard Task.isCancelled, !Holding.isAnyLost, host.pausesOfCaller == pauses, !host.isCallerDead else { return }
        host.violate(.goesOn, "work is cancelled before it can write its last checkpoint")
    }

    /// Works on partitions without a topic.
    private func join(_ worker: Worker) async throws {
        let (group, member) = (worker.client.partitions(of: "stopping"), PartitionMember(worker.name))
        guard worker.happens(oneIn: 2) else {
            return try await group.join(as: member, timeToLive: worker.timeToLive, grace: .seconds(20)) { partition in
                let pauses = self.host.pausesOfCaller
                while await !partition.waitForStop(atMost: .seconds(3)) {}
                self.checkGrace(pauses: pauses)
                try await worker.client.put("checkpoints/\(partition.number)", worker.name)
            }
        }
        try await worker.withSession { [host] session in
            try await session.withPartitions(of: group, as: member, grace: .seconds(2)) { partition in
                while await !partition.waitForStop(atMost: .seconds(3)) {}
                let (isLost, pauses) = (session.remaining == .zero, host.pausesOfCaller)
                try await worker.client.clock.sleep(for: .milliseconds(500))
                guard isLost, host.pausesOfCaller == pauses, !host.isCallerDead else { return }
                host.violate(.onePartition, "the work on partition \(partition.number) goes on after its session")
            }
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let status = try await client.topic("payments").status()
        let positions = status.listedConsumers.filter { $0.name != "overlapping" }
        guard positions.count == Self.partitions + 1, positions.allSatisfy({ $0.offset == status.nextOffset }) else {
            return (.goesOn, "the consumers have not committed offset \(status.nextOffset)")
        }
        for name in ["group", "single"] {
            let counts = try await client.list(.prefix("counts/\(name)/")).content
            let sum = counts.reduce(0) { $0 + Self.numbers(in: $1.value).count }
            if sum != status.messages { return (.once, "\(sum) of \(status.messages) messages are counted by \(name)") }
        }
        return nil
    }
}
