#if Mutations
    internal import Mutations
#endif

extension HoldfastClient {
    /// Holds a lock while `body` runs, in a session of its own: combines ``withSession(timeToLive:lockDelay:isolation:_:)`` and
    /// ``Session/withLock(_:_:waitAtMost:label:isolation:_:)``.
    ///
    /// ```swift
    /// try await client.withLock("jobs/nightly") { lock in
    ///     try await client.put("jobs/nightly/started-by", "worker-7")
    /// }
    /// ```
    ///
    /// `body` cannot wait for the same lock again. This fails immediately with ``HoldfastError/Code/failedPrecondition``,
    /// or with ``HoldfastError/Code/timedOut`` if the wait has a time limit.
    @discardableResult
    public func withLock<Success>(
        _ name: String, _ mode: LockMode = .exclusive, waitAtMost time: Duration? = nil, label: String = "",
        timeToLive: Duration = .seconds(10), lockDelay: Duration = .zero, isolation: isolated (any Actor)? = #isolation,
        _ body: @escaping (HeldLock) async throws -> Success
    ) async throws -> Success {
        try await withSession(timeToLive: timeToLive, lockDelay: lockDelay, keepsResult: true) { session in
            try await session.withLock(name, mode, waitAtMost: time, label: label, body)
        }
    }

    /// The same with a timeout, after which it fails with ``HoldfastError/Code/lockTimeout`` and names the holders.
    ///
    /// The timeout begins once the request is in the lock's queue. Until then the request timeout of the client applies.
    @discardableResult
    public func withLock<Success>(
        _ name: String, _ mode: LockMode = .exclusive, timeout: Duration, label: String = "",
        timeToLive: Duration = .seconds(10), lockDelay: Duration = .zero, isolation: isolated (any Actor)? = #isolation,
        _ body: @escaping (HeldLock) async throws -> Success
    ) async throws -> Success {
        try await withSession(timeToLive: timeToLive, lockDelay: lockDelay, keepsResult: true) { session in
            try await session.withLock(name, mode, timeout: timeout, label: label, body)
        }
    }

    /// Holds several locks while `body` runs, in a session of its own. See ``Session/withLocks(_:_:timeout:label:isolation:_:)``.
    @discardableResult
    public func withLocks<Success>(
        _ names: [String], _ mode: LockMode = .exclusive, timeout: Duration? = nil, label: String = "",
        timeToLive: Duration = .seconds(10), lockDelay: Duration = .zero, isolation: isolated (any Actor)? = #isolation,
        _ body: @escaping ([String: HeldLock]) async throws -> Success
    ) async throws -> Success {
        try await withSession(timeToLive: timeToLive, lockDelay: lockDelay, keepsResult: true) { session in
            try await session.withLocks(names, mode, timeout: timeout, label: label, body)
        }
    }
}

extension Session {
    /// Like ``withLock(_:_:waitAtMost:label:isolation:_:)``, but a wait that is too long has an error of its own.
    ///
    /// - Throws: ``HoldfastError/Code/lockTimeout`` with the ``HoldfastError/holders``, if other clients held the lock for the whole timeout.
    ///   ``HoldfastError/Code/timedOut`` then means only that the cluster did not respond.
    @discardableResult
    public func withLock<Result>(
        _ name: String, _ mode: LockMode = .exclusive, timeout: Duration, label: String = "",
        isolation: isolated (any Actor)? = #isolation, _ body: (HeldLock) async throws -> Result
    ) async throws -> Result {
        var wasHeld = false
        do {
            return try await withLock(name, mode, waitAtMost: max(timeout, .milliseconds(1)), label: label) { lock in
                wasHeld = true
                return try await body(lock)
            }
        } catch let error as HoldfastError {
            guard !wasHeld, error.isLockBusy else { throw error }
            let holders = (try? await client.lockStatus(name).holders) ?? []
            let names = holders.map(\.description).joined(separator: ", ")
            var timedOut = HoldfastError(
                .lockTimeout, .notApplied,
                "did not get lock \(name) in time: "
                    + (names.isEmpty ? "other clients held it" : "it is held by \(names)"))
            timedOut.holders = holders
            throw timedOut
        }
    }

    /// Holds up to 16 locks while `body` runs. Writes in `body` carry all their tokens.
    ///
    /// All clients take the locks in the order of their names, so these calls cannot deadlock with each other.
    ///
    /// - Parameter timeout: for all locks together; nil for no limit. Afterwards the locks that were acquired are released.
    @discardableResult
    public func withLocks<Result>(
        _ names: [String], _ mode: LockMode = .exclusive, timeout: Duration? = nil, label: String = "",
        isolation: isolated (any Actor)? = #isolation, _ body: ([String: HeldLock]) async throws -> Result
    ) async throws -> Result {
        let ordered = Self.lockOrder(of: names)
        guard ordered.count <= 16 else {
            throw HoldfastError(
                .invalidArgument, .notApplied, "at most 16 locks can be held together, not \(ordered.count)")
        }
        var finished: Result?
        do {
            return try await withLocks(ordered[...], held: [:], mode, until: timeout.map { .now + $0 }, label) {
                let value = try await body($0)
                try clock.check()
                if Holding.current?.isLost != true { finished = .some(value) }
                return value
            }
        } catch {
            // An outer lock was lost while an inner one was released.
            guard let finished else { throw error }
            return finished
        }
    }

    /// By bytes, as the cluster compares names.
    private static func lockOrder(of names: [String]) -> [String] {
        let sorted: [String] = Set(names.map { Key($0) }).sorted().map(\.description)
        #if Mutations
            if sorted.count == names.count, sorted != names, hasMutation(.locksInGivenOrder) { return names }
        #endif
        return sorted
    }

    private func withLocks<Result>(
        _ names: ArraySlice<String>, held: [String: HeldLock], _ mode: LockMode,
        until deadline: HoldfastClock.Instant?,
        _ label: String, isolation: isolated (any Actor)? = #isolation,
        _ body: ([String: HeldLock]) async throws -> Result
    ) async throws -> Result {
        guard let name = names.first else { return try await body(held) }
        func next(_ lock: HeldLock) async throws -> Result {
            try await withLocks(
                names.dropFirst(), held: held.merging([name: lock]) { $1 }, mode, until: deadline, label,
                isolation: isolation, body)
        }
        guard let deadline else { return try await withLock(name, mode, label: label) { try await next($0) } }
        return try await withLock(name, mode, timeout: deadline - .now, label: label) { try await next($0) }
    }
}
