internal import MVCC
internal import OldRules
package import Registries

extension TopicCommit {
    /// For a commit with a transaction, which must not take effect twice for the same messages.
    package func repetitionError(in registry: RegistryView) -> RegistryError? {
        guard change == .advance, registry.allows(.transactionsOfCommitsRunOnce),
            let known = TopicConsumer(consumer, of: topic, in: registry.store), offset <= known.offset
        else { return nil }
        return RegistryError(
            .exists, "the consumer has committed offset \(known.offset) already, so the transaction was not executed",
            current: known.offset)
    }

    private func overlapError(after known: TopicConsumer?) -> RegistryError? {
        guard let first, let known, first < known.offset else { return nil }
        return RegistryError(
            .exists,
            "the batch begins at offset \(first), and the consumer has committed offset \(known.offset) already",
            current: known.offset)
    }

    func decide(in registry: RegistryView) -> RegistryDecision<TopicResult> {
        guard let status = TopicStatus(of: topic, in: registry.store) else { return .rejected(topic.absence) }
        let known = TopicConsumer(consumer, of: topic, in: registry.store)
        if let known, token < known.token {
            return .rejected(
                RegistryError(
                    .staleToken, "somebody else speaks for the consumer, with token \(known.token)",
                    current: known.token))
        }
        let key = topic.key(ofConsumer: consumer)
        guard change != .forget else {
            let changes = known == nil ? [] : [MVCC.Operation.deleteRange(DeleteRangeOperation(KeyRange(key: key)))]
            return .done(changes, .committed(known?.offset ?? 0))
        }
        guard (0...status.next).contains(offset) else { return .rejected(topic.future(offset, next: status.next)) }
        if change == .advance, offset > known?.offset ?? 0, offset < status.initial,
            registry.allows(.commitsOfDeletedTopics)
        {
            return .rejected(
                RegistryError(
                    .notFound,
                    "topic \(topic.text) was created after offset \(offset), which belongs to a deleted topic",
                    current: status.next))
        }
        if let error = overlapError(after: known) { return .rejected(error) }
        if known == nil, registry.count(topic.consumers) >= TopicLimits.consumersMax {
            return .rejected(
                RegistryError(
                    .limit, "the topic has as many consumers as it may have", current: Int64(TopicLimits.consumersMax)))
        }
        let kept = change == .reset ? offset : max(offset, known?.offset ?? 0)
        let next = TopicConsumer(offset: kept, token: token)
        let changes = known == next ? [] : [MVCC.Operation.put(PutOperation(key: key, value: next.value))]
        return .done(changes, .committed(kept))
    }
}

extension RegistryView {
    fileprivate func count(_ range: KeyRange) -> Int {
        Int((try? store.range(RangeQuery(range, countOnly: true)))?.count ?? 0)
    }
}

extension Topic {
    func future(_ offset: Int64, next: Int64) -> RegistryError {
        RegistryError(
            .notFound, "offset \(offset) of topic \(text) was never given out, the next is \(next)", current: next)
    }

    func gone(_ offset: Int64, first: Int64) -> RegistryError {
        RegistryError(
            .offsetGone, "offset \(offset) of topic \(text) is not kept any more, the first is \(first)", current: first
        )
    }
}
