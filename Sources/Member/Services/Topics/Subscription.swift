internal import Coordination
internal import GRPC
internal import Replica

/// A client's subscription to topics.
final class Subscription {
    let id: RequestID
    let call: Call
    /// The subscriber, while authentication is enabled.
    let caller: Caller?
    var user: UserName? { caller?.user }
    /// The client's metadata requests an error while there is no leader.
    let requiresLeader: Bool
    var reader: TopicReader
    /// The subscriber has received everything, and is woken when there is more.
    var isWaiting = false
    /// ``SubscriptionTable`` has removed this subscription.
    var hasEnded = false

    init(_ reader: TopicReader, _ call: Call, caller: Caller?) {
        id = call.requestID
        self.call = call
        self.caller = caller
        requiresLeader = call.requiresLeader
        self.reader = reader
    }
}
