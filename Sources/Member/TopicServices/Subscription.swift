internal import Coordination
internal import GRPC
internal import Replica
internal import ServiceCore

/// A client's subscription to topics.
final class Subscription {
    let id: RequestID
    let call: Call
    var reader: TopicReader
    /// The subscriber has received everything, and is woken when there is more.
    var isWaiting = false
    /// ``SubscriptionTable`` has removed this subscription.
    var hasEnded = false

    init(_ reader: TopicReader, _ call: Call) {
        id = call.requestID
        self.call = call
        self.reader = reader
    }
}
