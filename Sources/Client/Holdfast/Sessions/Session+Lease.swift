internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf

/// Grants, confirms and revokes the lease of a session.
extension Session {
    /// A session whose lease does not exist yet. The client chooses the ID, so that it is known from the first attempt on.
    init(of client: HoldfastClient, timeToLive: Duration, lockDelay: Duration) throws(HoldfastError) {
        guard (.zero...Session.lockDelayMax).contains(lockDelay) else {
            throw HoldfastError(.invalidArgument, .notApplied, "a lock delay can be up to ten minutes")
        }
        guard timeToLive >= .milliseconds(100) else {
            throw HoldfastError(.invalidArgument, .notApplied, "the TTL of a session must be at least 100 ms")
        }
        let clock = SessionClock(client.configuration.time)
        self.init(
            lease: LeaseID(max(1, Int64(SystemRandom.seed() >> 1))), timeToLive: timeToLive, lockDelay: lockDelay,
            client: client, clock: clock, state: LeaseState(clock))
    }

    /// A session with a new lease, and more than half of its TTL ahead.
    static func begin(_ client: HoldfastClient, timeToLive: Duration, lockDelay: Duration = .zero)
        async throws(HoldfastError) -> Session
    {
        var grantsLeft = 3
        while true {
            let session = try Session(of: client, timeToLive: timeToLive, lockDelay: lockDelay)
            try await session.grant()
            do throws(HoldfastError) {
                return try await session.confirmed(waitsThroughOutages: false)
            } catch {
                // The lease may have expired before its grant arrived.
                grantsLeft = session.state.end == nil || error.code != .sessionExpired ? 0 : grantsLeft - 1
                await session.close()
                guard grantsLeft > 0 else { throw error }
            }
        }
    }

    private func grant() async throws(HoldfastError) {
        let (seconds, attoseconds) = timeToLive.components
        let message = LeaseGrantRequest(ttl: seconds + (attoseconds > 0 ? 1 : 0), id: lease.number)
        let fields =
            attoseconds > 0 ? [("holdfast-lease-ttl-milliseconds", "\(timeToLive.nanoseconds / 1_000_000)")] : []
        var request = CallRequest(
            method: .leaseGrant, message: message.encoded(), timeout: client.configuration.requestTimeout,
            grants: .current)
        request.isWrite = true
        request.isRepeatable = false
        request.fields = fields
        do throws(HoldfastError) {
            _ = try await client.performAtRate(request) { [self] response, engine in
                let granted = try? LeaseGrantResponse(decoding: response.message)
                client.runtime.clusterID = granted?.header?.clusterID ?? 0
                beginRenewals(after: response, granted: .seconds(granted?.ttl ?? 0), on: engine)
            }
        } catch {
            if error.code == .cancelled, error.outcome == .unknown { try? await revoke(within: .seconds(1)) }
            throw error
        }
    }

    /// Call this on the client's thread, because the task may have to wait for a thread for longer than the TTL.
    func beginRenewals(after grant: CallResponse, granted: Duration, on engine: Engine) {
        clock.begin(sentAt: grant.sentAt, timeToLive: min(timeToLive, granted))
        engine.keep(renewed)
    }

    /// The current session of this lease, or the last one if none is valid.
    var latest: Session {
        var session = self
        session.clock = state.clock
        return session
    }

    /// Waits until a session of this lease has more than half of its TTL ahead.
    ///
    /// - Parameter waitsThroughOutages: if false, it waits at most for the request timeout.
    func confirmed(waitsThroughOutages: Bool) async throws(HoldfastError) -> Session {
        var start: (time: HoldfastClock.Instant, renewals: Int)?
        while true {
            let session = latest
            if session.remaining > timeToLive / 2 { return session }
            if let end = state.end { throw end }
            let (time, renewals) = start ?? (.now, state.renewals)
            start = (time, renewals)
            // The TTL counts from when a renewal was sent, so one that has waited through an outage leaves too little
            // time.
            guard
                .now < time + client.configuration.requestTimeout
                    || (waitsThroughOutages && state.renewals < renewals + 5)
            else {
                throw HoldfastError(
                    .sessionExpired, .notApplied, "the cluster responds too slowly for a TTL of \(timeToLive)",
                    cause: .unconfirmedLease)
            }
            try await client.pause(for: min(timeToLive / 20, .milliseconds(50)))
        }
    }

    /// Stops the work of the session, and the renewals.
    func end(_ reason: HoldfastError) {
        state.end(reason)
        client.runtime.giveBack(lease)
    }

    /// Ends the session after this time. The timer runs on the client's thread, because the work may block all other
    /// threads.
    func end(after time: Duration, of resource: String) {
        let reason = "\(resource) was held for its maximum of \(time): the lease is no longer renewed"
        client.runtime.end(lease, after: time, because: reason)
    }

    func stopRenewals() { end(HoldfastError(.sessionExpired, .notApplied, "the session has ended")) }

    /// Whether the cluster has responded lately: the lease is not suspended.
    var responds: Bool { state.clock.isAlive || state.end != nil }

    /// Ends the lease, so that other clients do not have to wait until it expires. Call it only after the work has
    /// ended: if an operator has broken the lease, this call confirms that the holder has stopped.
    ///
    /// - Parameter release: a release that also ends the lease, in the same log entry.
    func close(with release: PlaceRequest? = nil, responds: Bool? = nil) async {
        let (responds, time) = (responds ?? self.responds, min(timeToLive, .seconds(5)))
        var unreleased = cleanups.subjects
        stopRenewals()
        guard responds else { return client.runtime.revokeLater(lease) }
        do throws(HoldfastError) {
            if let release {
                do throws(HoldfastError) {
                    guard try await !writeInCleanup(.locksRelease, release, within: time).leaseRevoked else { return }
                } catch {
                    if error.code != .staleToken { unreleased += release.subjects }
                    if error.kind == .unavailable { throw error }
                    for subject in release.subjects where error.code != .staleToken {
                        client.configuration.log(
                            .warning, "a release has failed, so the lease is revoked",
                            ["of": subject, "reason": error.message])
                    }
                }
            }
            try await revoke(within: time)
        } catch {
            // After other errors the lease expires by itself.
            if error.isPassing { client.runtime.revokeLater(lease) }
            for subject in unreleased where error.code != .notFound {
                client.configuration.log(
                    .warning, "not released yet: if this process exits first, others wait until the TTL has passed",
                    ["of": subject, "reason": error.message])
            }
        }
    }

    private func revoke(within time: Duration) async throws(HoldfastError) {
        try await writeInCleanup(.leaseRevoke, LeaseRevokeRequest(id: lease.number), within: time)
    }
}
