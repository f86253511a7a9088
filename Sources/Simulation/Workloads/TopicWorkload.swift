internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// Publishes to a topic, which one consumer of many processes reads.
package final class TopicWorkload: Workload {
    private struct State {
        var lastMessage = 0
        var values: [Int64: Value] = [:]
        var offsets: [Value: Int64] = [:]
        /// All messages below this offset have been processed; nil before the first.
        var processed: Int64?
        var highestToken: Int64 = 0
    }

    private let host: WorkloadHost
    private let state = Guarded(State())

    package init(_ host: WorkloadHost) { self.host = host }

    package func prepare(_ client: HoldfastClient) async throws { try await client.topic("news").configure() }

    package func work(_ worker: Worker) async throws {
        let topic = worker.client.topic("news")
        try await together([
            {
                try await worker.takeTurns(every: .milliseconds(500)) {
                    let value = self.state.change { state in
                        state.lastMessage += 1
                        return Value("\(state.lastMessage)")
                    }
                    self.note(value, at: try await topic.publish(value))
                }
            },
            { try await worker.takeTurns(every: .seconds(3)) { try await self.takeOver(worker) } },
            { try await worker.keep("a consumer") { try await self.consume(topic, worker) } },
        ])
    }

    private func consume(_ topic: Topic, _ worker: Worker) async throws {
        while true {
            try await worker.runShift(upTo: .seconds(20)) {
                try await topic.consume(as: "reader", timeToLive: worker.timeToLive) { message in
                    try await worker.pause(upTo: .milliseconds(worker.draw(below: 10) == 0 ? 600 : 50))
                    self.process(message)
                }
            }
        }
    }

    /// Commits for a consumer that reads nothing, with a new token or an old one.
    private func takeOver(_ worker: Worker) async throws {
        let highest = state.value.highestToken
        var request = CommitRequest()
        (request.topic, request.consumer, request.token) = (
            "news", "idle", max(1, highest + 2 - Int64(worker.draw(below: 4)))
        )
        _ = try await worker.client.changeWithoutID(.topicsCommit, request)
        if request.token < highest {
            host.violate(.fencing, "token \(request.token) has committed after token \(highest)")
        }
        state.change { [token = request.token] in $0.highestToken = max($0.highestToken, token) }
    }

    private func note(_ value: Value, at offset: Int64) {
        let (other, elsewhere) = state.change {
            ($0.values.updateValue(value, forKey: offset), $0.offsets.updateValue(offset, forKey: value))
        }
        if let other, other != value {
            host.violate(.messageOrder, "offset \(offset) has messages \(other) and \(value)")
        }
        if let elsewhere, elsewhere != offset {
            host.violate(.once, "message \(value) has offsets \(elsewhere) and \(offset)")
        }
        host.log("message \(value) has offset \(offset)")
    }

    private func process(_ message: Message) {
        note(message.value, at: message.offset)
        let next = state.change { state in
            defer { state.processed = max(state.processed ?? 0, message.offset + 1) }
            return state.processed ?? state.values.keys.min() ?? 0
        }
        if message.offset > next { host.violate(.messageOrder, "the consumer skipped offset \(next)") }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let state = state.value
        guard let last = state.values.keys.max(), last >= state.processed ?? 0 else { return nil }
        return (.goesOn, "the consumer has not processed offset \(last)")
    }
}
