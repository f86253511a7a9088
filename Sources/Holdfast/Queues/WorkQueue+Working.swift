#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI
internal import Synchronization

extension WorkQueue {
    /// How often an item is tried.
    public struct Retries: Hashable, Sendable {
        /// After this many attempts the item moves to the failed items. An attempt whose worker was stopped or lost counts too.
        public var attempts: Int
        /// The time after an error until the item is tried again, rounded up to the TTL of a lease.
        public var delay: Duration

        public init(attempts: Int = 5, delay: Duration = .zero) {
            self.attempts = attempts
            self.delay = delay
        }
    }

    /// Processes items one after the other, oldest first, until the task is cancelled. It waits through outages.
    ///
    /// An item is complete when `process` returns. If `process` throws, or this program fails, the item is tried again.
    /// The cluster rejects the puts, deletions and transactions of `process` once another worker may have the item,
    /// except those with a ``RequestID`` of the application.
    ///
    /// `process` is cancelled when the item is lost. A worker that has lost its session waits before it takes the next item: a second at
    /// first, and up to 32 after further losses.
    ///
    /// - Parameter timeToLive: the time until the item of a worker that has failed comes back.
    public func work(
        _ retries: Retries = Retries(), timeToLive: Duration = .seconds(10),
        isolation: isolated (any Actor)? = #isolation,
        _ process: @escaping (QueueItem) async throws -> Void
    ) async throws {
        try await work(retries, timeToLive: timeToLive, while: { true }) { item, _ in try await process(item) }
    }

    /// The same until `goesOn` returns false after an attempt.
    package func work(
        _ retries: Retries, timeToLive: Duration, while goesOn: @escaping () -> Bool,
        isolation: isolated (any Actor)? = #isolation, _ process: @escaping (QueueItem, Session) async throws -> Void
    ) async throws {
        // Attempts in a row that ended with their session. Each costs an item one of its attempts.
        var (losses, hasItem) = (0, false)
        try await client.withRenewedSessions(timeToLive: timeToLive) { session in
            if hasItem { (losses, hasItem) = (losses + 1, false) }
            if losses > 0, goesOn() {
                try await client.clock.sleep(for: min(timeToLive / 2, .seconds(1)) * (1 << min(losses - 1, 5)))
            }
            while goesOn() {
                try await workOnce(in: session, retries) { item in
                    hasItem = true
                    try await process(item, session)
                }
                (losses, hasItem) = (0, false)
            }
        }
    }

    /// Waits for an item, and makes one attempt. Returns whether the item is complete; an error of `process` is recorded, not thrown.
    @discardableResult
    public func workOnce(
        in session: Session, _ retries: Retries = Retries(), isolation: isolated (any Actor)? = #isolation,
        _ process: (QueueItem) async throws -> Void
    ) async throws -> Bool {
        let item = try await next(in: session, retries)
        do {
            let grants = FencingContext.current.adding(item.condition)
            try await client.run(
                { try await FencingContext.$current.withValue(grants) { try await process(item) } },
                until: { await item.loss() }
            ).get()
        } catch {
            guard !item.isComplete else { return true }
            // An attempt that was only interrupted is no reason to give up on the item, or to wait.
            guard !Task.isCancelled else {
                await item.release()
                throw error
            }
            client.configuration.log(
                .warning, "an item of a queue failed", ["queue": "\(name)", "item": item.id, "reason": "\(error)"])
            try await item.fail("\(error)", retries)
            return false
        }
        do throws(HoldfastError) {
            // Also after a cancellation: the work is done.
            if !item.isComplete { try await item.complete(isFinal: true) { _ in } }
            return true
        } catch {
            await item.release()
            throw error
        }
    }

    /// More items than are taken are read, so that a worker that loses the race for one can try the next.
    private static let candidatesMax = 16

    private func next(in session: Session, _ retries: Retries) async throws -> QueueItem {
        while true {
            var (busy, free) = (Set<[UInt8]>(), [[UInt8]]())
            let revision = try await scan(taken) { busy.formUnion($0.map(\.id)) }
            try await scan(items, atMost: busy.count + Self.candidatesMax) {
                free += $0.map(\.id).filter { !busy.contains($0) }
            }
            for id in free {
                guard let item = try await QueueItem.take(id, from: self, session) else { continue }
                guard item.attempt > max(1, retries.attempts) else { return item }
                try await item.fail("its worker was stopped or lost in attempt \(item.attempt - 1)", retries)
            }
            if free.isEmpty { try await waitForChange(after: revision) }
        }
    }

    /// Waits for a new item, or for one that comes back.
    private func waitForChange(after revision: Revision) async throws {
        try await withThrowingTaskGroup(of: Void.self) { race in
            for keys in [items, taken] {
                race.addTask {
                    try await client.waitForChange(of: .prefix(keys), after: revision) {
                        Self.id(in: $0.key, below: keys) != nil
                    }
                }
            }
            defer { race.cancelAll() }
            try await race.next()
        }
    }
}

/// An item of a ``WorkQueue`` that this worker has taken.
public final class QueueItem: Sendable {
    /// The same in all attempts, so that other systems can recognise a repeated one.
    public let id: String
    public let value: Value
    /// 1 for the first attempt.
    public let attempt: Int

    private let keys: ItemKeys
    /// The value of the key that marks the item as taken. It differs for each attempt.
    private let mark: Value
    private let client: HoldfastClient
    private let completed = Atomic(false)
    /// Calls of ``complete(with:)`` that have not ended.
    private let completing = Atomic(0)

    private init(_ id: [UInt8], _ value: Value, attempt: Int, _ keys: ItemKeys, mark: Value, _ client: HoldfastClient) {
        self.id = String(decoding: id, as: UTF8.self)
        (self.value, self.attempt, self.keys, self.mark, self.client) = (value, attempt, keys, mark, client)
    }

    /// Nil if another worker was faster.
    fileprivate static func take(_ id: [UInt8], from queue: WorkQueue, _ session: Session) async throws(HoldfastError)
        -> QueueItem?
    {
        let (keys, mark) = (ItemKeys(id, in: queue), Value(WorkQueue.newID()))
        do throws(HoldfastError) {
            let outcome = try await queue.client.transaction {
                $0.when(.exists(keys.item), .missing(keys.taken))
                $0.then {
                    $0.put(keys.taken, mark, lease: session.lease)
                    $0.put(keys.attempts, "")
                }
            }
            guard case .succeeded = outcome else { return nil }
            // Separate reads, because the stored result of a repeated write lacks long values.
            guard let item = try await queue.client.get(keys.item).content,
                let count = try await queue.client.get(keys.attempts).content
            else {
                await release(keys, mark, queue.client)
                return nil
            }
            return QueueItem(id, item.value, attempt: Int(count.version), keys, mark: mark, queue.client)
        } catch {
            await release(keys, mark, queue.client)
            throw error
        }
    }

    /// That this attempt still has the item.
    fileprivate var condition: Transaction.Condition { .value(client.absolute(keys.taken), equals: mark) }

    fileprivate var isComplete: Bool { completed.load(ordering: .acquiring) }

    /// Returns an error once another worker may have the item.
    fileprivate func loss() async -> HoldfastError? {
        let loss = await client.lossOfEntry(keys.taken, of: "item \(id)") { $0.value == mark }
        // The completion deletes the key too.
        while completing.load(ordering: .acquiring) > 0 {
            guard (try? await client.clock.sleep(for: .milliseconds(20))) != nil else { return nil }
        }
        return isComplete ? nil : loss
    }

    /// Removes the item from the queue, and makes the operations in the same transaction: they take effect exactly once.
    ///
    /// - Throws: ``HoldfastError/Code/staleToken`` if the item is complete already, or another worker may have it.
    public func complete(with build: (inout Transaction.Operations) -> Void) async throws(HoldfastError) {
        try await complete(isFinal: false, build)
    }

    fileprivate func complete(isFinal: Bool, _ build: (inout Transaction.Operations) -> Void)
        async throws(HoldfastError)
    {
        completing.add(1, ordering: .releasing)
        defer { completing.subtract(1, ordering: .releasing) }
        let isDone = try await Self.change(keys, mark, client, isFinal: isFinal) {
            build(&$0)
            for key in [keys.item, keys.taken, keys.attempts] { $0.delete(.key(key)) }
        }
        guard isDone else {
            throw HoldfastError(.staleToken, .notApplied, "item \(id) is lost: another worker may have it")
        }
        completed.store(true, ordering: .releasing)
    }

    private static let reasonBytesMax = 1_024
    /// A full store or quota still takes this much.
    private static let reasonBytesBeyondLimits = 40

    /// Ends this attempt. The item comes back after the delay, or moves to the failed items.
    fileprivate func fail(_ reason: String, _ retries: WorkQueue.Retries) async throws(HoldfastError) {
        if attempt >= retries.attempts {
            do throws(HoldfastError) {
                try await moveToFailed(reason.utf8.prefix(Self.reasonBytesMax))
            } catch {
                guard error.kind == .limit else { throw error }
                try await moveToFailed(reason.utf8.prefix(Self.reasonBytesBeyondLimits))
            }
        } else if try await !delay(by: retries.delay) {
            _ = try await Self.change(keys, mark, client) { $0.delete(.key(keys.taken)) }
        }
    }

    /// Keeps the item taken for this time. Returns false if the time has passed already.
    private func delay(by time: Duration) async throws(HoldfastError) -> Bool {
        guard time > .zero else { return false }
        // No client renews this lease, so the item comes back when it expires.
        let lease = try await client.grantLease(timeToLive: time).id
        do throws(HoldfastError) {
            _ = try await Self.change(keys, mark, client) { $0.put(keys.taken, "retry", lease: lease) }
            return true
        } catch {
            guard error.code == .notFound else { throw error }
            return false
        }
    }

    private func moveToFailed(_ reason: some Sequence<UInt8>) async throws(HoldfastError) {
        _ = try await Self.change(keys, mark, client) {
            $0.put(keys.failed, value)
            $0.put(keys.attempts, Value(Array(reason)))
            for key in [keys.item, keys.taken] { $0.delete(.key(key)) }
        }
    }

    fileprivate func release() async { await Self.release(keys, mark, client) }

    /// If this fails, the end of the session has the same effect.
    private static func release(_ keys: ItemKeys, _ mark: Value, _ client: HoldfastClient) async {
        _ = try? await change(keys, mark, client, isFinal: true) { $0.delete(.key(keys.taken)) }
    }

    /// Makes the operations if this attempt still has the item, and returns whether it had.
    private static func change(
        _ keys: ItemKeys, _ mark: Value, _ client: HoldfastClient, isFinal: Bool = false,
        _ build: (inout Transaction.Operations) -> Void
    ) async throws(HoldfastError) -> Bool {
        var transaction = Transaction()
        transaction.when(.value(keys.taken, equals: mark))
        #if Mutations
            if hasMutation(.completesItemOfOtherWorker) {
                transaction = Transaction()
                transaction.then(build)
                let _: TxnResponse = try await client.write(
                    .kvTxn, transaction.request, grants: FencingContext(), isFinal: true)
                return true
            }
        #endif
        transaction.then(build)
        let response: TxnResponse = try await client.write(.kvTxn, transaction.request, isFinal: isFinal)
        return response.succeeded
    }
}
