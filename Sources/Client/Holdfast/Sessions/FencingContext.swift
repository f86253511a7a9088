internal import Synchronization

/// The sessions and fencing tokens on which the running code depends. Calls are sent only while all sessions are valid,
/// and every write carries the tokens.
///
/// Tasks inherit it from the task that started them, except detached tasks.
struct FencingContext: Sendable {
    @TaskLocal static var current = FencingContext()

    var sessions: [SessionClock] = []
    private(set) var tokens: [FencingToken] = []
    /// Conditions that are true while the locks are held, for servers that do not know fencing tokens.
    private var lockConditions: [Transaction.Condition] = []
    private var items: [QueueItem] = []
    /// Shared by all code under the outermost token.
    private var commits: CommitTokens?
    /// The resources that are held exclusively.
    private var exclusive: Set<String> = []

    private final class CommitTokens: Sendable {
        let byConsumer = Mutex<[[String]: Int64]>([:])
    }

    /// The items of queues that this code has not completed yet.
    var openItems: [QueueItem] { items.filter { !$0.isComplete } }

    /// With the keys as they are in the store, including a client's prefix.
    var conditions: [Transaction.Condition] {
        items.isEmpty ? lockConditions : lockConditions + openItems.map(\.condition)
    }

    /// The token for a consumer's commit. It does not fall when an inner lock is released, which would look like a former holder.
    func commitToken(of consumer: String, in topic: String) -> Int64? {
        guard let highest = tokens.map(\.number).max(), let commits else { return nil }
        return commits.byConsumer.withLock { known in
            if tokens.count > 1, highest > known[[topic, consumer]] ?? 0 { known[[topic, consumer]] = highest }
            return max(highest, known[[topic, consumer]] ?? 0)
        }
    }

    /// Whether all sessions are still valid.
    var isAlive: Bool { sessions.allSatisfy(\.isAlive) }

    func adding(_ session: SessionClock) -> FencingContext {
        var grants = self
        grants.sessions.append(session)
        return grants
    }

    func adding(_ item: QueueItem) -> FencingContext {
        var grants = self
        grants.items.append(item)
        return grants
    }

    /// - Parameter isExclusive: whether all others have to wait for the resource.
    func adding(
        _ token: FencingToken, while condition: Transaction.Condition? = nil, isExclusive: Bool = false
    ) -> FencingContext {
        var grants = self
        grants.tokens.append(token)
        if isExclusive { grants.exclusive.insert(token.resource) }
        if let condition { grants.lockConditions.append(condition) }
        grants.commits = commits ?? CommitTokens()
        return grants
    }

    /// Rejects a wait that could not end, because the waiting code holds the resource itself.
    ///
    /// - Parameters:
    ///   - token: a token of the resource, with any number.
    ///   - isExclusive: whether the code wants to hold the resource exclusively.
    ///   - isBounded: whether the wait would have a timeout. The error is then ``HoldfastError/Code/timedOut``.
    ///   - name: the resource in the error message, such as `lock jobs`.
    func checkWaiting(
        for token: FencingToken, isExclusive: Bool, isBounded: Bool = false, _ name: String
    ) throws(HoldfastError) {
        let isHeld = tokens.contains { $0.resource == token.resource }
        guard exclusive.contains(token.resource) || isExclusive && isHeld else { return }
        var error = HoldfastError(
            isBounded ? .timedOut : .failedPrecondition, .notApplied,
            "this task already holds \(name), and would wait for itself. Acquire it once, around both uses.")
        error.isLockBusy = isBounded
        throw error
    }
}
