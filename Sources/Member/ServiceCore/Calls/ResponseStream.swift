/// A response of many messages, which are generated as fast as the client reads them.
public protocol ResponseStream {
    /// Whether the last message has been returned.
    var isFinished: Bool { get }

    /// The next encoded message; nil if this step had none, for the reason in ``idleReason``.
    mutating func next() -> [UInt8]?

    var idleReason: StreamIdleReason { get }
    /// Whether it keeps an old state of the store in memory until it has finished.
    var keepsState: Bool { get }
}

extension ResponseStream {
    public var idleReason: StreamIdleReason { .working }
    public var keepsState: Bool { false }
}

/// Why a ``ResponseStream`` has no message.
public enum StreamIdleReason {
    /// It needs another step, after other requests were served.
    case working
    /// It has no data until ``Call/wake()`` is called.
    case waiting
    /// It has failed.
    case rejected(RequestError)
}
