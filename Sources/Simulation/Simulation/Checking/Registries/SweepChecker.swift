internal import Coordination
package import MVCC

/// V6: a sweep covers every key that a registry no longer needs, and the leader finishes every sweep.
struct SweepChecker {
    fileprivate static let records = SystemKeyspace.prefix + "sweep/".utf8

    /// The term and time of the last entry that continued a sweep or found none pending, and the number of entries
    /// since.
    private var idle: (term: UInt64, since: UInt64, entries: Int)?

    /// Returns a violation, if there is one. `keys` and `state` are those after the entry.
    mutating func check(
        _ command: Command, _ outcome: Outcome, in term: UInt64, _ keys: KeyVersions, _ state: CoordinationState
    ) -> String? {
        let waiting = keys.list(.prefix(Self.records), at: keys.last)
        if let record = waiting.first, !state.allows(.sweeps) { return "begins the sweep \(record.key.text) too early" }
        let mayAbandon = outcome.changes.contains { $0.kind == .delete && Self.hasDependents($0.current.key) }
        if mayAbandon, let key = Self.abandonedKey(keys) { return "leaves \(key.text), which no sweep deletes" }
        var isPiece = false
        if case .registry(.deadline(.due(let deadline)), _) = command { isPiece = deadline.kind == .sweep }
        guard let record = waiting.first, !isPiece, !state.alarms.isCorrupt(Alarm.everyone), let known = idle,
            known.term == term
        else {
            idle = (term, state.time, 0)
            return nil
        }
        idle?.entries += 1
        // A leader may be slow, so only a long time with many entries is a violation.
        return known.entries > 50 && state.time - known.since > 5_000_000_000
            ? "comes long after the last piece of the sweep \(record.key.text)" : nil
    }

    /// Whether it is the key of a topic, a namespace or a sweep.
    private static func hasDependents(_ key: [UInt8]) -> Bool {
        key.starts(with: records) || key.starts(with: ClaimName.namespaceKey([])) || Topic(ofKey: key)?.recordKey == key
    }

    /// A key whose topic or namespace does not exist, and that no sweep covers.
    private static func abandonedKey(_ keys: KeyVersions) -> [UInt8]? {
        let ofTopics = keys.kept(Topic.all, at: keys.last).first { stored in
            guard let topic = Topic(ofKey: stored.key), !topic.isReserved else { return false }
            return keys[topic.recordKey, at: keys.last] == nil
        }
        let ofNames = ClaimIndexes.kinds.flatMap {
            keys.kept(.prefix(ClaimIndexes.root + $0.utf8), at: keys.last)
        }.first { stored in
            let namespace = stored.key.dropFirst(ClaimIndexes.root.count + 2).prefix { $0 != UInt8(ascii: "/") }
            return keys[ClaimName.namespaceKey(Array(namespace)), at: keys.last] == nil
        }
        return (ofTopics ?? ofNames)?.key
    }

    /// The keys that no pending sweep is going to delete.
    fileprivate static func kept(_ keys: [KeyValue], by list: (KeyRange) -> [KeyValue]) -> [KeyValue] {
        let hidden = list(.prefix(records + "k".utf8)).map { record -> KeyRange in
            let prefix: [UInt8] = SystemKeyspace.prefix + record.key.dropFirst(records.count + 1)
            let end = record.value.dropFirst(16)
            return end.isEmpty ? .prefix(prefix) : KeyRange(key: prefix, end: prefix + end)
        }
        return keys.filter { stored in !hidden.contains { $0.contains(stored.key) } }
    }
}

extension KeyVersions {
    /// The keys of a registry, without those that wait for their sweep.
    package func kept(_ range: KeyRange, at revision: Int64) -> [KeyValue] {
        SweepChecker.kept(list(range, at: revision)) { list($0, at: revision) }
    }

    package func keeps(_ key: [UInt8], at revision: Int64) -> Bool { !kept(KeyRange(key: key), at: revision).isEmpty }
}

extension StoreView {
    func kept(_ range: KeyRange) -> [KeyValue] { SweepChecker.kept(list(range)) { list($0) } }

    func keeps(_ key: [UInt8]) -> Bool { !kept(KeyRange(key: key)).isEmpty }

    func awaitsPlacement(of group: [UInt8]) -> Bool { get(SweepChecker.records + "p".utf8 + group) != nil }
}
