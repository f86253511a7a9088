/// The part of a session that the client's thread needs to renew its lease.
package struct RenewedSession: Sendable {
    let lease: LeaseID
    let timeToLive: Duration
    let state: LeaseState
    var clock: SessionClock

    var remaining: Duration { clock.remaining }

    /// The explanation for an error message, if code runs this much later than it should have. Nil for a normal delay.
    package func pauseText(lateBy time: Duration) -> String? {
        guard time > max(timeToLive / 20, .milliseconds(200)) else { return nil }
        let tenths = time.wholeMilliseconds / 100
        return "this process was paused for at least \(tenths / 10).\(tenths % 10) s"
    }
}
