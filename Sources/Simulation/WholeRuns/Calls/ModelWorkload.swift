internal import Holdfast
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// A workload that needs no state of its own for its checks: it compares each result with the model of the cluster.
protocol ModelWorkload: Workload {}

extension ModelWorkload {
    static var survivesRecovery: Bool { true }
}

extension ResponseChecker {
    /// The checker of the current run.
    static var current: ResponseChecker { Instruments.current.observer as? ResponseChecker ?? ResponseChecker() }
}

extension Worker {
    /// Starts the window of a request. Call this before you send the request.
    func beginWindow() -> Window { ResponseChecker.current.window(at: client.configuration.endpoints) }

    /// Repeats a step, and ignores its errors: `ResponseChecker` checks those.
    func makeCalls(every time: Duration, _ step: () async throws -> Void) async throws {
        try await takeTurns(every: time, expecting: Set(HoldfastError.Kind.allCases), step)
    }

    /// Checks a condition against the model. Skipped if the cluster was replaced during the call.
    func expect(
        _ promise: Promise = .response, in window: Window, _ what: @autoclosure () -> String,
        _ holds: (CommittedHistory) -> Bool
    ) {
        guard let history = window.history else { return }
        guard holds(history) else {
            return host.violate(promise, "\(what().prefix(1_500)), in revisions \(window.revisions)")
        }
        host.log(String(what().prefix(200)))
    }

    /// A revision near one of the thresholds of the store, or none.
    func drawRevision() -> Int64 {
        guard let history = beginWindow().history else { return 0 }
        let moment = history.moments[history.now]
        return max(
            1,
            pick([moment.compacted.users, moment.revision, moment.revision - Int64(draw(below: 40))])
                + pick([-1, 0, 0, 1]))
    }
}
