internal import Bytes

extension WorkQueue {
    /// How often an item is tried.
    public struct Retries: Hashable, Sendable {
        /// After this many attempts the item moves to the failed items. An attempt whose worker was lost counts too.
        public var attempts: Int
        /// The time after the first error until the item is tried again, rounded up to the TTL of a lease.
        public var delay: Duration
        /// The delay doubles with each attempt, up to this.
        private var delayMax: Duration

        /// - Parameter delay: the same time after each error. Without it the pauses double, from 1 to 30 seconds.
        public init(attempts: Int = 5, delay: Duration? = nil) {
            self.attempts = attempts
            (self.delay, delayMax) = (delay ?? .seconds(1), delay ?? .seconds(30))
        }

        package func pause(after attempt: Int) -> Duration {
            return delay >= delayMax ? delay : min(delay * (1 << min(attempt - 1, 20)), delayMax)
        }
    }

    /// An error for which the worker is at fault, and not the item. The work ends by throwing the cause, and the
    /// attempt does not count.
    package struct UnfitWorker: Error {
        package let cause: any Error

        package init(_ cause: any Error) { self.cause = cause }
    }

    /// Processes items one after the other, oldest first, until the task is cancelled. It waits through outages.
    ///
    /// An item is complete when `process` returns. If `process` throws, or this program fails, the item is tried again.
    /// The cluster rejects the writes of `process` once another worker may have the item.
    ///
    /// If the task is cancelled and `process` then throws, the item comes back at once, and the attempt does not count.
    ///
    /// Writes that exceed a quota's rate limit wait instead of failing, also those of `process`.
    ///
    /// `process` is cancelled when the item is lost. A worker that has lost its session waits before it takes the next
    /// item: a second at first, and up to 32 after further losses.
    ///
    /// - Parameter timeToLive: the time until the item of a worker that has failed comes back.
    public func work(
        _ retries: Retries = Retries(), timeToLive: Duration = .seconds(10),
        isolation: isolated (any Actor)? = #isolation,
        _ process: @escaping (QueueItem) async throws -> Void
    ) async throws {
        try await work(retries, timeToLive: timeToLive, while: { true }) { item, _ in try await process(item) }
    }

    /// Processes items until `goesOn` returns false after an attempt.
    package func work(
        _ retries: Retries, timeToLive: Duration, while goesOn: @escaping () -> Bool,
        isolation: isolated (any Actor)? = #isolation, _ process: @escaping (QueueItem, Session) async throws -> Void
    ) async throws {
        // Attempts in a row that ended with their session. Each costs an item one of its attempts.
        var (losses, hasItem) = (0, false)
        try await client.withRenewedSessions(timeToLive: timeToLive) { session in
            async let _ = session.endAtSetBack()
            if hasItem { (losses, hasItem) = (losses + 1, false) }
            if losses > 0, goesOn() {
                try await client.clock.sleep(for: min(timeToLive / 2, .seconds(1)) * (1 << min(losses - 1, 5)))
            }
            while goesOn() {
                _ = try await HoldfastClient.$waitsForRate.withValue(true) {
                    try await attempt(in: session, retries, isWorker: true) { item in
                        hasItem = true
                        try await process(item, session)
                    }
                }
                (losses, hasItem) = (0, false)
            }
        }
    }

    /// Waits for an item, and makes one attempt. Returns whether the item is complete; an error of `process` is recorded, not thrown.
    ///
    /// An attempt that is cancelled counts, so that a time limit around this call ends an item that hangs.
    @discardableResult
    public func workOnce(
        in session: Session, _ retries: Retries = Retries(), isolation: isolated (any Actor)? = #isolation,
        _ process: (QueueItem) async throws -> Void
    ) async throws -> Bool {
        try await HoldfastClient.$waitsForRate.withValue(true) {
            try await session.whileAlive { try await attempt(in: session, retries, isWorker: false, process) }
        }
    }

    /// - Parameter isWorker: whether the session takes items until it ends. An attempt that is cancelled then does not count.
    private func attempt(
        in session: Session, _ retries: Retries, isWorker: Bool,
        isolation: isolated (any Actor)? = #isolation,
        _ process: (QueueItem) async throws -> Void
    ) async throws -> Bool {
        let item = try await next(in: session, retries, isWorker: isWorker)
        invariant(item.attempt <= max(1, retries.attempts), "no item is processed after its last attempt")
        invariant(!item.isComplete, "an attempt begins with an open item")
        do {
            let grants = FencingContext.current.adding(item)
            try await client.run(
                { try await FencingContext.$current.withValue(grants) { try await process(item) } },
                until: { await item.loss() }
            ).get()
        } catch {
            guard !item.isComplete else {
                if !Task.isCancelled {
                    client.configuration.log(
                        .warning, "work failed after its item was complete",
                        ["queue": "\(name)", "item": item.id, "reason": "\(error)"])
                }
                return true
            }
            // An attempt that was only interrupted is no reason to give up on the item, or to wait.
            guard !Task.isCancelled, !(error is UnfitWorker) else {
                if isWorker, Holding.current?.isLost != true { await item.takeBackAttempt() }
                await item.release(in: session)
                throw (error as? UnfitWorker)?.cause ?? error
            }
            client.configuration.log(
                .warning, "an item of a queue failed", ["queue": "\(name)", "item": item.id, "reason": "\(error)"])
            try await fail(item, "\(error)", retries, in: session)
            return false
        }
        do throws(HoldfastError) {
            // Complete the item even after a cancellation, because the work is done.
            try await HoldfastClient.recordingWork { () throws(HoldfastError) in
                if !item.isComplete { try await item.complete(isFinal: true) { _ in } }
            }
            invariant(item.isComplete, "an attempt that succeeds has completed its item")
            return true
        } catch {
            await item.release(in: session)
            throw error
        }
    }

    /// If the failure cannot be recorded, the item comes back without its delay.
    private func fail(_ item: QueueItem, _ reason: String, _ retries: Retries, in session: Session) async throws {
        do throws(HoldfastError) {
            try await HoldfastClient.recordingWork { () throws(HoldfastError) in try await item.fail(reason, retries) }
        } catch {
            await item.release(in: session)
            throw error
        }
    }

    private func next(in session: Session, _ retries: Retries, isWorker: Bool) async throws -> QueueItem {
        while true {
            guard let item = try await take(in: session, isWorker: isWorker) else { continue }
            guard item.attempt > max(1, retries.attempts) else { return item }
            try await fail(
                item, "its worker was lost in attempt \(item.attempt - 1), or allowed more attempts", retries,
                in: session)
        }
    }
}
