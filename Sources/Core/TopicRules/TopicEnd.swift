internal import Bytes
package import MVCC
internal import Registries

/// The end of a topic, computed from the last message: that one is never deleted.
package struct TopicEnd: Hashable, Sendable {
    /// The offset after the last message.
    var next: Int64
    /// The bytes of all payloads that were ever published.
    var bytes: UInt64
    /// When the last message was published, by the ``TopicClock``.
    var milliseconds: UInt64

    /// The end of a topic without messages.
    init(next: Int64) { (self.next, bytes, milliseconds) = (next, 0, 0) }

    /// The end after a message with this value.
    init(behind message: [UInt8], _ offset: Int64) {
        let head = TopicMessageHead(message)
        next = offset + 1
        bytes = head.bytesBefore + head.payloadBytes
        milliseconds = head.milliseconds
    }

    /// Whether a publish up to this end must check the oldest messages: each time after a number of messages, 64 KiB or 8 seconds.
    /// A check costs more than a publish, and so do a few separate deletions.
    func isDue(after end: TopicEnd, every messages: Int) -> Bool {
        next / Int64(messages) != end.next / Int64(messages) || bytes >> 16 != end.bytes >> 16
            || milliseconds >> 13 != end.milliseconds >> 13
    }

    /// The key with the lowest offset of this history.
    package static let floorKey = SystemKeyspace.prefix + Array("topic-floor".utf8)

    /// The first revision of the history, if a restore or a takeover began it.
    package static func firstRevision(in store: StoreView) -> Revision? { store.get(floorKey)?.modified }

    /// The lowest offset that can be assigned at this revision. It is higher than all that earlier histories have assigned.
    static func floor(at revision: Revision, in store: StoreView) -> Int64 {
        guard revision.number >= RevisionJumps.restoreRaiseMin else { return 1 }
        return store.get(floorKey).map { Topic.offset(inKey: $0.value) } ?? floor(afterRestores: restores(revision))
    }

    /// The floor of a history that begins at this revision. Like revisions, offsets are raised by the time of day, on
    /// top of any floor from restores below feature level 5.
    ///
    /// - Parameter store: its revision is raised already, see `CoordinationState.firstRaise(of:)`.
    package static func floor(from first: Revision, after store: StoreView, mayBeFromEtcd: Bool) -> PutOperation {
        var base: Int64 = 0
        if let known = store.get(floorKey) {
            base = max(Topic.offset(inKey: known.value), known.modified.number) - known.modified.number
        } else if store.revision.number < RevisionJumps.timedRevisionsMin {
            base = floor(afterRestores: restores(store.revision) - 1)
        } else if mayBeFromEtcd {
            // The revisions have come from etcd without the key, so offsets have begun far above the time of day.
            base = highest(in: store) - 1
        }
        var value: [UInt8] = []
        value.appendBigEndian(min(base, 1 << 61) + min(first.number, 1 << 61))
        return PutOperation(key: floorKey, value: value)
    }

    /// The highest end of all deleted topics.
    static func ofDeleted(in store: StoreView) -> Int64 {
        store.get(Topic.deletedKey).map { Topic.offset(inKey: $0.value) } ?? 1
    }

    package static func storingDeleted(_ end: Int64) -> PutOperation {
        var value: [UInt8] = []
        value.appendBigEndian(end)
        return PutOperation(key: Topic.deletedKey, value: value)
    }

    /// The highest end of all topics, including the deleted ones.
    package static func highest(in store: StoreView) -> Int64 {
        let ends = Topic.all(after: [], atMost: .max, in: store).compactMap { TopicTail(of: $0, in: store)?.end.next }
        return ends.reduce(ofDeleted(in: store), max)
    }

    private static func restores(_ revision: Revision) -> Int64 {
        min(revision.number / RevisionJumps.restoreRaiseMin, 8_191)
    }

    /// Below feature level 5 a restore raises revisions by 2⁴⁰, and each revision adds at most 2¹⁰ messages.
    private static func floor(afterRestores restores: Int64) -> Int64 {
        max(restores * RevisionJumps.restoreRaiseMin * Int64(TopicLimits.messagesPerPublishMax), 1)
    }
}
