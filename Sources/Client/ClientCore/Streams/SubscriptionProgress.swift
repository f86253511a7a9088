internal import EtcdAPI
public import HoldfastAPI

/// The position of a subscription in each of its topics.
public struct SubscriptionProgress: StreamProgress {
    public static let sendsMore = false

    private var topics: [TopicPosition]

    public init(_ topics: [TopicPosition]) { self.topics = topics }

    public mutating func begin() -> SubscribeRequest {
        var request = SubscribeRequest()
        request.topics = topics
        return request
    }

    /// Returns the new messages and advances the positions.
    public mutating func take(_ response: SubscribeResponse) -> [PublishedMessage] {
        for message in response.messages {
            guard let place = topics.firstIndex(where: { $0.topic == message.topic }) else { continue }
            topics[place].offset = message.offset + 1
            // From now on the offset counts: the consumer's committed offset may be older.
            topics[place].consumer = ""
        }
        return response.messages
    }
}
