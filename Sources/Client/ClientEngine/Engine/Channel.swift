internal import ClientCore
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HTTP2
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf
internal import Reactor

/// The connection to one member, with all its open calls.
final class Channel: ConnectionHandler {
    private enum Owner {
        case call(PendingCall)
        case batch(CallBatch)
        /// A status request of the client itself, to find the leader and to see whether the member serves.
        case probe(sentAt: Instant, found: MemberHealth)
        /// A request for the ID of the member's cluster.
        case cluster(found: MigrationResponse?)
    }

    let endpoint: EndpointID
    private unowned let engine: Engine
    private let connection: Reactor.Connection
    private var grpc: ClientConnection
    private var methods: [AnyMethod: ClientConnection.MethodID] = [:]
    private var owners: [CallID: Owner] = [:]
    /// The calls that are sent at the end of this turn.
    private var batches: [CallBatch] = []
    /// False once the server has turned out not to support batches, as with etcd.
    private var takesBatches = true
    /// Whether the term of a response was reported since the last bytes arrived.
    private var hasReportedTerm = false
    /// Whether the server has responded in HTTP/2.
    private(set) var isReady = false
    /// Whether the router may send calls here.
    var isAdmitted = false
    /// Whether the member belonged to a second site or to the target of a migration when it was last asked.
    private var isOfCopy = false
    var peer: SocketAddress { connection.peer }
    /// Whether this connection is a candidate to replace the current one of its link. It gets no calls until it does.
    var isCandidate = false
    /// The member's ID, once a probe has returned it.
    var member: UInt64?
    /// The header of the last response to ``askForCluster()``.
    private var header: ResponseHeader?
    /// When the first probe since the last received bytes was sent, and when the member counts as unresponsive.
    private var silence: (askedAt: Instant, endsAt: Instant)?
    private var closesWhenIdle = false
    private var isDirty = false
    /// When the last bytes were received, in nanoseconds.
    private var lastContactAt: UInt64
    /// Why the connection accepts no more calls; nil while it does.
    private var closure: String?
    /// Why the member did not serve at its last probe; nil if it did.
    private(set) var sickness: String?

    /// - Parameter authority: host and port as in the configuration, which proxies use for routing.
    init(
        _ connection: Reactor.Connection, authority: String, isSecure: Bool, to endpoint: EndpointID, of engine: Engine
    ) {
        self.endpoint = endpoint
        self.engine = engine
        self.connection = connection
        var limits = GRPC.Limits()
        // The client accepts responses of any size.
        limits.messageBytesMax = Int(Int32.max)
        limits.largeMessageBytesMax = Int(Int32.max)
        limits.assembledBytesMax = Int(Int32.max)
        limits.transport.streamWindowBytes = 1 << 20
        limits.transport.connectionWindowBytes = 16 << 20
        // Without retries this is the only attempt, so the caller decides how long it may take.
        limits.transport.handshakeNanoseconds =
            engine.configuration.retries ? 3_000_000_000 : engine.configuration.connectTimeout.nanoseconds
        // Closes the connection to a member that no longer responds. Its watches would otherwise wait forever.
        limits.transport.keepAliveNanoseconds = engine.configuration.keepAliveInterval.nanoseconds
        limits.transport.keepAliveTimeoutNanoseconds = engine.configuration.keepAliveTimeout.nanoseconds
        lastContactAt = engine.now.nanoseconds
        grpc = ClientConnection(
            authority: authority, isSecure: isSecure, userAgent: "holdfast-swift", limits: limits,
            now: engine.now.nanoseconds)
        connection.handler = self
        connection.giveUp(afterUnacknowledged: .seconds(10), probingAfterIdle: .seconds(10))
        markDirty()
    }

    // MARK: Calls

    private static let clientCursorName = Array(CursorFields.client.utf8)

    /// Sends a call. Returns false, and sends nothing, if the connection accepts no more calls.
    func start(_ call: PendingCall, within time: Duration) -> Bool {
        guard takesBatches, CallBatch.mayContain(call) else { return startAlone(call, within: time) }
        var place = batches.last?.add(call, within: time)
        if place == nil {
            batches.append(CallBatch(like: call, within: time))
            place = batches.last?.add(call, within: time)
        }
        guard let place, let batch = batches.last else { return startAlone(call, within: time) }
        call.place = (self, .inBatch(batch, place))
        markDirty()
        return true
    }

    private func start(_ batch: CallBatch) {
        guard batch.openCount > 1 else { return startEachAlone(batch) }
        var metadata = Metadata()
        if let token = batch.token { metadata.append("token", token, isSensitive: true) }
        metadata.append(batch.patience)
        metadata.append(Self.clientCursorName, constant: engine.followed.field)
        batch.id = grpc.call(
            method(.batchesSend), batch.encode(), metadata: metadata,
            timeoutNanoseconds: batch.times.upperBound.nanoseconds, now: engine.now.nanoseconds)
        if let id = batch.id { owners[id] = .batch(batch) } else { startEachAlone(batch) }
    }

    private func startEachAlone(_ batch: CallBatch) {
        for place in batch.calls.indices {
            guard let call = batch.remove(at: place) else { continue }
            let time = min(batch.times.upperBound, call.deadline - min(engine.now, call.deadline))
            if !startAlone(call, within: time) { engine.wasNotSent(call) }
        }
    }

    private func startAlone(_ call: PendingCall, within time: Duration) -> Bool {
        let isOpenEnded = call.inbox != nil
        var metadata = call.metadata
        metadata.append(Self.clientCursorName, constant: engine.followed.field)
        guard
            let id = grpc.call(
                method(call.request.method), call.request.message, isLast: !call.request.sendsMore,
                metadata: metadata, timeoutNanoseconds: isOpenEnded ? nil : time.nanoseconds,
                now: engine.now.nanoseconds)
        else { return false }
        owners[id] = .call(call)
        call.place = (self, .alone(id))
        markDirty()
        return true
    }

    func ask() {
        let message = StatusRequest().encoded()
        var metadata = Metadata()
        if let token = engine.login.token { metadata.append("token", token, isSensitive: true) }
        if engine.configuration.retries { metadata.append(Failover.field, "1") }
        let now = engine.loop.readClock()
        let id = grpc.call(
            method(.status), message, metadata: metadata,
            timeoutNanoseconds: engine.router.limits.probeTimeout.nanoseconds, now: now.nanoseconds)
        guard let id else { return }
        owners[id] = .probe(sentAt: now, found: .serving)
        if silence == nil { silence = (now, now + engine.router.silenceTimeout(of: endpoint, behind: uploadBytes)) }
        markDirty()
    }

    /// The bytes of the large requests that are open on this connection. Small requests do not count, because their
    /// responses arrive while later ones are sent.
    private var uploadBytes: Int {
        engine.calls.values.lazy.filter { $0.place?.channel === self }.map(\.request.message.count)
            .filter { $0 > 8 << 10 }.reduce(0, +)
    }

    /// Requests the ID of the member's cluster, with the only call that needs neither a login nor a leader.
    func askForCluster() {
        var request = MigrationStatusRequest()
        request.serializable = true
        let id = grpc.call(
            method(.migrationStatus), request.encoded(), metadata: Metadata(),
            timeoutNanoseconds: engine.configuration.requestTimeout.nanoseconds, now: engine.now.nanoseconds)
        guard let id else { return }
        owners[id] = .cluster(found: nil)
        markDirty()
    }

    /// Closes the connection, and ends its open calls.
    func close(_ reason: String) {
        retire(reason)
        _ = engine.schedule(after: .zero) { [connection] in connection.close() }
    }

    func cancel(_ attempt: PendingCall.Attempt) {
        switch attempt {
        case .alone(let id): cancel(id)
        case .inBatch(let batch, let place):
            if batch.remove(at: place) != nil, batch.openCount == 0, let id = batch.id { cancel(id) }
        }
    }

    private func cancel(_ call: CallID) {
        owners[call] = nil
        grpc.cancel(call)
        markDirty()
    }

    func send(_ message: [UInt8], on call: CallID) {
        grpc.send(call, message)
        markDirty()
    }

    func pause(_ call: CallID) { grpc.pause(call) }

    func resume(_ call: CallID) {
        grpc.resume(call)
        markDirty()
    }

    private func method(_ method: AnyMethod) -> ClientConnection.MethodID {
        if let known = methods[method] { return known }
        let new = grpc.method(method.path)
        methods[method] = new
        return new
    }

    // MARK: Bytes

    /// Makes sure that written bytes are sent at the end of the event loop's turn.
    private func markDirty() {
        guard !isDirty else { return }
        isDirty = true
        engine.addToFlush(self)
    }

    func flush() {
        while !batches.isEmpty { start(batches.removeFirst()) }
        isDirty = false
        let now = engine.now.nanoseconds
        connection.withOutput { grpc.takeOutput(into: &$0, now: now) }
        poll(UnsafeRawBufferPointer(start: nil, count: 0))
        if grpc.isFinished || (closesWhenIdle && owners.isEmpty) { connection.closeAfterFlush() }
    }

    func closeWhenIdle() {
        closesWhenIdle = true
        markDirty()
    }

    /// The next time at which ``checkDeadlines()`` must be called.
    var nextDeadline: UInt64? {
        guard let own = silence?.endsAt.nanoseconds ?? quietUntil else { return grpc.nextDeadline }
        return min(own, grpc.nextDeadline ?? own)
    }

    /// When an idle connection sends a status request, to check that the member still responds.
    ///
    /// This is shortly before a ping would be due. etcd closes a connection at the third ping without an open call,
    /// but accepts pings while a call is open.
    private var quietUntil: UInt64? {
        guard isReady, owners.isEmpty, closure == nil else { return nil }
        return lastContactAt + engine.configuration.keepAliveInterval.nanoseconds / 4 * 3
    }

    func checkDeadlines() {
        if let (askedAt, endsAt) = silence, endsAt <= engine.now {
            (silence, sickness) = (nil, "it does not respond")
            if isInUse { engine.feed(.probed(endpoint, .silent, askedAt: askedAt)) }
        }
        if let quiet = quietUntil, quiet <= engine.now.nanoseconds { ask() }
        grpc.checkDeadlines(now: engine.now.nanoseconds)
        poll(UnsafeRawBufferPointer(start: nil, count: 0))
        markDirty()
    }

    func received(_ bytes: UnsafeRawBufferPointer, on connection: Reactor.Connection) {
        (lastContactAt, hasReportedTerm, silence) = (engine.now.nanoseconds, false, nil)
        poll(bytes)
        markDirty()
    }

    func closed(_ connection: Reactor.Connection, _ reason: CloseReason) {
        // Record the socket's reason first: the protocol only knows that the connection has ended.
        retire(Self.text(reason))
        grpc.socketClosed()
        poll(UnsafeRawBufferPointer(start: nil, count: 0))
        engine.lost(self, closure ?? Self.text(reason))
    }

    private static func text(_ reason: CloseReason) -> String {
        switch reason {
        case .local: "closed by this client"
        case .peerFinished: "closed by the member"
        case .outputOverflow: "the member stopped reading"
        case .failed(let error): "\(error)"
        case .insecure(let failure): "TLS connection to the member failed: \(failure)"
        }
    }

    private func poll(_ bytes: UnsafeRawBufferPointer) {
        var input = bytes
        let now = engine.now.nanoseconds
        while let event = grpc.poll(&input, now: now) {
            switch event {
            case .ready:
                isReady = true
                if isCandidate { ask() } else { engine.beginAdmission(of: self) }
            case .message(let id, let message): take(message, of: id)
            case .finished(let id, let status, let reach): finished(id, status, reach)
            case .closed(let closure): retire(closure.reason)
            case .goAway(let code): retire("the member is closing this connection: \(code)")
            case .metadata(let id): if case .call(let call)? = owners[id] { call.inbox?.accept() }
            case .writable: continue
            }
        }
    }

    /// Stops new calls on this connection. Open calls can still succeed.
    private func retire(_ reason: String) {
        guard closure == nil else { return }
        closure = reason
        engine.retire(self, reason)
    }

    private func take(_ message: UnsafeRawBufferPointer, of id: CallID) {
        switch owners[id] {
        case nil: return
        case .probe(let sentAt, _): owners[id] = .probe(sentAt: sentAt, found: engine.learn(from: message, self))
        case .cluster:
            owners[id] = .cluster(found: try? MigrationResponse(decoding: message, limits: .response))
        case .batch(let batch): batch.take(message, end)
        case .call(let call):
            guard let inbox = call.inbox else {
                call.result = [UInt8](message)
                return
            }
            if call.request.faults?.isCut(at: .response([UInt8](message))) == true { return engine.cut(call) }
            if !call.hasStreamed { follow(ResponseStart(message), of: call) }
            call.hasStreamed = true
            call.observation?.received([UInt8](message))
            if inbox.put([UInt8](message)) { grpc.pause(id) }
        }
    }

    private func finished(_ id: CallID, _ status: Status, _ reach: ClientEvent.Reach) {
        switch owners.removeValue(forKey: id) {
        case nil: return
        case .probe(let sentAt, let found): finishedProbe(sentAt: sentAt, found, status)
        case .cluster(let found):
            (isOfCopy, header) = (found?.state == .copying, found?.header)
            reportTerm()
            if closure == nil { engine.identified(self, as: found.flatMap(ClusterIdentity.init)) }
        case .call(let call): end(call, status, grpc.received, reach)
        case .batch(let batch): finished(batch, status, reach)
        }
    }

    /// Reports the Raft term to the router. A probe needs a login, so before the login the term comes from
    /// ``askForCluster()``.
    func reportTerm() {
        guard isAdmitted, isInUse, let header else { return }
        engine.feed(.reached(endpoint, term: header.raftTerm, cluster: header.clusterID))
    }

    private var isInUse: Bool { closure == nil && !closesWhenIdle && !isCandidate }

    private func finishedProbe(sentAt: Instant, _ found: MemberHealth, _ status: Status) {
        guard closure == nil, !closesWhenIdle else { return }
        let meaning = ErrorMeaning(status, trailers: grpc.received)
        let declined = meaning.declinedHealth
        guard !isCandidate else {
            // A login error does not mean that the member is unhealthy.
            let hasFailed = status.code == .deadlineExceeded || status.code == .unavailable
            return engine.decide(on: self, declined ?? (hasFailed ? .unable : found))
        }
        // Ignore a timeout: either the member was already reported as unresponsive, or the response is queued behind
        // others.
        guard status.code != .deadlineExceeded else { return }
        sickness = declined != nil ? status.message : found == .unable ? "it cannot serve now" : nil
        // A member checks its health before the login, so its login error proves that it is healthy. That is not true
        // of etcd, which sends no error class.
        let isHealthy = meaning.errorClass == .logIn && grpc.received.first(ErrorClass.field) != nil
        if isHealthy, member == nil, engine.router.hasSeveralLinks { askForCluster() }
        guard status.code == .ok || declined != nil || isHealthy else {
            return engine.feed(.heard(endpoint, askedAt: sentAt))
        }
        engine.feed(.probed(endpoint, declined ?? found, askedAt: sentAt))
    }

    private func finished(_ batch: CallBatch, _ status: Status, _ reach: ClientEvent.Reach) {
        let error = status.code == .ok ? nil : ErrorMeaning(status, trailers: grpc.received)
        let isUnsupported = error?.isRejection == true && error?.declinedHealth == nil
        if !batch.hasResults, reach == .unknown, error?.declinedHealth == nil,
            isUnsupported || CallEnd.reportsNotApplied(grpc.received) == true
        {
            if isUnsupported { takesBatches = false }
            return startEachAlone(batch)
        }
        // The outcome of a batch does not cover the other attempts of its calls.
        var trailers = Metadata()
        if let error, !isUnsupported { trailers.append(ErrorClass.field, error.errorClass.rawValue) }
        let isPlausible = status.code != .ok && !isUnsupported
        let status = isPlausible ? status : Status(.internal, "invalid response from the member: a call has no result")
        for place in batch.calls.indices {
            if let call = batch.remove(at: place) { end(call, status, trailers, reach) }
        }
    }

    private func follow(_ start: ResponseStart?, of call: PendingCall) {
        // Follow only responses to methods that a second site rejects. It serves the others even before it takes over.
        guard let start, call.request.method.needs.contains(.noMigration) else { return }
        engine.followed.take(start)
        if !engine.foreign.isEmpty { engine.foreign.remove(endpoint) }
    }

    private func end(_ call: PendingCall, _ status: Status, _ trailers: Metadata) {
        end(call, status, trailers, .unknown)
    }

    private func end(_ call: PendingCall, _ status: Status, _ trailers: Metadata, _ reach: ClientEvent.Reach) {
        call.place = nil
        call.end = (status, trailers)
        if status.code != .deadlineExceeded { call.cause = status.message }
        let start = call.result.flatMap { ResponseStart($0) }
        follow(start, of: call)
        // A new term means that the leader may have changed.
        if !hasReportedTerm, call.request.isWrite, let term = start?.header.raftTerm {
            hasReportedTerm = true
            engine.feed(.received(term: term))
        }
        var end = CallEnd(status, reach, trailers: trailers, hasID: call.hasID)
        if status.code == .failedPrecondition, ErrorMeaning(status, trailers: trailers).errorClass == .otherCluster {
            // The call fails only if no endpoint is left that may be of the client's cluster.
            engine.foreign.insert(endpoint)
            if engine.foreign.count < engine.router.linkCount { end = .declined(.unable) }
        }
        // A second site or migration target has users of its own, so log in at the cluster that is in service.
        if isOfCopy, call.request.method == .authenticate,
            engine.channels.contains(where: { $0?.isAdmitted == true && $0?.isOfCopy == false })
        {
            end = .declined(.unable)
            askForCluster()
        }
        call.observation?.endedAttempt(end)
        if let faults = call.request.faults, end == .responded, let response = call.result,
            faults.isCut(at: .response(response))
        {
            return engine.cut(call)
        }
        if case .declined = end { call.attempts -= 1 }
        engine.feed(.ended(call.ticket, end))
    }
}

extension Duration {
    /// The duration in nanoseconds: 0 if it is negative, and limited so that additions do not overflow.
    package var nanoseconds: UInt64 {
        let (seconds, attoseconds) = components
        guard seconds >= 0, attoseconds >= 0 else { return 0 }
        let (whole, isOver) = UInt64(seconds).multipliedReportingOverflow(by: 1_000_000_000)
        return isOver ? .max / 2 : min(whole, .max / 2) + UInt64(attoseconds / 1_000_000_000)
    }
}
