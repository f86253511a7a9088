internal import Bytes
internal import Determinism

extension CallRouter {
    /// Sends a call to a member, or queues it until a member is available.
    mutating func send(_ ticket: RoutedCallID, _ now: Instant, _ effects: inout [Effect]) {
        guard var call = calls[ticket] else { return }
        guard now < call.plan.deadline else {
            forget(ticket)
            effects.append(.expire(ticket, mayBeApplied: call.mayBeApplied))
            return
        }
        guard now >= call.notBefore, let member = pick(for: call) else { return queue(ticket) }
        if let until = wait(before: member, for: call, now, &effects) {
            calls[ticket]?.waitsUntil = until
            return queue(ticket)
        }
        invariant(!call.isUnderWay, "a call is at one member at a time")
        invariant(call.plan.isRepeatable || !call.mayBeApplied, "a call that may be applied twice is not sent again")
        (call.member, call.sentAt, call.isUnderWay) = (member, now, true)
        call.attempts += 1
        call.patience = patience(of: call, at: member, now)
        calls[ticket] = call
        members[member.index].callCount += 1
        members[member.index].wasUsed = true
        let time = min(timeLimit(for: call, at: member), call.plan.deadline - now)
        effects.append(.send(ticket, to: member, within: time, call.patience))
    }

    private mutating func queue(_ ticket: RoutedCallID) {
        if !waiting.contains(ticket) { waiting.append(ticket) }
    }

    /// The time until which the call should wait instead of going to this member; nil to send it now.
    private mutating func wait(
        before endpoint: EndpointID, for call: RoutedCall, _ now: Instant, _ effects: inout [Effect]
    )
        -> Instant?
    {
        let (health, heardAt) = (members[endpoint.index].health, members[endpoint.index].heardAt)
        if health != .serving {
            for case .connecting(let since) in members.lazy.map(\.state) where now < since + limits.connectionGrace {
                return since + limits.connectionGrace
            }
        }
        // A call that cannot be retried would be lost at a member that has stopped since its last response.
        if !call.plan.isRepeatable, failsOver, !hasSeveralLinks, health == .silent { return now + limits.checkInterval }
        guard !call.plan.isRepeatable, hasSeveralLinks, health != .silent, heardAt + limits.probeTimeout < now,
            now + limits.probeTimeout < call.plan.deadline
        else { return nil }
        if members[endpoint.index].askedAt + limits.pollInterval <= now { ask(endpoint.index, now, &effects) }
        return now + limits.probeTimeout
    }

    /// Decides whether the member may decline the call. It may if it has not recently confirmed its health. Other calls
    /// carry no failover metadata, which keeps them cheap.
    private func patience(of call: RoutedCall, at endpoint: EndpointID, _ now: Instant) -> Patience {
        let index = endpoint.index
        if members[index].health == .serving {
            let isConfirmed = members[index].confirmedAt.map { now <= $0 + limits.probeTimeout } ?? false
            return !isConfirmed && hasAlternative(to: endpoint) ? .failsOver : .waits
        }
        // Calls that can be retried may wait, because the router moves them when there is a healthier member.
        return !call.plan.isRepeatable && hasSeveralLinks ? .requiresLeader : .waits
    }

    /// Whether another member can serve, or may soon.
    private func hasAlternative(to endpoint: EndpointID) -> Bool {
        members.indices.contains { index in
            index != endpoint.index
                && (members[index].isConnecting || (members[index].isReady && members[index].health < .unable))
        }
    }

    /// The timeout of one attempt. It is limited only if another member could execute the call as well.
    ///
    /// It doubles with each slow attempt, so that overloaded members do not get every call again and again.
    private func timeLimit(for call: RoutedCall, at endpoint: EndpointID) -> Duration {
        // etcd does not report its health before the login, so no probe would move the call away. Limit the attempt,
        // because the other members may recover meanwhile.
        let mayBeSick = members[endpoint.index].confirmedAt == nil && members.count(where: \.isReady) > 1
        guard call.plan.isRepeatable, !call.plan.isStream, mayBeSick || hasAlternative(to: endpoint) else {
            return .seconds(1 << 32)
        }
        return (call.plan.attemptFor ?? limits.attemptFor) * (1 << min(call.slowAttempts, 16))
    }

    /// Chooses the member for a call: the leader if the policy prefers it, otherwise the next healthy one in round-robin order.
    /// The member that just failed the call is the last choice among those that can serve.
    private mutating func pick(for call: RoutedCall) -> EndpointID? {
        let failed = call.member
        if call.plan.aim == .leader, let leading = leadingEndpoint, leading != failed,
            !members[leading.index].isDoubted, members[leading.index].health == .serving
        {
            return leading
        }
        var best: (endpoint: EndpointID, order: (Int, Int, Int, Int))?
        for step in 1...max(members.count, 1) where !members.isEmpty {
            let index = (lastMember + step) % members.count
            guard members[index].isReady else { continue }
            let (endpoint, rank) = (EndpointID(index: index), members[index].rank)
            let order = (
                members[index].health >= .unable ? rank : 0, endpoint == failed ? 1 : 0, rank,
                members[index].isDoubted ? 1 : 0
            )
            if best.map({ order < $0.order }) ?? true { best = (endpoint, order) }
        }
        if let best { lastMember = best.endpoint.index }
        return best?.endpoint
    }

    mutating func ended(_ ticket: RoutedCallID, _ end: CallEnd, _ now: Instant, _ effects: inout [Effect]) {
        guard var call = calls[ticket], call.isUnderWay, let member = call.member else { return }
        invariant(members[member.index].callCount > 0, "a member counts the calls that it has")
        let isRetried: Bool
        var isImmediate = call.attempts == 1 && members.count(where: \.isReady) > 1
        switch end {
        case .responded:
            (members[member.index].doubtedAt, members[member.index].heardAt) = (nil, now)
            if call.plan.attemptFor == nil, !call.plan.isStream { members[member.index].lastCall = (call.sentAt, now) }
            (isRetried, call.mayBeApplied) = (false, false)
        case .declined(let health):
            members[member.index].setHealth(health, at: now)
            members[member.index].heardAt = now
            (isRetried, isImmediate) = (true, call.patience == .failsOver)
            if isImmediate { (call.attempts, call.member) = (call.attempts - 1, nil) }
            connectAgain(now, &effects)
        case .unfit:
            members[member.index].setHealth(.unable, at: now)
            connectAgain(now, &effects)
            // Whatever the health of the others: a leader with a full disk hands over, so they briefly have no leader.
            call.unfitAttempts += 1
            let others = members.count { $0.isReady || $0.isConnecting } - call.unfitAttempts
            isRetried = others > 0 || mayReachAnother(for: call, now)
        case .failed(let isPassing, let effect):
            if effect != .notApplied { call.mayBeApplied = effect == .unknown }
            isRetried = isPassing && (call.plan.isRepeatable || effect != .unknown)
            if call.isAborted {
                (call.attempts, call.moves, isImmediate) = (call.attempts - 1, call.moves + 1, true)
            } else {
                members[member.index].doubtedAt = isPassing ? now : nil
                if now - call.sentAt >= (call.plan.attemptFor ?? limits.attemptFor) / 2 { call.slowAttempts += 1 }
            }
        }
        guard isRetried, !call.plan.isStream else {
            forget(ticket)
            return effects.append(.settle(ticket, mayBeApplied: call.mayBeApplied))
        }
        members[member.index].callCount -= 1
        (call.isUnderWay, call.isAborted) = (false, false)
        if members[member.index].identity == leader, nextPollAt == nil { pollForLeader(now, &effects) }
        call.notBefore = isImmediate ? now : now + pause(limits.pause, limits.pauseMax, times: call.attempts)
        calls[ticket] = call
        check(by: now + limits.urgentCheckInterval)
        send(ticket, now, &effects)
    }

    /// Whether a new connection of the only link may soon reach another member. After a few new connections, the
    /// member's error becomes the result of the call.
    private func mayReachAnother(for call: RoutedCall, _ now: Instant) -> Bool {
        !hasSeveralLinks && max(reconnects.count, call.attempts - 1) < limits.reconnectsForCall
            && now + limits.probeTimeout < call.plan.deadline
    }

    mutating func forget(_ ticket: RoutedCallID) {
        guard let call = calls.removeValue(forKey: ticket) else { return }
        if call.isUnderWay, let member = call.member {
            members[member.index].callCount -= 1
        } else {
            waiting.removeAll { $0 == ticket }
        }
    }

    /// Sends the queued calls whose retry delay has passed.
    mutating func sendWaiting(_ now: Instant, _ effects: inout [Effect]) {
        guard !waiting.isEmpty else { return }
        var before: [RoutedCallID] = []
        swap(&before, &waiting)
        for ticket in before { send(ticket, now, &effects) }
    }

    /// Exponential backoff with jitter: the delay doubles up to `longest`, and a random value between half of it and all of it is used.
    mutating func pause(_ first: Duration, _ longest: Duration, times: Int) -> Duration {
        let whole = min(first * (1 << min(times, 16)), longest)
        return whole / 2 + whole / 2 * Int(random.next() % 1_024) / 1_024
    }
}
