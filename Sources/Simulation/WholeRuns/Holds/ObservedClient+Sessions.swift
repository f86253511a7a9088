internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

extension ObservedClient {
    /// Runs `body` in a session with drawn settings, and compares the session with its lease in the model.
    func withCheckedSession(
        _ states: ConnectionStateChecker? = nil, _ body: @escaping @Sendable (Session, Start) async throws -> Void
    ) async throws {
        let timeToLive: Duration = worker.pick([.seconds(3), .milliseconds(4_500), .seconds(7), .seconds(12)])
        let delay: Duration = worker.pick([.zero, .zero, .milliseconds(900)])
        let (start, number) = (start(), 1 + worker.draw(below: 1_000_000))
        let (throwsAtEnd, begun) = (worker.happens(oneIn: 3), Guarded(Session?.none))
        let (ending, lastAlive) = (Guarded<(left: Duration, start: Start)?>(nil), Guarded(start))
        let result = await attempt {
            try await client.withSession(timeToLive: timeToLive, lockDelay: delay) { [self] session in
                begun.change { $0 = session }
                check(since: start) { history in
                    let lease = MVCC.LeaseID(session.lease.number)
                    let granted = start.window.moments.lazy.compactMap { history.lease(lease, at: $0) }.first
                    return granted.map { Duration.milliseconds($0.milliseconds) } == timeToLive
                        && (session.timeToLive, session.lockDelay) == (timeToLive, delay)
                        ? nil : "a session of \(timeToLive) has the lease \(granted, default: "none")"
                }
                async let _ = follow(session, since: start, lastAlive)
                try await body(session, start)
                ending.change { $0 = (session.remaining, self.start()) }
                if throwsAtEnd { throw HoldfastError.ofBody(number) }
                return number
            }
        }
        try Task.checkCancellation()
        guard let session = begun.value else {
            return check(.goesOn, since: start) { _ in
                result.error.map { isExcused($0, since: start) } == true
                    || result.holdfastError?.kind == .lost && !isUndisturbed(since: start)
                    ? nil : "a session does not begin: \(result)"
            }
        }
        let isOfBody = throwsAtEnd ? result.holdfastError?.current == Int64(-number) : (try? result.get()) == number
        let wasRevoked = lastAlive.value.window.lacks(MVCC.LeaseID(session.lease.number))
        check(.leaseLasts, since: start) { history in
            guard let (left, end) = ending.value else {
                let isJustified = wasRevoked || !isUndisturbed(since: lastAlive.value)
                return result.holdfastError?.code == .sessionExpired && isJustified
                    ? nil : "a session has ended with \(result)"
            }
            if left == .zero, result.error == nil { return "a body has succeeded without its session" }
            if isOfBody, session.remaining > .zero { return "a session is valid after its end" }
            guard isUndisturbed(since: end) else { return nil }
            if isOfBody { return history.has(session.lease) && left > .zero ? "a session has kept its lease" : nil }
            return result.holdfastError?.code == .sessionExpired && (left < .seconds(1) || wasRevoked)
                ? nil : "the body of a session has ended, and the result is \(result)"
        }
        if ending.value == nil, delay == .zero, isUndisturbed(since: lastAlive.value) {
            try await states?.expectLoss(since: lastAlive.value)
        }
    }

    /// Runs until the session's body ends or is cancelled.
    ///
    /// - Parameter lastAlive: a time from which the session would have lasted until now, if it had been renewed then.
    private func follow(_ session: Session, since start: Start, _ lastAlive: Guarded<Start>) async {
        let lease = MVCC.LeaseID(session.lease.number)
        // Renewals are a third of the TTL apart.
        async let _ = watchOut(.leaseEnds, for: session.timeToLive / 2 + .seconds(1), since: start) { history in
            history.has(session.lease) && session.remaining > .zero ? nil : "the body of a lost session goes on"
        }
        repeat {
            let (now, left) = (self.start(), session.remaining)
            check(.leaseLasts, since: start) { history in
                if left > session.timeToLive * 0.951 { return "a session of \(session.timeToLive) has \(left) left" }
                guard left > .zero, !history.has(session.lease) else { return nil }
                let hasExpired = lastAlive.value.window.applied.contains {
                    if case .success(.expireLeases(let ended)) = $0.outcome.result {
                        ended.contains(lease)
                    } else {
                        false
                    }
                }
                return hasExpired ? "a session has \(left) left, and its lease has expired" : nil
            }
            if left > session.timeToLive / 2, now.window.history?.has(session.lease) == true {
                lastAlive.change { $0 = now }
            }
        } while (try? await client.clock.sleep(for: .milliseconds(300))) != nil
    }
}

/// Checks the order of a client's connection states, and that they agree with what happens.
final class ConnectionStateChecker: Sendable {
    private let observed: ObservedClient
    private let last = Guarded(ConnectionState?.none)
    private let lastLoss = Guarded(Duration?.none)

    init(_ observed: ObservedClient) { self.observed = observed }

    /// Runs until the task is cancelled.
    func follow() async {
        async let _ = observed.watchOut(.goesOn, for: ObservedClient.noticingTime, since: observed.start()) {
            [last] _ in
            last.value == .connected || last.value == .reconnected
                ? nil : "the state of the connection is \(last.value, default: "unknown")"
        }
        for await state in observed.client.connectionStates {
            let earlier: [ConnectionState?] =
                switch state {
                case .connected: [nil]
                case .suspended: [nil, .connected, .reconnected]
                case .reconnected: [nil, .suspended, .lost]
                case .lost: [nil, .connected, .suspended, .reconnected]
                }
            if !earlier.contains(last.value) {
                observed.host.violate(.response, "a connection is \(state) after \(last.value, default: "")")
            }
            last.change { $0 = state }
            if state == .lost { lastLoss.change { $0 = observed.host.now } }
        }
    }

    /// Checks that a lost session is reported, after a renewal has found its lease gone.
    func expectLoss(since start: ObservedClient.Start) async throws {
        try await observed.waitOut(.response, for: .seconds(1), since: start) { _ in
            (lastLoss.value ?? .zero) >= start.time ? nil : "the loss of a session is not reported"
        }
    }
}
