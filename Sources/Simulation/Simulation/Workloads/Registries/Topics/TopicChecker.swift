internal import Coordination
internal import MVCC

/// Compares the messages that subscribers received with all published ones, according to the committed entries.
struct TopicChecker {
    private struct Message {
        var topic: Topic
        var offset: Int64
        var revision: Int64
        var payload: TopicPayload
    }

    /// In the order of the log.
    private var messages: [Message] = []

    init(_ changes: [Int64: [Change]]) {
        for revision in changes.keys.sorted() {
            for change in changes[revision] ?? [] where change.kind == .put {
                let key = change.current.key
                guard let topic = TopicPublisher.topics.first(where: { $0.messages.contains(key) }) else { continue }
                let offset = key.suffix(8).reduce(0) { $0 << 8 | Int64($1) }
                messages.append(
                    Message(
                        topic: topic, offset: offset, revision: revision,
                        payload: TopicPayload(endOf: change.current.value)))
            }
        }
    }

    /// Number of published messages.
    var count: Int { messages.count }

    /// B2, B3: each sender's messages are published once, and in the order in which it sent them.
    func checkSenders() -> RegistryModel.Finding? {
        var last: [UInt32: UInt32] = [:]
        for message in messages {
            let (client, number) = (message.payload.client, message.payload.number)
            let expected = (last[client] ?? 0) + 1
            guard number != expected else {
                last[client] = number
                continue
            }
            let text = "message \(number) of client \(client + 1) is published where \(expected) comes next"
            return (number < expected ? .b2 : .b3, text)
        }
        return nil
    }

    /// B1, B2, B4: a subscriber receives the published messages, each once and in the common order, and is notified of those that it missed.
    func check(_ events: [TopicSubscriber.Event]) -> RegistryModel.Finding? {
        var next: [Topic: Int64] = [:]
        var place = 0
        for event in events {
            switch event {
            case .gone(let topic, let first): next[topic] = max(first, next[topic] ?? 0)
            case .delivered(let topic, let offset, let revision, let payload):
                let name = "message \(offset) of \(topic.text)"
                if offset < next[topic] ?? 0 { return (.b2, "has \(name) again") }
                while place < messages.count, messages[place].offset < next[messages[place].topic] ?? 0 { place += 1 }
                guard place < messages.count else { return (.b4, "has \(name), which is not in the log") }
                let expected = messages[place]
                guard expected.topic == topic, expected.offset == offset else {
                    return (.b1, "has \(name) where \(expected.offset) of \(expected.topic.text) comes next")
                }
                guard expected.revision == revision, expected.payload == payload else {
                    return (.b4, "has \(name) otherwise than it is in the log")
                }
                next[topic] = offset + 1
                place += 1
            }
        }
        return nil
    }
}
