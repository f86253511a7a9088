internal import Bytes
public import MVCC
internal import Registries

/// A message as subscribers receive it.
///
///     value: cluster time (ms) · bytes before · offsets left out before (varints) · user (with its length) · payload
public struct TopicMessage: Hashable, Sendable {
    public let topic: Topic
    /// Consecutive in a topic, except for a jump after a restore.
    public let offset: Int64
    /// The revision of the entry that published it. It rises across all topics.
    public let revision: Revision
    /// Cluster time at which it was published, in milliseconds.
    public let milliseconds: UInt64
    /// The user who published it; empty if authentication was off.
    public let user: [UInt8]
    public let payload: ArraySlice<UInt8>
    /// An erased message has no user and no payload.
    public let isErased: Bool
    /// What it counts for the size of its topic: that of the payload as it was published.
    public let payloadBytes: UInt64
    /// The bytes of all payloads that were published before it.
    let bytesBefore: UInt64
    /// The number of offsets between the previous message and this one that were never assigned.
    let leftOut: UInt64

    /// - Parameter keyValue: a key of ``Topic/messages``.
    public init(_ keyValue: KeyValue, of topic: Topic) {
        self.topic = topic
        offset = Topic.offset(inKey: keyValue.key)
        revision = keyValue.created
        let value = keyValue.value
        let head = TopicMessageHead(value)
        (milliseconds, bytesBefore, leftOut) = (head.milliseconds, head.bytesBefore, head.leftOut)
        (isErased, payloadBytes) = (head.isErased, head.payloadBytes)
        user = isErased ? [] : Array(value[head.user])
        payload = value[head.user.upperBound...]
    }

    /// The value of a message that is published now. `end` is the end of the topic before it.
    static func value(_ payload: [UInt8], by user: UserName, after end: TopicEnd, leftOut: UInt64) -> [UInt8] {
        var value: [UInt8] = []
        value.reserveCapacity(payload.count + user.utf8.count + 16)
        value.appendVarint(end.milliseconds)
        value.appendVarint(end.bytes)
        value.appendVarint(leftOut)
        value.appendLengthPrefixed(user.utf8)
        value += payload
        return value
    }
}
