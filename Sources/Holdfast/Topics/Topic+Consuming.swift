#if Mutations
    internal import Mutations
#endif

internal import Bytes
internal import Synchronization

extension Topic {
    /// Processes messages in order and commits them, until the task is cancelled or `process` throws. It waits through outages.
    ///
    /// Of several processes with the same consumer one is active, and the others wait to take over. Each message is processed at least once:
    /// after a failure, those since the last commit come again. A new consumer starts with the oldest message.
    public func consume(
        as consumer: String, timeToLive: Duration = .seconds(10), isolation: isolated (any Actor)? = #isolation,
        _ process: @escaping (Message) async throws -> Void
    ) async throws {
        try await client.withoutPrefix.withRenewedSessions(timeToLive: timeToLive) { session in
            try await session.withLock("holdfast/consumers/\(name)/\(consumer)") { _ in
                try await processMessages(of: consumer, process)
            }
        }
    }

    /// Shares the messages among the processes of a consumer group, until the task is cancelled or `process` throws.
    ///
    /// Messages are divided into partitions, which move when processes join or fail. Those of one partition are processed in order, at least once.
    /// Each partition is the consumer `GROUP/NUMBER`, and reads the whole topic: more partitions share the processing, not the reading.
    ///
    /// - Parameters:
    ///   - group: also the name of its ``PartitionGroup``, which is created if necessary. Use it for this topic only.
    ///   - partitions: how many processes can work at the same time. It cannot be changed later.
    ///   - key: messages with the same key are in the same partition. Without it, they are divided by their offsets.
    public func consume(
        inGroup group: String, partitions: Int = 8, timeToLive: Duration = .seconds(10),
        key: (@Sendable (Message) -> Value)? = nil,
        _ process: @escaping @Sendable (Message) async throws -> Void
    ) async throws {
        let members = client.partitions(of: group)
        try await client.withRenewedSessions(timeToLive: timeToLive) { session in
            try await members.create(partitions: partitions)
            try await session.withPartitions(of: members, as: PartitionMember("consumer-\(session.lease)")) {
                partition in
                try await processMessages(of: "\(group)/\(partition.number)") { message in
                    var hash = StableHash()
                    if let key { hash.add(key(message).bytes) }
                    let number = key == nil ? UInt64(message.offset) : hash.value
                    if number % UInt64(partitions) == partition.number { try await process(message) }
                }
            }
        }
    }

    private func processMessages(
        of consumer: String, isolation: isolated (any Actor)? = #isolation, _ process: (Message) async throws -> Void
    ) async throws {
        try await withCommits(of: consumer) { commits in
            try await withMessages(from: .consumer(consumer)) { messages in
                for try await message in messages {
                    // Messages that have arrived already are delivered after a cancellation too.
                    try Task.checkCancellation()
                    #if Mutations
                        if hasMutation(.commitsMessageBeforeProcessing) { commits.processed(message) }
                    #endif
                    try await process(message)
                    commits.processed(message)
                }
            }
        }
    }

    /// Commits the messages that `body` reports while it continues. One commit runs at a time, and covers all messages until then.
    /// A commit is repeated after errors that pass. Any other error cancels `body`, and is thrown.
    ///
    /// Not inlined, because the optimiser of Swift 6.3.1 then crashes on its caller.
    @inline(never)
    package func withCommits(
        of consumer: String, isolation: isolated (any Actor)? = #isolation,
        _ body: (OffsetCommitter) async throws -> Void
    ) async throws {
        let committer = OffsetCommitter(self, consumer)
        let result = await client.run({ try await body(committer) }, until: { await committer.run() })
        if case .failure(let error) = result {
            try? await committer.finish()
            throw error
        }
        try await committer.finish()
    }
}

/// Commits the offset of a consumer in the background.
package final class OffsetCommitter: Sendable {
    private struct State {
        var processed: Int64 = 0
        var committed: Int64 = 0
    }

    private let topic: Topic
    private let consumer: String
    private let state = Mutex(State())
    /// Has an element while a commit is due.
    private let due = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

    fileprivate init(_ topic: Topic, _ consumer: String) { (self.topic, self.consumer) = (topic, consumer) }

    package func processed(_ message: Message) {
        state.withLock { $0.processed = message.offset + 1 }
        due.continuation.yield()
    }

    /// Returns the error of a commit; nil if the task is cancelled.
    fileprivate func run() async -> HoldfastError? {
        for await _ in due.stream {
            let offset = state.withLock { $0.processed }
            do throws(HoldfastError) {
                try await topic.commit(offset, of: consumer)
                state.withLock { $0.committed = offset }
            } catch {
                if Task.isCancelled { break }
                #if Mutations
                    if hasMutation(.failedCommitWaitsForMessage) { continue }
                #endif
                let givesUp = error.kind == .unavailable && !topic.client.configuration.waitsForMembers
                guard error.isPassing, !givesUp else { return error }
                due.continuation.yield()
                try? await topic.client.pauseBeforeRestart()
            }
        }
        return nil
    }

    /// Commits the rest, even if the task is cancelled.
    fileprivate func finish() async throws(HoldfastError) {
        let last = state.withLock { $0 }
        if last.processed > last.committed { try await topic.commit(last.processed, of: consumer, isFinal: true) }
    }
}

extension PartitionGroup {
    /// Creates the group unless it exists. An existing one keeps its settings.
    fileprivate func create(partitions: Int) async throws(HoldfastError) {
        let count: Int
        do throws(HoldfastError) {
            count = try await table().count
        } catch {
            guard error.code == .notFound else { throw error }
            return try await configure(partitions: partitions)
        }
        guard count == partitions else {
            throw HoldfastError(
                .failedPrecondition, .notApplied, "consumer group \(name) has \(count) partitions, not \(partitions)")
        }
    }
}
