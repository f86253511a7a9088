internal import Determinism
package import Holdfast

/// Clients of one feature, and the checks of its promises. All clients of a run share one object.
package protocol Workload: Sendable {
    init(_ host: any WorkloadHost)

    /// Whether its checks hold although writes are lost by a restore or a takeover.
    static var survivesRecovery: Bool { get }
    static var needsAuthentication: Bool { get }

    /// Runs once, before the faults and before authentication is enabled.
    func prepare(_ client: HoldfastClient) async throws

    /// Runs in each client process until it is cancelled.
    func work(_ worker: Worker) async throws

    /// Runs after the faults, while the clients begin nothing new. It is repeated while it returns something.
    ///
    /// - Returns: what has not happened yet, and must.
    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)?

    /// Checks what a backup or a mirror has.
    func check(_ copy: RecoveredCopy)

    /// The clients go on with this copy; nil for an empty cluster.
    func goOn(with copy: RecoveredCopy?)
}

/// The data of a restore or a takeover, and what its command has said about it.
package struct RecoveredCopy: Sendable {
    /// Which of the histories of the run it is from, counted from 0; nil if any is right.
    package var history: Int?
    package var revision: Revision
    /// The keys, with the revisions of their last changes.
    package var keys: [Key: Revision]
    /// It has all writes that were acknowledged before this time, and none that were sent after the other.
    package var keepsBefore: Duration?
    package var lacksAfter: Duration?

    package init(of history: Int?, at revision: Revision, keys: [Key: Revision]) {
        (self.history, self.revision, self.keys) = (history, revision, keys)
    }
}

extension Workload {
    package static var survivesRecovery: Bool { false }

    package static var needsAuthentication: Bool { false }

    package func check(_ copy: RecoveredCopy) {}

    package func goOn(with copy: RecoveredCopy?) {}

    package func prepare(_ client: HoldfastClient) async throws {}

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? { nil }
}

/// Where workloads run.
package protocol WorkloadHost: Sendable {
    /// Whether the faults are over. Clients then finish what there is, and add nothing.
    var isStopping: Bool { get }
    /// Whether the caller's process has been killed. What it still does has no effect.
    var isCallerDead: Bool { get }
    /// How often the caller's process has been paused.
    var pausesOfCaller: Int { get }
    /// Whether an operator is replacing the cluster. Requests from before have ended when it goes on.
    var isRecovering: Bool { get }
    /// The true time since the start of the run.
    var now: Duration { get }
    /// When the last fault ended; nil during a fault.
    var calmSince: Duration? { get }
    /// A lower bound for the time so far in which the cluster had no quorum, and knew it.
    var timeWithoutQuorum: Duration { get }

    /// Draws a setting of a workload.
    func choose(below bound: Int) -> Int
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
    case leaseLasts = "L1"
    case freshSession = "L7"
    case outageDoesNotCount = "L8"
    case delay = "L9"
    case oneOwner = "U1"
    case permission = "R1"
    case audit = "R2"
    case quotaCount = "R3"
    case derivedState = "F1"
    case oneState = "D1"
    case keptAsSaid = "D2"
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

    /// Runs `body` in a session, which must begin with most of its TTL ahead.
    func withSession(_ body: @escaping (Session) async throws -> Void) async throws {
        let pauses = host.pausesOfCaller
        try await client.withSession(timeToLive: timeToLive) { session in
            if host.pausesOfCaller == pauses, session.remaining < session.timeToLive * 0.45 {
                host.violate(
                    .freshSession, "a session of \(name) began with \(session.remaining) of \(session.timeToLive) left")
            }
            try await body(session)
        }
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

extension HoldfastError {
    /// An outage, a lost session, a full disk, a quota, or a compaction between two requests.
    package var isExplainedByFaults: Bool { [.unavailable, .lost, .limit, .cancelled, .historyGone].contains(kind) }
}

/// Runs the parts at the same time, until all have ended or one throws.
package func together(_ parts: [@Sendable () async throws -> Void]) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
        for part in parts { group.addTask(operation: part) }
        for try await _ in group {}
    }
}

extension Guarded where Value == Int {
    /// Counts up from 1.
    func next() -> Int {
        change { number in
            number += 1
            return number
        }
    }
}
