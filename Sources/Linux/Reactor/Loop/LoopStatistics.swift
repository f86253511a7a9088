/// Counters of a loop since its creation.
public struct LoopStatistics: Hashable, Sendable {
    public var turns: UInt64 = 0
    /// Turns in which a timer was later than `LoopLimits.lateAfter`.
    public var lateTurns: UInt64 = 0
    public var bytesRead: UInt64 = 0
    public var bytesWritten: UInt64 = 0
    public var accepted: UInt64 = 0
    /// Times that a listener paused because the process had no free descriptors.
    public var acceptPauses: UInt64 = 0
    /// Events for a descriptor that was closed and reused after the kernel had reported them.
    public var staleEvents: UInt64 = 0
}
