internal import EtcdAPI
internal import Synchronization

/// The messages of a consumer, or of one partition of a group, while this process is the one that may process them (its
/// *turn*). Use it from one task at a time.
///
/// ```swift
/// while let messages = try await consumer.next(atMost: 100) {
///     try await consumer.commit { $0.put("last", messages[messages.count - 1].value) }
/// }
/// ```
///
/// Only ``commit(_:)`` moves the position past a message. The next turn begins with the first message that was not
/// committed.
public final class Consumer: Sendable {
    private struct State {
        /// The offsets from this consumer's first uncommitted message to the end of what was read.
        var uncommitted: Range<Int64>?
        var hasPosition: Bool
        /// A commit with a transaction has begun, and has not succeeded.
        var owesResult = false
        /// ``Consumer/next(atMost:)`` was called since the last commit of messages.
        var hasRead = false
    }

    /// Nil without a group.
    public var partition: Partition? { share.partition }
    /// Higher than the token of every earlier turn. The writes of the work carry it automatically.
    public var token: FencingToken { share.token }

    private let share: ConsumerShare
    private let commits: OffsetCommitter
    private let reader: MessageReader
    private let stop: StopSignal
    private let state: Mutex<State>

    init(
        _ share: ConsumerShare, _ commits: OffsetCommitter, _ reader: MessageReader, _ stop: StopSignal,
        hasPosition: Bool
    ) {
        (self.share, self.commits, self.reader, self.stop) = (share, commits, reader, stop)
        state = Mutex(State(hasPosition: hasPosition))
    }

    /// Waits for a message, and returns it with those that have arrived after it, up to 500 kB.
    ///
    /// - Returns: nil when the work has to stop. It can still commit until its grace has passed.
    public func next(atMost count: Int = 100) async throws -> [Message]? {
        guard count > 0 else { throw HoldfastError(.invalidArgument, .notApplied, "a batch has at least one message") }
        // Fail after a failed commit: a later commit covers all returned messages, and would skip these without their
        // writes.
        if let batch = state.withLock({ $0.owesResult ? $0.uncommitted : nil }) {
            throw HoldfastError(
                .failedPrecondition, .notApplied,
                "the commit of consumer \(share.consumer) from offset \(batch.lowerBound) has failed: retry it before you read on, or call commit() without a transaction to skip those messages"
            )
        }
        state.withLock { $0.hasRead = true }
        if !state.withLock({ $0.hasPosition }) {
            // The message stays in the reader, because this commit can fail, and the work can then call again.
            guard let oldest = try await read({ try await reader.peek() }) else { return nil }
            try await commits.commit(oldest.offset)
            state.withLock { $0.hasPosition = true }
        }
        while let batch = try await read({ try await reader.nextBatch(atMost: count, counting: share.isOwn) }) {
            let (own, end) = (batch.filter(share.isOwn), batch[batch.count - 1].offset + 1)
            let first = state.withLock { state in
                let first = state.uncommitted?.lowerBound ?? own.first?.offset
                state.uncommitted = first.map { $0..<end }
                return first
            }
            for message in batch.prefix(while: { $0.offset < first ?? end }) { commits.skipped(message) }
            if !own.isEmpty { return own }
        }
        return nil
    }

    /// Returns nil when the work has to stop.
    private func read<Content>(_ body: () async throws -> Content) async throws -> Content? {
        guard !stop.isSet else { return nil }
        let client = share.topic.client
        let result = await client.run(
            { try await client.run(body, until: { [share] in await share.reset() }).get() },
            until: { [stop] in
                await stop.wait()
                return stop.isSet ? HoldfastError(.cancelled, .notApplied, "the consumer stops") : nil
            })
        return stop.isSet ? nil : try result.get()
    }

    /// Commits the messages that ``next(atMost:)`` has returned so far. It waits through an outage while the session lasts.
    public func commit() async throws {
        guard let batch = state.withLock({ $0.uncommitted }) else { return }
        try await commits.commit(batch.upperBound)
        state.withLock { ($0.uncommitted, $0.owesResult, $0.hasRead) = (nil, false, false) }
    }

    /// Commits the returned messages in one step with the writes of a transaction, so that the writes take effect
    /// exactly once for each message.
    ///
    /// `body` works as in ``HoldfastClient/transaction(attempts:isolation:_:)``: it runs again after a conflict. It
    /// cannot publish, and `--max-txn-ops` limits its reads too.
    ///
    /// Commit once after a call of ``next(atMost:)``: a second commit fails, because the first has covered all messages.
    /// If that call has returned none, and all earlier ones are committed, there is no result, and `body` does not run.
    ///
    /// - Throws: errors after which the work should end. After a loss or an outage the work then begins again, at the
    ///   stored position. ``next(atMost:)`` fails until a commit has succeeded.
    public func commit(
        isolation: isolated (any Actor)? = #isolation, _ body: (TransactionScope) async throws -> Void
    ) async throws {
        guard state.withLock({ $0.hasRead }) else {
            throw HoldfastError(
                .failedPrecondition, .notApplied,
                "consumer \(share.consumer) has no uncommitted message for this transaction: a commit covers all messages so far. Commit once after each batch"
            )
        }
        guard let batch = state.withLock({ $0.uncommitted }) else { return }
        state.withLock { $0.owesResult = true }
        // With this cursor the commit fails if the cluster has lost the messages, or what the transaction has read.
        let client = share.topic.client.reading(reader.stream.cursor.copy())
        try await client.transaction(
            sentBy: { [commits] writes, client throws(HoldfastError) in
                try await commits.commit(batch, with: writes, through: client)
            }, body)
        state.withLock { ($0.uncommitted, $0.owesResult, $0.hasRead) = (nil, false, false) }
    }
}

extension Topic {
    /// Runs `work` whenever this process is the active process of a consumer, until the task is cancelled, or `work`
    /// returns or throws.
    ///
    /// Of several processes one is active, as with ``consume(as:timeToLive:isolation:_:)``. After a loss, an outage or
    /// a reset `work` runs again.
    ///
    /// - Parameter grace: after a cancellation ``Consumer/next(atMost:)`` returns nil, and `work` has this long to
    ///   commit before it is cancelled.
    public func withConsumer(
        _ name: String, timeToLive: Duration = .seconds(10), grace: Duration = .seconds(10),
        _ work: @escaping @Sendable (Consumer) async throws -> Void
    ) async throws {
        try await withShare(of: name, timeToLive: timeToLive) { share in
            try await share.withConsumer(stoppedBy: StopSignal(), grace: grace, work)
        }
        try Task.checkCancellation()
    }

    /// Joins a consumer group, and runs `work` for each partition that this worker gets, until the task is cancelled or
    /// `work` throws.
    ///
    /// The group is a ``PartitionGroup``, so ``PartitionTable/owner(of:)-(Key)`` finds the worker that has the messages
    /// of a key. After a loss, an outage or a reset `work` runs again. If it returns early, its partition waits until
    /// it moves.
    ///
    /// - Parameters:
    ///   - member: describes this worker. Its name must be unique in the group, and its metadata can have an address.
    ///     While another worker has the name, the call waits.
    ///   - partitions: up to 1,024. It cannot be changed later.
    ///   - grace: when a partition has to move, or after a cancellation, ``Consumer/next(atMost:)`` returns nil. `work`
    ///     then has this long to commit before it is cancelled.
    ///   - key: messages with the same key are in the same partition. Without it, they are divided by their offsets.
    ///     All workers must have the same function, in every language, or messages are skipped.
    public func consumeGroup(
        _ group: String, as member: PartitionMember, partitions: Int = 8, timeToLive: Duration = .seconds(10),
        grace: Duration = .seconds(10), key: (@Sendable (Message) -> Key)? = nil,
        _ work: @escaping @Sendable (Consumer) async throws -> Void
    ) async throws {
        var bytes: (@Sendable (Message) -> Value)?
        if let key { bytes = { Value(key($0).bytes) } }
        try await withShares(inGroup: group, as: member, partitions: partitions, timeToLive: timeToLive, key: bytes) {
            try await $0.withConsumer(stoppedBy: $0.partition?.stop ?? StopSignal(), grace: grace, work)
        }
    }
}
