#if Mutations
    internal import Mutations
#endif

internal import Bytes
internal import ClientCore
internal import EtcdAPI
internal import Protobuf
internal import Reactor

/// Renews one lease, on the client's thread: renewals are on time even if all threads of the program's tasks are blocked.
final class LeaseKeeper {
    private unowned let engine: Engine
    private let session: Session
    private var timer: TimerID?
    /// The calls of the renewal in progress, by their numbers. The first response counts.
    private var calls: [(number: Int, ticket: RoutedCallID?)] = []
    private var callCount = 0
    private var trouble = "no response from the cluster in time"
    private var isOver = false
    /// When this thread should run next at the latest, on the clock of sessions.
    private var dueAt: UInt64 = 0

    init(_ session: Session, on engine: Engine) {
        self.engine = engine
        self.session = session
        waitForNextRenewal()
    }

    /// Renews earlier after a slow response, because the TTL counts from when the request was sent.
    private func waitForNextRenewal() {
        let early = max(session.remaining - session.timeToLive * 3 / 5, session.timeToLive / 20)
        wait(min(early, session.timeToLive / 3))
    }

    private func wait(_ time: Duration) {
        invariant(timer == nil && calls.isEmpty, "the next renewal is planned once, after the last one has ended")
        let time = min(time, session.remaining)
        dueAt = engine.configuration.time.now + time.nanoseconds
        timer = engine.schedule(after: time) { [unowned self] in renew() }
    }

    /// Renews the lease without waiting for the timer. If a renewal is already in progress and the session is still valid, that one is sufficient.
    func renewNow() {
        guard calls.isEmpty || !session.clock.isAlive else { return }
        if let timer { engine.cancel(timer) }
        renew()
    }

    private func renew() {
        timer = nil
        guard session.clock.isAlive else { return loseForLackOfTime() }
        dueAt = engine.configuration.time.now + session.remaining.nanoseconds
        send(attemptFor: session.timeToLive)
        guard !calls.isEmpty else { return }
        guard engine.channels.count > 1 else { return openSpareConnection(after: session.timeToLive / 6) }
        #if Mutations
            if hasMutation(.renewalWaitsAtFollower) { return }
        #endif
        // With a slow leader every member is slow, so calls stay open. The second takes the shortest way, and the third tries all members.
        unlessRenewed(within: session.timeToLive / 20) { [unowned self] in
            unlessRenewed(within: session.timeToLive / 8) { [unowned self] in send(attemptFor: session.timeToLive / 5) }
            send(attemptFor: session.timeToLive, prefersLeader: true)
        }
    }

    private func unlessRenewed(within time: Duration, _ action: @escaping () -> Void) {
        timer = engine.schedule(after: time) { [unowned self] in
            timer = nil
            if session.clock.isAlive { action() }
        }
    }

    private func send(attemptFor time: Duration, prefersLeader: Bool = false) {
        let message = LeaseKeepAliveRequest(id: session.lease.number).encoded()
        var request = CallRequest(
            method: .leaseKeepAlive, message: message, timeout: session.remaining, attemptFor: time,
            grants: FencingContext())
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
        for ticket in tickets { engine.withdraw(ticket) }
    }

    private func openSpareConnection(after time: Duration) {
        timer = engine.schedule(after: time) { [unowned self] in
            engine.openSpareConnection()
            openSpareConnection(after: max(Engine.spareInterval, session.timeToLive / 20))
        }
    }

    private func responded(_ result: CallResult, to number: Int) {
        guard calls.contains(where: { $0.number == number }) else { return }
        calls.removeAll { $0.number == number }
        if case .failure = result, !calls.isEmpty, session.clock.isAlive { return }
        withdrawCalls()
        if let timer = timer.take() { engine.cancel(timer) }
        guard !isOver else { return }
        switch result {
        case .success(let response):
            guard let renewed = try? LeaseKeepAliveResponse(decoding: response.message) else {
                return lose("invalid response from the member to a renewal of lease \(session.lease)")
            }
            guard renewed.ttl > 0 else { return lose("lease \(session.lease) expired or was revoked") }
            session.clock.noteRejection(nil)
            session.clock.renewed(sentAt: response.sentAt, timeToLive: min(session.timeToLive, .seconds(renewed.ttl)))
            #if Mutations
                if hasMutation(.countsSessionFromResponse) {
                    session.clock.begin(sentAt: engine.configuration.time.now, timeToLive: session.timeToLive)
                }
            #endif
            if session.clock.isAlive { waitForNextRenewal() } else { loseForLackOfTime() }
        case .failure(let error):
            trouble = error.message
            if error.kind != .unavailable { session.clock.noteRejection(error.message) }
            guard session.clock.isAlive else { return loseForLackOfTime() }
            // Wait before the retry, because the error may have come immediately.
            wait(session.timeToLive / 20)
        }
    }

    private func loseForLackOfTime() {
        let now = engine.configuration.time.now
        let pause = session.pauseText(lateBy: .nanoseconds(Int64(clamping: now - min(now, dueAt))))
        lose("lease \(session.lease) may have expired: \(pause ?? trouble)", cause: .unconfirmedLease)
    }

    private func lose(_ reason: String, cause: HoldfastError.Cause? = nil) {
        engine.states.loseSession()
        engine.configuration.log(.warning, "lost a session", ["lease": "\(session.lease)", "reason": reason])
        end(HoldfastError(.sessionExpired, .unknown, reason, cause: cause))
    }

    /// Stops the renewals. Without a reason, the session ended normally.
    func end(_ reason: HoldfastError?) {
        guard !isOver else { return }
        isOver = true
        if let timer { engine.cancel(timer) }
        withdrawCalls()
        session.clock.stop(reason)
        engine.forget(session.lease)
    }
}
