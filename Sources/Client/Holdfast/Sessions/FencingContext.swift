/// The sessions and fencing tokens on which the running code depends. Calls are sent only while all sessions are valid,
/// and every write carries the tokens.
///
/// Tasks inherit it from the task that started them, except detached tasks.
struct FencingContext: Sendable {
    @TaskLocal static var current = FencingContext()

    var sessions: [SessionClock] = []
    var tokens: [FencingToken] = []
    /// Conditions that are true while the locks are held, for servers that do not know fencing tokens.
    var conditions: [Transaction.Condition] = []
    /// The resources that are held exclusively.
    private var exclusive: Set<String> = []

    /// Whether all sessions are still valid.
    var isAlive: Bool { sessions.allSatisfy(\.isAlive) }

    func adding(_ session: SessionClock) -> FencingContext {
        var grants = self
        grants.sessions.append(session)
        return grants
    }

    /// - Parameter condition: with the keys as they are in the store, including a client's prefix.
    func adding(_ condition: Transaction.Condition) -> FencingContext {
        var grants = self
        grants.conditions.append(condition)
        return grants
    }

    /// - Parameter isExclusive: whether all others have to wait for the resource.
    func adding(
        _ token: FencingToken, while condition: Transaction.Condition? = nil, isExclusive: Bool = false
    ) -> FencingContext {
        var grants = self
        grants.tokens.append(token)
        if isExclusive { grants.exclusive.insert(token.resource) }
        if let condition { grants.conditions.append(condition) }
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
