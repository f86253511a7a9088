/// The part of a session that the client's thread needs to renew its lease.
package struct RenewedSession: Sendable {
    package let lease: LeaseID
    package let timeToLive: Duration
    package let state: LeaseState
    package var clock: SessionClock

    package init(lease: LeaseID, timeToLive: Duration, state: LeaseState, clock: SessionClock) {
        self.lease = lease
        self.timeToLive = timeToLive
        self.state = state
        self.clock = clock
    }

    var remaining: Duration { clock.remaining }

    /// The explanation for an error message, if code runs this much later than it should have. Nil for a normal delay.
    package func pauseText(lateBy time: Duration) -> String? {
        guard time > max(timeToLive / 20, .milliseconds(200)) else { return nil }
        let tenths = time.wholeMilliseconds / 100
        return "this process was paused for at least \(tenths / 10).\(tenths % 10) s"
    }
}
