internal import Determinism

/// The router's state of one call.
struct RoutedCall: Sendable {
    var plan: CallPolicy
    /// The member that executes the call now, or that got the last attempt.
    var member: EndpointID?
    var attempts = 0
    var isUnderWay = false
    /// The earliest time for the next attempt.
    var notBefore = Instant(nanoseconds: 0)
    /// Whether an attempt may have been applied.
    var mayBeApplied = false
}
