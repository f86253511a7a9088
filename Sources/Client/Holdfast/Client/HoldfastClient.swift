internal import EtcdAPI
internal import Protobuf

/// A client of a Holdfast or etcd cluster.
///
/// It works while ``run()`` is running, which keeps a connection to every member. The shortest way is a scope:
///
/// ```swift
/// try await HoldfastClient.connected(to: ["127.0.0.1:2379"]) { client in
///     try await client.put("greeting", "hello")
/// }
/// ```
///
/// All methods can be called from any task, and concurrently. Each request ends within its timeout (``Configuration/requestTimeout``).
///
/// *Writes are executed once.* Each has a request ID. The client retries it, on other members if necessary, until it gets a
/// response; a write that succeeds was applied exactly once. If it fails, ``HoldfastError/outcome`` shows whether it was applied.
///
/// *Cancelling* the task ends a request immediately. A write that was already sent may still be applied:
/// its outcome is then ``HoldfastError/Outcome/unknown``.
public struct HoldfastClient: Sendable {
    public typealias Configuration = ClientConfiguration
    public typealias Hooks = ClientHooks

    let runtime: ClientRuntime

    public var configuration: Configuration { runtime.configuration }

    /// When this function returns, ``run()`` ends. Nil if only the cancellation of its task ends it.
    private let end: (@Sendable () async throws -> Void)?

    /// The prefix that this client adds to all keys: see ``withPrefix(_:)``.
    public internal(set) var prefix = ""

    /// See ``reading(_:)``.
    var reader: ReaderCursor?

    public init(_ configuration: Configuration) { (runtime, end) = (ClientRuntime(configuration), nil) }

    /// Creates a client whose ``run()`` also ends when a function returns.
    ///
    /// With `gracefulShutdown` of swift-service-lifecycle the client is a service that ends on SIGTERM; see <doc:Connecting>.
    ///
    /// - Parameter end: called by ``run()`` in a child task. ``run()`` ends when this function returns or throws.
    public init(_ configuration: Configuration, until end: @escaping @Sendable () async throws -> Void) {
        (runtime, self.end) = (ClientRuntime(configuration), end)
    }

    /// Connects to the members and executes the requests of all tasks. Returns when its task is cancelled,
    /// or when the function of ``init(_:until:)`` returns.
    ///
    /// Call it once, in a task of its own. Earlier requests wait for it until their timeout, and then fail with ``HoldfastError/Code/notRunning``.
    /// <doc:Connecting> shows how SIGTERM ends it in a service group of swift-service-lifecycle.
    ///
    /// - Throws: ``HoldfastError`` if the system has no thread or file descriptor left, or if the TLS settings are not valid.
    ///   It does not end because members are unreachable.
    public func run() async throws(HoldfastError) {
        guard let end else { return try await runtime.run() }
        let result = await withTaskGroup(of: Result<Void, HoldfastError>?.self) { [runtime] group in
            group.addTask {
                do throws(HoldfastError) {
                    return .success(try await runtime.run())
                } catch {
                    return .failure(error)
                }
            }
            group.addTask {
                try? await end()
                return nil
            }
            var result: Result<Void, HoldfastError> = .success(())
            // The first child task that ends cancels the other.
            for await ended in group {
                group.cancelAll()
                result = ended ?? result
            }
            return result
        }
        try result.get()
    }

    /// Runs a client while `body` runs, in the caller's isolation.
    ///
    /// - Parameter endpoints: addresses of members for clients, as `host:port`. One is
    ///   sufficient; with all of them the client continues when a member fails.
    @discardableResult
    public static func connected<Result>(
        to endpoints: [String], isolation: isolated (any Actor)? = #isolation,
        _ body: (HoldfastClient) async throws -> Result
    ) async throws -> Result {
        try await connected(with: try Configuration(endpoints: endpoints), body)
    }

    /// Runs a client with this configuration while `body` runs.
    @discardableResult
    public static func connected<Result>(
        with configuration: Configuration, isolation: isolated (any Actor)? = #isolation,
        _ body: (HoldfastClient) async throws -> Result
    ) async throws -> Result {
        let client = HoldfastClient(configuration)
        // A cancelled body still needs the client, to keep its leases until it ends and to release them.
        async let _ = client.runtime.run(ignoresCancellation: true)
        defer { client.runtime.stop() }
        return try await body(client)
    }
}

/// These functions are not specialized for each message type. Specialized copies would be a third of the module's code.
extension HoldfastClient {
    /// Sends a read request.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    func read<Request, Response>(
        _ method: Method<Request, Response>, _ message: Request, minRevision: Revision? = nil,
        attemptFor: Duration? = nil, within timeout: Duration? = nil, fields: [(name: String, value: String)] = []
    ) async throws(HoldfastError) -> Response {
        var request = CallRequest(
            method: method, message: addingPrefix(to: message).encoded(),
            timeout: timeout ?? configuration.requestTimeout, grants: .current)
        request.minRevision = minRevision
        request.attemptFor = attemptFor
        request.fields = fields
        request.cursor = reader?.field
        let response = try await runtime.perform(request, isFinal: Self.finishesRequests)
        try reader?.take(response.message, of: method, isCurrent: (message as? RangeRequest)?.serializable == false)
        return removingPrefix(from: try decode(response))
    }

    /// Sends a write request.
    ///
    /// - Parameters:
    ///   - id: a request ID that the application has chosen.
    ///   - takesID: false to send no request ID, although the method takes one.
    ///   - isIdempotent: whether a second execution changes nothing, however late it comes. The write is then retried
    ///     without a request ID, and does not wait for a cluster that is short of client IDs.
    ///   - isFinal: whether the request continues when the task is cancelled.
    ///   - first: handles the response on the client's thread. Not with `id`.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    func write<Request, Response>(
        _ method: Method<Request, Response>, _ message: Request, id: RequestID? = nil, within timeout: Duration? = nil,
        fields: [(name: String, value: String)] = [], grants: FencingContext? = nil, takesID: Bool = true,
        isIdempotent: Bool = false, isFinal: Bool = false, attemptFor: Duration? = nil,
        first: @escaping @Sendable (CallResponse, Engine) -> Void = { _, _ in }
    ) async throws(HoldfastError) -> Response {
        var grants = grants ?? fencingContext
        if !grants.isEmpty { grants = try await checkable(grants, with: message, of: method, hasID: id != nil) }
        let message = addingPrefix(to: message)
        // A write with an ID of the application gets no guard: the guard differs with each holder, so a retry would no
        // longer match the first request.
        let guarded = id == nil ? grants.transaction(guarding: message) : nil
        var request = CallRequest(
            method: guarded == nil ? method : .kvTxn, message: guarded?.encoded() ?? message.encoded(),
            timeout: timeout ?? max(configuration.requestTimeout, Self.recordsWork ? grants.remaining : .zero),
            grants: CallGrants(guarded == nil ? grants.addingItemTokens() : grants))
        (request.isWrite, request.isFenced) = (true, true)
        request.takesID = takesID && !isIdempotent && method.effect == .conditionalWrite
        request.isRepeatable = isIdempotent
        (request.fields, request.attemptFor) = (fields, attemptFor)
        var response: CallResponse
        do throws(HoldfastError) {
            response = try await send(request, id: id, isFinal: isFinal, first: first)
        } catch {
            throw explainingConfiguredTokens(error)
        }
        if response.isShortened { response.message = try await withoutPrefix.completing(response, of: request) }
        guard guarded != nil else { return removingPrefix(from: try decode(response)) }
        return removingPrefix(from: try (decode(response) as TxnResponse).guardedResponse())
    }

    /// Whether this task's writes wait when a quota's rate limit rejects them. Long-running calls set this, because a
    /// failed write would make them redo much more than the write.
    @TaskLocal package static var waitsForRate = false

    /// Ends the wait for a rate limit, as a cancellation does. For a caller with a time limit.
    @TaskLocal static var isRateWaitOver: @Sendable () -> Bool = { false }

    package static func waitingForRate<Success>(
        until isOver: @escaping @Sendable () -> Bool, isolation: isolated (any Actor)? = #isolation,
        _ body: () async throws -> Success
    ) async rethrows -> Success {
        try await $waitsForRate.withValue(true) { try await $isRateWaitOver.withValue(isOver) { try await body() } }
    }

    @TaskLocal private static var recordsWork = false

    /// Runs `body`, whose writes record finished work, and retries for as long as the session is valid. If the writes
    /// gave up in a short outage, the work would be done again.
    ///
    /// - Parameter body: may run again, so its write needs a condition that holds only once.
    static func recordingWork(
        isolation: isolated (any Actor)? = #isolation, _ body: () async throws(HoldfastError) -> Void
    ) async throws(HoldfastError) {
        let error: HoldfastError? = await $recordsWork.withValue(!Task.isCancelled) {
            var (backoff, undecided) = (Backoff(), HoldfastError?.none)
            while true {
                do throws(HoldfastError) {
                    try await body()
                    return nil
                } catch {
                    if error.outcome == .unknown { undecided = error }
                    // The error may come from a read before the write, or from the alarm of a planned move. A full
                    // store is left to the caller.
                    guard error.isOutage, error.kind != .limit, FencingContext.current.remaining > .zero,
                        (try? await backoff.pause(after: error)) != nil
                    else { return undecided ?? error }
                }
            }
        }
        if let error { throw error }
    }

    @TaskLocal private static var finishesRequests = false

    /// Runs `body` with requests that continue when the task is cancelled.
    static func finishingRequests<Success>(
        _ isOn: Bool = true, isolation: isolated (any Actor)? = #isolation,
        _ body: () async throws(HoldfastError) -> Success
    ) async throws(HoldfastError) -> Success {
        let result: Result<Success, HoldfastError> = await $finishesRequests.withValue(isOn) {
            do throws(HoldfastError) { return .success(try await body()) } catch { return .failure(error) }
        }
        return try result.get()
    }

    func send(
        _ request: CallRequest, id: RequestID? = nil, isFinal: Bool = false,
        first: @escaping @Sendable (CallResponse, Engine) -> Void = { _, _ in }
    ) async throws(HoldfastError)
        -> CallResponse
    {
        var request = request
        request.cursor = reader?.field
        let response =
            if let id {
                try await perform(request, named: id)
            } else {
                try await performAtRate(request, isFinal: isFinal || Self.finishesRequests, first: first)
            }
        // The write was applied, so a cursor error is ignored here. If the cluster is another one, the next read
        // reports that.
        try? reader?.take(response.message, of: request.method)
        return response
    }

    /// Makes a call, and retries it after a rejection by a quota's rate limit if `waitsForRate` is set.
    func performAtRate(
        _ request: CallRequest, isFinal: Bool = false,
        first: @escaping @Sendable (CallResponse, Engine) -> Void = { _, _ in }
    ) async throws(HoldfastError) -> CallResponse {
        // A member delays each such rejection by 250 ms.
        var attemptsAfterCancellation = isFinal ? 20 : 0
        while true {
            do throws(HoldfastError) {
                return try await runtime.perform(request, isFinal: isFinal, first: first)
            } catch {
                if Task.isCancelled || Self.isRateWaitOver() { attemptsAfterCancellation -= 1 }
                guard Self.waitsForRate, error.isWriteRate, error.outcome == .notApplied || request.namedID != nil,
                    attemptsAfterCancellation >= 0
                else { throw error }
            }
        }
    }

    func decode<Response: ProtobufMessage>(_ response: CallResponse) throws(HoldfastError) -> Response {
        runtime.saw(response.message)
        do throws(ProtobufError) {
            return try Response(decoding: response.message, limits: .response)
        } catch {
            // The member responded, so the write was applied.
            throw HoldfastError(.failed, .unknown, "invalid response from the member: \(error)")
        }
    }

    /// Retries a read while no member can serve it, or while the login before it fails because the disk is full.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    func whenAvailable<Success>(
        _ read: () async throws(HoldfastError) -> Success
    ) async throws(HoldfastError) -> Success {
        var backoff = Backoff()
        while true {
            do throws(HoldfastError) {
                return try await read()
            } catch {
                guard configuration.waitsForMembers, error.isOutage else { throw error }
            }
            try await pause(for: backoff.next())
        }
    }

    /// Makes a read that prepares a stream or other work. Returns nil if a member rejects the read, so that the work
    /// itself reports the error.
    package func unlessRejected<Success>(
        _ read: () async throws(HoldfastError) -> Success
    ) async throws(HoldfastError) -> Success? {
        do throws(HoldfastError) {
            return try await whenAvailable(read)
        } catch {
            guard error.isOutage || error.kind == .cancelled else { return nil }
            throw error
        }
    }

    /// Waits before a retry.
    func pause(for time: Duration) async throws(HoldfastError) {
        do {
            try await HoldfastClock().sleep(for: time)
        } catch {
            throw HoldfastError(.cancelled, .notApplied, "the task was cancelled")
        }
    }

    func revision(_ header: ResponseHeader?) -> Revision { Revision(header?.revision ?? 0) }
}

extension HoldfastClient {
    /// Code that sleeps and measures time with this clock can be tested in a simulation.
    public var clock: HoldfastClock { HoldfastClock() }
}
