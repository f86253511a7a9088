internal import Bytes
internal import MVCC

/// The latest parts of a history. Each ``TimeOfDay`` begins one, and so does the upgrade to feature level 6.
///
/// A cluster whose disks have all gone back to an earlier copy keeps its history ID, and uses its indexes and revisions again.
/// But its next leader begins another timeline than the one that had those numbers.
public struct Timelines: Hashable, Sendable {
    struct Timeline: Hashable, Sendable {
        /// The time of day at its start in nanoseconds, raised above the ID before it. 0 stands for everything before the first timeline.
        let id: UInt64
        /// The index and the term of the timeline's first entry, and the last revision before that entry.
        let index: UInt64
        let term: UInt64
        let revision: Revision
    }

    static let countMax = 256

    /// Oldest first.
    private var all: [Timeline] = []

    /// The ID of the last timeline; 0 below feature level 6.
    public var current: UInt64 { all.last?.id ?? 0 }

    /// The last revision before the first timeline.
    var start: Revision? { all.first?.revision }

    /// The ID of the timeline of an applied entry; nil if the entry is too old.
    public func id(at index: UInt64) -> UInt64? {
        all.last { $0.index <= index }?.id ?? (all.count < Self.countMax ? 0 : nil)
    }

    mutating func append(_ timeline: Timeline) { all = all.suffix(Self.countMax - 1) + [timeline] }

    /// The ID of the timeline that has made a revision; 0 if that is older than all.
    func id(of revision: Revision) -> UInt64 { all.last { $0.revision < revision }?.id ?? 0 }

    /// False only if it is certain that the timeline with this ID did not have the revision in this cluster.
    func has(_ revision: Revision, in id: UInt64) -> Bool {
        let found = all.lastIndex { $0.id == id }
        guard found != nil || id == 0 || all.count == Self.countMax else { return false }
        return all.dropFirst(found.map { $0 + 1 } ?? 0).allSatisfy { revision <= $0.revision }
    }
}

/// Their number, then the ID, index, term and revision of each, as varints.
extension Timelines {
    func encode(to bytes: inout [UInt8]) {
        bytes.appendVarint(UInt64(all.count))
        for one in all {
            for number in [one.id, one.index, one.term, UInt64(bitPattern: one.revision.number)] {
                bytes.appendVarint(number)
            }
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let count = try reader.varint()
        guard count <= Self.countMax else { throw CommandReader.Malformed() }
        for _ in 0..<count {
            all.append(
                Timeline(
                    id: try reader.varint(), index: try reader.varint(), term: try reader.varint(),
                    revision: try reader.revision(atLeast: .zero)))
        }
        guard all.isEmpty || current != 0 else { throw CommandReader.Malformed() }
    }
}
