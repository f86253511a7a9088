package import ClientCore
internal import HoldfastAPI
internal import Synchronization

/// The loop of relays, `make-mirror` and change feeds. Each attempt begins at the stored position, and checks that the
/// source's history continues it.
enum ReaderLoop {
    /// Runs `attempt` until it returns. It waits and starts again after an outage, and after a conflict with another process.
    ///
    /// - Parameter atStop: throws to end the reader, or prepares the next attempt.
    static func run(
        isolation: isolated (any Actor)? = #isolation, _ attempt: () async throws -> Void,
        atStop: (ReaderStop) async throws -> Void, atRetry: (HoldfastError) -> Void
    ) async throws {
        var backoff = Backoff()
        while true {
            do {
                do { return try await attempt() } catch let stop as ReaderStop { try await atStop(stop) }
            } catch let error as HoldfastError where error.isPassing || error.code == .conflict {
                atRetry(error)
                try await backoff.pause(after: error)
            }
        }
    }
}

extension ReaderStop.Source {
    /// Classifies the rejection of a cursor; nil for any other error.
    package init?(_ error: HoldfastError) {
        guard error.isOfOtherHistory else { return nil }
        self = error.isOfRestore ? .restored : .diverged
    }
}

/// The key in the destination that stores the position of a copy. Each write is conditional on the value that this
/// process last saw, so any number of processes may run the same copy.
package final class StoredPosition: Sendable {
    /// How often an idle copy looks for a restore of its destination.
    static let checkInterval = Duration.seconds(2)
    /// The error that ends an attempt when the position has changed. The next attempt decides at its start whether the
    /// copy can continue.
    package static let outdated = HoldfastError(
        .conflict, .notApplied, "the position has changed", cause: .outdatedPosition)

    package let key: Key
    private let client: HoldfastClient
    private let value = Mutex<Value?>(nil)

    package init(_ key: Key, in client: HoldfastClient) { (self.key, self.client) = (key, client) }

    /// The value that this process has read or written last.
    package var known: Value? {
        get { value.withLock { $0 } }
        set { value.withLock { $0 = newValue } }
    }

    package func read() async throws(HoldfastError) -> Value? { try await client.get(key).content?.value }

    /// Runs `attempt` in the ``ReaderLoop``, until the task is cancelled or the copy stops.
    ///
    /// - Parameters:
    ///   - name: for the log.
    ///   - explain: makes the error of a stop.
    ///   - regularly: runs beside an attempt, and ends it with the error that it returns.
    package func follow(
        as name: String, regularly: @escaping @Sendable () async -> HoldfastError?,
        isolation: isolated (any Actor)? = #isolation, _ attempt: () async throws -> Void,
        explain: (ReaderStop) -> any Error
    ) async throws {
        try await ReaderLoop.run {
            known = try await read()
            try await HoldfastClient.$waitsForRate.withValue(true) {
                try await client.run(attempt, until: { await self.supervise(regularly) }).get()
            }
        } atStop: { stop in
            // Check the position first: another process may already have copied the data that this one found missing.
            guard try await read() == known else { throw Self.outdated }
            throw explain(stop)
        } atRetry: { error in
            guard error.cause != .outdatedPosition else { return }
            let reason = error.message + (error.clusterRole.map { " (at \($0))" } ?? "")
            client.configuration.log(.warning, "\(name) starts again", ["reason": reason])
        }
    }

    /// Checks the position regularly for an idle copy. A busy copy notices a changed position at its next write.
    private func supervise(_ regularly: () async -> HoldfastError?) async -> HoldfastError? {
        while true {
            let before = known
            guard (try? await client.pause(for: Self.checkInterval)) != nil else { return nil }
            if let error = await regularly() { return error }
            do throws(HoldfastError) {
                guard known == before, try await read() != before, known == before else { continue }
            } catch {
                guard error.isPassing || error.kind == .cancelled else { return error }
                continue
            }
            return Self.outdated
        }
    }
}
