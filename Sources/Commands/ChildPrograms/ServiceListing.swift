package import Holdfast
internal import Synchronization

/// Keeps the address of a service in the store while its program runs, is healthy, and is not stopping.
///
/// While another process has the address, the program runs too. If it cannot, it ends, and the other process stays listed.
package final class ServiceListing: Sendable {
    private enum Event: Sendable {
        case ready(Bool)
        case stopping
        case failed(HoldfastError)
    }

    /// How long a stop signal waits for the removal of the address.
    private static let withdrawalTime = Duration.seconds(1)

    private let key: Key
    private let value: Value
    private let runner: ProgramRunner
    private let events = AsyncStream.makeStream(of: Event.self)
    private let isWithdrawn = Atomic(false)

    /// For one of the functions below, once.
    package init(of key: Key, as value: Value, _ runner: ProgramRunner) {
        (self.key, self.value, self.runner) = (key, value, runner)
    }

    /// Runs the program, and kills it if the key is deleted or may have expired. Returns its exit code.
    package func run(_ attempt: ProgramRunner.Attempt) async throws -> Int32 {
        let registration = Registration(of: key, as: value, in: attempt.session)
        // The key is written first, so that an error such as a missing permission keeps the program from starting.
        let isOwn = Mutex(runner.settings.health == nil ? try await registration.write() : nil)
        try attempt.begin()
        return try await run(with: attempt.session.client) {
            try await attempt.runOnce(variables: [:])
        } keep: { [self] in
            do { return try await list(registration, isOwn: isOwn.withLock { $0.take() }) } catch {
                return error as? HoldfastError
            }
        }
    }

    /// Fails if the cluster rejects this user. The program does not wait for a cluster that is unavailable.
    private func checkPermission(_ client: HoldfastClient) async throws {
        try await withThrowingTaskGroup(of: Void.self) { [key] race in
            race.addTask {
                do throws(HoldfastError) { try await Registration.checkPermission(for: key, client) } catch {
                    if error.kind == .permissionDenied || error.isLoginFailure { throw error }
                }
            }
            race.addTask { try await client.clock.sleep(for: .seconds(1)) }
            defer { race.cancelAll() }
            try await race.next()
        }
    }

    /// Runs the program whatever happens to the key, and keeps writing the key again. It also retries after a denial, because a revoked permission may be granted again.
    package func runThroughOutages(with client: HoldfastClient) async throws -> Int32 {
        try await checkPermission(client)
        return try await run(with: client) {
            try await runner.runOnce(in: nil, variables: [:])
        } keep: { [self] in
            var backoff = Backoff(to: .seconds(5))
            repeat {
                do {
                    try await client.withRenewedSessions(timeToLive: runner.settings.timeToLive, keepsLease: true) {
                        [self] session -> Void in
                        throw try await list(Registration(of: key, as: value, in: session))
                    }
                } catch {
                    if !Task.isCancelled { runner.note("the service is not registered: \(error)") }
                }
            } while (try? await backoff.pause()) != nil
            return nil
        }
    }

    /// - Parameter keep: keeps the key until it is cancelled, and then removes it. An error that it returns ends the program.
    private func run(
        with client: HoldfastClient, program: () async throws -> Int32,
        keep: @escaping @Sendable () async -> HoldfastError?
    )
        async throws -> Int32
    {
        runner.beforeStop { [self] in
            events.continuation.yield(.stopping)
            let deadline = client.clock.now + Self.withdrawalTime
            while !isWithdrawn.load(ordering: .acquiring), .now < deadline {
                try? await client.clock.sleep(for: .milliseconds(2))
            }
        }
        if runner.settings.health == nil { events.continuation.yield(.ready(true)) }
        async let _ = reportHealth()
        return try await client.run(program, until: { [self] in await follow(keep) }).get()
    }

    private func reportHealth() async {
        guard let health = runner.settings.health else { return }
        var wasUnhealthy = false
        try? await health.follow(by: runner, variables: [:]) { failure in
            if failure != nil || wasUnhealthy {
                runner.note(failure.map { "the address is not listed: \($0)" } ?? "the health check passes again")
            }
            wasUnhealthy = failure != nil
            events.continuation.yield(.ready(failure == nil))
        }
    }

    private func follow(_ keep: @escaping @Sendable () async -> HoldfastError?) async -> HoldfastError? {
        defer { isWithdrawn.store(true, ordering: .releasing) }
        var next = events.stream.makeAsyncIterator()
        var (event, isReady) = (await next.next(), false)
        while let current = event {
            switch current {
            case .ready(let isNow): isReady = isNow
            case .stopping: isWithdrawn.store(true, ordering: .releasing)
            case .failed(let error): return error
            }
            event = await withTaskGroup(of: Void.self) { [isReady] group in
                group.addTask { [self] in
                    guard isReady, await waitUntilServing() else { return }
                    if let error = await keep(), !Task.isCancelled { events.continuation.yield(.failed(error)) }
                }
                defer { group.cancelAll() }
                return await next.next()
            }
        }
        return nil
    }

    /// Returns false if the task is cancelled before. A key that has been written already is removed by `keep`, so that must run once.
    private func waitUntilServing() async -> Bool {
        while isWithdrawn.load(ordering: .acquiring), !runner.isServing {
            guard (try? await HoldfastClock().sleep(for: .milliseconds(200))) != nil else { return false }
        }
        isWithdrawn.store(false, ordering: .releasing)
        return true
    }

    /// Returns when the key has been deleted by someone else. Removes it after a cancellation or an error.
    ///
    /// - Parameter isOwn: the result of a write that has been made already.
    private func list(_ registration: Registration, isOwn: Bool? = nil) async throws -> HoldfastError {
        var (known, backoff, hasWarned) = (isOwn, Backoff(), false)
        do {
            while true {
                do {
                    let isOwn = if let isOwn = known.take() { isOwn } else { try await registration.write() }
                    if !isOwn, !hasWarned {
                        runner.note("another process has registered \(key); this one takes over when that has ended")
                    }
                    hasWarned = hasWarned || !isOwn
                    if let loss = try await registration.waitForEnd(isOwn: isOwn) { return loss }
                } catch let error as HoldfastError {
                    guard error.isPassing else { throw error }
                    try await backoff.pause(after: error)
                }
            }
        } catch {
            await registration.remove()
            throw error
        }
    }
}
