package import MVCC

/// What a publish must know: the record of the topic, and its end. Their keys are neighbours, so that one search finds both.
package struct TopicTail {
    let record: TopicRecord
    let end: TopicEnd

    /// Nil if the topic does not exist.
    package init?(of topic: Topic, in store: StoreView) {
        let key = topic.recordKey
        var record = topic == .audit ? TopicRecord(TopicLimits.auditRetention, first: 1) : nil
        var end: TopicEnd?
        store.scanBackwards(from: key) { found, value in
            // The keys of one topic share the record's key up to its last byte.
            let isOfTopic = key.withUnsafeBytes { found.begins(with: UnsafeRawBufferPointer(rebasing: $0.dropLast())) }
            guard isOfTopic, found.count >= key.count else { return false }
            switch found[key.count - 1] {
            case UInt8(ascii: "s"):
                record = TopicRecord(value)
                return true
            case UInt8(ascii: "m"): end = TopicEnd(behind: value, Topic.offset(inKey: found))
            default: break
            }
            return false
        }
        guard let record else { return nil }
        self.record = record
        // An earlier message is one of a deleted topic, which is not swept yet.
        self.end = end.flatMap { $0.next > record.first ? $0 : nil } ?? TopicEnd(next: record.first)
    }
}
