/// Limits of one event loop.
public struct LoopLimits: Sendable {
    /// Events read from epoll in one turn; the rest wait for the next turn.
    public var eventsPerTurnMax: Int32 = 256
    /// Bytes read from a priority connection in one turn; the rest wait for the next turn.
    public var readBytesMax = 128 << 10
    /// The same limit for an ordinary connection, because processing its input delays all others. Less is read if the
    /// connection's last read took longer than `heavyInputFor`.
    public var ordinaryReadBytesMax = 16 << 10
    /// The time limit for reading ordinary connections in one turn. At least one ready connection is always read; the rest wait for the next turn.
    /// A turn has a fixed cost, for `epoll` and for the messages to other members, so shorter turns lower the throughput.
    public var ordinaryInputFor: Duration = .milliseconds(1)
    /// The same limit for new and heavy connections, and for accepting connections (at least one per listener). This time delays all other
    /// connections.
    public var heavyInputFor: Duration = .microseconds(150)
    /// The time limit for `closed` calls in one turn. At least one is made.
    public var closingFor: Duration = .microseconds(250)
    /// Connections accepted from one listener in one turn; the rest wait for the next turn.
    public var acceptsPerTurnMax = 64
    /// A listener closes a new connection at once unless its descriptor is below this number. A new socket gets the lowest free descriptor,
    /// so accepted connections never have the higher ones, whichever loop serves them and however long they take to close.
    public var acceptedDescriptorsMax = Int.max
    /// How long a listener pauses when the process has no free descriptors.
    public var acceptPause: Duration = .milliseconds(100)
    /// A timer this late means that the loop was blocked: it drains priority connections before it runs any timer. Half an election timeout is a good
    /// value.
    public var lateAfter: Duration = .milliseconds(500)
    /// The time limit for draining priority connections.
    public var drainFor: Duration = .milliseconds(50)
    /// The maximum number of resting connections. Each one uses a descriptor and the kernel's buffer of unread input.
    public var restingMax = 256
    /// The capacity that a connection's output buffer keeps when it is empty.
    public var outputBytesKept = 256 << 10
    /// ``outputBytesKept`` applies to priority connections and for descriptors below this number; others keep
    /// ``smallBytesKept``. A new socket gets the lowest free descriptor, so this bounds the large buffers of all loops
    /// of a process.
    public var descriptorsWithLargeBuffers = Int.max
    public static let smallBytesKept = 4 << 10

    public init() {}
}
