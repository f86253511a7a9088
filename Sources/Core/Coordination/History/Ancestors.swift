internal import Bytes
public import MVCC

/// The latest histories from which restores have led to this one. Empty below feature level 6.
public struct Ancestors: Hashable, Sendable {
    public struct Ancestor: Hashable, Sendable {
        public let id: UInt64
        /// That of its backup.
        public let revision: Revision
        let timelines: Timelines
        /// Whether all restores since have kept the revisions.
        var isMoved = true
        /// Whether the next restore has kept them, and a later one has not.
        var wasMoved = false
    }

    static let countMax = 8

    /// Oldest first.
    private var all: [Ancestor] = []

    var isEmpty: Bool { all.isEmpty }

    subscript(bookmark: HistoryBookmark) -> Ancestor? { all.last { bookmark.isOf(history: $0.id) } }

    /// The history of the bookmark, or else the last one, if only moves have led from it to this one.
    public func moved(since bookmark: HistoryBookmark?) -> Ancestor? {
        [bookmark.flatMap { self[$0] }, all.last].compactMap(\.self).first(where: \.isMoved)
    }

    /// Those of a cluster that is restored from this history at `revision`.
    static func after(_ history: ClusterHistory, at revision: Revision) -> Ancestors {
        var all = history.ancestors.all
        for index in all.indices where history.awaitsRevision && all[index].isMoved {
            (all[index].isMoved, all[index].wasMoved) = (false, true)
        }
        if history.id != 0 {
            all.append(
                Ancestor(
                    id: history.id, revision: revision, timelines: history.timelines, isMoved: !history.awaitsRevision))
        }
        return Ancestors(all: all.suffix(countMax))
    }
}

/// Their number (varint), then for each: ID (8 bytes) · revision (varint) · timelines · flags: 1 is moved, 2 was moved.
extension Ancestors {
    func encode(to bytes: inout [UInt8]) {
        bytes.appendVarint(UInt64(all.count))
        for one in all {
            bytes.appendBigEndian(one.id)
            bytes.appendVarint(UInt64(bitPattern: one.revision.number))
            one.timelines.encode(to: &bytes)
            bytes.append((one.isMoved ? 1 : 0) | (one.wasMoved ? 2 : 0))
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let count = try reader.varint()
        guard count > 0, count <= Self.countMax else { throw CommandReader.Malformed() }
        for _ in 0..<count {
            var one = Ancestor(
                id: try reader.bigEndian(UInt64.self), revision: try reader.revision(atLeast: .initial),
                timelines: try Timelines(&reader))
            let flags = try reader.flags(3)
            (one.isMoved, one.wasMoved) = (flags & 1 != 0, flags & 2 != 0)
            all.append(one)
        }
    }
}
