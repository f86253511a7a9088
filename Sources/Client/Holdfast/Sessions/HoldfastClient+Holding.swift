internal import Bytes
internal import EtcdAPI
internal import Synchronization

extension HoldfastClient {
    /// Runs `body` in the caller's isolation, and cancels it when `loss` returns an error. That error is then the result.
    ///
    /// - Parameter loss: is cancelled when `body` has ended. After a cancellation of the caller it may be called once more.
    package func run<Success>(
        _ body: () async throws -> Success, until loss: @escaping @Sendable () async -> HoldfastError?,
        isolation: isolated (any Actor)? = #isolation
    ) async -> Result<Success, any Error> {
        await withoutActuallyEscaping(body) { body in
            let (work, actor, holding) = (CallerWork(body), isolation, Holding())
            let lost = await withTaskGroup(of: (isBody: Bool, loss: HoldfastError?).self) { group in
                group.addTask {
                    await Holding.$current.withValue(holding) { await work.run(on: actor) }
                    return (true, nil)
                }
                group.addTask { (false, await loss()) }
                var end: AsyncStream<Void>.Continuation?
                defer {
                    group.cancelAll()
                    end?.finish()
                }
                while let ended = await group.next() {
                    if ended.loss != nil { holding.lose() }
                    if ended.isBody || ended.loss != nil { return ended.loss }
                    guard Task.isCancelled, end == nil else { continue }
                    let channel = AsyncStream.makeStream(of: Void.self)
                    end = channel.continuation
                    end?.yield()
                    group.addTask {
                        await holding.watch(during: channel.stream) {
                            if let error = await loss() { holding.lose(error) }
                        }
                        return (false, nil)
                    }
                }
                return nil as HoldfastError?
            }
            invariant(work.hasBegun, "the work runs even if its resource is lost, because it releases what it has")
            guard case .failure(let own) = work.result else {
                return (lost ?? holding.lateLoss).map { .failure($0) } ?? work.result
            }
            guard var lost else { return work.result }
            // The loss may have interrupted a write.
            if let own = own as? HoldfastError, own.outcome == .unknown {
                (lost.outcome, lost.request) = (.unknown, own.request)
            }
            return .failure(lost)
        }
    }

    /// Runs `service` for as long as `body` does. Its error cancels `body`. After a cancellation of the caller, `body` decides the result.
    func run<Success: Sendable>(
        _ body: @escaping @Sendable () async throws -> Success,
        beside service: @escaping @Sendable () async throws -> Void
    ) async throws -> Success {
        try await withThrowingTaskGroup(of: Success?.self) { group in
            group.addTask { .some(try await body()) }
            group.addTask {
                do { try await service() } catch { guard Task.isCancelled else { throw error } }
                return nil
            }
            defer { group.cancelAll() }
            while let ended = try await group.next() {
                if let result = ended { return result }
            }
            throw CancellationError()
        }
    }

    /// Returns an error once the key with which this client holds something is gone, or may no longer be read; nil if the task is cancelled.
    ///
    /// - Parameters:
    ///   - what: for the error, such as `lock jobs`.
    ///   - time: until the first read.
    ///   - isOwn: whether the key is still the one that this client wrote.
    func lossOfEntry(
        _ key: Key, of what: String, after time: Duration = Holding.unwatchedTime,
        isOwn: (KeyValue) -> Bool = { _ in true }
    ) async -> HoldfastError? {
        var pause = time
        while (try? await clock.sleep(for: pause)) != nil {
            do {
                let read = try await get(key)
                var isGone = read.content.map(isOwn) != true
                if !isGone {
                    // The event decides, because a watch outlives a change of the password, and a new read would fail.
                    try await waitForChange(of: .key(key), after: read.revision) {
                        isGone = $0.isDeletion
                        return true
                    }
                }
                guard !isGone else {
                    return HoldfastError(
                        .sessionExpired, .notApplied,
                        "this client's entry of \(what) was deleted: another client may have it")
                }
                pause = .zero
            } catch let error as HoldfastError where error.isWrongPassword {
                // The entry's lease may still be renewed.
                return HoldfastError(
                    .sessionExpired, .notApplied,
                    "the password has changed, so this client would not notice the loss of \(what)")
            } catch {
                // Only the read decides, because a member that lags may deny a watch.
                if (error as? HoldfastError)?.denied?.method == .kvRange {
                    return HoldfastError(
                        .sessionExpired, .notApplied,
                        "the user may no longer read its entry of \(what), so this client would not notice its loss: grant readwrite for it again"
                    )
                }
                // Without a watch, for example when the quota of watchers is reached, poll the key.
                pause = .seconds(1)
            }
        }
        return nil
    }
}

/// Lets cancelled work find out whether it may take its time to stop, or another client may already have its resource.
package final class Holding: Sendable {
    @TaskLocal package static var current: Holding?

    /// Most resources are released before this time, and need no watch.
    static let unwatchedTime = Duration.milliseconds(100)

    private let outer = Holding.current
    private let wasLost = Atomic(false)
    private let error = Mutex<HoldfastError?>(nil)

    /// Whether this resource or that of an enclosing scope is lost.
    package var isLost: Bool { wasLost.load(ordering: .acquiring) || outer?.isLost == true }

    /// Whether the calling task may have lost anything that it holds. A session expires by its clock, which can be
    /// before the task that watches it has run.
    package static var isAnyLost: Bool { current?.isLost == true || !FencingContext.current.isAlive }

    /// A loss after the work was cancelled.
    fileprivate var lateLoss: HoldfastError? { error.withLock { $0 } }

    func lose() { wasLost.store(true, ordering: .releasing) }

    fileprivate func lose(_ cause: HoldfastError) {
        error.withLock { $0 = cause }
        lose()
    }

    /// Watches for a loss while cancelled work stops, which may take long. This ignores the cancellation of its own
    /// task.
    ///
    /// - Parameters:
    ///   - stop: has an element when the work is cancelled, and finishes when it has ended.
    ///   - noticeLoss: calls ``lose()``, unless it is cancelled before.
    func watch(during stop: AsyncStream<Void>, _ noticeLoss: @escaping @Sendable () async -> Void) async {
        await withoutCancellation {
            await withTaskGroup(of: Void.self) { watches in
                for await _ in stop {
                    watches.addTask {
                        guard (try? await HoldfastClock().sleep(for: Self.unwatchedTime)) != nil else { return }
                        await noticeLoss()
                    }
                }
                watches.cancelAll()
            }
        }
    }
}

/// A closure of the caller that runs in a child task, and its result.
///
/// Unchecked: the closure runs once, on the caller's actor, while the caller waits for the task. The result is read after that.
private final class CallerWork<Success>: @unchecked Sendable {
    /// Released when it has run, because the task may outlive the scope of the closure by a moment.
    private var body: (() async throws -> Success)?
    private(set) var result: Result<Success, any Error> = .failure(CancellationError())

    init(_ body: @escaping () async throws -> Success) { self.body = body }

    var hasBegun: Bool { body == nil }

    func run(on actor: isolated (any Actor)?) async {
        guard let body = body.take() else { return }
        do {
            result = .success(try await body())
        } catch {
            result = .failure(error)
        }
    }
}
