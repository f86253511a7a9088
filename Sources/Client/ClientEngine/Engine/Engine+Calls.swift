internal import Bytes
internal import ClientCore
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import Protobuf
internal import Reactor

/// Starts, sends and ends calls.
extension Engine {
    func begin(_ call: PendingCall, until deadline: Instant? = nil) {
        calls[call.ticket] = call
        if let observer = configuration.instruments.observer, call.observation == nil {
            call.beginObservation(by: observer, in: self)
        }
        call.deadline = deadline ?? loop.readClock() + call.request.timeout
        if let user = configuration.user, call.request.method != .authenticate {
            switch login.admit(call) {
            case .ready: break
            case .mustRequest: return logIn(user)
            case .waits: return
            }
        }
        pass(call)
    }

    /// Sends a call, with a request ID if it needs one.
    private func pass(_ call: PendingCall) {
        // These methods always get a request ID. Only the ID can stop a delayed request, which would otherwise block
        // other clients for as long as its session lasts.
        let usesID =
            configuration.usesIdempotentWrites || call.request.method == .locksAcquire
            || call.request.method == .locksTake || call.request.method == .partitionsJoin
            || call.request.method == .partitionsConsume
        guard call.request.isWrite, call.request.takesID, usesID, numbering.isSupported, !call.hasID else {
            return route(call)
        }
        number(call)
    }

    /// Starts a call for which no task waits.
    func beginOwn(_ request: CallRequest, _ deliver: @escaping (CallResult) -> Void) -> RoutedCallID {
        lastOwnTicket += 1
        let ticket = RoutedCallID(number: lastOwnTicket)
        var request = request
        request.faults = configuration.instruments.faults?.faults(of: request.method, request.message)
        begin(PendingCall(ticket, request, deliver))
        return ticket
    }

    private func route(_ call: PendingCall) {
        let request = call.request
        invariant(call.id == nil || request.namedID == nil, "a write has one request ID")
        // A Take may wait long for its lock, and must not keep later writes from getting their request IDs meanwhile.
        if request.method == .locksTake, let id = call.id { numbering.giveUp(id) }
        let plan = CallPolicy(
            aim: request.prefersLeader || (request.isWrite && !login.usesLeaseToken(request.method))
                ? .leader : .anyone,
            isRepeatable: request.isRepeatable || call.hasID,
            isStream: call.inbox != nil || !configuration.retries, attemptFor: request.attemptFor,
            deadline: call.deadline)
        feed(.call(call.ticket, plan))
    }

    /// Ends a call whose task no longer waits for it.
    func withdraw(_ ticket: RoutedCallID) {
        guard let call = calls[ticket] else { return }
        let mayBeApplied = call.request.isWrite && call.attempts > 0
        if let (channel, attempt) = call.place.take() { channel.cancel(attempt) }
        numbering.remove(ticket)
        login.remove(ticket)
        feed(.withdrawn(ticket))
        var error = HoldfastError(.cancelled, mayBeApplied ? .unknown : .notApplied, "the task was cancelled")
        error.request = call.id.map { RequestID(text: $0.text) }
        end(call, .failure(error))
    }

    func resume(_ ticket: RoutedCallID) {
        guard case (let channel, .alone(let id))? = calls[ticket]?.place else { return }
        channel.resume(id)
    }

    /// Sends another message on a stream. The message is lost if the stream is moving to another member.
    func send(_ message: [UInt8], on ticket: RoutedCallID) {
        guard case (let channel, .alone(let id))? = calls[ticket]?.place else { return }
        channel.send(message, on: id)
    }

    func send(_ ticket: RoutedCallID, to endpoint: EndpointID, within time: Duration, _ patience: CallRouter.Patience) {
        guard let call = calls[ticket] else { return }
        guard call.request.grants.isAlive else {
            feed(.withdrawn(ticket))
            let outcome: HoldfastError.Outcome = call.request.isWrite && call.attempts > 0 ? .unknown : .notApplied
            return end(
                call,
                .failure(
                    HoldfastError(
                        .sessionExpired, outcome, "the session that this request belongs to may have expired",
                        cause: .unconfirmedLease)
                ))
        }
        if call.attempts == 0, let clusterConflict {
            feed(.withdrawn(ticket))
            return end(call, .failure(clusterConflict))
        }
        (call.token, call.patience) = (login.token(for: call.request.method), patience)
        if call.attempts == 0 { call.sentAt = configuration.time.now }
        call.attempts += 1
        invariant(call.place == nil, "a call has one attempt at a time")
        call.observation?.beganAttempt(requestID: call.idText)
        if call.request.faults?.isCut(at: .request) == true { return cut(call) }
        if channels[endpoint.index]?.start(call, within: time) != true { wasNotSent(call) }
    }

    /// Ends an attempt at an unhealthy member, so that the call can move to a healthier one.
    func abort(_ ticket: RoutedCallID) {
        guard let call = calls[ticket], call.place != nil else { return }
        cut(call, because: "the member is slow, or does not serve")
    }

    /// Ends an attempt whose effect is unknown.
    func cut(_ call: PendingCall, because reason: String = "the connection was cut") {
        if let (channel, attempt) = call.place.take() { channel.cancel(attempt) }
        (call.result, call.end) = (nil, (Status(.unavailable, reason), Metadata()))
        feed(.ended(call.ticket, .failed(isPassing: true, .unknown)))
    }

    /// Ends an attempt that its connection did not accept.
    func wasNotSent(_ call: PendingCall) {
        (call.place, call.attempts) = (nil, call.attempts - 1)
        call.end = (Status(.unavailable, "the connection accepts no further requests"), Metadata())
        call.observation?.endedAttempt(.failed(isPassing: true, .notApplied))
        feed(.ended(call.ticket, .failed(isPassing: true, .notApplied)))
    }

    func settle(_ ticket: RoutedCallID, mayBeApplied: Bool) {
        guard let call = calls[ticket], let last = call.end else { return }
        if last.status.code == .ok {
            login.succeeded(call)
            guard call.inbox == nil else {
                return end(call, .failure(HoldfastError(.unavailable, .notApplied, "the member ended the stream")))
            }
            guard let response = call.result else {
                return end(
                    call,
                    .failure(HoldfastError(.failed, .unknown, "invalid response from the member: it has no message")))
            }
            return end(
                call,
                .success(
                    CallResponse(
                        message: response, request: call.id.map { RequestID(text: $0.text) }, sentAt: call.sentAt,
                        isShortened: !last.trailers.isEmpty
                            && last.trailers.first("holdfast-replay")?.elementsEqual("shortened".utf8) == true,
                        fence: last.trailers.first("holdfast-fence").map { String(decoding: $0, as: UTF8.self) }))
            )
        }
        let isWrite = call.request.isWrite || !call.request.isRepeatable
        var error = HoldfastError(last.status, trailers: last.trailers, mayBeApplied: mayBeApplied && isWrite)
        if error.etcdError == .permissionDenied || last.status.code == .permissionDenied {
            let tokens = call.request.isFenced ? call.request.grants.tokens : []
            error.denied = DeniedRequest(method: call.request.method, message: call.request.message, tokens: tokens)
        }
        if error.isOfOtherHistory { error = error.forReader(of: call.request.method) }
        if login.mustRenew(after: error, call) {
            guard !call.hasStreamed else {
                // The reader of the stream resumes it after the last message.
                error.code = .unavailable
                return end(call, .failure(error))
            }
            call.staleTokens += 1
            if error.outcome == .unknown { call.mayHaveBeenApplied = true }
            return begin(call)
        }
        if call.request.namedID != nil, CallEnd.reportsNotApplied(last.trailers) == true {
            call.mayHaveBeenApplied = false
        }
        let isFirstExecution = call.attempts == 1 + call.staleTokens && !call.mayHaveBeenApplied
        if error.code == .requestForgotten, isFirstExecution, let id = call.id {
            // The cluster has deleted this client's ID, because it sent nothing for a long time or the table is full.
            // The write was not executed, so retry it with a new ID.
            numbering.forget(id)
            let retry = PendingCall(call.ticket, call.request, inbox: call.inbox, call.deliver)
            (retry.observation, retry.evictions) = (call.observation, call.evictions + 1)
            return begin(retry, until: call.deadline)
        }
        error.request = call.id.map { RequestID(text: $0.text) }
        // An error with details is a decision of the cluster, and ends the stream. After all other errors the stream resumes.
        if call.inbox != nil, ErrorMeaning(last.status, trailers: last.trailers).endsOnlyThisStream,
            last.trailers.first("grpc-status-details-bin") == nil
        {
            error.code = .unavailable
        }
        end(call, .failure(error))
    }

    func expire(_ ticket: RoutedCallID, mayBeApplied: Bool) {
        guard let call = calls[ticket] else { return }
        var reasons = router.problems.map { "\(name(of: $0.endpoint)): \($0.reason)" }
        for case let channel? in channels where router.hasSeveralLinks {
            if let cause = channel.sickness {
                reasons.append("\(name(of: channel.endpoint)): \(cause)")
            }
        }
        if let last = call.end { reasons.append("last response: \(call.cause ?? last.status.message)") }
        if call.evictions > 1 {
            reasons.append("OPID_FORGOTTEN \(call.evictions) times: the table of client IDs is full")
        }
        let isReached = call.end != nil || (router.isReached && loop.readClock() >= call.deadline)
        let text = isReached ? "no member completed the request in time" : "no member can be reached"
        var error = HoldfastError(
            isReached ? .timedOut : .unavailable, mayBeApplied && call.request.isWrite ? .unknown : .notApplied,
            reasons.isEmpty ? text : "\(text) (\(reasons.joined(separator: "; ")))")
        error.etcdError = call.end.flatMap { ErrorMeaning($0.status).etcdError }
        error.request = call.id.map { RequestID(text: $0.text) }
        end(call, .failure(error))
    }

    /// Ends the calls that wait for a connection or for the login.
    func expireWaitingCalls() {
        for ticket in calls.filter({ $0.value.place == nil }).keys.sorted() {
            login.remove(ticket)
            feed(.withdrawn(ticket))
            expire(ticket, mayBeApplied: false)
        }
    }

    func end(_ call: PendingCall, _ result: CallResult) {
        // When the client stops, a call can end before the login or the client ID that it waits for.
        guard calls.removeValue(forKey: call.ticket) != nil else { return }
        let result = result.mapError { error in
            guard call.mayHaveBeenApplied || error.outcome == .unknown else { return error }
            var error = error
            (error.outcome, error.request) = (.unknown, call.id.map { RequestID(text: $0.text) })
            return error
        }
        if let id = call.id {
            if case .failure(let error) = result, error.outcome == .unknown {
                numbering.giveUp(id)
            } else {
                numbering.settle(id)
            }
            for call in numbering.numberWaiting() { route(call) }
        }
        call.finish(result)
    }

    // MARK: Login

    private func logIn(_ user: ClientConfiguration.User) {
        let message = AuthenticateRequest(name: user.name, password: user.password).encoded()
        let request = CallRequest(
            method: .authenticate, message: message, timeout: configuration.requestTimeout, grants: .none)
        _ = beginOwn(request) { [unowned self] result in
            let waiting = login.responded(result)
            // Probe again: with authentication enabled, a member reports the leader only to a client that has logged
            // in.
            if case .success = result { for case let channel? in channels where channel.isAdmitted { channel.ask() } }
            for (call, error) in waiting {
                if let error { end(call, .failure(error)) } else { pass(call) }
            }
        }
    }

    // MARK: Request IDs

    private func number(_ call: PendingCall) {
        switch numbering.number(call) {
        case .numbered, .unsupported: route(call)
        case .mustOpen:
            let request = CallRequest(
                method: .operationsOpen, message: OpenRequest().encoded(), timeout: configuration.requestTimeout,
                grants: .none)
            let open = { [unowned self] in _ = beginOwn(request) { [unowned self] in opened($0) } }
            guard call.evictions > 1 else { return open() }
            // Back off: clients that immediately requested new client IDs would evict each other before any write
            // arrives.
            _ = schedule(after: Duration.milliseconds(2 << min(call.evictions, 7)).randomPart(atLeast: 0.1)) { open() }
        case .waits: return
        }
    }

    private func opened(_ result: CallResult) {
        for (call, error) in numbering.opened(result) {
            switch error {
            case nil: number(call)
            // A new cluster has no request IDs until all its members have started.
            case let error? where error.lacksFeatureLevel: route(call)
            case let error?: end(call, .failure(error))
            }
        }
    }
}
