internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Simulation

/// Checks that a subscription starts at the requested position, and delivers the model's messages in order, without a
/// gap.
struct SubscriptionCheck: StreamCheck {
    private var positions: [TopicPosition]
    private var lastRevision: Int64 = 0

    init(_ request: SubscribeRequest) { positions = request.topics }

    mutating func take(_ message: [UInt8], in window: Window) throws {
        guard let keys = window.history?.keys else { return }
        let response = try SubscribeResponse(decoding: message, limits: .response)
        for found in response.messages {
            guard let place = positions.firstIndex(where: { $0.topic == found.topic }),
                let topic = Topic(Array(found.topic.utf8)),
                let stored = keys.lastPut(of: topic.key(of: found.offset)).map({ TopicMessage($0, of: topic) }),
                stored.payload == found.payload[...], stored.revision.number == found.revision,
                stored.user == Array(found.user.utf8)
            else { throw Finding(.b4, "has \(brief(found)), which was not published") }
            let isKept = keys.keeps(topic.key(of: found.offset), at: response.header?.revision ?? 0)
            try require(
                isKept || response.header?.revision ?? 0 < keys.first, .b4, "has \(brief(found)), which was deleted")
            try require(found.revision >= lastRevision, .b1, "has revision \(found.revision) after \(lastRevision)")
            let previous = keys.keysEver(in: KeyRange(key: topic.messages.key, end: topic.key(of: found.offset))).last
            let isNext = offsets(of: positions[place], topic, window).contains { offset in
                switch offset {
                case 0: previous.map { !keys.keeps($0, at: response.header?.revision ?? 0) } ?? true
                case -1: found.revision > window.revisions.lowerBound
                default: offset <= found.offset && previous?.lexicographicallyPrecedes(topic.key(of: offset)) ?? true
                }
            }
            try require(isNext, .b1, "has offset \(found.offset) for \(brief(positions[place]))")
            (positions[place].offset, positions[place].consumer, lastRevision) = (found.offset + 1, "", found.revision)
        }
    }

    /// The offsets at which the subscription may start: the requested one, or those that its consumer had during the
    /// window.
    private func offsets(of position: TopicPosition, _ topic: Topic, _ window: Window) -> Set<Int64> {
        guard !position.consumer.isEmpty else { return [position.offset] }
        let key = topic.key(ofConsumer: Array(position.consumer.utf8))
        return Set(
            window.revisions.map {
                window.history?.keys[key, at: $0]?.value.prefix(8).reduce(0) { $0 << 8 | Int64($1) } ?? position.offset
            })
    }

    func mayEnd(with code: String, in window: Window) -> Bool {
        guard let keys = window.history?.keys else { return true }
        return positions.contains { position in
            guard let topic = Topic(Array(position.topic.utf8)) else { return true }
            if !topic.isReserved, window.lacks(topic.recordKey) { return true }
            return offsets(of: position, topic, window).contains { offset in
                let all = keys.keysEver(in: topic.messages)
                // Either the offset was never assigned, or a message that the subscription needs has been deleted.
                guard code == "OFFSET_GONE" else { return offset > 0 && window.lacksMessage(topic.key(of: offset - 1)) }
                return (offset > 0 ? [topic.key(of: offset)] : all).contains { !keys.keeps($0, at: keys.last) }
                    && (offset <= 0
                        || keys.kept(topic.messages, at: keys.last).first.map {
                            topic.key(of: offset).lexicographicallyPrecedes($0.key)
                        } ?? true || keys.first > 1)
            }
        }
    }
}
