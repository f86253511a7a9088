internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

extension RegistryCallWorkload {
    func useTopic(_ worker: Worker) async throws {
        let (client, name, window) = (worker.client, worker.pick(Self.topics), worker.beginWindow())
        guard let stored = Coordination.Topic(Array(name.utf8)) else { return }
        let topic = client.topic(name)
        func expect(_ command: TopicCommand, _ result: TopicResult? = nil) {
            worker.expect(in: window, "\(brief(command)) returns \(result as Any)") { _ in
                window.outputs { $0 == .topic(command) }.contains {
                    $0 != nil && $0 == result.map(RegistryOutput.topic) ?? $0
                }
            }
        }
        switch worker.draw(below: 20) {
        case 0..<3:
            let (messages, bytes, age) = (
                worker.pick([nil, 0, 1, 3, 17]), worker.pick([nil, 0, 0, 40]), worker.pick([nil, 0, 0, 1_500])
            )
            try await topic.configure(
                keeping: .init(messages: messages, bytes: bytes, age: age.map { .milliseconds($0) }))
            let update = TopicUpdate(
                messages: messages.map { UInt64($0) }, bytes: bytes.map { UInt64($0) },
                milliseconds: age.map { UInt64($0) })
            worker.expect(in: window, "\(name) gets \(update)") { _ in
                window.outputs {
                    if case .topic(let command) = $0 { command == .update(stored, update) } else { false }
                }
                .contains { $0 != nil }
            }
        case 3..<9:
            let payloads = (0..<worker.pick([1, 1, 2, 15, 16, 40])).map { _ in
                worker.happens(oneIn: 8) ? [] : Array(draw.mark().utf8)
            }
            expect(.publish(stored, payloads), .published(first: try await topic.publish(payloads.map { Value($0) })))
        case 9..<11:
            var request = PublishRequest()
            (request.topic, request.payloads, request.transaction) = (name, [Array(draw.mark().utf8)], attached(worker))
            _ = try await client.change(.topicsPublish, request)
        case 11..<16:
            var request = CommitRequest()
            (request.topic, request.consumer, request.offset) = (
                name, worker.pick(["c", "c2"]), try await drawOffset(of: topic, worker)
            )
            (request.change, request.token) = (
                worker.pick([.advance, .advance, .reset, .forget]), worker.pick([0, 0, 1, 2])
            )
            if request.offset > 1, request.change == .advance, worker.happens(oneIn: 2) {
                (request.change, request.first) = (.batch, max(1, request.offset - worker.pick([1, 2, 5, 40])))
            }
            request.transaction = attached(worker)
            _ = try await client.change(.topicsCommit, request)
        case 16: if worker.happens(oneIn: 2) { try await topic.delete() }
        default:
            let listed = try await client.topics().map(\.name).filter(Self.topics.contains)
            worker.expect(in: window, "the topics are \(listed)") { _ in
                listed == Set(listed).sorted()
                    && Self.topics.allSatisfy {
                        listed.contains($0)
                            || Coordination.Topic(Array($0.utf8)).map { window.lacks($0.recordKey) } == true
                    }
            }
        }
    }

    /// An offset at either end of the topic, or just beyond it.
    private func drawOffset(of topic: Holdfast.Topic, _ worker: Worker) async throws -> Int64 {
        let status = try await topic.status()
        return max(
            1,
            worker.pick([status.firstOffset, status.nextOffset, status.nextOffset - 3]) + worker.pick([-1, 0, 0, 1]))
    }

    /// `ResponseChecker` sees each stream alone. This checks that the library joins them in order, without a gap or a duplicate.
    func subscribe(_ worker: Worker) async throws {
        var starts: [String: Holdfast.Topic.Start] = [:]
        for name in Set([worker.pick(Self.topics), worker.pick(Self.topics)]).sorted() {
            starts[name] = worker.pick([
                .oldest, .next, .consumer("c"), .offset(try await drawOffset(of: worker.client.topic(name), worker)),
            ])
        }
        var next: [String: Int64] = starts.compactMapValues { if case .offset(let offset) = $0 { offset } else { nil } }
        let window = worker.beginWindow()
        // A consumer may be reset to older messages before the subscription resumes.
        let isOrdered = !starts.values.contains(.consumer("c"))
        var lastRevision: Int64 = 0
        try await worker.client.withMessages(of: starts) { messages in
            // Each message is read with a new iterator.
            while let message = try await messages.first(where: { _ in true }) {
                worker.expect(
                    .messageOrder, in: window,
                    "a subscription from \(starts[message.topic] as Any) has \(message) for offset \(next[message.topic] ?? 0)"
                ) { history in
                    guard let topic = Coordination.Topic(Array(message.topic.utf8)),
                        !isOrdered || message.revision.number >= lastRevision
                    else { return false }
                    guard let offset = next[message.topic] else {
                        return starts[message.topic] != .next || message.revision.number > window.revisions.lowerBound
                    }
                    let first = history.keys.keysEver(
                        in: MVCC.KeyRange(key: topic.key(of: offset), end: topic.messages.end)
                    ).first
                    return first == topic.key(of: message.offset)
                }
                (next[message.topic], lastRevision) = (message.offset + 1, message.revision.number)
                if worker.happens(oneIn: 20) { try await worker.pause(upTo: .seconds(1)) }
            }
        }
    }
}
