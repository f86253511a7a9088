internal import Determinism

/// The router's state of one call.
struct RoutedCall: Sendable {
    var plan: CallPolicy
    var beganAt: Instant
    /// The member that executes the call now, or that got the last attempt.
    var member: EndpointID?
    var attempts = 0
    /// The attempts that failed only after a long wait.
    var slowAttempts = 0
    /// The attempts that met a full disk or a CORRUPT alarm.
    var unfitAttempts = 0
    var isUnderWay = false
    /// When the last attempt was sent, and how.
    var sentAt = Instant(nanoseconds: 0)
    var patience = CallRouter.Patience.waits
    /// Whether the router has ended the current attempt, and how often it has done so.
    var isAborted = false
    var moves = 0
    /// Until when the call waits for a connection or a probe, unless that arrives earlier.
    var waitsUntil = Instant(nanoseconds: 0)
    /// The earliest time for the next attempt.
    var notBefore = Instant(nanoseconds: 0)
    /// Whether an attempt may have been applied.
    var mayBeApplied = false
}
