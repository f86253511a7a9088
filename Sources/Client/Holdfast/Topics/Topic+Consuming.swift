internal import Bytes
internal import ClientCore
internal import HoldfastAPI
internal import LinuxSystem
internal import Synchronization

extension Topic {
    /// Processes messages in order and commits them, until the task is cancelled or `process` throws. It waits through
    /// outages.
    ///
    /// Of several processes with the same consumer one is active, and the others wait to take over. Each message is
    /// processed at least once: after a failure, those since the last commit are delivered again. A new consumer starts
    /// with the oldest message.
    public func consume(
        as consumer: String, timeToLive: Duration = .seconds(10), isolation: isolated (any Actor)? = #isolation,
        _ process: @escaping (Message) async throws -> Void
    ) async throws {
        try await withShare(of: consumer, timeToLive: timeToLive) { try await $0.processMessages(process) }
    }

    /// Runs `body` each time that this process becomes the active process of the consumer.
    package func withShare(
        of consumer: String, timeToLive: Duration, isolation: isolated (any Actor)? = #isolation,
        _ body: @escaping (ConsumerShare) async throws -> Void
    ) async throws {
        let delivered = ReaderCursor(acceptsRestore: true)
        try await client.repeatingAfterLoss {
            try await checkCluster(continues: delivered)
            try await client.withoutPrefix.hold(Acquisition(.locks([lockName(of: consumer)])), timeToLive: timeToLive) {
                try await body(
                    ConsumerShare(
                        topic: self, consumer: consumer, session: $0.session, token: $0.tokens[0], delivered: delivered)
                )
            }
        }
    }

    /// Fails if the cluster's history does not continue what was delivered. The consumer would otherwise deliver other
    /// messages under offsets that it has delivered before. Call this before waiting for the turn.
    private func checkCluster(continues delivered: ReaderCursor) async throws(HoldfastError) {
        if !delivered.text.isEmpty { _ = try await reading(delivered.copy()).description() }
    }

    func lockName(of consumer: String) -> String {
        // The name of a topic may have slashes too. A percent sign is escaped only where two names would share a lock.
        let isAmbiguous = consumer.contains("%2F") || consumer.contains("%25")
        let escaped = (isAmbiguous ? consumer.replacing("%", with: "%25") : consumer).replacing("/", with: "%2F")
        return "holdfast/consumers/\(name)/\(escaped)"
    }

    /// Divides the messages among the workers of a consumer group, until the task is cancelled or `process` throws.
    ///
    /// Messages are divided into partitions, which move when workers join or fail. Those of one partition are processed
    /// in order, at least once. Each partition is a consumer whose name begins with `GROUP/NUMBER`, and reads the whole
    /// topic: more partitions share the processing, not the reading.
    ///
    /// A partition commits its own messages at once. With N partitions, it commits past the messages of other
    /// partitions after N messages or N seconds, and sooner if the topic keeps less than four times that.
    ///
    /// - Parameters:
    ///   - group: also the name of its ``PartitionGroup``, which is created if necessary. Use it for this topic only.
    ///   - partitions: how many workers can work at the same time, up to 1,024. It cannot be changed later.
    ///   - key: messages with the same key are in the same partition. Without it, they are divided by their offsets.
    ///     Another function needs another group, or messages are skipped. Adding or removing the key is rejected.
    public func consume(
        inGroup group: String, partitions: Int = 8, timeToLive: Duration = .seconds(10),
        key: (@Sendable (Message) -> Value)? = nil,
        _ process: @escaping @Sendable (Message) async throws -> Void
    ) async throws {
        try await withShares(inGroup: group, partitions: partitions, timeToLive: timeToLive, key: key) {
            try await $0.processMessages(process)
        }
    }

    /// Runs `body` for each partition of the group that this process gets.
    ///
    /// - Parameters:
    ///   - member: with nil the worker is named after its lease.
    ///   - keyName: identifies the function `key`. A worker with another function would skip messages, and is rejected.
    package func withShares(
        inGroup group: String, as member: PartitionMember? = nil, partitions: Int, timeToLive: Duration,
        key: (@Sendable (Message) -> Value)?, keyName: String = "function",
        _ body: @escaping @Sendable (ConsumerShare) async throws -> Void
    ) async throws {
        var (members, request) = (client.partitions(of: group), JoinConsumersRequest())
        (request.topic, request.partitions) = (name, UInt32(clamping: partitions))
        request.key = key == nil ? "" : keyName
        members.consumes = request
        let delivered = ReaderCursor(acceptsRestore: true)
        let backlog = Mutex(OffsetCommitter.Backlog())
        try await members.stay(timeToLive: timeToLive) { session in
            try await checkCluster(continues: delivered)
            let status = try await status()
            backlog.withLock { $0 = .init(partitions: partitions, status.retention) }
            let unnamed = "\(GroupUse.memberPrefix)\(session.lease)"
            do {
                return try await session.joinOrSucceed(members, as: member ?? PartitionMember(unnamed))
            } catch let error as HoldfastError {
                throw error.ofJoiningConsumer
            }
        } beforeResuming: {
            try await checkCluster(continues: delivered)
        } work: { partition, session in
            let (settings, number) = (partition.settings, partition.number)
            var share = ConsumerShare(
                topic: self, consumer: "\(group)/\(number)\(settings.consumers?.suffix ?? "")", session: session,
                token: partition.token, delivered: delivered, partition: partition, backlog: backlog.withLock { $0 })
            share.isOwn = { message in
                guard !message.isErased else { return false }
                guard let key = key?(message).bytes else { return message.offset % Int64(partitions) == number }
                return number == settings.locate(key).base
            }
            share.mayBeOwn = { key != nil || $0 % Int64(partitions) == number }
            try await share.runAfterEachReset { try await $0.runWaitingIfOvertaken(body) }
        }
    }

    /// Stores an initial position. Without one a consumer has no lag, and would skip messages that are deleted
    /// meanwhile.
    ///
    /// - Parameters:
    ///   - storesToken: whether an existing position gets the fencing token of this task.
    ///   - mayBeOwn: whether an offset may be of this consumer's partition. The position skips deleted messages of the
    ///     other partitions.
    /// - Returns: whether the consumer has a position now. In a topic with messages the subscription has to choose the
    ///   oldest one, because each publish may delete it.
    @discardableResult
    package func storePosition(
        of consumer: String, storesToken: Bool = false, mayBeOwn: (Int64) -> Bool = { _ in true }
    ) async throws(HoldfastError) -> Bool {
        let status = try await status()
        if let position = status.position(of: consumer) {
            // Only the cluster member knows whether this partition's first offset was deleted, or lies in the gap that
            // a restore has left.
            var own = position
            while own > 0, own < status.firstOffset, !mayBeOwn(own) { own += 1 }
            invariant(own == position || own <= status.firstOffset, "a position passes only deleted messages")
            // A commit of a lower offset does not move the position.
            if storesToken { try await commit(own > position ? own : 0, of: consumer) }
            return position > 0
        }
        if Self.hasGroup(consumer, in: status) { throw namesakeError(consumer, of: "group") }
        if status.messages == 0 { try await commit(status.nextOffset, of: consumer) }
        return status.messages == 0
    }

    private static func hasGroup(_ group: String, in status: TopicStatus) -> Bool {
        status.consumers.keys.contains { division(of: $0, in: group) != nil }
    }

    private func namesakeError(_ consumer: String, of kind: String) -> HoldfastError {
        let words = [name, consumer].map(ShellWord.quoted).joined(separator: " ")
        return HoldfastError(
            .failedPrecondition, .notApplied,
            "topic \(name) has a \(kind) \(consumer), and a consumer and a group share no position. To start with the oldest message, use another name, or first run: holdfast topic reset \(words) --forget"
        )
    }

    /// What follows `GROUP/NUMBER` in the name of a position; nil if it is not one of this group.
    static func division(of consumer: String, in group: String) -> String? {
        guard consumer.utf8.starts(with: "\(group)/".utf8) else { return nil }
        let name = consumer.dropFirst(group.count + 1)
        let rest = name.drop(while: \.isNumber)
        guard let number = Int(name.dropLast(rest.count)), number < GroupUse.partitionsMax else { return nil }
        return rest.isEmpty || rest.hasPrefix("-of-") ? String(rest) : nil
    }

    /// Commits the messages that `body` reports while it continues. One commit runs at a time, and covers all messages
    /// until then. A commit is retried after temporary errors. Any other error cancels `body`, and is thrown.
    ///
    /// Not inlined, because the optimiser of Swift 6.3.1 then crashes on its caller.
    @inline(never)
    package func withCommits(
        of consumer: String, backlog: OffsetCommitter.Backlog = .init(), token: Int64 = 0,
        isolation: isolated (any Actor)? = #isolation, _ body: (OffsetCommitter) async throws -> Void
    ) async throws {
        let committer = OffsetCommitter(self, consumer, backlog, token: token)
        let result = await client.run({ try await body(committer) }, until: { await committer.run() })
        if case .failure(let error) = result {
            do {
                try await committer.finish()
            } catch let failure {
                client.configuration.log(
                    .warning, "cannot commit the last position of a consumer: its last messages may be delivered again",
                    ["consumer": consumer, "error": "\(failure)"])
            }
            throw error
        }
        try await committer.finish()
    }
}

extension HoldfastError {
    /// Converts the rejection of a joining worker to the error code that the library documents.
    fileprivate var ofJoiningConsumer: HoldfastError {
        guard code == .exists || code == .policyRejected else { return self }
        let reason = String(codeAndMessage.dropFirst("\(code): ".count))
        return HoldfastError(code == .exists ? .failedPrecondition : .invalidArgument, outcome, reason)
    }
}
