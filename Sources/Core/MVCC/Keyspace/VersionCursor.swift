/// Iterates over the keys of a range as of one revision, in order.
struct VersionCursor: Sendable {
    private let range: KeyRange
    /// Nil reads the current versions, which does not need the deleted keys.
    private let revision: Int64?
    /// Changes of that revision from this position on are not seen.
    private let orderEnd: UInt32
    private let versions: VersionLog
    private var live: TreeCursor
    private var deleted: TreeCursor?

    /// - Parameter orderEnd: must not be 0.
    init(_ range: KeyRange, at revision: Revision?, before orderEnd: UInt32 = .max, in keys: Keyspace.Contents) {
        (self.range, self.revision, self.orderEnd, versions) = (range, revision?.number, orderEnd, keys.versions)
        live = TreeCursor(keys.live, at: range.key)
        if revision != nil { deleted = TreeCursor(keys.deleted, at: range.key) }
    }

    /// Whether all keys were visited.
    var isAtEnd: Bool { live.isBehind(range) && (deleted?.isBehind(range) ?? true) }

    /// Visits the next key and returns its version. Nil means that this key did not exist at the revision, not that it was the last one.
    mutating func next() -> VersionRecord? {
        let newest = nextID()
        guard let revision else { return versions.newest(newest) }
        let (found, _) = versions.search(from: versions.layout(ofNewest: newest)) {
            $0.modified == revision ? orderEnd != .max && $0.order >= orderEnd : $0.modified > revision
        }
        return found.flatMap { $0.header.isTombstone ? nil : versions[$0.id] }
    }

    private mutating func nextID() -> VersionID {
        if deleted?.isBehind(range) == false, live.isAtEnd || deleted?.precedes(live) == true, let id = deleted?.id {
            deleted?.advance()
            return id
        }
        defer { live.advance() }
        return live.id
    }
}

extension Keyspace {
    /// All that a read needs.
    struct Contents: Sendable {
        let live: OrderedTree
        let deleted: OrderedTree
        let versions: VersionLog
    }

    var contents: Contents { Contents(live: live, deleted: deleted, versions: versions) }
}
