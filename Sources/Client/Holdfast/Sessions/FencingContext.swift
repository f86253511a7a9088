internal import Synchronization

/// The sessions and fencing tokens on which the running code depends. Calls are sent only while all sessions are valid,
/// and every write carries the tokens.
///
/// Tasks inherit it from the task that started them, except detached tasks.
struct FencingContext: Sendable {
    @TaskLocal static var current = FencingContext()

    /// For work in two clusters, of which only one knows a token. It also omits the tokens of the configurations.
    static let unfenced = FencingContext(omitsConfiguration: true)

    fileprivate let omitsConfiguration: Bool
    var sessions: [SessionClock] = []
    private var grants: [Grant] = []
    private var items: [QueueItem] = []
    /// Shared by all code under the outermost token.
    private var commits: CommitTokens?

    private struct Grant {
        var token: FencingToken
        /// A condition that is true while the resource is held, for servers that do not support fencing tokens.
        var condition: Transaction.Condition?
        var isExclusive: Bool
        /// The client that has acquired the resource; nil if another process has.
        var origin: ClientRuntime?
    }

    private final class CommitTokens: Sendable {
        let byConsumer = Mutex<[[String]: Int64]>([:])
    }

    init(omitsConfiguration: Bool = false) { self.omitsConfiguration = omitsConfiguration }

    /// The items of queues that this code has not completed yet.
    var openItems: [QueueItem] { items.filter { !$0.isComplete } }

    /// The conditions have the keys as they are in the store, including a client's prefix.
    var conditions: [Transaction.Condition] { grants.compactMap(\.condition) + openItems.map(\.condition) }

    var tokens: [FencingToken] { grants.map(\.token) }

    var isEmpty: Bool { grants.isEmpty && items.isEmpty }

    /// This context without the tokens and items of other clusters, which the client's cluster would reject. Their
    /// sessions still count.
    func known(to client: HoldfastClient) async throws(HoldfastError) -> FencingContext {
        var known = self
        for origin in grants.compactMap(\.origin) + items.map(\.client.runtime) where origin !== client.runtime {
            guard try await client.hasOtherCluster(than: origin) else { continue }
            known.grants.removeAll { $0.origin === origin }
            known.items.removeAll { $0.client.runtime === origin }
        }
        return known
    }

    /// Whether a write would pass unchecked on etcd.
    ///
    /// - Parameter isGuarded: whether a transaction can contain it.
    func needsTokens(isGuarded: Bool) -> Bool {
        grants.contains { $0.origin == nil && $0.condition == nil } || (!isGuarded && !conditions.isEmpty)
    }

    /// A copy of this context with a condition for each token.
    func adding(conditions find: (FencingToken) async throws(HoldfastError) -> Transaction.Condition)
        async throws(HoldfastError) -> FencingContext
    {
        var context = self
        for (index, grant) in grants.enumerated() where grant.condition == nil {
            context.grants[index].condition = try await find(grant.token)
        }
        return context
    }

    /// The token for a consumer's commit. It does not decrease when an inner lock is released, because the commit would
    /// then be rejected as that of a former holder.
    func commitToken(of consumer: String, in topic: String) -> Int64? {
        guard let highest = tokens.map(\.number).max(), let commits else { return nil }
        return commits.byConsumer.withLock { known in
            if tokens.count > 1, highest > known[[topic, consumer]] ?? 0 { known[[topic, consumer]] = highest }
            return max(highest, known[[topic, consumer]] ?? 0)
        }
    }

    func raiseCommitToken(of consumer: String, in topic: String, to token: Int64) {
        commits?.byConsumer.withLock { $0[[topic, consumer]] = max($0[[topic, consumer]] ?? 0, token) }
    }

    /// For how long all sessions are certain to be valid; zero if there are none.
    var remaining: Duration { sessions.map(\.remaining).min() ?? .zero }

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
        _ token: FencingToken, of client: HoldfastClient? = nil, while condition: Transaction.Condition? = nil,
        isExclusive: Bool = false
    ) -> FencingContext {
        var context = self
        context.grants.append(
            Grant(token: token, condition: condition, isExclusive: isExclusive, origin: client?.runtime))
        context.commits = commits ?? CommitTokens()
        return context
    }

    fileprivate func excludes(_ token: FencingToken, isExclusive: Bool) -> Bool {
        grants.contains { $0.token.resource == token.resource && ($0.isExclusive || isExclusive) }
    }
}

extension HoldfastClient {
    /// What the writes of this task carry: its own tokens, and those of the configuration.
    var fencingContext: FencingContext {
        let own = FencingContext.current
        guard !own.omitsConfiguration else { return own }
        // A program may also pass the tokens of `HOLDFAST_FENCE` to `withFencingTokens`.
        return runtime.configuration.fencingTokens.flatMap(\.parts).reduce(own) {
            $0.tokens.contains($1) ? $0 : $0.adding($1)
        }
    }

    /// A program may not know that its writes carry tokens from the environment.
    func explainingConfiguredTokens(_ error: HoldfastError) -> HoldfastError {
        guard error.code == .staleToken, !configuration.fencingTokens.isEmpty else { return error }
        var error = error
        error.message +=
            " (Writes carry the `fencingTokens` of the configuration, by default those in \(FencingToken.variable). A client of another cluster needs `[]` there.)"
        return error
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
    ) async throws(HoldfastError) {
        guard try await fencingContext.known(to: self).excludes(token, isExclusive: isExclusive) else { return }
        // The token may be stale: a daemon can inherit the token of a lock that was released long ago.
        if let stale = await staleTokenError() { throw stale }
        var error = HoldfastError(
            isBounded ? .timedOut : .failedPrecondition, .notApplied,
            "this task already holds \(name), and would wait for itself. Acquire it once, around both uses.")
        error.isLockBusy = isBounded
        throw error
    }

    /// Whether the two clients use different clusters. The cluster ID alone does not decide that: a restored cluster
    /// has a new ID at the old addresses, and must still reject the old tokens.
    fileprivate func hasOtherCluster(than other: ClientRuntime) async throws(HoldfastError) -> Bool {
        guard Set(configuration.endpoints).isDisjoint(with: other.configuration.endpoints), other.clusterID != 0 else {
            return false
        }
        let theirs = other.clusterID
        guard runtime.clusterID != theirs else { return false }
        guard !runtime.otherClusters.withLock({ $0.contains(theirs) }) else { return true }
        // This client's last response may be from before a restore.
        guard try await status().cluster != theirs else { return false }
        runtime.otherClusters.withLock { _ = $0.insert(theirs) }
        return true
    }
}

extension CallGrants {
    /// Those of the running task.
    static var current: CallGrants { CallGrants(FencingContext.current) }

    init(_ context: FencingContext) { self.init(sessions: context.sessions, tokens: context.tokens) }
}
