internal import Coordination
internal import Determinism
internal import MVCC

/// A client that reads topics from any member, sometimes disconnects, and continues at another member after the last message that it received.
struct TopicSubscriber: RegistryUser {
    /// The events at the subscriber, in order.
    enum Event {
        case delivered(Topic, offset: Int64, revision: Int64, TopicPayload)
        /// Messages before this one are no longer available.
        case gone(Topic, first: Int64)
    }

    private(set) var events: [Event] = []
    private var reader: TopicReader?
    private var next: [Topic: Int64] = [:]

    var needsLease: Bool { false }
    var heldResources: [HeldResource] { [] }

    mutating func act(_ clientView: RegistryClientView, _ random: inout SplitMix64) -> RegistryClientAction? {
        guard let state = clientView.state, random.draw(below: 20) > 0 else {
            reader = nil
            return .switchMember
        }
        guard begin(in: state.view) else { return nil }
        do throws(RegistryError) {
            var reader: TopicReader
            if let open = self.reader {
                reader = open
            } else {
                reader = try TopicReader(next.mapValues { .offset($0) }, on: state.view)
            }
            for topic in reader.topics { reader.stir(topic) }
            let messages = try reader.read(state.view, bytesMax: random.pick([1, 100, 10_000]))
            self.reader = reader
            for message in messages { take(message) }
        } catch {
            reader = nil
            guard error.code == .offsetGone else { return nil }
            passOver(error.current, in: state.view)
        }
        return nil
    }

    /// Starts with the oldest available messages. False if a topic does not exist yet.
    private mutating func begin(in view: StoreView) -> Bool {
        for topic in TopicPublisher.topics where next[topic] == nil {
            guard let status = TopicStatus(of: topic, in: view) else { return false }
            next[topic] = status.first
            events.append(.gone(topic, first: status.first))
        }
        return true
    }

    private mutating func take(_ message: TopicMessage) {
        next[message.topic] = message.offset + 1
        events.append(
            .delivered(
                message.topic, offset: message.offset, revision: message.revision.number,
                TopicPayload(endOf: message.payload)))
    }

    /// Continues with the oldest available message of the topic for which it was too slow.
    private mutating func passOver(_ first: Int64, in view: StoreView) {
        for topic in TopicPublisher.topics {
            guard let status = TopicStatus(of: topic, in: view), status.first == first, next[topic] ?? 0 < first else {
                continue
            }
            next[topic] = first
            events.append(.gone(topic, first: first))
        }
    }

    mutating func learn(_ outcome: Outcome?) {}
    mutating func loseLease() {}
}
