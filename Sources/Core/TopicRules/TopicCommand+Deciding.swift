internal import MVCC
internal import OldRules
package import Registries

extension TopicCommand {
    package func decide(in registry: RegistryView) -> RegistryDecision<TopicResult> {
        switch self {
        case .configure(let topic, let retention):
            Self.configure(topic, retention, in: registry) { .configured(isNew: $0) }
        case .update(let topic, let update): Self.update(topic, update, in: registry)
        case .publish(let topic, let payloads): Self.publish(payloads, to: topic, in: registry)
        case .commit(let commit): commit.decide(in: registry)
        case .delete(let topic): Self.delete(topic, in: registry)
        case .erase(let topic, let offset): Self.erase(offset, of: topic, in: registry)
        }
    }

    /// The key for the permission check.
    package var subject: [UInt8] {
        switch self {
        case .configure(let topic, _), .update(let topic, _), .delete(let topic): topic.recordKey
        case .publish(let topic, _): topic.messages.key
        case .erase(let topic, let offset): topic.key(of: offset)
        case .commit(let commit): commit.topic.key(ofConsumer: commit.consumer)
        }
    }

    private static func update(_ topic: Topic, _ update: TopicUpdate, in registry: RegistryView) -> RegistryDecision<
        TopicResult
    > {
        let retention = update.retention(after: TopicRecord(of: topic, in: registry.store))
        return configure(topic, retention, in: registry) { .updated(isNew: $0 && topic != .audit, retention) }
    }

    private static func configure(
        _ topic: Topic, _ retention: TopicRetention, in registry: RegistryView, result: (_ isNew: Bool) -> TopicResult
    ) -> RegistryDecision<TopicResult> {
        guard !topic.isReserved || topic == .audit else { return .rejected(topic.reservation) }
        let isNew = registry[topic.recordKey] == nil
        var record = TopicRecord(retention, first: 1)
        if let known = TopicRecord(of: topic, in: registry.store) {
            record.first = known.first
        } else {
            record.first = max(
                TopicEnd.ofDeleted(in: registry.store), TopicEnd.floor(at: registry.revision, in: registry.store))
        }
        var changes: [MVCC.Operation] = [.put(PutOperation(key: topic.recordKey, value: record.value))]
        if registry.allows(.promptRetention), topic != .audit { registry.trimNow(topic, retention, &changes) }
        return .done(changes, result(isNew))
    }

    private static func publish(
        _ payloads: [[UInt8]], to topic: Topic, in registry: RegistryView
    ) -> RegistryDecision<TopicResult> {
        guard !topic.isReserved else { return .rejected(topic.reservation) }
        guard let tail = TopicTail(of: topic, in: registry.store) else { return .rejected(topic.absence) }
        var changes: [MVCC.Operation] = []
        let first = registry.append(payloads, to: topic, tail, &changes)
        return .done(changes, .published(first: first))
    }

    /// A message that the retention has deleted may still be in the history, so that is no error.
    private static func erase(_ offset: Int64, of topic: Topic, in registry: RegistryView) -> RegistryDecision<
        TopicResult
    > {
        guard !topic.isReserved else { return .rejected(topic.reservation) }
        guard let status = TopicStatus(of: topic, in: registry.store) else { return .rejected(topic.absence) }
        guard let stored = registry[topic.key(of: offset)] else {
            let wasDeleted = offset >= status.initial && offset < status.first
            return wasDeleted ? .done([], .erased) : .rejected(topic.future(offset, next: status.next))
        }
        let value = TopicMessageHead(stored.value).erasedValue
        return .done(value == stored.value ? [] : [.put(PutOperation(key: stored.key, value: value))], .erased)
    }

    private static func delete(_ topic: Topic, in registry: RegistryView) -> RegistryDecision<TopicResult> {
        guard !topic.isReserved else { return .rejected(topic.reservation) }
        guard let tail = TopicTail(of: topic, in: registry.store) else { return .rejected(topic.absence) }
        let end = TopicEnd.storingDeleted(max(tail.end.next, TopicEnd.ofDeleted(in: registry.store)))
        guard registry.allows(.sweeps) else {
            return .done([.deleteRange(DeleteRangeOperation(topic.keys)), .put(end)], .deleted)
        }
        // A new topic of this name begins after these messages, so it need not wait for their sweep.
        let changes: [[MVCC.Operation]] = [
            [.deleteRange(DeleteRangeOperation(KeyRange(key: topic.keys.key, end: topic.messagesKey)))],
            registry.deletingMessages(of: topic, before: tail.end.next),
            [.deleteRange(DeleteRangeOperation(KeyRange(key: topic.recordKey))), .put(end)],
        ]
        return .done(Array(changes.joined()), .deleted)
    }
}

extension Topic {
    package var absence: RegistryError { RegistryError(.notFound, "there is no topic \(text)") }

    fileprivate var reservation: RegistryError {
        RegistryError(.notOwner, "topics whose names begin with $ are the cluster's own")
    }

    /// The name, for people.
    public var text: String { String(decoding: name, as: UTF8.self) }
}
