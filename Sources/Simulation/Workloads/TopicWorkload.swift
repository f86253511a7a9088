internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// Publishes to a topic, which one consumer of many processes reads. Under stress each process also subscribes to it.
package final class TopicWorkload: Workload {
    private struct State {
        var lastMessage = 0
        var values: [Int64: Value] = [:]
        var offsets: [Value: Int64] = [:]
        /// All messages below this offset have been processed; nil before the first.
        var processed: Int64?
        var highestToken: Int64 = 0
        var notApplied: Set<Value> = []
        /// The last offset that each subscriber has received; nil before the first.
        var received: [String: Int64?] = [:]
    }

    private let host: WorkloadHost
    private let state = Guarded(State())

    package init(_ host: WorkloadHost) { self.host = host }

    package func prepare(_ client: HoldfastClient) async throws { try await client.topic("news").configure() }

    package func work(_ worker: Worker) async throws {
        let topic = worker.client.topic("news")
        let period = host.period(usually: .milliseconds(500))
        try await together([
            { try await worker.takeTurns(every: period) { try await self.publish(to: topic, worker) } },
            { try await worker.takeTurns(every: .seconds(3)) { try await self.takeOver(worker) } },
            { try await worker.keep("a consumer") { try await self.consume(topic, worker) } },
            { if self.host.stress != nil { try await self.subscribe(to: topic, worker) } },
        ])
    }

    private func publish(to topic: Topic, _ worker: Worker) async throws {
        let value = state.change { state in
            state.lastMessage += 1
            return Value("\(state.lastMessage)")
        }
        do {
            do {
                note(value, at: try await topic.publish(value))
            } catch  where error.outcome == .unknown && host.stress?.bug == .retriesWithoutID {
                note(value, at: try await topic.publish(value))
            }
        } catch {
            if try await worker.isNotApplied(after: error) {
                state.change { _ = $0.notApplied.insert(value) }
                if let offset = state.value.offsets[value] { note(value, at: offset) }
            }
            throw error
        }
    }

    private func subscribe(to topic: Topic, _ worker: Worker) async throws {
        state.change { $0.received[worker.name] = .some(nil) }
        try await worker.keep("a subscription") {
            try await topic.withMessages(from: .oldest) { messages in
                for try await message in messages {
                    note(message.value, at: message.offset)
                    let next = state.change { state in
                        let last = state.received.updateValue(message.offset, forKey: worker.name) ?? nil
                        return last.map { $0 + 1 } ?? state.values.keys.min() ?? 0
                    }
                    if message.offset != next {
                        host.violate(.messageOrder, "a subscriber got offset \(message.offset) instead of \(next)")
                    }
                }
            }
        }
    }

    private func consume(_ topic: Topic, _ worker: Worker) async throws {
        while true {
            try await worker.runShift(upTo: .seconds(20)) {
                try await topic.consume(as: "reader", timeToLive: worker.timeToLive) { message in
                    if self.host.stress == nil {
                        try await worker.pause(upTo: .milliseconds(worker.draw(below: 10) == 0 ? 600 : 50))
                    }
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
        if state.change({ $0.notApplied.contains(value) }) {
            host.violate(.notApplied, "message \(value) was called not applied, and has offset \(offset)")
        }
        if other == nil { host.log("message \(value) has offset \(offset)") }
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
        guard let last = state.values.keys.max() else { return nil }
        if last >= state.processed ?? 0 { return (.goesOn, "the consumer has not processed offset \(last)") }
        return state.received.values.allSatisfy { $0 == last } ? nil : (.goesOn, "a subscriber lacks offset \(last)")
    }
}
