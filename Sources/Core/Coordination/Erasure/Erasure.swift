internal import Bytes
public import MVCC

/// A log entry that has erased data. A snapshot from its index on has none of that data, but older files of a member may.
public struct Erasure: Hashable, Sendable {
    public var index: UInt64
    /// The revision of the store after the entry.
    public var revision: Revision
    /// The time of day of the entry, in nanoseconds since 1970; 0 if no leader had logged it.
    public var unixNanoseconds: UInt64

    public init(index: UInt64, revision: Revision, unixNanoseconds: UInt64) {
        (self.index, self.revision, self.unixNanoseconds) = (index, revision, unixNanoseconds)
    }

    func encode() -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendVarint(index)
        bytes.append(signed: revision.number)
        bytes.appendBigEndian(unixNanoseconds)
        return bytes
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(
            index: try reader.varint(), revision: try reader.revision(atLeast: .initial),
            unixNanoseconds: try reader.bigEndian(UInt64.self))
    }
}

extension CoordinationState {
    /// Call this when the changes of an erasing entry are complete.
    mutating func recordErasure(at place: Place) {
        lastErasure = Erasure(
            index: place.index, revision: revision,
            unixNanoseconds: history.unixNanoseconds(at: time(at: place)) ?? 0)
    }
}
