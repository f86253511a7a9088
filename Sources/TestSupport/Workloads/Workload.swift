internal import Determinism
package import Holdfast

/// Clients of one feature, and the checks of its promises. All clients of a run share one object.
package protocol Workload: Sendable {
    init(_ host: any WorkloadHost)

    /// Runs once, before the faults.
    func prepare(_ client: HoldfastClient) async throws

    /// Runs in each client process until it is cancelled.
    func work(_ worker: Worker) async throws

    /// Runs after the faults, while the clients begin nothing new. It is repeated while it returns something.
    ///
    /// - Returns: what has not happened yet, and must.
    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)?
}

extension Workload {
    package func prepare(_ client: HoldfastClient) async throws {}

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? { nil }
}

/// Where workloads run.
package protocol WorkloadHost: Sendable {
    /// Whether the faults are over. Clients then finish what there is, and add nothing.
    var isStopping: Bool { get }
    /// Whether the caller's process has been killed. What it still does has no effect.
    var isCallerDead: Bool { get }

    func sleepWithoutCancellation(for time: Duration) async
    func violate(_ promise: Promise, _ finding: String)
    /// Notes an operation that has completed.
    func log(_ text: @autoclosure () -> String)
}

/// What a workload checks, by the identifier of its invariant.
package enum Promise: String, CaseIterable, Sendable {
    case linearizable = "K1"
    case noLostWrite = "K4"
    case notApplied = "K5"
    case once = "K6"
    case watchOrder = "W1"
    case watchGap = "W3"
    case watchContents = "W7"
    case watchProgress = "W10"
    case risingTokens = "L4"
    case fencing = "L5"
    case oneHolder = "L6"
    case partitionsRun = "A4"
    case messageOrder = "B1"
    case itemsDone = "Q1"
    case itemsOnce = "Q2"
    case ownAttempts = "Q3"
    case goesOn = "V10"
}

/// One run of a client process.
package struct Worker: Sendable {
    /// The same for each run of the process.
    package let name: String
    package let client: HoldfastClient
    let host: any WorkloadHost
    private let random: Guarded<SplitMix64>

    package init(_ name: String, _ client: HoldfastClient, seed: UInt64, host: any WorkloadHost) {
        (self.name, self.client, self.host, random) = (name, client, host, Guarded(SplitMix64(seed: seed)))
    }

    func draw(below bound: Int) -> Int { random.change { $0.draw(below: bound) } }

    /// Sleeps for a random time up to this.
    func pause(upTo time: Duration) async throws {
        try await client.clock.sleep(for: time * draw(below: 1_000) / 1_000)
    }

    /// The same, also in a cancelled task.
    func finishWork(within time: Duration) async {
        await host.sleepWithoutCancellation(for: time * draw(below: 1_000) / 1_000)
    }

    /// Repeats a step until the faults are over. Errors that faults explain are ignored.
    func takeTurns(every time: Duration, _ step: () async throws -> Void) async throws {
        while true {
            try await pause(upTo: time * 2)
            guard !host.isStopping else { return }
            do {
                try await step()
            } catch let error as HoldfastError where error.isExplainedByFaults {
                host.log("failed: \(error)")
            }
        }
    }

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

extension HoldfastError {
    /// An outage, a lost session or a full disk.
    package var isExplainedByFaults: Bool { [.unavailable, .lost, .limit, .cancelled].contains(kind) }
}

/// Runs the parts at the same time, until all have ended or one throws.
package func together(_ parts: [@Sendable () async throws -> Void]) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
        for part in parts { group.addTask(operation: part) }
        for try await _ in group {}
    }
}
