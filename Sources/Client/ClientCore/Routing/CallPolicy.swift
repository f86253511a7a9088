public import Determinism

/// How a call may be routed and retried.
public struct CallPolicy: Hashable, Sendable {
    /// The preferred member. Every member accepts every call, but the leader executes writes faster.
    public enum Aim: Hashable, Sendable {
        case anyone
        case leader
    }

    public var aim: Aim
    /// Whether the call is safe to execute twice: reads, lease renewals, and writes with a request ID.
    public var isRepeatable: Bool
    /// Whether the call is a long-lived stream. A stream is sent once; its owner opens another one if it ends.
    public var isStream: Bool
    /// How long a repeatable call waits for one member before it is sent to another; nil for ``RouterLimits/attemptFor``.
    public var attemptFor: Duration?
    /// The time at which the call expires, on the clock of the router's `now`.
    public var deadline: Instant

    public init(
        aim: Aim = .anyone, isRepeatable: Bool, isStream: Bool = false, attemptFor: Duration? = nil, deadline: Instant
    ) {
        self.aim = aim
        self.isRepeatable = isRepeatable
        self.isStream = isStream
        self.attemptFor = attemptFor
        self.deadline = deadline
    }
}
