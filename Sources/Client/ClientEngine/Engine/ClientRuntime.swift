internal import Bytes
package import ClientCore
package import EtcdAPI
internal import LinuxSystem
internal import Reactor
package import Synchronization

/// Passes work from any task to the client's thread, and returns the results.
package final class ClientRuntime: Sendable {
    /// Receives nil if the client has ended.
    typealias Work = @Sendable (Engine?) -> Void

    private enum State {
        /// The work that was submitted so far, and the calls that wait until the client runs.
        case unstarted([Work], waiting: [RoutedCallID: AsyncStream<Never>.Continuation])
        case running(LoopHandle, LoopConfined<Engine>)
        /// The error that prevented the client from running, if there was one.
        case ended(HoldfastError?)
    }

    package let configuration: ClientConfiguration
    private let state = Mutex(State.unstarted([], waiting: [:]))
    /// The simulation in which the client was created, if any.
    private let simulation = CurrentSimulation.system
    private let isStopping = Atomic(false)
    private let lastTicket = Atomic<UInt64>(0)
    /// The highest revision that any response contained.
    private let seen = Atomic<Int64>(0)
    private let cluster = Atomic<UInt64>(0)
    /// The IDs of clusters whose fencing tokens this client's cluster does not know.
    package let otherClusters = Mutex<Set<UInt64>>([])
    /// Whether a server has shown that it checks fencing tokens.
    package let knowsTokens = Atomic(false)
    package let spareWatches = SpareWatches()

    package init(_ configuration: ClientConfiguration) { self.configuration = configuration }

    package var lastSeen: Revision { Revision(seen.load(ordering: .acquiring)) }

    /// Call this for each response, before the application can learn anything from it. Returns its header.
    @discardableResult
    package func saw(_ response: [UInt8]) -> ResponseHeader? {
        guard let header = ResponseHeader.first(in: response) else { return nil }
        seen.max(header.revision, ordering: .acquiringAndReleasing)
        if header.clusterID != 0 { clusterID = header.clusterID }
        return header
    }

    /// Stops requiring a revision that the cluster no longer has, because it was set back.
    package func forget(_ revision: Revision) {
        _ = seen.compareExchange(expected: revision.number, desired: 0, ordering: .acquiringAndReleasing)
    }

    /// The cluster ID in the last response; 0 before the first response.
    package var clusterID: UInt64 {
        get { cluster.load(ordering: .relaxed) }
        set { cluster.store(newValue, ordering: .relaxed) }
    }

    // MARK: Calls

    private var isUnstarted: Bool { state.withLock { if case .unstarted = $0 { true } else { false } } }

    /// Waits until ``HoldfastClient/run()`` has started, and returns the remaining time.
    package func awaitRun(within timeout: Duration) async throws(HoldfastError) -> Duration {
        guard isUnstarted else { return timeout }
        let (start, ticket) = (HoldfastClock().now, newTicket())
        let (begun, signal) = AsyncStream.makeStream(of: Never.self)
        changeWaiting { $0[ticket] = signal }
        defer { changeWaiting { $0[ticket] = nil } }
        let hasBegun = await withTaskGroup(of: Bool.self) { race in
            race.addTask {
                for await _ in begun {}
                return true
            }
            race.addTask {
                try? await HoldfastClock().sleep(for: timeout)
                return false
            }
            defer { race.cancelAll() }
            return await race.next() ?? false
        }
        guard !Task.isCancelled else {
            throw HoldfastError(.cancelled, .notApplied, "the task was cancelled before anything was sent")
        }
        guard hasBegun else {
            throw HoldfastError(
                .notRunning, .notApplied,
                "HoldfastClient.run() was not called: run it in a task of its own, or use HoldfastClient.connected(to:)"
            )
        }
        return max(timeout - start.duration(to: .now), .milliseconds(1))
    }

    /// Changes the list of calls that wait for ``HoldfastClient/run()``. The list is empty once the client runs or has ended.
    private func changeWaiting(_ change: (inout [RoutedCallID: AsyncStream<Never>.Continuation]) -> Void) {
        state.withLock { state in
            guard case .unstarted(let works, var waiting) = state else {
                // The client has started in the meantime, so a call that is added now does not have to wait.
                var late: [RoutedCallID: AsyncStream<Never>.Continuation] = [:]
                change(&late)
                for signal in late.values { signal.finish() }
                return
            }
            change(&waiting)
            state = .unstarted(works, waiting: waiting)
        }
    }

    /// Makes a call and waits for its result.
    ///
    /// - Parameters:
    ///   - isFinal: whether the call continues when the task is cancelled, as cleanup must.
    ///   - first: handles the response on the client's thread, before the task resumes, which can take a while.
    package func perform(
        _ request: CallRequest, isFinal: Bool = false,
        first: @escaping @Sendable (CallResponse, Engine) -> Void = { _, _ in }
    ) async throws(HoldfastError) -> CallResponse {
        guard hasCallHooks else { return try await send(request, isFinal: isFinal, first: first) }
        let (hooks, began) = (configuration.hooks, HoldfastClock().now)
        let span = hooks.trace?(request.method.path)
        var request = request
        request.fields += span?.fields ?? []
        var failure: HoldfastError?
        defer {
            let report = CallReport(method: request.method.path, duration: began.duration(to: .now), error: failure)
            hooks.measure?(report)
            span?.end(report)
        }
        do throws(HoldfastError) {
            return try await send(request, isFinal: isFinal, first: first)
        } catch {
            failure = error
            throw error
        }
    }

    private var hasCallHooks: Bool { configuration.hooks.measure != nil || configuration.hooks.trace != nil }

    private func send(
        _ request: CallRequest, isFinal: Bool, first: @escaping @Sendable (CallResponse, Engine) -> Void
    ) async throws(HoldfastError) -> CallResponse {
        var request = request
        if isUnstarted { request.timeout = try await awaitRun(within: request.timeout) }
        if request.faults == nil,
            let faults = configuration.instruments.faults?.faults(of: request.method, request.message)
        {
            return try await send(request, isFinal: isFinal, first: first, with: faults)
        }
        let (ticket, sent) = (newTicket(), request)
        guard !isFinal else { return try await wait(for: ticket, sent, Cancellation(), first).mapError(withRole).get() }
        let cancellation = Cancellation()
        let result = await withTaskCancellationHandler {
            await wait(for: ticket, sent, cancellation, first)
        } onCancel: {
            cancellation.isRequested.store(true, ordering: .releasing)
            post { $0?.withdraw(ticket) }
        }
        return try result.mapError(withRole).get()
    }

    private func send(
        _ request: CallRequest, isFinal: Bool, first: @escaping @Sendable (CallResponse, Engine) -> Void,
        with faults: any CallFaults
    ) async throws(HoldfastError) -> CallResponse {
        var request = request
        request.faults = faults
        await faults.wait(at: .request)
        do throws(HoldfastError) {
            let response = try await send(request, isFinal: isFinal, first: first)
            await faults.wait(at: .response(response.message))
            return response
        } catch {
            await faults.wait(at: .error)
            throw error
        }
    }

    private func withRole(_ error: HoldfastError) -> HoldfastError {
        var error = error
        error.clusterRole = configuration.clusterRole
        return error
    }

    /// Opens a stream. Its messages and its end are put into the inbox.
    package func open(_ request: CallRequest) -> (ticket: RoutedCallID, inbox: StreamInbox) {
        var request = request
        request.faults = configuration.instruments.faults?.faults(of: request.method, request.message)
        let (ticket, inbox) = (newTicket(), StreamInbox(faults: request.faults))
        post { [request] engine in
            guard let engine else { return inbox.finish(self.stopped) }
            engine.begin(
                PendingCall(ticket, request, inbox: inbox) { result in
                    if case .failure(let error) = result { inbox.finish(error) }
                })
        }
        return (ticket, inbox)
    }

    package func reportStates(to reader: AsyncStream<ConnectionState>.Continuation) {
        post { engine in
            guard let engine else { return reader.finish() }
            engine.states.report(reader)
        }
    }

    package func readPage(_ path: String, _ deliver: @escaping @Sendable (Result<[UInt8], HoldfastError>) -> Void) {
        post { engine in
            guard let engine else { return deliver(.failure(self.stopped)) }
            engine.readPage(path, of: self.configuration.endpoints[0], deliver)
        }
    }

    package func probe(_ deliver: @escaping @Sendable (Bool) -> Void) {
        post { engine in
            guard let engine else { return deliver(false) }
            engine.probe(deliver)
        }
    }

    package func giveBack(_ lease: LeaseID) { post { $0?.giveBack(lease) } }

    package func end(_ lease: LeaseID, after time: Duration, because reason: String) {
        post { $0?.end(lease, after: time, because: reason) }
    }

    package func revokeLater(_ lease: LeaseID) { post { $0?.revoke(lease) } }

    package func withdraw(_ ticket: RoutedCallID) { post { $0?.withdraw(ticket) } }

    /// Makes the next call log in again, because the auth token of this call was rejected.
    package func forgetToken(of ticket: RoutedCallID) {
        post { engine in
            if let engine, let call = engine.calls[ticket] { engine.login.forgetToken(of: call) }
        }
    }

    package func resume(_ ticket: RoutedCallID) { post { $0?.resume(ticket) } }

    package func send(_ message: [UInt8], on ticket: RoutedCallID) { post { $0?.send(message, on: ticket) } }

    private func newTicket() -> RoutedCallID {
        RoutedCallID(number: lastTicket.wrappingAdd(1, ordering: .relaxed).newValue)
    }

    /// Whether the task was cancelled, even if its call has not reached the client's thread yet.
    private final class Cancellation: Sendable {
        let isRequested = Atomic(false)
    }

    private func wait(
        for ticket: RoutedCallID, _ request: CallRequest, _ cancellation: Cancellation,
        _ first: @escaping @Sendable (CallResponse, Engine) -> Void
    ) async -> CallResult {
        await withCheckedContinuation { continuation in
            post { engine in
                guard let engine else { return continuation.resume(returning: .failure(self.stopped)) }
                guard !cancellation.isRequested.load(ordering: .acquiring) else {
                    let error = HoldfastError(
                        .cancelled, .notApplied, "the task was cancelled before anything was sent")
                    return continuation.resume(returning: .failure(error))
                }
                engine.begin(
                    PendingCall(ticket, request) { [unowned engine] result in
                        if case .success(let response) = result { first(response, engine) }
                        continuation.resume(returning: result)
                    })
            }
        }
    }

    private var stopped: HoldfastError {
        if case .ended(let failure?) = state.withLock({ $0 }) { return failure }
        return HoldfastError(.notRunning, .notApplied, "the client was stopped: its run() has ended")
    }

    private func post(_ work: @escaping Work) {
        if let simulation, simulation !== CurrentSimulation.system {
            simulation.noteUseFromOutside()
            return work(nil)
        }
        let isTaken = state.withLock { state in
            switch state {
            case .unstarted(var works, let waiting):
                works.append(work)
                state = .unstarted(works, waiting: waiting)
                return true
            case .running(let handle, let engine):
                handle.post { work(engine.value) }
                return true
            case .ended: return false
            }
        }
        if !isTaken { work(nil) }
    }

    // MARK: Running

    package func stop() {
        isStopping.store(true, ordering: .sequentiallyConsistent)
        post { $0?.stop() }
    }

    /// Runs the client until ``stop()``, or until the task is cancelled.
    package func run(ignoresCancellation: Bool = false) async throws(HoldfastError) {
        configuration.time.report(self) { [weak self] in self?.post { $0?.renewLeases() } }
        defer { configuration.time.report(self, nil) }
        var thread: SystemThread?
        let result = await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                do throws(SystemError) {
                    thread = try SystemThread(name: "holdfast-client") { [self] in
                        continuation.resume(returning: serve())
                    }
                } catch {
                    let failure = HoldfastError(.failed, .notApplied, "\(error)")
                    end(because: failure)
                    continuation.resume(returning: .failure(failure))
                }
            }
        } onCancel: {
            if !ignoresCancellation { stop() }
        }
        if let ended = thread.take() { ended.join() }
        try result.get()
    }

    /// The body of the client's thread.
    private func serve() -> Result<Void, HoldfastError> {
        defer { end() }
        do throws(SystemError) {
            let loop = try EventLoop()
            let engine: Engine
            do throws(HoldfastError) {
                engine = try Engine(loop, configuration)
            } catch {
                end(because: error)
                return .failure(error)
            }
            guard publish(engine, of: loop) else {
                return .failure(HoldfastError(.notRunning, .notApplied, "run() was called before: create a new client"))
            }
            // This also runs if the event loop fails, so that pending calls end with an error.
            defer {
                end()
                // Run the work that was posted before the end, so that ``Engine/close()`` ends its calls too.
                loop.runPosted()
                engine.close()
                try? loop.turn(waitingAtMost: .zero)
            }
            if !isStopping.load(ordering: .sequentiallyConsistent) { try loop.run() }
            return .success(())
        } catch {
            return .failure(HoldfastError(.failed, .notApplied, "\(error)"))
        }
    }

    /// Passes submitted work to the engine from now on. Returns false if the client runs already or has ended.
    private func publish(_ engine: Engine, of loop: EventLoop) -> Bool {
        let engine = LoopConfined(engine, to: loop.handle)
        return state.withLock { state in
            guard case .unstarted(let works, let waiting) = state else { return false }
            state = .running(loop.handle, engine)
            for work in works { loop.handle.post { work(engine.value) } }
            for ticket in waiting.keys.sorted() { waiting[ticket]?.finish() }
            return true
        }
    }

    private func end(because failure: HoldfastError? = nil) {
        let left = state.withLock { state in
            if case .ended = state { return [Work]() }
            defer { state = .ended(failure) }
            guard case .unstarted(let works, let waiting) = state else { return [Work]() }
            for ticket in waiting.keys.sorted() { waiting[ticket]?.finish() }
            return works
        }
        for work in left { work(nil) }
    }
}
