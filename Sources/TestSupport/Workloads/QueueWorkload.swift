package import Holdfast

/// Adds items to a queue, and completes each together with a write that shows it.
package final class QueueWorkload: Workload {
    private struct State {
        var lastItem = 0
        var accepted: [Int] = []
    }

    private let host: any WorkloadHost
    private let state = Guarded(State())

    package init(_ host: any WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        let queue = worker.client.queue("jobs")
        try await together([
            {
                try await worker.takeTurns(every: .seconds(2)) {
                    let number = self.state.change { state in
                        state.lastItem += 1
                        return state.lastItem
                    }
                    try await queue.put(Value("\(number)"))
                    self.state.change { $0.accepted.append(number) }
                }
            },
            {
                try await worker.keep("a worker of a queue") {
                    try await queue.work(WorkQueue.Retries(attempts: 1_000), timeToLive: worker.timeToLive) { item in
                        try await worker.pause(upTo: .milliseconds(500))
                        try await item.complete { $0.put(Key("done/\(item.value)"), Value(worker.name)) }
                        self.host.log("completed item \(item.value) in attempt \(item.attempt)")
                    }
                }
            },
        ])
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let accepted = state.value.accepted
        let done = try await client.list(.prefix("done/")).content
        for item in done where item.version > 1 {
            host.violate(.itemsOnce, "\(item.key) was written \(item.version) times")
        }
        if let failed = try await client.queue("jobs").failedItems().first {
            host.violate(.ownAttempts, "item \(failed.value) has failed: \(failed.reason)")
        }
        let keys = Set(done.map(\.key))
        return accepted.first { !keys.contains(Key("done/\($0)")) }.map { (.itemsDone, "item \($0) is not done") }
    }
}
