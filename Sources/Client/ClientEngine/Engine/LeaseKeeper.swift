internal import Bytes
internal import ClientCore
internal import EtcdAPI
internal import Protobuf
internal import Reactor

/// Renews one lease, on the client's thread: renewals are on time even if all threads of the program's tasks are
/// blocked.
///
/// It suspends the session when no renewal is in time, and begins a new session after the next renewal: see
/// ``LeaseState``.
final class LeaseKeeper {
    private unowned let engine: Engine
    /// The latest session of the lease.
    private var session: RenewedSession
    private var isSuspended: Bool
    private var timer: TimerID?
    private var limit: TimerID?
    /// The calls of the renewal in progress, by their numbers. The first response counts.
    private var calls: [(number: Int, ticket: RoutedCallID?)] = []
    private var callCount = 0
    private var trouble = "no response from the cluster in time"
    private var isOver = false
    /// When this thread should run next at the latest, on the clock of sessions.
    private var dueAt: UInt64 = 0

    init(_ session: RenewedSession, on engine: Engine) {
        self.engine = engine
        (self.session, isSuspended) = (session, !session.clock.isAlive)
        if session.remaining > session.timeToLive / 2 { waitForNextRenewal() } else { wait(.zero) }
    }

    /// How long a renewal may take.
    private var timeLeft: Duration { isSuspended ? max(session.timeToLive, .seconds(1)) : session.remaining }

    /// Renews earlier after a slow response, because the TTL counts from when the request was sent.
    private func waitForNextRenewal() {
        let early = max(session.remaining - session.timeToLive * 3 / 5, session.timeToLive / 20)
        wait(min(early, session.timeToLive / 3))
    }

    private func wait(_ time: Duration) {
        invariant(timer == nil && calls.isEmpty, "the next renewal is planned once, after the last one has ended")
        let time = min(time, timeLeft)
        dueAt = engine.configuration.time.now + time.nanoseconds
        timer = engine.schedule(after: time) { [unowned self] in renew() }
    }

    /// Renews the lease without waiting for the timer. If a renewal is already in progress and the session is still valid, that one is sufficient.
    func renewNow() {
        guard calls.isEmpty || !session.clock.isAlive else { return }
        withdrawCalls()
        renew()
    }

    private func renew() {
        timer = nil
        guard session.state.end == nil else { return stop() }
        suspendIfLate()
        dueAt = engine.configuration.time.now + timeLeft.nanoseconds
        send(attemptFor: session.timeToLive)
        guard !calls.isEmpty, engine.router.hasSeveralLinks else { return }
        // Send further renewals, and keep the earlier calls open, because with a slow leader every member is slow. The
        // second renewal goes directly to the leader, and the third tries all members.
        unlessRenewed(within: session.timeToLive / 20) { [unowned self] in
            unlessRenewed(within: session.timeToLive / 8) { [unowned self] in send(attemptFor: session.timeToLive / 5) }
            send(attemptFor: session.timeToLive, prefersLeader: true)
        }
    }

    private func unlessRenewed(within time: Duration, _ action: @escaping () -> Void) {
        timer = engine.schedule(after: time) { [unowned self] in
            timer = nil
            if timeLeft > .zero { action() }
        }
    }

    private func send(attemptFor time: Duration, prefersLeader: Bool = false) {
        let message = LeaseKeepAliveRequest(id: session.lease.number).encoded()
        var request = CallRequest(
            method: .leaseKeepAlive, message: message, timeout: timeLeft, grants: .none)
        request.attemptFor = time
        request.prefersLeader = prefersLeader
        callCount += 1
        let number = callCount
        calls.append((number, nil))
        let ticket = engine.beginOwn(request) { [unowned self] in responded($0, to: number) }
        if calls.last?.number == number { calls[calls.count - 1].ticket = ticket }
    }

    private func withdrawCalls() {
        let tickets = calls.compactMap(\.ticket)
        calls = []
        if let timer = timer.take() { engine.cancel(timer) }
        for ticket in tickets { engine.withdraw(ticket) }
    }

    private func responded(_ result: CallResult, to number: Int) {
        guard calls.contains(where: { $0.number == number }) else { return }
        calls.removeAll { $0.number == number }
        if case .failure = result, !calls.isEmpty, timeLeft > .zero { return }
        withdrawCalls()
        guard !isOver, session.state.end == nil else { return stop() }
        switch result {
        case .success(let response):
            guard let renewed = try? LeaseKeepAliveResponse(decoding: response.message) else {
                return lose("invalid response from the member to a renewal of lease \(session.lease)")
            }
            guard renewed.ttl > 0 else { return lose("lease \(session.lease) expired, or was revoked or broken") }
            confirm(sentAt: response.sentAt, timeToLive: min(session.timeToLive, .seconds(renewed.ttl)))
        case .failure(let error):
            trouble = error.message
            if error.kind != .unavailable { session.clock.noteRejection(error.message) }
            suspendIfLate()
            guard !isSuspended || error.isPassing else {
                return lose("the cluster does not renew lease \(session.lease): \(error.message)")
            }
            // Wait before the retry, because the error may have come immediately.
            wait(session.timeToLive / 20)
        }
    }

    private func confirm(sentAt: UInt64, timeToLive: Duration) {
        session.clock.noteRejection(nil)
        session.clock.renewed(sentAt: sentAt, timeToLive: timeToLive)
        suspendIfLate()
        var next: SessionClock?
        if isSuspended {
            next = SessionClock(engine.configuration.time)
            next?.begin(sentAt: sentAt, timeToLive: timeToLive)
            isSuspended = next?.remaining ?? .zero <= session.timeToLive / 2
        }
        session.state.renewed(resuming: isSuspended ? nil : next)
        session.clock = session.state.clock
        if isSuspended { wait(.zero) } else { waitForNextRenewal() }
    }

    private func suspendIfLate() {
        guard !isSuspended, !session.clock.isAlive, session.state.end == nil else { return }
        isSuspended = true
        let now = engine.configuration.time.now
        let pause = session.pauseText(lateBy: .nanoseconds(Int64(clamping: now - min(now, dueAt))))
        let reason = "lease \(session.lease) may have expired: \(pause ?? trouble)"
        report("suspended a session", reason)
        session.clock.stop(HoldfastError(.sessionExpired, .unknown, reason, cause: .unconfirmedLease))
    }

    private func lose(_ reason: String) {
        report("lost a session", reason)
        end(HoldfastError(.sessionExpired, .unknown, reason))
    }

    private func report(_ message: String, _ reason: String) {
        engine.states.loseSession()
        engine.configuration.log(.warning, message, ["lease": "\(session.lease)", "reason": reason])
    }

    func end(after time: Duration, because reason: String) {
        limit = engine.schedule(after: min(time, .seconds(1 << 32))) { [unowned self] in
            limit = nil
            lose(reason)
        }
    }

    func end(_ reason: HoldfastError) {
        session.state.end(reason)
        stop()
    }

    /// Stops the renewals of a lease that has ended.
    func stop() {
        guard !isOver else { return }
        isOver = true
        if let limit { engine.cancel(limit) }
        withdrawCalls()
        engine.forget(session.lease)
    }
}
