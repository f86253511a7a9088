package import MVCC
internal import OldRules
package import Registries

extension RegistryView {
    /// Adds changes that append messages to a topic, and delete the oldest ones that exceed its retention.
    /// Returns the offset of the first new message.
    package func append(
        _ payloads: [[UInt8]], to topic: Topic, _ tail: TopicTail, _ changes: inout [MVCC.Operation]
    ) -> Int64 {
        var end = tail.end
        end.milliseconds = TopicClock.milliseconds(at: time, in: store)
        let first = max(end.next, TopicEnd.floor(at: revision, in: store))
        var leftOut = UInt64(first - end.next)
        end.next = first
        changes.reserveCapacity(changes.count + payloads.count + 1)
        for payload in payloads {
            let value = TopicMessage.value(payload, by: user, after: end, leftOut: leftOut)
            changes.append(.put(PutOperation(key: topic.key(of: end.next), value: value)))
            end.next += 1
            end.bytes += UInt64(payload.count)
            leftOut = 0
        }
        let retention = tail.record.retention
        if retention.isBounded, end.isDue(after: tail.end, every: retention.messagesBetweenLooks) {
            trim(topic, to: retention, end, added: payloads.count, &changes)
        }
        return first
    }

    /// Adds a change that deletes the messages that exceed the topic's retention, or a new one, without a publish.
    package func trimNow(_ topic: Topic, _ retention: TopicRetention?, _ changes: inout [MVCC.Operation]) {
        guard let tail = TopicTail(of: topic, in: store) else { return }
        var end = tail.end
        if allows(Feature.deadlines) { end.milliseconds = TopicClock.milliseconds(at: time, in: store) }
        trim(topic, to: retention ?? tail.record.retention, end, added: 0, &changes)
    }

    /// Adds a change that deletes the oldest messages that exceed the retention.
    private func trim(
        _ topic: Topic, to retention: TopicRetention, _ end: TopicEnd, added: Int, _ changes: inout [MVCC.Operation]
    ) {
        if allows(.sweeps) {
            guard let last = searchLastOutdated(of: topic, retention, end, added) else { return }
            return changes += deletingMessages(of: topic, before: last + 1, added: added)
        }
        let messages = topic.messages
        guard let last = lastOutdated(of: messages, retention, end, added) else { return }
        changes.append(.deleteRange(DeleteRangeOperation(KeyRange(key: messages.key, end: topic.key(of: last + 1)))))
    }

    /// Hides all messages before `offset`, and deletes the oldest of them. A publish deletes more than it adds, so
    /// publishers cannot outrun the sweep.
    func deletingMessages(of topic: Topic, before offset: Int64, added: Int = 0) -> [MVCC.Operation] {
        HiddenKeys(below: topic.messagesKey, before: topic.key(of: offset), adding: store)
            .deleting(atMost: added + bounds.keysAtOnce, in: store)
    }

    /// The last offset that exceeds the retention when `added` messages are appended. All earlier ones do too, so this is a binary search.
    private func searchLastOutdated(
        of topic: Topic, _ retention: TopicRetention, _ end: TopicEnd, _ added: Int
    ) -> Int64? {
        var rest = topic.keptMessages(in: store)
        func firstIfOutdated() -> Int64? {
            let count = store.count(rest) + added
            var offset: Int64?
            store.scan(rest) { key, value in
                if count > 1, retention.lets(go: value, of: count, before: end) { offset = Topic.offset(inKey: key) }
                return false
            }
            return offset
        }
        guard var last = firstIfOutdated() else { return nil }
        var kept = end.next
        while kept - last > 1 {
            let middle = last + (kept - last) / 2
            rest.key = topic.key(of: middle)
            if let offset = firstIfOutdated() { last = offset } else { kept = middle }
        }
        return last
    }

    /// The last offset to delete below ``Feature/sweeps``. The number of deletions is limited, so a much stricter
    /// retention takes effect over several publishes.
    private func lastOutdated(
        of messages: KeyRange, _ retention: TopicRetention, _ end: TopicEnd, _ added: Int
    ) -> Int64? {
        let count = store.count(messages) + added
        let most =
            added
            + (allows(.promptRetention)
                ? TopicLimits.deletedPerPublishMax : 2 * retention.messagesBetweenLooks)
        var gone = 0
        var last: Int64?
        store.scan(messages) { key, value in
            guard gone < min(most, count - 1), retention.lets(go: value, of: count - gone, before: end) else {
                return false
            }
            gone += 1
            last = Topic.offset(inKey: key)
            return true
        }
        return last
    }
}

extension TopicRetention {
    /// Whether a message can be deleted if it is the oldest of `count`.
    fileprivate func lets(go message: [UInt8], of count: Int, before end: TopicEnd) -> Bool {
        let head = TopicMessageHead(message)
        let age = end.milliseconds - min(head.milliseconds, end.milliseconds)
        return lets(go: UInt64(count), bytes: end.bytes - head.bytesBefore, age: age)
    }
}

extension Topic {
    /// When messages have to be deleted for their age, or the topic must be checked again; nil without an age limit.
    package func nextTrim(in store: StoreView, at time: UInt64) -> UInt64? {
        guard let age = store.get(recordKey).map({ TopicRecord($0.value).retention.milliseconds }), age > 0 else {
            return nil
        }
        // Messages wait this long, so that one entry deletes many.
        let patience = min(max(age / 16, 1_000), 60_000)
        var left = patience
        let messages = keptMessages(in: store)
        if store.count(messages) > 1 {
            let now = TopicClock.milliseconds(at: time, in: store)
            store.scan(messages) { _, value in
                let limit = min(age, TimeToLive.millisecondsMax) + patience
                left = limit - min(limit, now - min(now, TopicMessageHead(value).milliseconds))
                return false
            }
        }
        return Lease.deadline(TimeToLive(milliseconds: left), from: time)
    }
}
