internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf

/// A named sequence of messages, which all subscribers receive in the same order. Get it with ``HoldfastClient/topic(_:)``.
public struct Topic: Sendable {
    public let name: String
    let client: HoldfastClient

    /// The cluster's limit for the messages of one publish.
    package static let publishedMax = 1_024
    /// A size of messages that fits into a request, beside a transaction.
    package static let batchBytesMax = 500_000

    /// The subscriptions in whose scope the task runs, the innermost last.
    @TaskLocal static var subscriptions: [(topic: String, stream: ResumingStream<SubscriptionProgress>)] = []

    /// How much a topic keeps. Messages beyond any of these limits are deleted, the oldest ones first; the newest message always stays.
    public struct Retention: Hashable, Sendable {
        public var messages: Int?
        public var bytes: Int?
        public var age: Duration?

        public init(messages: Int? = nil, bytes: Int? = nil, age: Duration? = nil) {
            self.messages = messages
            self.bytes = bytes
            self.age = age
        }
    }

    /// Creates the topic unless it exists. An existing one keeps its retention, so a program can call this at every start.
    ///
    /// - Returns: whether this call has created it.
    @discardableResult
    public func createIfMissing(keeping retention: Retention = Retention()) async throws(HoldfastError) -> Bool {
        var request = try configuring(retention)
        guard let condition = try await client.conditionUnlessExists(recordKey) else { return false }
        request.transaction = condition
        let response: ConfigureTopicResponse = try await client.write(.topicsConfigure, request)
        return response.created
    }

    /// Creates the topic, or changes the limits that are given. Nil leaves a limit as it is, and zero removes it.
    public func configure(keeping retention: Retention = Retention()) async throws(HoldfastError) {
        _ = try await update(retention)
    }

    /// Changes the limits that are given, and returns all limits that the topic has then.
    package func update(_ limits: Retention) async throws(HoldfastError) -> Retention {
        let values = try configuring(limits)
        var request = UpdateTopicRequest()
        (request.topic, request.messages) = (name, values.messages)
        (request.bytes, request.milliseconds) = (values.bytes, values.milliseconds)
        request.clear = [
            ("messages", limits.messages == 0), ("bytes", limits.bytes == 0), ("milliseconds", limits.age == .zero),
        ].filter(\.1).map(\.0)
        let response = try await client.write(.topicsUpdate, request)
        return Retention(
            messages: response.messages == 0 ? nil : Int(clamping: response.messages),
            bytes: response.bytes == 0 ? nil : Int(clamping: response.bytes),
            age: response.milliseconds == 0 ? nil : .milliseconds(Int64(clamping: response.milliseconds)))
    }

    func reading(_ cursor: ReaderCursor) -> Topic { Topic(name: name, client: client.reading(cursor)) }

    func key(ofConsumer consumer: String) -> Key { Key("\0holdfast/topic/\(name)\0c\(consumer)") }

    private var recordKey: Key { Key("\0holdfast/topic/\(name)\0s") }

    /// The field `transaction` of a write that depends on a read.
    private static func condition(_ key: Key, isStill read: KeyValue?) -> [UInt8] {
        var condition = Transaction()
        condition.when(.revision(key, equals: read?.modified ?? Revision(0)))
        return condition.request.encoded()
    }

    private func configuring(_ retention: Retention) throws(HoldfastError) -> ConfigureTopicRequest {
        guard retention.messages ?? 0 >= 0, retention.bytes ?? 0 >= 0, retention.age ?? .zero >= .zero else {
            throw HoldfastError(.invalidArgument, .notApplied, "a limit of the retention is negative")
        }
        var request = ConfigureTopicRequest()
        request.topic = name
        request.messages = UInt64(retention.messages ?? 0)
        request.bytes = UInt64(retention.bytes ?? 0)
        request.milliseconds = (retention.age ?? .zero).wholeMilliseconds
        return request
    }

    /// Appends messages, with no others in between. Each is stored exactly once, even if the request is retried.
    ///
    /// - Returns: the offset of the first message.
    @discardableResult
    public func publish(_ messages: Value..., id: RequestID? = nil) async throws(HoldfastError) -> Int64 {
        try await publish(messages, id: id)
    }

    @discardableResult
    public func publish(_ messages: [Value], id: RequestID? = nil) async throws(HoldfastError) -> Int64 {
        var request = PublishRequest()
        request.topic = name
        request.payloads = messages.map(\.bytes)
        let response: PublishResponse = try await client.write(.topicsPublish, request, id: id)
        return response.offset
    }

    /// Stores how far a consumer has read, so that it can continue there with ``Start/consumer(_:)``.
    ///
    /// A lower offset than the stored one changes nothing. Under a lock, the commit carries the lock's token:
    /// earlier holders of the lock can then no longer commit. Inside `withMessages` it fails with ``HoldfastError/Code/offsetGone``
    /// if the cluster has lost messages that the subscription has delivered.
    ///
    /// - Parameter offset: the first message that the consumer has not processed.
    public func commit(_ offset: Int64, of consumer: String) async throws(HoldfastError) {
        let stream = Self.subscriptions.last { $0.topic == name && $0.stream.client.runtime === client.runtime }?.stream
        try await commit(offset, of: consumer, token: 0, isFinal: false, after: stream?.cursor)
    }

    /// - Parameters:
    ///   - token: for a task that has none, or a lower one.
    ///   - isFinal: whether the request continues when the task is cancelled.
    ///   - floor: the commit fails if the position was reset below this. For a reader without a fencing token.
    ///   - cursor: the cursor of the messages before the offset.
    func commit(
        _ offset: Int64, of consumer: String, token: Int64, isFinal: Bool, floor: Int64? = nil,
        after cursor: ReaderCursor? = nil
    )
        async throws(HoldfastError)
    {
        var request = CommitRequest()
        request.topic = name
        request.consumer = consumer
        request.offset = offset
        let own = try await FencingContext.current.known(to: client).commitToken(of: consumer, in: name)
        request.token = max(own ?? 0, token)
        let checked = cursor.map { reading($0.copy()) } ?? self
        guard let floor else { return _ = try await checked.client.write(.topicsCommit, request, isFinal: isFinal) }
        try await HoldfastClient.finishingRequests(isFinal) { () throws(HoldfastError) in
            try await checked.commit(request, unlessBelow: floor)
        }
    }

    private func commit(_ request: CommitRequest, unlessBelow floor: Int64) async throws(HoldfastError) {
        var request = request
        let key = key(ofConsumer: request.consumer)
        repeat {
            let record = try await client.withoutPrefix.reading(nil).get(key).content
            let position = try await status().position(of: request.consumer)
            guard position ?? 0 < request.offset else { return }
            guard position ?? floor >= floor else {
                throw HoldfastError(
                    .conflict, .notApplied,
                    "consumer \(request.consumer) was reset, or the cluster was restored: start it again")
            }
            request.transaction = Self.condition(key, isStill: record)
        } while try !TxnResponse(attached: await client.write(.topicsCommit, request).transaction).succeeded
    }

    /// Erases a message, also from the history and from new backups. It needs the role root.
    ///
    /// No offset changes: subscribers get the message with ``Message/isErased``, and consumers and relays skip it.
    public func erase(at offset: Int64) async throws(HoldfastError) {
        var request = EraseMessageRequest()
        (request.topic, request.offset) = (name, offset)
        _ = try await client.write(.topicsErase, request)
    }

    /// Deletes the topic with its messages and consumers.
    public func delete() async throws(HoldfastError) {
        var request = DeleteTopicRequest()
        request.topic = name
        _ = try await client.write(.topicsDelete, request)
    }
}

extension HoldfastClient {
    /// The topic with this name, of 1 to 200 bytes. ``Topic/createIfMissing(keeping:)`` creates it.
    public func topic(_ name: String) -> Topic { Topic(name: name, client: self) }

    /// Returns the field `transaction` for a registry write that may only create this record. Nil if the record exists,
    /// in which case the caller needs neither room nor write permission.
    func conditionUnlessExists(_ record: Key) async throws(HoldfastError) -> [UInt8]? {
        guard try await withoutPrefix.count(.key(record)).content == 0 else { return nil }
        var condition = Transaction()
        condition.when(.missing(record))
        return condition.request.encoded()
    }
}
