internal import Bytes
internal import MVCC

/// Measures how much history the registries' keys have accumulated since a mark, to compact what is before the mark.
///
///     compacted ──► floor ── a complete part ── mark ── the growing part ──► now
///
/// This counts changes and bytes, not revisions, so that writes to other keys do not shorten the history of the
/// registries.
struct RegistryHistory: Hashable, Sendable {
    /// The number of changes that complete a part. A client that watches can be at least this far behind before it misses a change.
    static let changesMax: UInt64 = 16_384
    /// The number of replaced or deleted bytes that complete a part.
    static let bytesMax: UInt64 = 64 << 20

    private(set) var mark = Revision.initial
    private(set) var changes: UInt64 = 0
    private(set) var bytes: UInt64 = 0

    var isPristine: Bool { self == RegistryHistory() }

    init() {}

    mutating func count(_ changed: [Change]) {
        for index in changed.indices where SystemKeyspace.contains(changed[index].current.key) {
            changes &+= 1
            bytes &+= UInt64(changed[index].previous?.value.count ?? 0)
            if changed[index].current.key.begins(with: HiddenKeys.records) { countSweep(changed[index]) }
        }
    }

    /// Counts the deletions of a sweep only when it ends, as if they had one revision. Otherwise the sweep would
    /// compact them before watchers have received them. The sums can be negative in the middle of a revision.
    private mutating func countSweep(_ change: Change) {
        let before = HiddenKeys.Progress(change.previous?.value ?? [])
        let after = HiddenKeys.Progress(change.current.value)
        changes &+= before.keys &- after.keys
        bytes &+= before.bytes &- after.bytes
    }

    /// Call this after the changes of a revision. If they complete a part, returns the revision up to which the history is now compacted.
    mutating func endPart(at revision: Revision) -> Revision? {
        guard changes >= Self.changesMax || bytes >= Self.bytesMax else { return nil }
        defer { (mark, changes, bytes) = (revision, 0, 0) }
        return mark
    }

    func encode(to encoded: inout [UInt8]) {
        encoded.append(signed: mark.number)
        encoded.appendVarint(changes)
        encoded.appendVarint(bytes)
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        mark = Revision(try reader.signed())
        (changes, bytes) = (try reader.varint(), try reader.varint())
        guard mark >= .initial, changes < Self.changesMax, bytes < Self.bytesMax else {
            throw CommandReader.Malformed()
        }
    }
}
