/// The versions of one key form a chain, from the newest to the oldest that was not swept.
///
/// A version skips to the last one before it whose depth is a multiple of 16. Such a one skips to its own depth without the lowest bit.
extension VersionLog {
    private static let stride: UInt64 = 16

    /// The link of the version that follows this one.
    @inline(__always)
    func link(after last: VersionHeader, _ id: VersionID) -> VersionLink {
        var link = VersionLink(depth: last.link.depth &+ 1, previous: id, skip: last.link.skip)
        if last.link.depth % Self.stride == 0 {
            link.skip = .none
        } else if last.link.depth % Self.stride == 1, last.link.depth > Self.stride {
            link.skip = last.link.previous
        }
        if link.depth % Self.stride == 0 { link.skip = skip(from: link.skip, to: link.depth & (link.depth &- 1)) }
        return link
    }

    private func skip(from first: VersionID, to depth: UInt64) -> VersionID {
        var id = first
        while depth > 0, let link = self[id]?.header.link {
            if link.depth <= depth { return id }
            id = link.skip
        }
        return .none
    }

    /// The newest version of a chain that is not too new, and the header of the one after it.
    /// If a version is too new, all later ones must be.
    @inline(__always)
    func search(
        from newest: VersionRecord, isTooNew: (VersionHeader) -> Bool
    ) -> (found: VersionRecord?, later: VersionRecord?) {
        guard isTooNew(newest.header) else { return (newest, nil) }
        var later = newest
        while true {
            if let far = self[later.header.link.skip], isTooNew(far.header) {
                later = far
                continue
            }
            guard let previous = self[later.header.link.previous] else { return (nil, later) }
            guard isTooNew(previous.header) else { return (previous, later) }
            later = previous
        }
    }
}

/// Goes through the versions of one key that a read at the floor or later can see, from the oldest to the newest.
///
/// A read can see a version that is above the floor, or the newest one at or below it unless that is a tombstone.
/// A tombstone exactly at the floor counts too, because a watcher may start there.
struct ChainCursor: Sendable {
    /// So many versions are found by one search.
    private static let blockCount: UInt64 = 1_024

    private var newest = VersionID.none
    private var newestDepth: UInt64 = 0
    /// The next versions, the oldest last, and the depth of the one that follows them.
    private var block: [VersionID] = []
    private var nextDepth: UInt64 = 1
    private var upcoming: VersionRecord?

    var isAtEnd: Bool { upcoming == nil }

    /// Begins another chain.
    mutating func begin(at record: VersionRecord, floor: Int64, in log: VersionLog) {
        let (found, later) = log.search(from: record) { $0.modified >= floor }
        upcoming = found ?? later
        (newest, newestDepth) = (record.id, record.header.link.depth)
        nextDepth = (upcoming?.header.link.depth ?? 0) + 1
    }

    /// Passes one version, and returns it if it can be seen.
    mutating func next(floor: Int64, in log: VersionLog) -> VersionRecord? {
        guard let record = upcoming.take() else { return nil }
        if block.isEmpty, nextDepth <= newestDepth { findBlock(in: log) }
        upcoming = block.popLast().flatMap { log[$0] }
        if record.modified > floor || record.isTombstone { return record.modified >= floor ? record : nil }
        return upcoming?.modified ?? .max > floor ? record : nil
    }

    private mutating func findBlock(in log: VersionLog) {
        let end = nextDepth + Self.blockCount
        var record = log.search(from: log.newest(newest)) { $0.link.depth >= end }.found
        while let found = record {
            block.append(found.id)
            record = found.header.link.depth > nextDepth ? log[found.header.link.previous] : nil
        }
        nextDepth = end
    }
}
