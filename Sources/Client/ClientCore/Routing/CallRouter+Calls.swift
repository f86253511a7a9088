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
        guard now >= call.notBefore, let member = pick(for: call) else {
            if !call.isUnderWay, !waiting.contains(ticket) { waiting.append(ticket) }
            return
        }
        call.member = member
        call.attempts += 1
        call.isUnderWay = true
        calls[ticket] = call
        effects.append(.send(ticket, to: member, within: min(timeLimit(for: call), call.plan.deadline - now)))
    }

    /// The timeout of one attempt. It is limited only if another member could execute the call as well.
    ///
    /// It doubles with each attempt, so that slow, overloaded members do not get every call again and again.
    private func timeLimit(for call: RoutedCall) -> Duration {
        guard call.plan.isRepeatable, !call.plan.isStream, members.count(where: \.isReady) > 1 else {
            return .seconds(1 << 32)
        }
        return (call.plan.attemptFor ?? limits.attemptFor) * (1 << min(call.attempts - 1, 16))
    }

    /// Chooses the member for a call: the leader if the policy prefers it, otherwise the next one in round-robin order.
    /// Members that just failed the call are the last choice.
    private mutating func pick(for call: RoutedCall) -> EndpointID? {
        let failed = call.member
        if call.plan.aim == .leader, let leading = leadingEndpoint, leading != failed, !members[leading.index].isDoubted
        {
            return leading
        }
        var best: (endpoint: EndpointID, rank: Int)?
        for step in 1...max(members.count, 1) where !members.isEmpty {
            let index = (lastMember + step) % members.count
            guard members[index].isReady else { continue }
            let endpoint = EndpointID(index: index)
            let rank = (endpoint == failed ? 2 : 0) + (members[index].isDoubted ? 1 : 0)
            if rank < best?.rank ?? .max { best = (endpoint, rank) }
        }
        if let best { lastMember = best.endpoint.index }
        return best?.endpoint
    }

    mutating func ended(_ ticket: RoutedCallID, _ end: CallEnd, _ now: Instant, _ effects: inout [Effect]) {
        guard var call = calls[ticket], call.isUnderWay, let member = call.member else { return }
        call.isUnderWay = false
        guard case .failed(let isPassing, let effect) = end else {
            members[member.index].isDoubted = false
            forget(ticket)
            effects.append(.settle(ticket, mayBeApplied: false))
            return
        }
        switch effect {
        case .noneApplied: call.mayBeApplied = false
        case .notApplied: break
        case .unknown: call.mayBeApplied = true
        }
        members[member.index].isDoubted = isPassing
        let mayRepeat = call.plan.isRepeatable || effect != .unknown
        guard isPassing, mayRepeat, !call.plan.isStream else {
            forget(ticket)
            effects.append(.settle(ticket, mayBeApplied: call.mayBeApplied))
            return
        }
        if isPassing, members[member.index].identity == leader { pollForLeader(now, &effects) }
        // The first retry needs no delay if there is another member.
        let isFirst = call.attempts == 1 && members.count(where: \.isReady) > 1
        call.notBefore = isFirst ? now : now + pause(limits.pause, limits.pauseMax, times: call.attempts)
        calls[ticket] = call
        send(ticket, now, &effects)
    }

    mutating func forget(_ ticket: RoutedCallID) {
        guard let call = calls.removeValue(forKey: ticket), !call.isUnderWay else { return }
        waiting.removeAll { $0 == ticket }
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
