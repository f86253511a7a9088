internal import Bytes
public import Coordination
public import Determinism
package import EtcdAPI
internal import GRPC
internal import HoldfastAPI
package import MVCC
package import Protobuf
internal import Raft
internal import Reactor
public import Replica
internal import ServerConfiguration

/// Passes requests of services to the replica, and its results back to them.
extension ServiceHost {
    // MARK: Calls

    /// Proposes the write of a call: with the conditions in the client's metadata, and with its user. The result is the response.
    ///
    /// Pass the client's `request` if its command may differ from one attempt to the next:
    /// a request ID is then bound to the request, not to the command.
    package func write(_ command: Command, requested request: (any ProtobufMessage)? = nil, _ call: Call)
        throws(RequestError)
    {
        guard command.mayTakeItems else { return try write(command, requested: request, call, .response) }
        try write(command, requested: request, call) { [unowned self] outcome throws(RequestError) in
            let fences = command.itemsTaken(try outcome.success()).prefix(Conditions.fencesMax).map {
                ConditionsText.text("item", $0, token: outcome.revision.number)
            }
            try respond(outcome, call, fence: fences.isEmpty ? nil : fences.joined(separator: " "))
        }
    }

    /// Proposes the write of a call, for a result that does more than end the call.
    package func write(
        _ command: Command, requested request: (any ProtobufMessage)? = nil, _ call: Call,
        then completion: @escaping (Outcome) throws(RequestError) -> Void
    ) throws(RequestError) {
        try write(command, requested: request, call, .write(completion))
    }

    private func write(
        _ command: Command, requested request: (any ProtobufMessage)?, _ call: Call,
        _ completion: PendingRequest.Completion
    ) throws(RequestError) {
        switch command {
        case .alarm: break
        // A mirror accepts these changes, because its own users protect its copy, perhaps for years.
        case .auth(.changePassword) where isMigrating, .auth(.revokeCertificate) where isMigrating,
            .auth(.acceptCertificate) where isMigrating:
            break
        case .transaction, .registry:
            try checkReliable()
            if isAuthEnabled { try requireVisibleKeys(in: command, call) }
        default: try checkReliable()
        }
        if flags.hasQuotas, try !services.quotas.admits(command, call) { return }
        var (head, encoded) = (buffers.head.takeForReuse(), buffers.command.takeForReuse())
        defer { (buffers.head, buffers.command) = (head.keptForReuse, encoded.keptForReuse) }
        var envelope = CommandEnvelope(command)
        command.encode(to: &encoded)
        try readConditions(of: call, into: &envelope.conditions)
        if !envelope.conditions.isEmpty {
            try bind(
                &envelope.conditions, to: command, call,
                request?.encoded() ?? command.joinWithoutProcess?.encode() ?? encoded)
        }
        try attribute(&envelope, to: call)
        envelope.encodeHead(to: &head)
        guard command.hasCostlyTransaction else { return try propose(command, as: head, encoded, call, completion) }
        try services.kv.costlyWrites.admit(command, as: encoded, call) {
            [unowned self, head, encoded] command throws(RequestError) in
            try propose(command, as: head, encoded, call, completion)
        }
    }

    /// Whether a write exceeds the size limit only by the position of a copy. A relay adds its position to a message
    /// that may be as large as a request, and `make-mirror` adds its fence to such a put.
    private func isLargestCopy(_ command: Command, bytes: Int) -> Bool {
        if case .transaction(let copy) = command, case .put(let put) = copy.success.first,
            copy.comparisons.first?.range.key.starts(with: MirrorFenceKey.prefix) == true
        {
            let size = put.key.count + put.value.count
            return size <= settings.requestBytesMax && bytes - size <= Self.positionBytesMax
        }
        guard case .registry(.topic(.publish(_, let payloads)), .some) = command, payloads.count == 1 else {
            return false
        }
        return payloads[0].count <= settings.requestBytesMax && bytes - payloads[0].count <= Self.positionBytesMax
    }

    private static let positionBytesMax = 4 << 10

    /// Proposes a command that already contains its user, or needs none.
    package func propose(_ command: Command, _ call: Call, _ completion: PendingRequest.Completion) throws(RequestError)
    {
        try propose(command, as: [], command.encode(), call, completion)
    }

    private func propose(
        _ command: Command, as head: [UInt8], _ body: [UInt8], _ call: Call, _ completion: PendingRequest.Completion
    ) throws(RequestError) {
        let bytes = head.count + body.count
        guard bytes <= settings.requestBytesMax || isLargestCopy(command, bytes: bytes) else {
            throw RequestError(.requestTooLarge)
        }
        if command.isOfRegistry { try checkDecodable(head.isEmpty ? body : head + body) }
        let need = roomNeeded(by: command, encoded: bytes)
        guard hasRoom(for: need) else {
            return try waitForRoom(need, of: command, keeping: bytes, call) { [unowned self, whole = head + body] in
                submit(.write(command: whole), call, completion, growth: need)
            }
        }
        submit(.write(command: ArraySlice()), call, completion, growth: need)
        inputs.setCommand(head, body)
    }

    /// Rejects a command that exceeds the limits of the registries. Members check those limits when they decode an
    /// entry from the log, so an entry beyond them would stop every member.
    private func checkDecodable(_ encoded: [UInt8]) throws(RequestError) {
        guard Command.isDecodable(encoded[...]) else {
            throw RequestError(.invalidArgument, "holdfast: a field of the request is too long")
        }
    }

    /// Runs `body` once the local state contains every write that was acknowledged before: a linearizable read.
    package func read(_ call: Call, _ body: @escaping () throws(RequestError) -> Void) {
        guard !isLeftBehind else { return call.fail(.memberIsLeftBehind) }
        submit(.read, call, .read(body))
    }

    /// A linearizable read whose response may be large. The response is produced when the client has read earlier ones,
    /// and there is memory.
    package func list(_ call: Call, _ body: @escaping () throws(RequestError) -> Void) {
        read(call) { [unowned self] () throws(RequestError) in try listLocally(call, body) }
    }

    /// Like ``list(_:_:)``, but without a linearizable read.
    package func listLocally(_ call: Call, _ body: @escaping () throws(RequestError) -> Void) throws(RequestError) {
        guard call.hasUnreadResponses || memory.isShort else { return try body() }
        call.whenThereIsRoom(body)
    }

    package func submit(
        _ operation: Request.Operation, _ call: Call, _ completion: PendingRequest.Completion, growth: Int = 0
    ) {
        let id = call.requestID
        let isWrite = if case .write = operation { true } else { false }
        pending.set(.call(call, completion, isWrite: isWrite, growth: growth), for: id.number)
        room.inFlight &+= growth
        inputs.append(
            Request(id: id, operation: operation, deadline: deadline(of: call), requiresLeader: call.requiresLeader))
    }

    /// The deadline for a wait of the call that begins now.
    @inline(__always)
    func deadline(of call: Call) -> Instant {
        let timeLimit = loop.now + requestTimeout
        return call.deadline.map { min($0, timeLimit) } ?? timeLimit
    }

    // MARK: Requests of the member itself

    /// Passes a request to the replica that is not the request of a call.
    @discardableResult
    public func submit(
        _ operation: Request.Operation, deadline: Instant? = nil, requiresLeader: Bool = false,
        usesReserve: Bool = false, needsFloor: Bool = false, checkedAt: UInt64 = 0,
        then completion: @escaping (Reply) -> Void = { _ in }
    ) -> RequestID {
        internalRequests &+= 1
        // Session 0 is the member itself.
        let id = RequestID(UInt64(internalRequests))
        pending.set(.own(completion), for: id.number)
        var request = Request(
            id: id, operation: operation, deadline: deadline ?? loop.now + requestTimeout,
            requiresLeader: requiresLeader)
        (request.usesReserve, request.needsFloor, request.checkedAt) = (usesReserve, needsFloor, checkedAt)
        inputs.append(request)
        loop.requestTurn()
        return id
    }

    /// Proposes a command that no client has requested. Its result shows in the state.
    public func propose(_ command: Command) { submit(.write(command: command.encode())) }

    // MARK: Results

    public func complete(_ completed: RequestResult) {
        if condition.unmet.contains(.localData), case .readable = completed.result {
            condition.confirm()
            readFlags()
        }
        switch pending.remove(completed.id.number) {
        case nil: break
        case .own(let completion): completion(completed.result)
        case .call(let call, let completion, let isWrite, let growth):
            room.inFlight &-= growth
            if case .rejected(let rejection) = completed.result { metrics.rejected(isProposal: isWrite, rejection) }
            if flags.hasQuotas, case .applied(let outcome) = completed.result { services.quotas.note(outcome) }
            do throws(RequestError) {
                try complete(call, completion, completed.result)
            } catch {
                // An error from the state machine is the result of the entry. It is final, unless another attempt may
                // still follow it.
                if case .applied(let outcome) = completed.result, !outcome.isProvisional {
                    call.failAllAttempts(error)
                } else {
                    call.fail(error)
                }
            }
        }
    }

    private func complete(
        _ call: Call, _ completion: PendingRequest.Completion, _ reply: Reply
    ) throws(RequestError) {
        switch (completion, reply) {
        case (.reply(let body), _): try body(reply)
        case (_, .rejected(let rejection)): throw requestError(for: rejection)
        case (.response, .applied(let outcome)): try respond(outcome, call)
        case (.write(let body), .applied(let outcome)): try body(outcome)
        case (.read(let body), .readable):
            try checkAgain(call)
            try body()
        case (.response, _), (.write, _), (.read, _):
            throw unexpected("a request has the result of another kind of request")
        }
    }

    /// Responds with the result of a write.
    ///
    /// - Parameters:
    ///   - fields: encoded fields of the response that its result does not have.
    ///   - fence: the token of a grant, for the trailer of a response in one piece.
    package func respond(_ outcome: Outcome, _ call: Call, adding fields: [UInt8] = [], fence: String? = nil)
        throws(RequestError)
    {
        let (result, header) = (try outcome.success(), header(outcome.revision))
        if !isSmall(result.readSize, for: call), let parts = ResponseParts(result, header, adding: fields) {
            return largeResponses.add(parts, for: call, appliedAt: outcome.revision, again: outcome.replay)
        }
        var response = buffers.response.takeForReuse()
        guard WriteResponse.encode(result, header, to: &response) else {
            throw unexpected("a write has a result without a response")
        }
        if !fields.isEmpty { response += fields }
        call.respond(response, again: outcome.replay, fence: fence)
        // Do not reuse the array of a response with a trailer, which may still be queued.
        if outcome.replay == .none, fence == nil { buffers.response = response.keptForReuse }
    }

    /// Whether a response with these keys and values is encoded at once. Others are ``LargeResponses``.
    @inline(__always)
    package func isSmall(_ read: ReadSize, for call: Call) -> Bool {
        guard !read.hasDeferred else { return false }
        let bytes = read.bytes + read.keys * ResponseParts.keyOverheadBytes
        return bytes <= MemoryLedger.smallBytes
            || (bytes <= 64 << 10 && !memory.isShort && !call.hasUnreadResponses)
    }

    /// Continues a read that was postponed.
    public func resume(_ read: () throws(RequestError) -> Void, _ call: Call) {
        do throws(RequestError) {
            try checkAgain(call)
            try read()
        } catch {
            call.fail(error)
        }
    }

    /// The header of a response that is sent now.
    package func header(_ revision: Revision? = nil) -> ResponseHeader {
        ResponseHeader(
            clusterID: clusterID, memberID: id.rawValue,
            revision: (revision ?? node.state.revision).number, raftTerm: flags.term)
    }
}

extension [UInt8] {
    /// Returns the array emptied but with its capacity, and leaves this one without storage.
    mutating func takeForReuse() -> [UInt8] {
        var taken = takeAll()
        taken.removeAll(keepingCapacity: true)
        return taken
    }

    /// The array, if it is worth reusing. Empty if it is so large that an allocation costs little compared with filling
    /// it.
    var keptForReuse: [UInt8] { capacity <= Request.sharedCommandBytesMax ? self : [] }
}
