internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI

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
}

extension HoldfastClient {
    /// Delivers the messages of several topics in the order in which they were published.
    @discardableResult
    public func withMessages<Result>(
        of topics: [String: Topic.Start], isolation: isolated (any Actor)? = #isolation,
        _ body: (Messages) async throws -> Result
    ) async throws -> Result {
        var positions: [TopicPosition] = []
        for (name, start) in topics.sorted(by: { $0.key < $1.key }) {
            var position = TopicPosition()
            position.topic = name
            switch start {
            case .oldest: position.offset = 0
            case .next: position.offset = try await nextOffset(of: name) ?? -1
            case .offset(let offset): position.offset = offset
            case .consumer(let consumer): position.consumer = consumer
            }
            positions.append(position)
        }
        let stream = ResumingStream(.topicsSubscribe, SubscriptionProgress(positions), of: runtime)
        defer { stream.end() }
        try await stream.begin()
        return try await body(Messages(stream: stream))
    }

    /// A stream that resumes must know its offset: "the next message" would skip those that were published meanwhile.
    ///
    /// Nil if the topic cannot be described. The subscription then has the error, if there is one for it.
    private func nextOffset(of name: String) async throws(HoldfastError) -> Int64? {
        do throws(HoldfastError) {
            return try await whenAvailable { () throws(HoldfastError) in try await topic(name).status().nextOffset }
        } catch {
            guard error.isOutage || error.kind == .cancelled else { return nil }
            throw error
        }
    }
}

/// Messages as they are published. For one reader. The sequence ends only with an error.
public struct Messages: AsyncSequence, Sendable {
    public typealias Element = Message
    public typealias Failure = HoldfastError

    let stream: ResumingStream<SubscriptionProgress>

    public func makeAsyncIterator() -> Iterator { Iterator(stream: stream) }

    public struct Iterator: AsyncIteratorProtocol {
        let stream: ResumingStream<SubscriptionProgress>
        private var ready: ArraySlice<PublishedMessage> = []

        init(stream: ResumingStream<SubscriptionProgress>) { self.stream = stream }

        public mutating func next(isolation: isolated (any Actor)?) async throws(HoldfastError) -> Message? {
            while true {
                if let message = ready.popFirst() { return Message(message) }
                ready = try await stream.next()[...]
            }
        }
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

    init(_ message: PublishedMessage) {
        topic = message.topic
        offset = message.offset
        revision = Revision(message.revision)
        value = Value(message.payload)
        user = message.user
    }
}
