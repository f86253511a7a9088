internal import Synchronization

/// The lock of a consumer, for a reader that only prints messages.
///
/// The reader runs beside the lock, and waits while the lock is lost. So it keeps its subscription through an outage, and
/// prints no message again. Its commits do not carry the lock's token: a stored token would reject the later commits of
/// programs that take no lock.
final class ConsumerLock: Sendable {
    private static let timeToLive = Duration.seconds(10)

    private let client: HoldfastClient
    private let name: String
    /// Has an element for each time that the lock is acquired.
    private let acquired = AsyncStream.makeStream(of: Session.self, bufferingPolicy: .bufferingNewest(1))
    private let session = Mutex<Session?>(nil)

    fileprivate init(_ name: String, _ client: HoldfastClient) { (self.name, self.client) = (name, client) }

    /// Whether the lock has been held since ``wait()`` last returned.
    var isHeld: Bool { session.withLock { $0?.clock.isAlive } == true }

    /// Waits until the lock is acquired the next time. Call it from one task at a time.
    func wait() async throws {
        async let _ = reportLongWait()
        for await next in acquired.stream where next.clock.isAlive { return session.withLock { $0 = next } }
        throw CancellationError()
    }

    private func reportLongWait() async throws {
        try await client.pause(for: .seconds(2))
        client.configuration.log(
            .warning, "waiting for the lock of the consumer, which has one reader at a time", ["lock": name])
    }

    /// Acquires the lock, and again after each loss, until `body` has ended. A cancellation does not release the lock
    /// earlier, because the next reader must find the last commit.
    fileprivate func hold(during body: @escaping @Sendable () async throws -> Void) async throws {
        let (ended, end) = AsyncStream.makeStream(of: Never.self)
        try await client.run {
            defer { end.finish() }
            try await self.wait()
            try await body()
        } beside: {
            let failure: (any Error)? = await withoutCancellation {
                await withTaskGroup(of: (any Error)?.self) { race in
                    race.addTask {
                        do { try await self.keep() } catch { return error }
                        return nil
                    }
                    race.addTask {
                        for await _ in ended {}
                        return nil
                    }
                    defer { race.cancelAll() }
                    return await race.next() ?? nil
                }
            }
            if let failure { throw failure }
        }
    }

    private func keep() async throws {
        try await HoldfastClient.$waitsForRate.withValue(true) {
            try await client.repeatingAfterLoss {
                try await client.withoutPrefix.hold(Acquisition(.locks([name])), timeToLive: Self.timeToLive) { hold in
                    acquired.continuation.yield(hold.session)
                    while !Task.isCancelled { try await client.pause(for: .seconds(3_600)) }
                }
            }
        }
    }
}

extension Topic {
    /// Runs `body` once, as the only reader of the consumer. `body` calls ``OffsetCommitter/waitForLock()`` before it
    /// delivers a message.
    ///
    /// - Throws: ``HoldfastError/Code/taken`` if a worker processes the consumer's messages. Another reader of this kind
    ///   is waited for.
    package func withCommitsUnderLock(
        of consumer: String, _ body: @escaping @Sendable (OffsetCommitter) async throws -> Void
    ) async throws {
        let resource = FencingToken("held", Array(lockName(of: consumer).utf8), 0).resource
        @Sendable func read(token: Int64, under lock: ConsumerLock?) async throws {
            try await withCommits(of: consumer, token: token) { commits in
                try await commits.begin(under: lock)
                try await body(commits)
            }
        }
        // The program of `topic consume` already runs under the lock.
        guard !client.fencingContext.tokens.contains(where: { $0.resource == resource }) else {
            return try await read(token: 0, under: nil)
        }
        _ = try await tokenToContinue(consumer, holdsLock: false)
        let lock = ConsumerLock(lockName(of: consumer), client)
        try await lock.hold { try await read(token: tokenToContinue(consumer, holdsLock: true), under: lock) }
    }
}
