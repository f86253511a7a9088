internal import ClientCore

/// Keys with their changes, and the position of `make-mirror` into them. Each write puts a new key, and deletes the oldest of three.
struct MirrorModel: CopyModel {
    private struct Change {
        var revision: Int64
        var put: UInt64
        var deleted: UInt64
    }

    private var keys: UInt64 = 0
    private var changes: [Change] = []
    private var compacted: Int64 = 0
    private var position: MirrorPosition?
    private var written: Int64 = 0

    // Only the checker reads the following sets of keys.
    /// The keys that were put since the last copy of all keys.
    private var received: UInt64 = 0
    private var repeated: UInt64 = 0
    /// The keys that were copied before the position was deleted.
    private var unrecorded: UInt64 = 0
    /// The keys that need not match: those that clients have changed here, and those from before a `--rev`.
    private var waived: UInt64 = 0

    mutating func deletePosition() { (position, unrecorded) = (nil, unrecorded | received) }

    private static func change(put: UInt64, deleted: UInt64, at site: inout Site) {
        let revision = site.advance()
        site.data.changes.append(Change(revision: revision, put: put, deleted: deleted))
        site.data.repeated |= site.data.received & put
        site.data.keys = (site.data.keys | put) & ~deleted
        site.data.received |= put
    }

    static func write(_ id: UInt64, at site: inout Site) {
        let oldest = site.data.keys.nonzeroBitCount < 3 ? 0 : site.data.keys & (0 &- site.data.keys)
        change(put: id, deleted: oldest, at: &site)
        site.data.waived |= id | oldest
    }

    static func deleteData(at site: inout Site) {
        change(put: 0, deleted: site.data.keys, at: &site)
        site.data.deletePosition()
        site.data.received = 0
    }

    static func trim(_ site: inout Site) { (site.data.compacted, site.data.changes) = (site.revision, []) }

    static func restore(_ site: inout Site) { trim(&site) }

    private static func place(_ site: Site) -> CopyPlace { CopyPlace("", at: site.cursor) }

    private static func store(_ position: MirrorPosition, put: UInt64 = 0, deleted: UInt64 = 0, at site: inout Site) {
        if put | deleted == 0 { _ = site.advance() } else { change(put: put, deleted: deleted, at: &site) }
        site.data.written = site.revision
        site.data.position = position
    }

    static func run(from source: Site, to destination: inout Site) throws(ReaderStop) {
        let answer = destination.data.position.map { position in
            let answer = source.answer(to: position.cursor)
            return answer == .continues && (1..<max(source.data.compacted, 1)).contains(position.revision)
                ? .lacksNext : answer
        }
        if let stop = ReaderStop(source: answer, targetHasData: destination.data.keys != 0) { throw stop }
        let (from, to, cursor) = (place(source), place(destination), source.cursor)
        let others = source.data.position.map { [(position: $0, written: source.data.written)] } ?? []
        var position = destination.data.position ?? MirrorPosition(from: from, at: cursor, to: to)
        if position.needsAllKeys {
            try position.admit(since: 0, from: from, beside: others, to: to)
            position = position.copyingAllKeys(of: source.revision, at: cursor).complete(
                through: source.revision, at: cursor)
            (destination.data.received, destination.data.waived) = (0, 0)
            store(position, put: source.data.keys, at: &destination)
        }
        let unread = source.data.changes.drop { $0.revision <= position.revision }
        if let first = unread.first { try position.admit(since: first.revision, from: from, beside: others, to: to) }
        for change in unread {
            position = position.complete(through: change.revision, at: cursor)
            store(position, put: change.put, deleted: change.deleted, at: &destination)
            destination.data.repeated &= ~source.data.unrecorded
        }
    }

    /// Deletes the copied keys, and copies all again.
    static func reset(after stop: ReaderStop?, from source: Site, to destination: inout Site) {
        guard stop != nil else { return }
        deleteData(at: &destination)
        start(at: 0, from: source, to: &destination)
    }

    static func startAfterLastCopy(from source: Site, to destination: inout Site) {
        start(at: source.revision + 1, from: source, to: &destination)
        destination.data.waived = destination.data.keys | source.data.keys
    }

    private static func start(at revision: Int64, from source: Site, to destination: inout Site) {
        let (from, to) = (place(source), place(destination))
        let position = MirrorPosition(from: from, at: source.cursor, to: to)
        store(position.explicit(at: revision, from: from, current: source.revision, to: to), at: &destination)
    }

    static func violation(from source: Site, to destination: Site, hasCaughtUp: Bool) -> String? {
        if destination.data.repeated != 0 { return "a change was applied twice, or has come back" }
        let differing = (source.data.keys ^ destination.data.keys) & ~destination.data.waived
        return hasCaughtUp && differing != 0 ? "the copy runs, and differs from its source" : nil
    }
}
