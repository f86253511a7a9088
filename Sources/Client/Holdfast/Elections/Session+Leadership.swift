#if Mutations
    internal import Mutations
#endif

internal import EtcdAPI

extension Session {
    /// Enters an election, waits until it is won, leads while `body` runs, and then resigns.
    ///
    /// Writes in `body` carry a fencing token, as in ``withLock(_:_:waitAtMost:label:isolation:_:)``.
    /// If the leader's key is deleted, `body` is cancelled and this throws ``HoldfastError/Code/sessionExpired``.
    ///
    /// - Parameters:
    ///   - election: the name of the election. Candidates are keys below it; store nothing else there.
    ///   - value: what other clients see for this leader, such as its address.
    @discardableResult
    public func withLeadership<Result>(
        of election: Key, announcing value: Value, isolation: isolated (any Actor)? = #isolation,
        _ body: (Leadership) async throws -> Result
    ) async throws -> Result {
        try await whileAlive(keepsResult: true) { try await lead(election, announcing: value, body) }
    }

    private func lead<Result>(
        _ election: Key, announcing value: Value, isolation: isolated (any Actor)? = #isolation,
        _ body: (Leadership) async throws -> Result
    ) async throws -> Result {
        let name = "election \(election)"
        try names.take(name)
        defer { names.release(name) }
        let candidate = ElectionCandidate(session: self, election: election)
        try await candidate.checkWaiting(name)
        try await checkPermissionForLockDelay(of: election)
        let entered = try await candidate.enter(value)
        do {
            try await candidate.win(since: entered)
            let token = candidate.token(entered)
            let leadership = Leadership(
                election: election, token: token, key: candidate.key, client: client, lease: lease)
            // Servers that do not know fencing tokens check instead that the candidate's key exists.
            let condition = try await client.knowsTokens() ? nil : candidate.condition(since: entered)
            let grants = FencingContext.current.adding(token, of: client, while: condition, isExclusive: true)
            let result = try await client.run(
                {
                    try await afterLockDelay(of: election) {
                        try await holding(grants) { try await body(leadership) }
                    }
                },
                until: { await candidate.loss(since: entered, of: name) }
            ).get()
            await candidate.leave(since: entered)
            return result
        } catch {
            await candidate.leave(since: entered)
            throw error
        }
    }
}

extension HoldfastClient {
    /// Leads an election while `body` runs, in a session of its own: combines ``withSession(timeToLive:lockDelay:isolation:_:)`` and
    /// ``Session/withLeadership(of:announcing:isolation:_:)``.
    @discardableResult
    public func withLeadership<Success>(
        of election: Key, announcing value: Value, timeToLive: Duration = .seconds(10), lockDelay: Duration = .zero,
        isolation: isolated (any Actor)? = #isolation, _ body: @escaping (Leadership) async throws -> Success
    ) async throws -> Success {
        try await withSession(timeToLive: timeToLive, lockDelay: lockDelay, keepsResult: true) { session in
            try await session.withLeadership(of: election, announcing: value, body)
        }
    }

    /// Runs `body` each time this process leads, and stands for election again after each loss, also through outages.
    ///
    /// It ends when `body` returns, or throws an error other than one about the loss, the outage, or a cluster that is overloaded or out of space.
    @discardableResult
    public func campaign<Success>(
        in election: Key, announcing value: Value, timeToLive: Duration = .seconds(10), lockDelay: Duration = .zero,
        isolation: isolated (any Actor)? = #isolation, _ body: @escaping (Leadership) async throws -> Success
    ) async throws -> Success {
        try await withRenewedSessions(timeToLive: timeToLive, lockDelay: lockDelay, keepsResult: true) { session in
            try await session.withLeadership(of: election, announcing: value, body)
        }
    }
}

/// A leadership that was won in an election. It lasts at most as long as the scope that provided it.
public struct Leadership: Sendable {
    public let election: Key
    /// Higher than the token of every earlier leader.
    public let token: FencingToken
    /// The leader's key, from which other clients read who leads.
    package let key: Key
    let client: HoldfastClient
    let lease: LeaseID

    /// Replaces the value that other clients see for this leader. Fails with ``HoldfastError/Code/staleToken`` once the leadership has ended.
    public func announce(_ value: Value) async throws(HoldfastError) {
        let outcome = try await client.transaction {
            $0.then { $0.put(key, value, lease: lease) }
            #if Mutations
                if hasMutation(.formerLeaderAnnounces) { return $0.when(.exists(key)) }
            #endif
            $0.when(.comparison(Transaction.Comparison(key, .equal, .created(Revision(token.number)))))
        }
        guard outcome.isSuccess else {
            throw HoldfastError(.staleToken, .notApplied, "this leadership of \(election) has ended")
        }
    }
}
