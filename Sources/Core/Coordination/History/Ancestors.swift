internal import Bytes
public import MVCC

/// The latest histories from which restores have led to this one. Empty below feature level 6.
public struct Ancestors: Hashable, Sendable {
    public struct Ancestor: Hashable, Sendable {
        public let id: UInt64
        /// The revision of the backup that was restored.
        public let revision: Revision
        let timelines: Timelines
        /// Whether all restores since have kept the revisions. Such a restore is called a *move*.
        var isMoved = true
        /// Whether the restore that ended this history kept the revisions, and a later restore did not.
        var wasMoved = false

        /// False if the reader has seen other changes than the backup has, or later ones whose numbers a move has used again.
        func agrees(with cursor: Cursor) -> Bool {
            if cursor.revision > revision, isMoved || wasMoved { return false }
            // A takeover does not know the timelines of the first site.
            guard timelines.current != 0 else { return true }
            let isAfterBackup = cursor.timeline > timelines.current && cursor.revision >= revision
            return isAfterBackup || timelines.has(min(cursor.revision, revision), in: cursor.timeline)
        }
    }

    static let countMax = 8

    /// Oldest first.
    private var all: [Ancestor] = []

    var isEmpty: Bool { all.isEmpty }

    var first: Ancestor? { all.first }

    var endsWithRestore: Bool { all.last?.isMoved == false }

    subscript(cursor: Cursor) -> Ancestor? { all.last { cursor.isOf(history: $0.id) } }

    /// Whether the given history was restored from a backup that is older than this revision.
    public func lack(_ revision: Revision, of history: UInt64) -> Bool {
        all.contains { $0.id == history && $0.revision < revision }
    }

    /// The ancestors of a second site that takes over from the cursor's history, with a copy at this revision.
    static func takingOver(from source: Cursor, at revision: Revision) -> Ancestors {
        let ids = source.origin == source.history ? [source.history] : [source.origin, source.history]
        return Ancestors(
            all: ids.filter { $0 != 0 }.map {
                Ancestor(id: UInt64($0), revision: revision, timelines: Timelines(), isMoved: false)
            })
    }

    /// The ancestors of a cluster that is restored from this history at `revision`.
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
