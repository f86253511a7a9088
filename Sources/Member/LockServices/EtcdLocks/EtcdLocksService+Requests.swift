internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import MVCC
internal import Raft
internal import Reactor
internal import Replica
internal import ServiceCore

/// Requests to the replica for calls that wait for locks and elections. They are the member's own,
/// because their results matter even if the client has disconnected.
extension EtcdLocksService {
    func send(_ backgroundRequest: EtcdLockWaiters.BackgroundRequest) {
        let operation: Request.Operation
        var (deadline, requiresLeader) = (member.loop.now + member.requestTimeout, false)
        switch backgroundRequest {
        case .grant(let waiting), .entry(let waiting):
            operation = .write(command: waiting.command)
            requiresLeader = waiting.requiresLeader
            deadline = waiting.call.deadline.map { min($0, deadline) } ?? deadline
        case .read(let waiting):
            operation = .read
            requiresLeader = waiting.requiresLeader && !waiting.isConfirming
            deadline = waiting.call.deadline.map { min($0, deadline) } ?? deadline
        case .release(let release):
            operation = .write(command: command(of: release).encode())
        }
        charge(1, for: backgroundRequest)
        member.submit(operation, deadline: deadline, requiresLeader: requiresLeader) { [unowned self] reply in
            charge(-1, for: backgroundRequest)
            completed(backgroundRequest, reply)
        }
    }

    /// A release outlives its call, and counts in its place.
    private func charge(_ amount: Int, for backgroundRequest: EtcdLockWaiters.BackgroundRequest) {
        guard case .release(let release) = backgroundRequest else { return }
        member.waiting.charge(amount, to: .etcdLock, of: release.user)
    }

    /// The user's auth token may expire before the call ends. The release is therefore checked against the user's
    /// current permissions.
    private func command(of release: EtcdLockWaiters.Release) -> Command {
        let command = release.command
        let auth = member.node.state.auth
        guard auth.isEnabled else { return command }
        return .authorised(Principal(release.user ?? UserName(""), at: auth.revision), command)
    }

    private func completed(_ backgroundRequest: EtcdLockWaiters.BackgroundRequest, _ reply: Reply) {
        switch (backgroundRequest, reply) {
        case (.grant(let waiting), .applied(let outcome)): granted(waiting, outcome)
        case (.entry(let waiting), .applied(let outcome)): entered(waiting, outcome)
        case (.read(let waiting), .readable): readable(waiting)
        case (.release, .applied): break
        case (_, .rejected(let rejection)): rejected(backgroundRequest, rejection)
        case (.grant(let waiting), _), (.entry(let waiting), _), (.read(let waiting), _):
            end(waiting, member.unexpected("a lock's request has the result of another kind of request"))
        case (.release, _): _ = member.unexpected("a lock's release has the result of another kind of request")
        }
    }

    private func granted(_ waiting: QueueCall, _ outcome: Outcome) {
        guard !waiting.hasEnded else { return }
        guard case .acquire(let acquisition) = waiting.task else { return }
        do throws(RequestError) {
            // The lease ID was free when it was picked, so an earlier attempt without a response has granted it.
            if outcome.result != .failure(.leaseExists) { _ = try outcome.success() }
            waiting.command = try encoded(.transaction(acquisition.transaction), waiting.call)
            waiting.phase = .entering
            send(.entry(waiting))
        } catch {
            end(waiting, error)
        }
    }

    private func entered(_ waiting: QueueCall, _ outcome: Outcome) {
        guard case .acquire(let acquisition) = waiting.task else { return }
        let result: CommandResult
        do throws(RequestError) { result = try outcome.success() } catch { return end(waiting, error) }
        guard case .transaction(let transaction) = result, let standing = acquisition.standing(in: transaction) else {
            return end(waiting, member.unexpected("a lock's entry has the result of another command"))
        }
        guard !waiting.hasEnded else {
            // An entry that existed before may be needed by another call with the same lease.
            if standing.isNew { release(standing.place, of: waiting) }
            return
        }
        waiting.command = []
        waiting.place = standing.place
        waiting.entered = outcome.revision
        beginWaiting(waiting, at: standing.place)
    }

    private func rejected(_ backgroundRequest: EtcdLockWaiters.BackgroundRequest, _ rejection: RequestFailureReason) {
        switch backgroundRequest {
        case .grant(let waiting), .entry(let waiting):
            guard !waiting.hasEnded else { return }
            // A second execution changes nothing, so the request is retried and the client does not notice the change of leader.
            if rejection == .leaderLost { return send(backgroundRequest) }
            end(waiting, RequestError(rejection))
        case .read(let waiting):
            guard !waiting.hasEnded else { return }
            guard waiting.isConfirming else { return end(waiting, RequestError(rejection)) }
            retryRequest(backgroundRequest, rejection, orEnd: waiting)
        case .release: retryRequest(backgroundRequest, rejection, orEnd: nil)
        }
    }

    /// Retries a request later if possible. Only the member waits for it, so a delay does not matter.
    private func retryRequest(
        _ backgroundRequest: EtcdLockWaiters.BackgroundRequest, _ rejection: RequestFailureReason,
        orEnd waiting: QueueCall?
    ) {
        switch rejection {
        case .leaderLost, .timedOut, .timedOutBeforeHandOver, .noLeader, .tooManyRequests, .diskFull:
            waiters.postponed.append(backgroundRequest)
            charge(1, for: backgroundRequest)
        case .stopping, .tooLarge, .membership, .featureLevel:
            if let waiting { end(waiting, RequestError(rejection)) }
        }
    }

    /// Retries postponed requests, except releases of entries that no longer exist.
    package func everySecond() {
        let view = member.node.state.view
        for backgroundRequest in waiters.postponed.takeAll() {
            charge(-1, for: backgroundRequest)
            switch backgroundRequest {
            case .release(let release): if release.place.exists(in: view) { send(backgroundRequest) }
            case .grant(let waiting), .entry(let waiting), .read(let waiting):
                if !waiting.hasEnded { send(backgroundRequest) }
            }
        }
    }
}
