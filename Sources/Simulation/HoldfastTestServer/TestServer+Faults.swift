public import Holdfast
internal import Server
internal import Synchronization

/// Fault injection. Only ``advance(by:)`` and the functions that expire sessions wait until the fault has taken effect.
extension TestServer {
    /// Stops all responses of the server for `duration`, as if its machine were paused. Sessions with a shorter TTL expire.
    public func pause(for duration: Duration) { parts.withLock { $0?.member.standStill(for: duration) } }

    /// Advances the server's clock by `duration`, as if the server and all clients had been paused. When this returns, all leases, reservations and
    /// other timers that expire in this time have expired.
    ///
    /// Clients created within ``run(isolation:_:)``, in its task or its child tasks, use the same clock, so they lose their sessions before the
    /// server expires the leases. A session with a TTL longer than `duration` is renewed at once and continues. Other clients, such as those of other
    /// processes, notice at their next renewal. Request timeouts and sleeps are not affected.
    public func advance(by duration: Duration) async {
        await disturb { [time] member, done in
            member.advance(by: duration, after: { time.advance(by: duration) }, then: done)
        }
    }

    /// Expires a session and everything attached to it without informing its client. The client notices at its next renewal, after at most a third of
    /// the TTL.
    public func expireSession(_ lease: LeaseID) async {
        await disturb { member, done in member.endLeases([lease.number], then: done) }
    }

    /// Expires all sessions, like ``expireSession(_:)``.
    public func expireAllSessions() async { await disturb { member, done in member.endLeases(then: done) } }

    /// Simulates a cluster without a leader for `duration`. Writes and linearizable reads wait for a leader until their timeout,
    /// ``Consistency/local`` reads still work, and no lease expires or is renewed.
    public func simulateLeaderLoss(for duration: Duration) {
        parts.withLock { $0?.member.simulateLeaderLoss(for: duration) }
    }

    /// Delays all further responses by `delay`. The server still executes requests immediately.
    public func delayResponses(by delay: Duration) { parts.withLock { $0?.line.delayResponses(by: delay) } }

    /// Closes the connections of all clients. They can reconnect immediately.
    public func closeConnections() { parts.withLock { $0?.line.cut() } }

    /// Resets all open streams, including watches, as a proxy does after a timeout. The connections stay open.
    ///
    /// - Parameter code: the HTTP/2 error code in RST_STREAM; nginx sends 2, INTERNAL_ERROR.
    public func resetStreams(withCode code: UInt32 = 2) { parts.withLock { $0?.line.resetStreams(code) } }

    private func disturb(_ begin: @Sendable (EmbeddedMember, @escaping @Sendable () -> Void) -> Void) async {
        await withCheckedContinuation { continuation in
            parts.withLock { parts in
                guard let parts else { return continuation.resume() }
                begin(parts.member) { continuation.resume() }
            }
        }
    }
}

/// Faults for `CallFault.precede`, whose closure cannot wait.
extension TestServer {
    /// Starts ``expireAllSessions()`` without waiting for it.
    package func beginEndingSessions() { parts.withLock { $0?.member.endLeases {} } }

    /// Starts ``advance(by:)`` without waiting for it.
    package func beginAdvancing(by duration: Duration) {
        parts.withLock { $0?.member.advance(by: duration, after: { [time] in time.advance(by: duration) }) {} }
    }
}
