/// The versions of one key form a chain, from the newest to the oldest that was not swept.
///
/// Each version has a skip link to the last earlier version whose depth is a multiple of 16. Those versions link to
/// their own depth with the lowest set bit cleared.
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
        while depth > 0, let link = layout(of: id)?.header.link {
            if link.depth <= depth { return id }
            id = link.skip
        }
        return .none
    }

    /// The newest version of a chain that is not too new, and the one after it. If a version is too new, all later ones must be.
    @inline(__always)
    func search(
        from newest: VersionLayout, isTooNew: (VersionHeader) -> Bool
    ) -> (found: VersionLayout?, later: VersionLayout?) {
        guard isTooNew(newest.header) else { return (newest, nil) }
        var later = newest
        while true {
            if let far = layout(of: later.header.link.skip), isTooNew(far.header) {
                later = far
                continue
            }
            guard let previous = layout(of: later.header.link.previous) else { return (nil, later) }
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
    /// The number of versions that one search finds.
    private static let blockCount: UInt64 = 1_024

    private var newest = VersionID.none
    private var newestDepth: UInt64 = 0
    /// The next versions, the oldest last, and the depth of the one that follows them.
    private var block: [VersionLayout] = []
    private var nextDepth: UInt64 = 1

    var isAtEnd: Bool { block.isEmpty }

    /// Begins another chain.
    mutating func begin(at id: VersionID, floor: Int64, in log: VersionLog) {
        let last = log.layout(ofNewest: id)
        (newest, newestDepth) = (id, last.header.link.depth)
        nextDepth = newestDepth + 1
        // Each version may be a cache miss, so a short chain is read only once.
        guard newestDepth >= Self.blockCount else { return collect(from: last, in: log) { $0.modified >= floor } }
        let (found, later) = log.search(from: last) { $0.modified >= floor }
        let first = found ?? later ?? last
        block.append(first)
        nextDepth = first.header.link.depth + 1
    }

    /// Passes one version, and returns it if it can be seen.
    mutating func next(floor: Int64, in log: VersionLog) -> VersionID? {
        guard let layout = block.popLast() else { return nil }
        if block.isEmpty, nextDepth <= newestDepth { findBlock(in: log) }
        let header = layout.header
        if header.modified > floor || header.isTombstone { return header.modified >= floor ? layout.id : nil }
        return block.last?.header.modified ?? .max > floor ? layout.id : nil
    }

    private mutating func findBlock(in log: VersionLog) {
        let (first, end) = (nextDepth, nextDepth + Self.blockCount)
        nextDepth = end
        let (last, _) = log.search(from: log.layout(ofNewest: newest)) { $0.link.depth >= end }
        collect(from: last, in: log) { $0.link.depth > first }
    }

    /// Goes back in the chain, up to and including the first version for which `shouldContinue` is false.
    @inline(__always)
    private mutating func collect(
        from last: VersionLayout?, in log: VersionLog, shouldContinue: (VersionHeader) -> Bool
    ) {
        var next = last
        while let layout = next {
            block.append(layout)
            next = shouldContinue(layout.header) ? log.layout(of: layout.header.link.previous) : nil
        }
    }
}
