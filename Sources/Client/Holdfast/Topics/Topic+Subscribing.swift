internal import Bytes
internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI
internal import Synchronization

extension Topic {
    /// Where a subscription starts.
    public enum Start: Hashable, Sendable {
        /// At the oldest message that is kept.
        case oldest
        /// At the next message that is published.
        case next
        /// At this offset. Fails with ``HoldfastError/Code/offsetGone`` if the message was
        /// deleted; ``HoldfastError/current`` is then the oldest offset that is kept.
        case offset(Int64)
        /// At the offset that a consumer committed; at the oldest message if it never committed one.
        case consumer(String)
    }

    /// Delivers messages in order, each once, while `body` runs.
    @discardableResult
    public func withMessages<Result>(
        from start: Start = .next, isolation: isolated (any Actor)? = #isolation,
        _ body: (Messages) async throws -> Result
    ) async throws -> Result {
        try await client.withMessages(of: [name: start], body)
    }

    /// The message at an offset, or after the gap in which that lies; nil if it was deleted. It waits for one that is not published yet.
    package func firstMessage(from offset: Int64) async throws -> Message? {
        do {
            return try await withMessages(from: .offset(offset)) { try await $0.reader.nextBatch(atMost: 1).first }
        } catch let error as HoldfastError where error.code == .offsetGone {
            return nil
        }
    }
}

extension HoldfastClient {
    /// Delivers the messages of several topics in the order in which they were published.
    @discardableResult
    public func withMessages<Result>(
        of topics: [String: Topic.Start], isolation: isolated (any Actor)? = #isolation,
        _ body: (Messages) async throws -> Result
    ) async throws -> Result {
        let client = withReader
        var positions: [TopicPosition] = []
        var oldest: [String: Int64] = [:]
        for (name, start) in topics.sorted(by: { $0.key < $1.key }) {
            let status = try await client.statusToResolve(start, of: name)
            positions.append(TopicPosition(start, of: name, status))
            if positions.last?.offset == 0 { oldest[name] = status?.firstOffset }
        }
        let stream = ResumingStream(.topicsSubscribe, SubscriptionProgress(positions, oldest: oldest), of: client)
        defer { stream.end() }
        try await stream.begin()
        let open = Topic.subscriptions + topics.keys.map { (topic: $0, stream: stream) }
        return try await Topic.$subscriptions.withValue(open) {
            try await body(Messages(reader: MessageReader(stream)))
        }
    }

    /// Reads the topic's status, to resolve the start to an offset. A stream that resumes must know its offset: if the
    /// next member resolved the start again, it could skip messages.
    ///
    /// Nil if the topic cannot be described. The subscription then reports the error, if it gets one too.
    private func statusToResolve(_ start: Topic.Start, of name: String) async throws(HoldfastError) -> TopicStatus? {
        if case .offset(let offset) = start, offset > 0 { return nil }
        return try await unlessRejected { () throws(HoldfastError) in try await topic(name).status() }
    }
}

extension TopicPosition {
    fileprivate init(_ start: Topic.Start, of name: String, _ status: TopicStatus?) {
        self.init()
        topic = name
        switch start {
        case .oldest: offset = 0
        case .next: offset = status?.nextOffset ?? -1
        case .offset(let given): offset = given == -1 ? status?.nextOffset ?? -1 : given
        case .consumer(let name):
            // The status lacks the consumers if the user may not read them.
            if let committed = status?.position(of: name) { offset = committed } else { consumer = name }
        }
        // In a topic with messages the member chooses the oldest, because each publish may delete that one.
        if offset == 0, let status, status.messages == 0 { offset = status.nextOffset }
    }
}

/// Messages as they are published. Use it from one task at a time. A new loop continues where the last one ended. The
/// sequence ends only with an error.
public struct Messages: AsyncSequence, Sendable {
    public typealias Element = Message
    public typealias Failure = HoldfastError

    let reader: MessageReader

    public func makeAsyncIterator() -> Iterator { Iterator(reader: reader) }

    public struct Iterator: AsyncIteratorProtocol {
        let reader: MessageReader

        public mutating func next(isolation: isolated (any Actor)?) async throws(HoldfastError) -> Message? {
            if let message = reader.nextOfLastResponse() { return message }
            return try await reader.nextBatch(atMost: 1).first
        }
    }
}

/// Reads one subscription, and keeps the rest of its last response.
final class MessageReader: Sendable {
    let stream: ResumingStream<SubscriptionProgress>
    private let ready = Mutex<ArraySlice<PublishedMessage>>([])

    init(_ stream: ResumingStream<SubscriptionProgress>) { self.stream = stream }

    func nextOfLastResponse() -> Message? { ready.withLock { $0.popFirst() }.map(Message.init) }

    /// Waits for the next message, and leaves it in the reader.
    func peek(isolation: isolated (any Actor)? = #isolation) async throws(HoldfastError) -> Message {
        while true {
            if let next = ready.withLock({ $0.first }) { return Message(next) }
            let received = try await stream.next()
            ready.withLock { $0 = received[...] }
        }
    }

    /// Waits for one message, and adds those that have arrived, up to ``Topic/batchBytesMax``.
    ///
    /// - Parameter counts: whether a message counts for `most`.
    func nextBatch(
        atMost most: Int, counting counts: (Message) -> Bool = { _ in true },
        isolation: isolated (any Actor)? = #isolation
    ) async throws(HoldfastError) -> [Message] {
        var (batch, count, bytes) = ([Message](), 0, 0)
        while count < most {
            guard let next = ready.withLock({ $0.first }) else {
                guard batch.isEmpty || stream.hasResponse else { break }
                let received = try await stream.next()
                ready.withLock { $0 = received[...] }
                continue
            }
            // Empty messages take memory too.
            bytes += next.payload.count + 8
            guard batch.isEmpty || bytes <= Topic.batchBytesMax else { break }
            ready.withLock { $0.removeFirst(1) }
            batch.append(Message(next))
            if counts(batch[batch.count - 1]) { count += 1 }
        }
        invariant(most <= 0 || !batch.isEmpty, "a batch waits for its first message")
        invariant(batch.count >= count && count <= max(most, 0), "a batch has at most the messages that were asked for")
        return batch
    }
}

/// A message of a topic.
public struct Message: Hashable, Sendable {
    public var topic: String
    /// Offsets are consecutive within the topic. Only after a restore from a backup do they continue with a much higher number.
    public var offset: Int64
    /// The revision at which the message was published. It rises across all topics.
    public var revision: Revision
    public var value: Value
    /// The user who published the message; empty if authentication is off.
    public var user: String
    /// Whether ``Topic/erase(at:)`` has removed its value and its user.
    public var isErased: Bool

    init(_ message: PublishedMessage) {
        topic = message.topic
        offset = message.offset
        revision = Revision(message.revision)
        value = Value(message.payload)
        user = message.user
        isErased = message.erased
    }
}
