internal import Bytes
internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Publishes to one topic in every way. Each process runs a consumer or a worker of a consumer group, which it stops
/// and starts again at once, and a subscription that commits by hand. No position may pass a message that was not
/// processed, also after a restore.
final class TopicCallWorkload: ModelWorkload {
    private struct State {
        /// The payloads that the consumer or the group has processed.
        var processed: Set<[UInt8]> = []
        /// For each position, the messages below this offset are known to be processed.
        var verified: [Int64] = [0, 0, 0]
        var history: ObjectIdentifier?
    }

    private static let name = "model-topic"
    private static let partitions = 3

    private let host: WorkloadHost
    private let draw = CallParameters(prefix: "published/")
    private let isGroup: Bool
    private let hasKey: Bool
    /// Whether the group is from before feature level 7.
    private let isOldGroup: Bool
    private let state = Guarded(State())
    private let stored = Coordination.Topic(Array(name.utf8)) ?? .audit

    init(_ host: WorkloadHost) {
        (self.host, isGroup, hasKey) = (host, host.choose(below: 2) == 0, host.choose(below: 2) == 0)
        isOldGroup = host.choose(below: 4) == 0
    }

    /// The names of the positions of the consumer or the group.
    private var consumers: [String] {
        let suffix = isOldGroup ? "" : "-of-\(Self.partitions)\(hasKey ? "-key-function" : "")"
        return isGroup ? (0..<Self.partitions).map { "model-group/\($0)\(suffix)" } : ["reader"]
    }

    /// Creates an old group as earlier releases have stored it.
    func prepare(_ client: HoldfastClient) async throws {
        guard isGroup, isOldGroup else { return }
        var settings = Holdfast.PartitionSettings(partitions: Self.partitions)
        settings.note = "Swift consumer group of topic \(Self.name), by \(hasKey ? "key" : "offset")"
        try await client.partitions(of: "model-group").createIfMissing(settings)
    }

    func work(_ worker: Worker) async throws {
        try await worker.withObservedClient { client, warnings in
            let topic = client.topic(Self.name)
            try await together([
                { try await worker.makeCalls(every: .milliseconds(1_200)) { try await self.publish(client, worker) } },
                {
                    try await worker.keepCalling {
                        try await worker.runShift(upTo: .seconds(20)) {
                            try await self.consume(topic, warnings, worker)
                        }
                    }
                },
                {
                    try await worker.makeCalls(every: .seconds(4)) {
                        try await worker.runShift(upTo: .seconds(20)) { try await self.subscribe(to: topic, worker) }
                    }
                },
            ])
        }
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        guard let keys = ResponseChecker.current.window(at: client.configuration.endpoints).history?.keys else {
            return nil
        }
        draw.checkUnapplied(client, host)
        checkPositions(keys)
        guard let last = messages(from: 0, keys).last else { return nil }
        return consumers.first { position(of: $0, keys) <= last.offset }.map {
            (.goesOn, "\($0) has not committed offset \(last.offset)")
        }
    }

    // MARK: The model

    private func messages(from offset: Int64, before end: Int64 = .max, _ keys: KeyVersions) -> [TopicMessage] {
        keys.list(MVCC.KeyRange(key: stored.key(of: offset), end: stored.key(of: end)), at: keys.last).map {
            TopicMessage($0, of: stored)
        }
    }

    private func position(of consumer: String, at revision: Int64? = nil, _ keys: KeyVersions) -> Int64 {
        keys[stored.key(ofConsumer: Array(consumer.utf8)), at: revision ?? keys.last]?.consumerOffset ?? 0
    }

    /// The index in ``consumers`` of the position that covers a message.
    private func owner(of payload: [UInt8], at offset: Int64) -> Int {
        guard isGroup, hasKey else { return Int(offset % Int64(consumers.count)) }
        var hash = StableHash()
        hash.add(Array(payload.suffix(2)))
        let number =
            isOldGroup ? hash.value : Coordination.PartitionSettings.hash(of: Array(payload.suffix(2)))
        return Int(number % UInt64(Self.partitions))
    }

    /// The first message of a position below an offset that no closure has processed.
    private func firstUnprocessed(of place: Int, before end: Int64, _ keys: KeyVersions) -> Int64? {
        let history = ObjectIdentifier(keys)
        state.change { if $0.history != history { ($0.history, $0.verified) = (history, [0, 0, 0]) } }
        let known = state.value
        for message in messages(from: known.verified[place], before: end, keys) {
            let (payload, offset) = (Array(message.payload), message.offset)
            if owner(of: payload, at: offset) == place, !known.processed.contains(payload) { return offset }
            state.change { $0.verified[place] = offset + 1 }
        }
        return nil
    }

    /// Checks that no position has passed an unprocessed message. Call this before a message counts as processed.
    private func checkPositions(_ keys: KeyVersions) {
        for (place, consumer) in consumers.enumerated() {
            guard let offset = firstUnprocessed(of: place, before: position(of: consumer, keys), keys) else { continue }
            host.violate(
                .messageOrder, "the position of \(consumer) has passed offset \(offset), which is not processed")
        }
    }

    private func isPublished(_ message: Message, _ keys: KeyVersions) -> Bool {
        messages(from: message.offset, before: message.offset + 1, keys).contains {
            Array($0.payload) == message.value.bytes && $0.revision.number == message.revision.number
                && $0.user.string == message.user && message.topic == Self.name
        }
    }

    // MARK: Calls

    private func publish(_ client: HoldfastClient, _ worker: Worker) async throws {
        let (topic, window) = (client.topic(Self.name), worker.beginWindow())
        guard !window.lacks(stored.recordKey) else {
            let isNew = try await topic.createIfMissing()
            return worker.expect(in: window, "creating a topic returns \(isNew)") { history in
                history.keys[stored.recordKey, at: history.keys.last] != nil
            }
        }
        guard !worker.happens(oneIn: 6) else { return try await checkStatus(of: topic, window, worker) }
        let (values, kind) = ((0..<worker.pick([1, 1, 2, 4])).map { _ in Value(draw.mark()) }, worker.draw(below: 4))
        let (id, scope) = (
            kind == 0 ? RequestID(draw.mark()) : nil, ClientScope(worker, mayUse: draw.prefix, of: client)
        )
        let writesKey = kind == 1 && worker.happens(oneIn: 2)
        var offsets: [Int64?] = []
        do {
            try await worker.mayCancel {
                guard kind == 1 else {
                    if id != nil { _ = try? await topic.publish(values, id: id) }
                    let first = try await topic.publish(values, id: id)
                    return offsets = values.indices.map { first + Int64($0) }
                }
                let key = scope.relative(Array("published/last".utf8))
                offsets = try await scope.client.transaction(attempts: 3) { transaction in
                    _ = try await transaction.get(key)
                    if writesKey { transaction.put(key, values[0]) }
                    return values.map { transaction.publish($0, to: Self.name) }
                }.map(\.offset)
            }
        } catch let error as HoldfastError {
            if error.outcome == .notApplied, id == nil { draw.forbid(values.map(\.description).joined()) }
            throw error
        }
        worker.expect(.once, in: window, "publishing \(values) in way \(kind) returns \(offsets)") { history in
            let own = window.revisions.dropFirst().flatMap(history.keys.changes).filter {
                stored.messages.contains($0.current.key)
            }.map { TopicMessage($0.current, of: stored) }.filter { values.contains(Value(Array($0.payload))) }
            let written = history.keys[Array("published/last".utf8), at: own.first?.revision.number ?? 0]
            return own.map(\.offset) == offsets && own.map { Value(Array($0.payload)) } == values
                && (!writesKey || written?.value == values[0].bytes)
        }
    }

    private func checkStatus(of topic: Holdfast.Topic, _ window: Window, _ worker: Worker) async throws {
        let (isNew, status) = (try await topic.createIfMissing(keeping: .init(messages: 1)), try await topic.status())
        worker.expect(in: window, "a topic is new: \(isNew), and has \(status)") { history in
            let all = messages(from: 0, history.keys)
            return !isNew && status.retention == .init()
                && window.revisions.contains { revision in
                    let kept = all.filter { $0.revision.number <= revision }
                    return status.messages == kept.count && status.bytes == kept.reduce(0) { $0 + $1.payload.count }
                        && status.firstOffset == kept.first?.offset ?? status.nextOffset
                        && status.nextOffset > kept.last?.offset ?? 0
                        && consumers.allSatisfy {
                            let offset = position(of: $0, at: revision, history.keys)
                            return offset == 0 || status.consumers[$0] == offset
                        }
                }
        }
    }

    /// Runs the consumer. When the call ends, it must have committed what it has processed, unless the client warns
    /// that it could not.
    private func consume(_ topic: Holdfast.Topic, _ warnings: Guarded<[[String: String]]>, _ worker: Worker)
        async throws
    {
        let (window, warned, last) = (worker.beginWindow(), warnings.value.count, Guarded<[Int: Int64]>([:]))
        guard !window.lacks(stored.recordKey) else { return try await worker.pause(upTo: .seconds(1)) }
        var failure: any Error = CancellationError()
        do {
            try await worker.runCancellable { cancelSoon in
                let process: @Sendable (Message) async throws -> Void = { [self] message in
                    let place = try await self.process(message, cancelSoon, window, worker)
                    last.change { $0[place] = message.offset }
                }
                guard isGroup else { return try await topic.consume(as: "reader", timeToLive: .seconds(4), process) }
                let key: @Sendable (Message) -> Value = { Value(Array($0.value.bytes.suffix(2))) }
                try await topic.consume(
                    inGroup: "model-group", partitions: Self.partitions, timeToLive: .seconds(4),
                    key: hasKey ? key : nil,
                    process)
            }
        } catch {
            failure = error
        }
        let isPlanned =
            (failure as? HoldfastError).map { [.cancelled, .lost].contains($0.kind) || $0.isPassing } ?? true
        worker.expect(.goesOn, in: window, "a consumer ends with \(failure), after \(last.value.values.sorted())") {
            history in
            let late = last.value.filter { position(of: consumers[$0.key], history.keys) <= $0.value }.map {
                consumers[$0.key]
            }
            let reported = warnings.value.dropFirst(warned).filter { $0["error"] != nil }.compactMap { $0["consumer"] }
            return (isPlanned || Task.isCancelled) && late.allSatisfy(reported.contains)
        }
        throw failure
    }

    /// Processes a message, and returns the index of its position in ``consumers``.
    private func process(_ message: Message, _ cancelSoon: () -> Void, _ window: Window, _ worker: Worker) async throws
        -> Int
    {
        let place = owner(of: message.value.bytes, at: message.offset)
        worker.expect(.messageOrder, in: window, "\(consumers[place]) gets \(message)") {
            isPublished(message, $0.keys)
                && message.offset >= position(of: consumers[place], at: window.revisions.lowerBound, $0.keys)
        }
        if !host.isStopping {
            if worker.happens(oneIn: 20) { cancelSoon() }
            if worker.happens(oneIn: 3) { try await worker.pause(upTo: .milliseconds(200)) }
            if worker.happens(oneIn: 30) { throw PlannedFailure() }
        }
        guard !host.isCallerDead else { throw PlannedFailure() }
        if let keys = worker.beginWindow().history?.keys {
            checkPositions(keys)
            if let skipped = firstUnprocessed(of: place, before: message.offset, keys) {
                host.violate(.messageOrder, "\(consumers[place]) gets offset \(message.offset) before \(skipped)")
            }
        }
        state.change { _ = $0.processed.insert(message.value.bytes) }
        return place
    }

    /// Continues at the stored position, and retries each commit until it has a result.
    private func subscribe(to topic: Holdfast.Topic, _ worker: Worker) async throws {
        let (window, consumer) = (worker.beginWindow(), "by-hand-\(worker.name)")
        try await topic.withMessages(from: .consumer(consumer)) { messages in
            var next: Int64?
            for try await message in messages {
                worker.expect(.messageOrder, in: window, "\(consumer) gets \(message) for \(next as Any)") { history in
                    let starts =
                        next.map { [$0] } ?? window.revisions.map { position(of: consumer, at: $0, history.keys) }
                    return isPublished(message, history.keys)
                        && Set(starts).contains {
                            $0 <= message.offset
                                && self.messages(from: $0, before: message.offset, history.keys).isEmpty
                        }
                }
                next = message.offset + 1
                guard worker.happens(oneIn: 8) else { continue }
                try await worker.pause(upTo: worker.pick([.zero, .seconds(1)]))
                try await worker.retryInOutage { try await topic.commit(message.offset + 1, of: consumer) }
                worker.expect(.messageOrder, in: window, "\(consumer) has committed \(message.offset + 1)") {
                    position(of: consumer, $0.keys) > message.offset
                }
                // A cluster that could use the offset again must reject the commit of a message that it has lost.
                guard let keys = worker.beginWindow().history?.keys, position(of: consumer, keys) == message.offset + 1,
                    keys.first < message.revision.number, !isPublished(message, keys)
                else { continue }
                host.violate(.messageOrder, "\(consumer) has committed \(message), which its cluster has lost")
            }
        }
    }
}
