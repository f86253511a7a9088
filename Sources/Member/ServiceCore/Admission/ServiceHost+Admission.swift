internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import Reactor
internal import Replica

/// Decides whether a call reaches its service. Every call passes here, whichever way it came in.
///
///     condition of the member ─► cursors ─► login ─► permission ─► conditions of the call ─► service ─► read ─► checkAgain
///               ▲                  │         │                              │
///               └── deferred ◄─────┴─────────┴──────────────────────────────┘
///
/// A deferred call begins again, so it is always admitted by the state on which it acts.
extension ServiceHost {
    enum Entrance {
        case deferred
        case admitted
        /// The call is admitted, and its responses get cursors.
        case withCursors
    }

    /// - Parameters:
    ///   - message: the call's only request; nil if its requests follow.
    ///   - hasRead: whether a linearizable read has just succeeded for the call.
    @inline(__always)
    func admit(_ index: Int, _ message: UnsafeRawBufferPointer?, _ call: Call, hasRead: Bool) throws(RequestError)
        -> Entrance
    {
        if !hasRead { try checkFailover(call) }
        let method = services.rules[index]
        let unmet = condition.unmet.intersection(method.needs)
        if !unmet.isEmpty {
            let write = method.effect == .read ? nil : message
            if unmet.contains(.current) { try divertWhileLeftBehind(write, call) }
            if unmet.contains(.noCorruptAlarm) { try divertFromOwnAlarm(write, call) }
            if let error = RequestError(unmet: unmet) { throw error }
            try deferUntilRead(index, message, call)
            return .deferred
        }
        let entrance = call.hasCursors ? try admitCursors(of: call, index, hasRead: hasRead) : .admitted
        if entrance == .deferred {
            try deferUntilRead(index, message, call)
            return .deferred
        }
        if !hasRead, flags.mayBeBehindToken, logins.hasTokenFromAhead(call) {
            try deferUntilRead(index, message, call)
            return .deferred
        }
        if flags.revokedCount > 0, let error = call.certificate.flatMap(revocationError) { throw error }
        if isAuthEnabled {
            do throws(RequestError) {
                try checkAccess(method.access, call)
            } catch {
                // A keepalive stream may open without a valid login, because each renewal is checked separately.
                guard index == Self.keepAliveIndex, services.lease.renewers.knows(call.token) else { throw error }
            }
        }
        if let message, message.count > MemoryLedger.smallBytes { try call.hold(message.count) }
        if call.hasConditions, try !admitConditions(index, message, call, hasRead: hasRead) { return .deferred }
        if !hasRead, method.needs.contains(.readFirst) {
            try deferUntilRead(index, message, call)
            return .deferred
        }
        return entrance
    }

    private static let keepAliveIndex = AnyMethod.all.firstIndex { $0.name == "LeaseKeepAlive" }

    /// Checks the conditions that the call's log entry will not carry, and rejects the call if they fail. Returns false
    /// if the call was deferred.
    private func admitConditions(_ index: Int, _ message: UnsafeRawBufferPointer?, _ call: Call, hasRead: Bool)
        throws(RequestError) -> Bool
    {
        if let revision = try revisionToWaitFor(call) {
            try deferUntil(revision, index, message, call)
            return false
        }
        switch services.rules[index].effect {
        case .conditionalWrite, .login: return true
        case .batch:
            try rejectRequestID(of: call, "give each call of the batch its own request_id")
            return true
        case .plainWrite: try rejectRequestID(of: call, "send it without one")
        case .read: break
        }
        let fences = try fences(of: call)
        guard hasRead || fences.isEmpty else {
            try deferUntilRead(index, message, call)
            return false
        }
        try check(fences, of: call)
        return true
    }

    private func rejectRequestID(of call: Call, _ advice: String) throws(RequestError) {
        guard call.requestIDField != .absent else { return }
        throw RequestError(.invalidArgument, "holdfast: this method does not support holdfast-request-id; \(advice)")
    }

    /// Checks an admitted call again after it has waited, because the state may have changed since.
    @inline(__always)
    func checkAgain(_ call: Call) throws(RequestError) {
        guard isAuthEnabled || !condition.unmet.isEmpty, let index = call.methodIndex else { return }
        let method = services.rules[index]
        let unmet = condition.unmet.intersection(method.needs)
        if !unmet.isEmpty { throw RequestError(unmet: unmet) ?? .memberIsStarting }
        if isAuthEnabled { try checkAccess(method.access, call) }
    }

    // MARK: Deferred calls

    /// The user against whose share of waiting calls this call counts. Callers without a known login have one share
    /// together.
    func sharer(of call: Call) -> UserName? { isAuthEnabled ? (try? principal(of: call))?.user ?? UserName("") : nil }

    /// Keeps the call until ``proceed(_:hasRead:)`` or ``failDeferred(_:_:)``.
    func keep(_ index: Int, _ message: UnsafeRawBufferPointer?, _ call: Call) throws(RequestError) {
        let entry = DeferredCalls.Entry(
            call: call, method: index, user: sharer(of: call), isStreaming: message == nil,
            messages: message.map { [Array($0)] } ?? [], memory: Reservation(for: .requests, in: call.account))
        guard deferred.add(entry) else { throw RequestError(EtcdError.tooManyRequests) }
    }

    @inline(never)
    func deferUntilRead(_ index: Int, _ message: UnsafeRawBufferPointer?, _ call: Call) throws(RequestError) {
        if isLeftBehind { throw .memberIsLeftBehind }
        try keep(index, message, call)
        var deadline = deadline(of: call)
        // Fail early: clients retry a login at any member, and would otherwise report that this one does not respond.
        if condition.isJoining, services.rules[index].effect == .login {
            deadline = min(deadline, loop.now + .seconds(1))
        }
        let needsFloor = services.rules[index].needs.contains(.floor)
        let isWrite = [.conditionalWrite, .plainWrite].contains(services.rules[index].effect)
        let read = submit(.read, deadline: deadline, requiresLeader: call.requiresLeader, needsFloor: needsFloor) {
            [unowned self] reply in
            guard case .rejected(let reason) = reply else { return proceed(call, hasRead: true) }
            metrics.rejected(isProposal: isWrite, reason)
            let isLate = reason == .timedOut || reason == .timedOutBeforeHandOver
            var error = isLate && condition.isJoining ? .memberIsJoining : requestError(for: reason)
            error.outcome = .notApplied
            failDeferred(call, error)
        }
        deferred.setRead(read, of: call)
    }

    /// Dispatches a deferred call again, with everything that its client has sent.
    func proceed(_ call: Call, hasRead: Bool) {
        guard let entry = takeDeferred(call) else { return }
        if entry.isStreaming { open(entry.method, call, hasRead: hasRead) }
        for bytes in entry.messages {
            bytes.withUnsafeBytes { bytes in
                if entry.isStreaming {
                    message(entry.method, bytes, call)
                } else {
                    request(entry.method, bytes, call, hasRead: hasRead)
                }
            }
        }
        if entry.isHalfClosed { halfClosed(entry.method, call) }
    }

    func failDeferred(_ call: Call, _ error: RequestError) { takeDeferred(call)?.call.fail(error) }

    /// Removes a call, and ends the read for which it waits.
    @discardableResult
    func takeDeferred(_ call: Call) -> DeferredCalls.Entry? {
        guard let entry = deferred.remove(call) else { return nil }
        if let read = entry.read, pending.remove(read.number) != nil { withdraw(read) }
        return entry
    }

    /// Acts on changes of the ``condition``. Call this in each turn, before the services end theirs.
    func followCondition() {
        let (before, now) = (unmetAtLastTurn, condition.unmet)
        guard before != now else { return }
        unmetAtLastTurn = now
        let lost = now.subtracting(before)
        if lost.contains(.intactData) { services.watch.endStreams(.corruptData) }
        if lost.contains(.current) { endCallsOfMemberLeftBehind() }
        // A member without a leader completes no read, but it may have replayed its log.
        let gained = before.subtracting(now).intersection([.joined, .localData, .floor])
        guard !gained.isEmpty else { return }
        // The commit index is stored with the next entry. Without one, the member would be joining again after a restart.
        if gained.contains(.joined) { submit(.write(command: Command.stamp.encode())) }
        for entry in deferred.ordered where entry.read != nil {
            let needs = services.rules[entry.method].needs
            if !needs.isDisjoint(with: gained), needs.isDisjoint(with: now) { proceed(entry.call, hasRead: false) }
        }
        loop.requestTurn()
    }
}
