internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf
internal import Synchronization

/// An item of a ``WorkQueue`` that this worker has taken.
public final class QueueItem: Sendable {
    /// The ID is the same in all attempts, so that other systems can recognise a retry.
    public let id: String
    public let value: Value
    /// 1 for the first attempt.
    public let attempt: Int
    /// Higher than the token of every earlier attempt. Pass it to what the item changes outside this cluster,
    /// or to ``withFencingTokens(_:isolation:_:)``.
    public let token: FencingToken

    private let queue: Key
    private let storedID: [UInt8]
    /// The key that marks the item as taken.
    private let markKey: Key
    /// The value of that key. It differs for each attempt.
    private let mark: Value
    private let isGivenBack = Atomic(false)
    let client: HoldfastClient
    private let completed = Atomic(false)
    /// Calls of ``complete(with:)`` that have not ended.
    private let completing = Atomic(0)

    init(_ taken: TakeItemResponse, of queue: WorkQueue, mark: Value, token: FencingToken) {
        id = ItemID.text(of: taken.id)
        value = Value(taken.value)
        attempt = Int(clamping: taken.attempt)
        self.token = token
        self.queue = queue.name
        storedID = taken.id
        markKey = Key(queue.taken.bytes + taken.id)
        self.mark = mark
        client = queue.client
    }

    private func request(to action: FinishItemRequest.Action) -> FinishItemRequest {
        var request = FinishItemRequest()
        request.queue = client.absolute(queue).bytes
        request.action = action
        request.mark = mark.bytes
        request.id = storedID
        request.token = token.number
        request.attempt = UInt64(attempt)
        return request
    }

    /// The condition that this attempt still has the item.
    var condition: Transaction.Condition { .value(client.absolute(markKey), equals: mark) }

    var isComplete: Bool { completed.load(ordering: .acquiring) }

    /// Returns an error once another worker may have the item.
    func loss() async -> HoldfastError? {
        let loss = await client.lossOfEntry(markKey, of: "item \(id)") { $0.value == mark }
        // Wait for a completion in progress, because it deletes the key too and must not count as a loss.
        while completing.load(ordering: .acquiring) > 0 {
            guard (try? await client.clock.sleep(for: .milliseconds(20))) != nil else { return nil }
        }
        return isComplete ? nil : loss
    }

    /// Removes the item from the queue, and executes the operations in the same transaction: they take effect exactly
    /// once.
    ///
    /// - Throws: ``HoldfastError/Code/staleToken`` if the item is complete already, or another worker may have it.
    public func complete(with build: (inout Transaction.Operations) -> Void) async throws(HoldfastError) {
        try await complete(isFinal: false, build)
    }

    func complete(isFinal: Bool, _ build: (inout Transaction.Operations) -> Void)
        async throws(HoldfastError)
    {
        completing.add(1, ordering: .releasing)
        defer { completing.subtract(1, ordering: .releasing) }
        var operations = Transaction.Operations()
        build(&operations)
        let isDone = try await delete(with: operations, isFinal: isFinal)
        guard isDone else {
            throw HoldfastError(.staleToken, .notApplied, "item \(id) is lost: another worker may have it")
        }
        completed.store(true, ordering: .releasing)
    }

    /// Returns false if this attempt no longer has the item.
    private func delete(with writes: Transaction.Operations, isFinal: Bool) async throws(HoldfastError) -> Bool {
        var transaction = Transaction()
        transaction.then { $0 = writes }
        for queue in transaction.queues { try queue.check(isOf: client) }
        var request = request(to: .complete)
        request.transaction = client.addingPrefix(to: transaction.request).encoded()
        return try await client.write(.queuesFinish, request, isFinal: isFinal).succeeded
    }

    /// Ends this attempt. The item comes back after the delay, or moves to the failed items.
    func fail(_ reason: String, _ retries: WorkQueue.Retries) async throws(HoldfastError) {
        if attempt >= retries.attempts {
            var request = request(to: .fail)
            request.reason = Array(reason.utf8.prefix(QueueLayout.reasonBytesMax))
            _ = try await client.write(.queuesFinish, request)
        } else if try await !delay(by: retries.pause(after: attempt)) {
            try await release(until: nil)
        }
    }

    /// With a lease, the item stays taken until that ends.
    private func release(until lease: LeaseID?) async throws(HoldfastError) {
        var request = request(to: .release)
        request.delayLease = lease?.number ?? 0
        _ = try await client.write(.queuesFinish, request)
    }

    /// Keeps the item taken for this time. Returns false if the time has passed already.
    private func delay(by time: Duration) async throws(HoldfastError) -> Bool {
        guard time > .zero else { return false }
        // No client renews this lease, so the item comes back when it expires.
        let lease = try await client.grantLease(timeToLive: time).id
        do throws(HoldfastError) {
            try await release(until: lease)
            return true
        } catch {
            guard error.code == .notFound else { throw error }
            return false
        }
    }

    /// Makes this attempt not count. Call it before the release.
    func takeBackAttempt() async {
        do throws(HoldfastError) {
            _ = try await client.write(.queuesFinish, request(to: .giveBack), isFinal: true)
            isGivenBack.store(true, ordering: .relaxed)
        } catch {
            client.configuration.log(
                .warning, "cannot take back the attempt of an item, so its count of attempts may be wrong",
                ["item": "\(id)", "error": "\(error)"])
        }
    }

    func release(in session: Session) async {
        guard !isGivenBack.load(ordering: .relaxed) else { return }
        await session.giveUp(Self.subject(of: queue, client), .queuesFinish, request(to: .release))
    }

    /// All items of a queue have one subject, so that a session has few pending cleanups however many items it takes.
    static func subject(of queue: Key, _ client: HoldfastClient) -> String {
        "an item of queue \(client.absolute(queue))"
    }
}
