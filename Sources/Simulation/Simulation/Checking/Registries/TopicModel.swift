internal import Coordination
internal import MVCC

/// B5: the expected messages and consumers of each topic after each committed entry.
struct TopicModel {
    private struct Position: Equatable {
        var offset: Int64
        var token: Int64
    }

    private struct State {
        var retention: TopicRetention
        let initial: Int64
        var next: Int64
        var messages: [(offset: Int64, bytes: UInt64, milliseconds: UInt64)]
        var consumers: [[UInt8]: Position] = [:]
        /// The number of messages that may exceed the retention, because they were published together or before it was
        /// set.
        var tolerated: Int

        init?(_ topic: Topic, in view: StoreView) {
            guard let status = TopicStatus(of: topic, in: view) else { return nil }
            (retention, next, tolerated) = (status.retention, status.next, Int(status.messages))
            initial = status.initial
            messages = view.kept(topic.messages).map { TopicMessage($0, of: topic) }.map {
                ($0.offset, $0.payloadBytes, $0.milliseconds)
            }
            for (name, consumer) in TopicConsumer.all(of: topic, in: view) {
                consumers[name] = Position(offset: consumer.offset, token: consumer.token)
            }
        }
    }

    /// A publish applies the retention only now and then, so this many messages may exceed it.
    private static let messagesBeyondRetentionMax = 128

    private var topics: [Topic: State] = [:]
    /// A new topic must not use an offset below this one, because a deleted topic has used it.
    private var deletedEnd: Int64 = 1
    /// The clock by which the age of messages is measured.
    private var milliseconds: UInt64 = 0

    init() {}

    init(_ view: StoreView) { for topic in Topic.all(after: [], atMost: .max, in: view) { read(topic, view) } }

    mutating func read(_ topic: Topic, _ view: StoreView) { topics[topic] = State(topic, in: view) }

    /// Returns a violation, if there is one. `view` is the store after the entry.
    mutating func record(
        _ command: TopicCommand, _ outcome: Outcome, by user: UserName, _ view: StoreView, at time: UInt64
    )
        -> String?
    {
        setClock(view, at: time)
        let topic =
            switch command {
            case .configure(let topic, _), .update(let topic, _), .publish(let topic, _), .delete(let topic): topic
            case .erase(let topic, _): topic
            case .commit(let commit): commit.topic
            }
        guard !topic.isReserved else { return nil }
        let (obstacle, isNew) = (obstacle(to: command, topics[topic]), topics[topic] == nil)
        guard case .success(.registry(let whole)) = outcome.result, case .topic(let result)? = whole.result else {
            return obstacle != nil && obstacle == outcome.rejection?.code
                ? nil : "rejects a request to a topic with \(outcome.result)"
        }
        if let obstacle { return "does to topic \(topic.text) what it must reject as \(obstacle.name)" }
        let expected: TopicResult
        switch command {
        case .configure(_, let retention):
            expected = .configured(isNew: isNew)
            if let finding = configure(topic, retention, view) { return finding }
        case .update(_, let update):
            let old = topics[topic]?.retention ?? TopicRetention()
            let retention = TopicRetention(
                messages: update.messages ?? old.messages, bytes: update.bytes ?? old.bytes,
                milliseconds: update.milliseconds ?? old.milliseconds)
            expected = .updated(isNew: isNew, retention)
            if let finding = configure(topic, retention, view) { return finding }
        case .publish(_, let payloads):
            expected = .published(first: topics[topic]?.next ?? 0)
            if let finding = append(payloads, to: topic, by: user, view) { return finding }
        case .commit(let commit):
            let known = topics[topic]?.consumers[commit.consumer]?.offset ?? 0
            let offset =
                commit.change == .forget ? known : commit.change == .reset ? commit.offset : max(known, commit.offset)
            topics[topic]?.consumers[commit.consumer] =
                commit.change == .forget ? nil : Position(offset: offset, token: commit.token)
            expected = .committed(offset)
        case .erase(_, let offset):
            expected = .erased
            let stored = view.get(topic.key(of: offset)).map { TopicMessage($0, of: topic) }
            guard stored?.isErased != false else { return "leaves offset \(offset) of \(topic.text) as it is" }
        case .delete:
            deletedEnd = max(deletedEnd, topics.removeValue(forKey: topic)?.messages.last.map { $0.offset + 1 } ?? 1)
            expected = .deleted
            guard view.kept(topic.keys).isEmpty else { return "leaves keys of the deleted topic \(topic.text)" }
        }
        return result == expected ? compare(topic, view) : "has the result \(result), and the model \(expected)"
    }

    /// Checks an entry that deletes old messages.
    mutating func trim(_ topic: Topic, _ view: StoreView, at time: UInt64) -> String? {
        setClock(view, at: time)
        guard !topic.isReserved, var state = topics[topic] else { return nil }
        if let finding = dropDeleted(of: topic, &state, view) { return finding }
        topics[topic] = state
        return compare(topic, view)
    }

    /// A sweep changes nothing that clients see.
    func compareAll(_ view: StoreView) -> String? {
        topics.keys.filter { !$0.isReserved }.sorted { KeyRange.precedes($0.name, $1.name) }
            .compactMap { compare($0, view) }.first
    }

    /// Reads the clock of messages, which is behind cluster time after a takeover.
    private mutating func setClock(_ view: StoreView, at time: UInt64) {
        let behind = view.list(registry: "topic-clock").first?.value.reduce(0) { $0 << 8 | UInt64($1) } ?? 0
        milliseconds = (time - min(time, behind)) / 1_000_000
    }

    private mutating func configure(_ topic: Topic, _ retention: TopicRetention, _ view: StoreView) -> String? {
        let isNew = topics[topic] == nil
        if isNew { read(topic, view) }
        guard var state = topics[topic],
            !isNew || (state.next >= deletedEnd && state.messages.isEmpty && state.consumers.isEmpty)
        else {
            return "creates topic \(topic.text) with offsets, messages or consumers of a deleted one"
        }
        (state.retention, state.tolerated) = (retention, state.messages.count)
        if let finding = dropDeleted(of: topic, &state, view) { return finding }
        topics[topic] = state
        return nil
    }

    /// Whether the commit is valid, and does not move the consumer's position.
    func isRepeated(_ commit: TopicCommit) -> Bool {
        let state = topics[commit.topic]
        return commit.change == .advance && obstacle(to: .commit(commit), state) == nil
            && commit.offset <= state?.consumers[commit.consumer]?.offset ?? -1
    }

    private func obstacle(to command: TopicCommand, _ state: State?) -> RegistryError.Code? {
        if case .configure = command { return nil }
        if case .update = command { return nil }
        guard let state else { return .notFound }
        if case .erase(_, let offset) = command, !(state.initial..<state.next).contains(offset) { return .notFound }
        guard case .commit(let commit) = command else { return nil }
        if commit.token < state.consumers[commit.consumer]?.token ?? .min { return .staleToken }
        let advances = commit.change == .advance && commit.offset > state.consumers[commit.consumer]?.offset ?? 0
        if advances, commit.offset < state.initial { return .notFound }
        guard commit.change == .forget || (0...state.next).contains(commit.offset) else { return .notFound }
        return commit.first ?? .max < state.consumers[commit.consumer]?.offset ?? 0 ? .exists : nil
    }

    private mutating func append(_ payloads: [[UInt8]], to topic: Topic, by user: UserName, _ view: StoreView)
        -> String?
    {
        guard var state = topics[topic] else { return nil }
        for payload in payloads {
            guard let message = view.get(topic.key(of: state.next)).map({ TopicMessage($0, of: topic) }),
                message.payload == payload[...], message.user == user.utf8
            else { return "does not store its message at offset \(state.next) of \(topic.text)" }
            state.messages.append((state.next, UInt64(payload.count), message.milliseconds))
            state.next += 1
        }
        let retention = state.retention
        if let finding = dropDeleted(of: topic, &state, view) { return finding }
        state.tolerated = max(state.tolerated, payloads.count)
        topics[topic] = state
        let most =
            max(state.tolerated, Int(clamping: retention.messages))
            + (retention.messages < 1_024 ? 16 : Self.messagesBeyondRetentionMax)
        return retention.messages > 0 && state.messages.count > most
            ? "keeps \(state.messages.count) messages with \(retention)" : nil
    }

    private func dropDeleted(of topic: Topic, _ state: inout State, _ view: StoreView) -> String? {
        let retention = state.retention
        while let oldest = state.messages.first, !view.keeps(topic.key(of: oldest.offset)) {
            let (bytes, age) = (
                state.messages.reduce(0) { $0 + $1.bytes },
                milliseconds - min(milliseconds, oldest.milliseconds)
            )
            let limits = [
                (UInt64(state.messages.count), retention.messages), (bytes, retention.bytes),
                (age, retention.milliseconds),
            ]
            guard state.messages.count > 1, limits.contains(where: { $1 > 0 && $0 > $1 }) else {
                return "deletes offset \(oldest.offset) of \(topic.text), which is within \(retention)"
            }
            state.messages.removeFirst()
        }
        return nil
    }

    private func compare(_ topic: Topic, _ view: StoreView) -> String? {
        guard let expected = topics[topic] else { return nil }
        let status = TopicStatus(of: topic, in: view)
        let consumers = TopicConsumer.all(of: topic, in: view).map {
            ($0.name, Position(offset: $0.consumer.offset, token: $0.consumer.token))
        }
        guard status?.retention == expected.retention, status?.next == expected.next,
            status?.first == expected.messages.first?.offset ?? expected.next,
            status?.messages == Int64(expected.messages.count),
            status?.bytes == expected.messages.reduce(0, { $0 + $1.bytes }),
            Dictionary(uniqueKeysWithValues: consumers) == expected.consumers
        else {
            return
                "leaves topic \(topic.text) with \(status as Any) and \(consumers.map(\.1)), which the model does not have"
        }
        return nil
    }
}
