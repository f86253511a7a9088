/// Iterates over the keys of a range as of one revision, in order.
struct VersionCursor: Sendable {
    private let range: KeyRange
    /// Nil reads the current versions, which does not need the history.
    private let revision: Int64?
    /// Changes of that revision from this position on are not seen.
    private let orderEnd: UInt32
    private let history: OrderedTree
    private var live: TreeCursor
    private var old: TreeCursor?

    /// Maximum number of versions of one key that are skipped one by one. After that a search skips the rest.
    private static let stepsMax = 8

    /// - Parameter orderEnd: not 0.
    init(_ range: KeyRange, at revision: Revision?, before orderEnd: UInt32 = .max, in trees: Keyspace.Trees) {
        self.range = range
        self.revision = revision?.number
        self.orderEnd = orderEnd
        history = trees.history
        live = range.key.withUnsafeBytes { TreeCursor(trees.live, at: .before($0)) }
        if revision != nil { old = range.key.withUnsafeBytes { TreeCursor(trees.history, at: .before($0)) } }
    }

    /// Whether all keys were visited.
    var isAtEnd: Bool { live.isBehind(range) && (old?.isBehind(range) ?? true) }

    /// Visits the next key and returns it if it existed at the revision. Nil means that this key did not exist, not that it was the last one.
    mutating func next<R>(_ make: (_ key: () -> [UInt8], VersionRecord) -> R) -> R? {
        guard let revision, let old, !old.isBehind(range) else { return nextLive(make) }
        let order = live.isBehind(range) ? 1 : live.withKey { key in old.withKey { compareBytes(key, $0) } }
        if order < 0 { return nextLive(make) }

        let key = old.key
        guard let record = versionThenSkip(key, through: revision), !record.isTombstone else {
            return order == 0 ? nextLive(make) : nil
        }
        return order == 0 ? nextLive(make) ?? make({ key }, record) : make({ key }, record)
    }

    private mutating func nextLive<R>(_ make: (_ key: () -> [UInt8], VersionRecord) -> R) -> R? {
        defer { live.advance() }
        if let revision, !sees(live, at: revision) { return nil }
        return make({ live.key }, live.record)
    }

    private func sees(_ cursor: TreeCursor, at revision: Int64) -> Bool {
        cursor.modified == revision ? orderEnd == .max || cursor.record.order < orderEnd : cursor.modified < revision
    }

    /// The newest version of `key` in the history at or before `revision`. Moves `old` to the next key.
    private mutating func versionThenSkip(_ key: [UInt8], through revision: Int64) -> VersionRecord? {
        guard var cursor = old else { return nil }
        old = nil
        defer { old = cursor }
        return key.withUnsafeBytes { bytes in
            var newest: VersionRecord?
            for _ in 0..<Self.stepsMax {
                guard !cursor.isAtEnd, cursor.withKey({ compareBytes($0, bytes) == 0 }) else { return newest }
                if sees(cursor, at: revision) { newest = cursor.record }
                cursor.advance()
            }
            cursor.seek(.through(bytes), behind: true)
            var last = TreePosition.through(bytes, revision: revision)
            if orderEnd != .max { last = TreePosition(key: bytes, revision: last.revision, order: orderEnd - 1) }
            return history.last(through: last)
        }
    }
}

extension Keyspace {
    /// All that a read needs.
    struct Trees: Sendable {
        let live: OrderedTree
        let history: OrderedTree
    }

    var trees: Trees { Trees(live: live, history: history) }
}
