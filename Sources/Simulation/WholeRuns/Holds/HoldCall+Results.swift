internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// What a call has returned, and what it has left.
extension HoldCall {
    /// The holds of the same resource around this call.
    private var conflicts: [Held] { outer.filter { request.names.contains($0.name) } }

    private var isTakenInSession: Bool {
        request.ownSession == nil && conflicts.contains { $0.request.ownSession == nil }
    }

    /// Whether the call would wait for its own caller.
    var mustBeRejected: Bool {
        isTakenInSession || conflicts.contains { $0.request.mode == .exclusive || request.mode == .exclusive }
    }

    func finding(about result: Result<Int?, any Error>, _ history: CommittedHistory) -> String? {
        let error = result.holdfastError
        if let run = lastRun.value {
            if isResult(of: run, result) {
                if run.wasCancelled, !Task.isCancelled {
                    return "hides the loss that has cancelled its body: \(result)"
                }
                return result.error == nil && run.timeLeft == .zero && request.ownSession == nil
                    ? "succeeds without its session" : nil
            }
            let isFinished =
                run.result.error == nil && !run.wasCancelled && run.timeLeft > .milliseconds(500)
                && run.pauses == observed.host.pausesOfCaller && request.ownSession == nil
            if isFinished, error?.cause == .unconfirmedLease { return "fails finished work with \(result)" }
            guard mayBeLost(run.held, history), request.call == .campaign || error?.code == .sessionExpired else {
                return "ends with \(result) after its body has ended with \(run.result)"
            }
            if request.call != .campaign { return nil }
        }
        return isJustified(result, history) ? nil : "ends with \(result) after \(elapsed)"
    }

    private func isResult(of run: Run, _ result: Result<Int?, any Error>) -> Bool {
        switch (run.result, result) {
        case (.success(let returned), .success(let value)): returned == value
        case (.failure(let thrown as HoldfastError), .failure(let error as HoldfastError)):
            (thrown.code, thrown.current) == (error.code, error.current)
        case (.failure(let thrown), .failure(let error)): thrown is CancellationError && error is CancellationError
        default: false
        }
    }

    /// For a call whose body has not run.
    private func isJustified(_ result: Result<Int?, any Error>, _ history: CommittedHistory) -> Bool {
        guard let failure = result.error else {
            return (try? result.get()) == nil && request.call == .tryLock && !isTakenInSession
                && wasRejected(as: .taken)
        }
        guard let error = failure as? HoldfastError, error.kind != .cancelled else {
            return observed.isExcused(failure, since: start)
        }
        if request.call == .campaign, error.isPassing { return false }
        if error.kind == .lost || error.kind == .notFound {
            return request.call == .campaign ? mayBeLostOutside(history) : mayBeLost([], history)
        }
        if error.code == .failedPrecondition { return isTakenInSession || !conflicts.isEmpty && request.limit == nil }
        if error.code == .exists { return wasRejected(as: .exists) }
        guard error.isLockBusy || error.code == .lockTimeout else { return observed.isExcused(error, since: start) }
        let namesHolders = request.call == .lockWithTimeout || request.call == .locks
        guard let limit = request.limit, error.code == (namesHolders ? .lockTimeout : .timedOut), !isTakenInSession,
            error.holders.allSatisfy({ $0.token <= history.keys.first || history.hasReachedFront($0.token) })
        else { return false }
        // The clock of this machine may be two percent fast, and tick every four milliseconds.
        return !conflicts.isEmpty || elapsed >= limit * 0.97 - .milliseconds(4) && hadToWait(history)
    }

    private func wasRejected(as code: RegistryError.Code) -> Bool {
        start.window.applied.contains { command, outcome in
            guard case .registry(.hold(.acquire(let asked)), _) = command else { return false }
            return isAsked(asked) && outcome.rejection?.code == code
        }
    }

    private func hadToWait(_ history: CommittedHistory) -> Bool {
        guard request.isFenced else {
            return history.states(of: request.names[0].utf8, in: start.window.revisions).contains { revision in
                history.candidates(in: request.names[0], at: revision).dropFirst().contains {
                    $0.lease.rawValue == session.lease.number
                }
            }
        }
        return start.window.lockCommands.contains { command, result in
            guard case .acquire(let asked) = command, case .placed(_, false, _)? = result else { return false }
            return isAsked(asked)
        }
    }

    /// Without a disturbance a call has removed its entries and its own lease when it returns.
    func findingAboutLeftovers(_ history: CommittedHistory) -> String? {
        guard observed.isUndisturbed(since: start), session.remaining > .zero else { return nil }
        guard request.ownSession == nil else {
            let leases = (lastRun.value?.held ?? []).filter { program.workload.evictions.value[$0.token.number] == nil }
                .compactMap(\.entry?.lease)
            return leases.contains { history.has(Holdfast.LeaseID($0.rawValue)) } ? "has kept its lease" : nil
        }
        let left = program.entries(of: request.names, in: history)
            .filter { $0.created.number > start.window.revisions.lowerBound }
        return left.isEmpty ? nil : "has left \(left.map(\.text))"
    }

    /// The next holder waits for the delay exactly if a loss has cut the work short.
    func findingAboutDelay(_ history: CommittedHistory) -> String? {
        guard request.isFenced, let run = lastRun.value else { return nil }
        let commands = start.window.lockCommands.map(\.command)
        for held in run.held {
            guard let queue = FencedLockQueue(Array(held.name.utf8)) else { continue }
            let token = held.token.number
            let kept: [Duration] = commands.compactMap {
                if case .keep(queue, token, let time) = $0 { .milliseconds(time) } else { nil }
            }
            if kept.contains(where: { $0 != lockDelay }) || !kept.isEmpty && !mayBeLost(run.held, history) {
                return "keeps \(held.token) for \(kept)"
            }
            guard lockDelay > .zero, request.ownSession == nil, program.workload.evictions.value[token] == nil else {
                continue
            }
            let isReleased = commands.contains(.release(queue, token: token))
            if isReleased, run.timeLeft == .zero { return "releases \(held.token) after the loss of its session" }
            if isReleased, run.wasLost, run.result.error != nil, kept.isEmpty, history.has(session.lease) {
                return "releases \(held.token) without its delay, after a loss around it"
            }
        }
        return nil
    }
}
