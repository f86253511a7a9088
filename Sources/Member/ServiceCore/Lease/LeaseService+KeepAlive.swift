internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Protobuf
internal import Raft
internal import Reactor
internal import Replica

/// etcdserverpb.Lease/LeaseKeepAlive. Any member accepts a keepalive. It becomes a log entry, so the renewal survives a leader change.
extension LeaseService {
    func openKeepAlives(_ call: Call) throws(RequestError) {
        try member.checkLeader(for: call)
        keepAlives.open(LeaseStream(call, fences: try member.fences(of: call)))
        call.beginResponse()
    }

    package func message(_ message: UnsafeRawBufferPointer, _ call: Call) {
        guard let stream = keepAlives.stream(call) else { return }
        let request: LeaseKeepAliveRequest
        do throws(RequestError) {
            request = try ServiceHost.decode(message)
        } catch {
            return endKeepAlive(stream, error)
        }
        let lease = LeaseID(request.id)
        let renewal = KeepAliveStreams.Renewals.Renewal(requester: stream, lease: lease)
        guard
            keepAlives.renewals.append(
                renewal, timeToLive: member.node.state.leases[lease]?.timeToLive, now: member.loop.now)
        else {
            return endKeepAlive(stream, RequestError(EtcdError.tooManyRequests))
        }
        stream.ask()
    }

    /// Fencing tokens and permissions are checked for each renewal, because locks, users, roles and a lease's keys change while a stream is open.
    private func renewalError(_ lease: LeaseID, on stream: LeaseStream) -> RequestError? {
        do throws(RequestError) {
            try member.check(stream.fences, of: stream.call)
            guard member.isAuthEnabled else { return nil }
            let (auth, attached) = (member.node.state.auth, member.node.state.leases.attached)
            let known = stream.login ?? renewers.login(of: lease, with: stream.call.token)
            var principal = known.flatMap { auth.hasLifeEnded($0) ? nil : Principal($0.user, at: auth.revision) }
            let isNew = principal == nil
            if isNew { principal = try member.principal(of: stream.call) }
            guard let rejection = auth.renewalError(lease, attached, principal) else {
                if isNew, let principal, principal.revision == auth.revision {
                    stream.login = principal
                    renewers.note(lease, of: principal, with: stream.call.token, among: member.node.state.leases)
                }
                return nil
            }
            return RequestError(rejection)
        } catch {
            return error
        }
    }

    /// Forgets these logins, so that their renewals need a valid auth token again.
    func forgetLogins(where isGone: (Principal) -> Bool) {
        keepAlives.forgetLogins(where: isGone)
        renewers.forgetLogins(where: isGone)
    }

    package func halfClosed(_ call: Call) {
        guard let stream = keepAlives.stream(call) else { return }
        stream.halfClose()
        if stream.hasEnded { keepAlives.close(stream) }
    }

    package func writable(_ call: Call) {
        guard let stream = keepAlives.stream(call) else { return }
        stream.resume()
        if stream.hasEnded { keepAlives.close(stream) }
    }

    package func cancelled(_ call: Call) {
        if let stream = keepAlives.stream(call) { keepAlives.close(stream) }
    }

    func endStreams(_ error: RequestError) {
        var error = error
        // A renewal may be in flight to the leader.
        error.outcome = .unknown
        for stream in keepAlives.ordered { endKeepAlive(stream, error) }
    }

    private func endKeepAlive(_ stream: LeaseStream, _ rejection: RequestError) {
        guard !stream.hasEnded else { return }
        keepAlives.close(stream)
        stream.call.fail(rejection)
    }

    // MARK: Batches

    private typealias Batch = KeepAliveStreams.Renewals.Batch

    /// Passes the next batch of keepalives to the replica, once it has waited long enough for more of them.
    func proposeRenewals() {
        guard let due = keepAlives.renewals.nextDue else { return }
        guard due <= member.loop.now else { return wake(at: due) }
        guard let batch = keepAlives.renewals.begin(now: member.loop.now, timeLimit: member.requestTimeout) else {
            return
        }
        if let next = keepAlives.renewals.nextDue { wake(at: next) }
        let applied = member.node.appliedIndex.position
        guard member.node.leads(at: applied),
            batch.allSatisfy({ stream, lease in renewalError(lease, on: stream) == nil })
        else { return readBefore(batch, outcome: .notApplied) }
        // Propose without a read first: a read would make the renewal up to three times as slow, and clients would lose
        // locks while the leader's network is slow.
        submit(batch, checkedAt: applied)
    }

    /// Makes a linearizable read before checking the renewals. Their log entry has no user and no tokens, so only this
    /// member checks them, and it may be behind and not even know the first user.
    ///
    /// - Parameter outcome: the outcome that the batch reports if the read fails.
    private func readBefore(_ batch: Batch, outcome: RequestError.Outcome) {
        member.submit(.read, deadline: batch.deadline, usesReserve: true) {
            [unowned self] reply in
            if case .rejected(let reason) = reply {
                var error = RequestError(reason)
                error.outcome = outcome
                return finish(batch, with: .failure(error))
            }
            batch.reject { stream, lease in renewalError(lease, on: stream) }
            submit(batch)
        }
    }

    private func wake(at due: Instant) {
        if let wakes = keepAlives.wakes, wakes <= due { return }
        keepAlives.wakes = due
        member.loop.schedule(at: due) { [unowned self] in
            keepAlives.wakes = nil
            member.loop.requestTurn()
        }
    }

    private func submit(_ batch: Batch, checkedAt index: UInt64 = 0) {
        guard !batch.leases.isEmpty else {
            // A batch that has only errors needs no log entry. The next one may be due already.
            finish(batch, with: .success(([], member.header())))
            return member.loop.requestTurn()
        }
        let write = Request.Operation.write(command: Command.renewLeases(batch.leases).encode())
        let attempt = Attempt()
        member.submit(write, deadline: batch.deadline, usesReserve: true, checkedAt: index) { [unowned self] reply in
            guard !exchange(&attempt.hasReply, with: true) else { return }
            if index > 0, case .rejected(.noLeader) = reply { return readBefore(batch, outcome: .notApplied) }
            completed(batch, reply)
        }
        if index == 0 { submitAgain(write, of: batch, attempt) }
    }

    private final class Attempt {
        var hasReply = false
    }

    /// Proposes the batch again until there is a result. A batch in flight to the leader is lost if the connection
    /// closes, and all later renewals would wait for its timeout.
    private func submitAgain(_ write: Request.Operation, of batch: Batch, _ attempt: Attempt) {
        member.loop.schedule(at: member.loop.now + .milliseconds(400)) { [unowned self] in
            guard !attempt.hasReply, member.loop.now < batch.deadline else { return }
            member.submit(write, deadline: batch.deadline, usesReserve: true) { [unowned self] reply in
                // Ignore an error of this copy, because the first proposal may still be applied.
                if case .applied = reply, !exchange(&attempt.hasReply, with: true) { completed(batch, reply) }
            }
            member.loop.requestTurn()
            submitAgain(write, of: batch, attempt)
        }
    }

    private func completed(_ batch: Batch, _ reply: Reply) {
        if case .rejected(let rejection) = reply { return retry(batch, after: rejection) }
        do throws(RequestError) {
            guard case .applied(let outcome) = reply, case .renewLeases(let results) = try outcome.success() else {
                throw member.unexpected("a renewal has the result of another command")
            }
            finish(batch, with: .success((results, member.header(outcome.revision))))
        } catch {
            finish(batch, with: .failure(error))
        }
    }

    private func finish(_ batch: Batch, with ending: Result<KeepAliveStreams.Renewed, RequestError>) {
        for (batch, ending) in keepAlives.renewals.finish(batch, with: ending) {
            switch ending {
            case .success(let renewed): respond(to: batch, renewed.timesToLive, renewed.header)
            case .failure(let error): for (stream, _) in batch.results { endKeepAlive(stream, error) }
            }
        }
    }

    private func respond(to batch: Batch, _ results: [TimeToLive?], _ header: ResponseHeader) {
        for (stream, result) in batch.results {
            switch result {
            case .renewed(let position):
                let response = LeaseKeepAliveResponse(
                    header: header, id: batch.leases[position].rawValue, ttl: results[position]?.secondsUp ?? 0)
                if !stream.respond(response.encoded()) {
                    let text = "holdfast: the client does not read the responses of this stream"
                    endKeepAlive(stream, RequestError(.unavailable, text))
                }
            case .rejected(let rejection): endKeepAlive(stream, rejection)
            }
            if stream.hasEnded { keepAlives.close(stream) }
        }
    }

    /// Leases may be renewed twice, so a batch with an unknown outcome is retried. The clients do not notice the change of leader.
    private func retry(_ batch: Batch, after rejection: RequestFailureReason) {
        if mayBeRetried(rejection), batch.deadline > member.loop.now { return readBefore(batch, outcome: .unknown) }
        finish(batch, with: .failure(RequestError(rejection)))
    }

    private func mayBeRetried(_ rejection: RequestFailureReason) -> Bool {
        switch rejection {
        case .leaderLost: true
        case .noLeader, .timedOutBeforeHandOver, .timedOut, .tooManyRequests, .tooLarge, .diskFull, .membership,
            .featureLevel, .stopping:
            false
        }
    }
}
