public import MVCC
public import Registries

/// The position of a subscriber in its topics. It reads their messages in the order in which they were published, each once.
///
/// This is the order of revisions across all topics, so it is the same for every subscriber on every member.
/// A view contains all messages up to its revision, so the next message is the earliest unread one of all topics. A reader needs only the view:
/// it can continue with one that came from another member as a snapshot.
public struct TopicReader: Hashable, Sendable {
    private struct Place: Hashable, Sendable {
        var topic: Topic
        var next: Int64
        /// Whether there may be unread messages. If not, the topic is not searched.
        var mayHaveMore = true
    }

    /// Ordered by name.
    private var places: [Place] = []

    /// The number of messages that one search returns if there is only one topic.
    private static let piece = 256

    /// Throws if a topic does not exist, or if an offset is no longer stored or was never assigned.
    /// `starts` has at most ``TopicLimits/subscribedMax`` topics.
    public init(_ starts: [Topic: TopicStart], on view: StoreView) throws(RegistryError) {
        for (topic, start) in starts.sorted(by: { $0.key.name.lexicographicallyPrecedes($1.key.name) }) {
            places.append(Place(topic: topic, next: try Self.next(topic, start, view)))
        }
    }

    public var topics: [Topic] { places.map(\.topic) }

    /// Whether there may be unread messages.
    public var mayHaveMore: Bool { places.contains { $0.mayHaveMore } }

    /// Records that the topic has changed since it was read to its end.
    public mutating func stir(_ topic: Topic) {
        guard let index = places.firstIndex(where: { $0.topic == topic }) else { return }
        places[index].mayHaveMore = true
    }

    /// Returns the next messages, until their payloads reach `bytesMax` or there are no more. The result is empty if there are none at the moment.
    ///
    /// Throws if unread messages, or their topic, were deleted.
    public mutating func read(_ view: StoreView, bytesMax: Int) throws(RegistryError) -> [TopicMessage] {
        var messages: [TopicMessage] = []
        var bytes = 0
        let active = places.indices.filter { places[$0].mayHaveMore }
        var sources: [Source] = []
        for index in active {
            sources.append(Source(index, try look(at: index, view, atMost: max(Self.piece / active.count, 1))))
        }
        while bytes < bytesMax, let nearest = sources.indices.min(by: { sources[$0].precedes(sources[$1]) }),
            let message = sources[nearest].messages.popLast()
        {
            let place = sources[nearest].place
            places[place].next = message.offset + 1
            bytes += message.payload.count + Self.messageBytes
            messages.append(message)
            if sources[nearest].messages.isEmpty, places[place].mayHaveMore {
                sources[nearest].messages = try look(at: place, view, atMost: max(Self.piece / active.count, 1))
            }
        }
        for source in sources where !source.messages.isEmpty { places[source.place].mayHaveMore = true }
        return messages
    }

    /// What a message counts in addition to its payload, so that many empty messages reach the limit too.
    private static let messageBytes = 32

    /// Messages of one topic that were found in the store but not returned yet, the next one last.
    private struct Source {
        let place: Int
        var messages: [TopicMessage]

        init(_ place: Int, _ messages: [TopicMessage]) {
            self.place = place
            self.messages = messages
        }

        /// Topics without messages come last. If two topics have messages of one revision, of which one is the cluster's own,
        /// they are ordered by name.
        func precedes(_ other: Source) -> Bool {
            guard let next = messages.last else { return false }
            guard let its = other.messages.last else { return true }
            return (next.revision, place) < (its.revision, other.place)
        }
    }

    /// Finds the next messages of a topic, in reverse order, and records whether there are more after them.
    private mutating func look(
        at index: Int, _ view: StoreView, atMost count: Int
    ) throws(RegistryError) -> [TopicMessage] {
        let (topic, next) = (places[index].topic, places[index].next)
        let found = try? view.range(RangeQuery(topic.keptMessages(from: next, in: view), limit: Int64(count)))
        let messages = (found?.keyValues ?? []).map { TopicMessage($0, of: topic) }
        places[index].mayHaveMore = found?.more == true
        if let first = messages.first {
            guard first.offset - Int64(first.leftOut) <= next else { throw topic.gone(next, first: first.offset) }
        } else {
            // There is no new message, or the topic was deleted and perhaps created again.
            guard let record = TopicRecord(of: topic, in: view) else { throw topic.absence }
            guard record.first <= next else { throw topic.gone(next, first: record.first) }
        }
        return messages.reversed()
    }

    private static func next(
        _ topic: Topic, _ start: TopicStart, _ view: StoreView
    ) throws(RegistryError) -> Int64 {
        guard let status = TopicStatus(of: topic, in: view) else { throw topic.absence }
        switch start {
        case .oldest: return status.first
        case .next: return status.next
        case .consumer(let consumer, let otherwise):
            let known = TopicConsumer(consumer, of: topic, in: view)
            return try next(topic, known.map { .offset($0.offset) } ?? otherwise, view)
        case .offset(let offset):
            guard (0...status.next).contains(offset) else { throw topic.future(offset, next: status.next) }
            return offset == 0 ? status.first : offset
        }
    }
}

/// Where a subscription starts in a topic.
public enum TopicStart: Hashable, Sendable {
    /// At the oldest message that is kept.
    case oldest
    /// At the next message that is published.
    case next
    /// At this offset, which must still be stored or be that of the next message. 0 means the oldest message.
    case offset(Int64)
    /// At the last offset that the named consumer committed, or at `otherwise` if it has never committed.
    indirect case consumer([UInt8], otherwise: TopicStart)
}
