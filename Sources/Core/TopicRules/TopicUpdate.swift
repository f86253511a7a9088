/// A change of some limits of a ``TopicRetention``. Nil leaves a limit as it is, and 0 removes it.
public struct TopicUpdate: Hashable, Sendable {
    public var messages: UInt64?
    public var bytes: UInt64?
    public var milliseconds: UInt64?

    public init(messages: UInt64? = nil, bytes: UInt64? = nil, milliseconds: UInt64? = nil) {
        (self.messages, self.bytes, self.milliseconds) = (messages, bytes, milliseconds)
    }

    /// The retention of the topic after this change. A new topic has no other limits.
    package func retention(after record: TopicRecord?) -> TopicRetention {
        var old = record?.retention ?? TopicRetention()
        old.messages = messages ?? old.messages
        old.bytes = bytes ?? old.bytes
        old.milliseconds = milliseconds ?? old.milliseconds
        return old
    }
}
