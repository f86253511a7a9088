internal import Determinism
package import Holdfast

/// One run of a client process of a workload, from its start until it is killed.
package struct Worker: Sendable {
    /// The process's name, which stays the same when it is restarted.
    package let name: String
    package let client: HoldfastClient
    /// For what only root may do. The other client may have a user with fewer permissions.
    package let root: HoldfastClient
    package let host: WorkloadHost
    private let random: Guarded<SplitMix64>

    init(_ name: String, _ client: HoldfastClient, root: HoldfastClient, seed: UInt64, host: WorkloadHost) {
        (self.name, self.client, self.root) = (name, client, root)
        (self.host, random) = (host, Guarded(SplitMix64(seed: seed)))
    }

    package func draw(below bound: Int) -> Int { random.change { $0.draw(below: bound) } }

    package func pick<Element>(_ elements: [Element]) -> Element { elements[draw(below: elements.count)] }

    package func happens(oneIn count: Int) -> Bool { draw(below: count) == 0 }

    /// Sleeps for a random time up to this.
    package func pause(upTo time: Duration) async throws {
        try await client.clock.sleep(for: time * draw(below: 1_000) / 1_000)
    }

    /// Like `pause(upTo:)`, but also sleeps in a cancelled task.
    package func finishWork(within time: Duration) async {
        await withoutCancellation { try? await pause(upTo: time) }
    }

    /// Sleeps until the next half second, as other clients may. Their requests then meet in one turn of a member.
    func waitForBeat() async throws {
        let beat = Duration.milliseconds(500) * (Int(host.now / .milliseconds(500)) + 1)
        // The clock of this machine may be slow or fast.
        try await client.clock.sleep(for: (beat - host.now) * 0.9)
        try await client.clock.sleep(for: max(beat - host.now, .zero))
    }

    /// Runs `body`, and cancels it after a random time up to this, unless the faults are over by then.
    package func runShift(upTo time: Duration, _ body: @escaping @Sendable () async throws -> Void) async throws {
        try await withThrowingTaskGroup(of: Void.self) { shift in
            shift.addTask(operation: body)
            shift.addTask { repeat { try await pause(upTo: time) } while host.isStopping }
            defer { shift.cancelAll() }
            try await shift.next()
        }
    }

    /// Runs `body`, and cancels it after this time, or before it begins. Returns when `body` has ended, also if it has failed as cancelled.
    package func cancel(after time: Duration, _ body: @escaping @Sendable () async throws -> Void) async throws {
        try await withThrowingTaskGroup(of: Void.self) { race in
            if time == .zero { race.cancelAll() }
            race.addTask(operation: body)
            race.addTask { try? await client.clock.sleep(for: time) }
            for _ in 0..<2 {
                do {
                    try await race.next()
                } catch {
                    let isCancellation = error is CancellationError || (error as? HoldfastError)?.code == .cancelled
                    guard race.isCancelled, isCancellation else { throw error }
                }
                race.cancelAll()
            }
        }
        try Task.checkCancellation()
    }

    /// Runs `body`, and cancels some of the calls at a random moment, which is mostly within their first few round trips.
    package func cancelSometimes(oneIn count: Int = 3, _ body: @escaping @Sendable () async throws -> Void) async throws
    {
        guard happens(oneIn: count) else { return try await body() }
        try await cancel(after: drawMoment(), body)
    }

    /// Up to about a second. Each doubling from a quarter of a millisecond is as likely as the others, because runs have very different round trips.
    package func drawMoment() -> Duration {
        happens(oneIn: 16) ? .zero : .microseconds((250 + draw(below: 250)) << draw(below: 12))
    }

    /// Repeats a step until the faults are over. Errors that faults explain are ignored.
    ///
    /// - Parameter expected: further kinds of errors that are ignored, because other clients cause them.
    package func takeTurns(
        every time: Duration, expecting expected: Set<HoldfastError.Kind> = [], _ step: () async throws -> Void
    ) async throws {
        while true {
            try await pause(upTo: time * 2)
            guard !host.isStopping else { return }
            do {
                try await step()
            } catch let error as HoldfastError where error.isExplainedByFaults || expected.contains(error.kind) {
                host.logFailure(error)
            }
        }
    }

    /// Runs `body` in a session, which must begin with most of its TTL ahead.
    func withSession(_ body: @escaping (Session) async throws -> Void) async throws {
        let pauses = host.pausesOfCaller
        try await client.withSession(timeToLive: timeToLive) { session in
            if host.pausesOfCaller == pauses, session.remaining < session.timeToLive * 0.45 {
                host.violate(
                    .freshSession, "a session of \(name) began with \(session.remaining) of \(session.timeToLive) left")
            }
            do {
                try await body(session)
            } catch let error as HoldfastError where error.kind == .notFound {
                // The lease has expired before a request arrived.
                host.logFailure(error)
            }
        }
    }

    /// Whether a write that has failed certainly has no effect. Asks the cluster if the error leaves that open.
    func isNotApplied(after error: HoldfastError) async throws -> Bool {
        guard error.outcome != .notApplied else { return true }
        guard let id = error.request, case .notApplied = try await client.outcome(of: id) else { return false }
        return true
    }

    var timeToLive: Duration { .seconds([2, 3, 5][draw(below: 3)]) }

    /// Runs a call that the manual says goes on until it is cancelled.
    func keep(_ what: String, _ call: () async throws -> Void) async throws {
        do {
            try await call()
        } catch {
            try Task.checkCancellation()
            host.violate(.goesOn, "\(what) of \(name) ended: \(error)")
        }
    }
}
