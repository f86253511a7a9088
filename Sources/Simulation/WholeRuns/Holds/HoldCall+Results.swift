internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Checks of what a call has returned, and of the entries and leases that it has left behind.
extension HoldCall {
    /// The enclosing calls that hold the same resource as this call.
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
            // The body succeeded, but the cluster has not confirmed the write that was attached to the release.
            if run.written != nil, run.result.error == nil, let error, request.call != .campaign {
                if error.kind == .lost ? mayBeLost(run.held, history) : observed.isExcused(error, since: start) {
                    return nil
                }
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

    /// Whether the model justifies the result of a call whose body has not run.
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
            guard case .registry(.hold(let asked), _) = command else { return false }
            return asked.requests.contains(where: isAsked) && outcome.rejection?.code == code
        }
    }

    private func hadToWait(_ history: CommittedHistory) -> Bool {
        guard request.isFenced else {
            if history.isRecovering(at: start.window.revisions.lowerBound) { return true }
            return history.states(of: request.names[0].utf8, in: start.window.revisions).contains { revision in
                history.candidates(in: request.names[0], at: revision).dropFirst().contains {
                    $0.lease.rawValue == session.lease.number
                }
            }
        }
        return start.window.lockCommands.contains { command, result in
            guard case .placed(_, false, _)? = result else { return false }
            return command.requests.contains(where: isAsked)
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

    /// The next holder must wait for the lock delay if, and only if, the loss of the lock interrupted the body.
    func findingAboutDelay(_ history: CommittedHistory) -> String? {
        guard let run = lastRun.value else { return nil }
        let commands = start.window.lockCommands.map(\.command)
        for held in run.held {
            let (token, name) = (held.token.number, Array(held.name.utf8))
            var (kept, isReleased, isReleasedWithoutDelay) = ([Duration](), false, false)
            for command in commands {
                switch command {
                case .keep(let queue, token, let time) where queue.name == name: kept.append(.milliseconds(time))
                case .release(let queue, token) where queue.name == name:
                    (isReleased, isReleasedWithoutDelay) = (true, true)
                case .leave(let leave) where leave.token == token:
                    isReleased = true
                    if leave.beginsDelay { kept.append(lockDelay) } else { isReleasedWithoutDelay = true }
                default: break
                }
            }
            if kept.contains(where: { $0 != lockDelay }) || !kept.isEmpty && !mayBeLost(run.held, history) {
                return "keeps \(held.token) for \(kept)"
            }
            guard lockDelay > .zero, program.workload.evictions.value[token] == nil else { continue }
            if isReleasedWithoutDelay, run.timeLeft == .zero, request.ownSession == nil {
                return "releases \(held.token) without its delay, after the loss of its session"
            }
            if isReleased, run.wasLost, run.result.error != nil, kept.isEmpty, history.has(session.lease) {
                return "releases \(held.token) without its delay, after a loss around it"
            }
        }
        return nil
    }

    /// The body's write must be applied if the call succeeds, and not if the call fails as not applied. It must be in
    /// the entry that releases the lock.
    func findingAboutWrite(_ result: Result<Int?, any Error>, _ history: CommittedHistory) -> String? {
        guard let run = lastRun.value, let written = run.written, let token = run.held.first?.token.number else {
            return nil
        }
        let puts = history.changes(of: Array(Self.resultKey.utf8), in: start.window.revisions)
            .filter { $0.current.value == written.bytes }
        guard let put = puts.first else { return result.error == nil ? "has succeeded without its write" : nil }
        guard puts.count == 1, run.result.error == nil else {
            return "has written \(puts.count) times after \(run.result)"
        }
        guard history.take(of: token) != nil else { return nil }
        if let error = result.holdfastError, error.outcome == .notApplied, request.call != .campaign,
            error.kind != .lost
        {
            return "has written, and fails with \(error)"
        }
        guard
            case .registry(.hold(.leave(let leave)), _)? = history.moment(making: put.current.modified.number)?.command,
            leave.token == token
        else { return "has written apart from its release" }
        return nil
    }

    /// Without a disturbance, a call must take two requests and two log entries: Take and Release. A wait after the
    /// Take may add only reads, and so may a body that runs long enough for the client to watch its entry.
    func findingAboutBudget(_ result: Result<Int?, any Error>, _ reports: [CallReport], _ history: CommittedHistory)
        -> String?
    {
        guard let run = lastRun.value, isResult(of: run, result), !run.wasCancelled, !Task.isCancelled,
            request.call != .keyLock, observed.isUndisturbed(since: start), !mayBeLost([], history),
            !mayBeLost(run.held, history), let entry = run.held.first?.entry
        else { return nil }
        let (token, isOwn) = (entry.created.number, request.ownSession != nil)
        let timeToLive = request.ownSession?.timeToLive ?? session.timeToLive
        // The member's clock may be fast too.
        let hasWaited = run.waited >= min(request.limit ?? .seconds(1), .seconds(1), timeToLive / 4) * 0.9
        var reads: [AnyMethod] = elapsed - run.waited > .milliseconds(90) ? [.kvRange] : []
        let wasEnded = observed.host.lastClearOfWaits.map { start.time < $0.value + .milliseconds(200) } == true
        if hasWaited || wasEnded || !conflicts.isEmpty { reads += [.locksWait, .locksDescribe] }
        let calls = reports.map(\.method).filter { path in !reads.contains { $0.path == path } }
        guard calls == [AnyMethod.locksTake.path, AnyMethod.locksRelease.path] else { return "has called \(calls)" }
        let entries = start.window.moments.dropFirst().map { history.moments[$0] }.filter { moment in
            // The client retries a request for which it needs a new client ID, a new login, or another member.
            guard let outcome = moment.outcome, outcome.isFinal, outcome.replay == .none, outcome.rejection == nil
            else { return false }
            return switch moment.command {
            case .grantLease(entry.lease, _)?, .revokeLease(entry.lease)?: isOwn
            case .registry(.hold(.take(let take)), _)?:
                take.lease == entry.lease && (isOwn || moment.revision == token)
            case .registry(.hold(.leave(let leave)), _)?: leave.token == token
            default: false
            }
        }
        return entries.count == 2 ? nil : "has made the entries \(entries.compactMap(\.command))"
    }
}
