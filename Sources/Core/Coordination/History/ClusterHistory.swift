internal import Bytes
public import MVCC

/// One continuous sequence of revisions. A new cluster, a restore and a takeover each begin a history.
public struct ClusterHistory: Hashable, Sendable {
    /// Random, so it also tells apart clusters that were started with the same flags. 0 until the first ``TimeOfDay``.
    public internal(set) var id: UInt64 = 0
    /// The ``id`` of the new cluster in which this data began. Restores keep it. 0 if it is not known.
    public internal(set) var dataID: UInt64 = 0
    /// The ``TimeOfDay/epoch`` that was logged last.
    public internal(set) var epoch: UInt64?
    /// Whether the state was restored, and the next ``TimeOfDay`` chooses its revision.
    public internal(set) var awaitsRevision = false
    /// The revision of the empty store, if the history began with ``CoordinationState/founded``. From feature level 7 on.
    public internal(set) var foundingRevision: Revision?

    public internal(set) var ancestors = Ancestors()
    public internal(set) var timelines = Timelines()
    /// The revision of a move from etcd that has brought holders of its locks. The fenced locks of these names wait for them.
    public internal(set) var inheritsLocksThrough: Revision?
    /// The highest TTL plus delay of a hold since the last ``Recovery``; 0 unless it is above ``Recovery/millisecondsMin``.
    public internal(set) var longestHoldMilliseconds: UInt64 = 0

    /// The time of day at a cluster time since the last ``TimeOfDay``, in nanoseconds since 1970.
    public func unixNanoseconds(at time: UInt64) -> UInt64? { epoch.map { $0 &+ time } }

    var isPristine: Bool { self == ClusterHistory() }
}

/// The section of a snapshot: flags (1 awaits its revision, 2 has an epoch, 4 has a data ID, 8 was founded, 16 has timelines, 32 inherits locks,
/// 64 has ancestors, 128 has a longest hold)
/// · ID · epoch · data ID (8 bytes each) · founding revision (varint) · timelines · revision of the inherited locks (varint) · ancestors · longest hold (varint).
extension ClusterHistory {
    func encode() -> [UInt8] {
        var bytes: [UInt8] = [(awaitsRevision ? 1 : 0) | (epoch == nil ? 0 : 2)]
        if dataID != 0 { bytes[0] |= 4 }
        bytes.appendBigEndian(id)
        if let epoch { bytes.appendBigEndian(epoch) }
        if dataID != 0 { bytes.appendBigEndian(dataID) }
        if let foundingRevision {
            bytes[0] |= 8
            bytes.appendVarint(UInt64(bitPattern: foundingRevision.number))
        }
        if timelines.current != 0 {
            bytes[0] |= 16
            timelines.encode(to: &bytes)
        }
        if let inheritsLocksThrough {
            bytes[0] |= 32
            bytes.appendVarint(UInt64(bitPattern: inheritsLocksThrough.number))
        }
        if !ancestors.isEmpty {
            bytes[0] |= 64
            ancestors.encode(to: &bytes)
        }
        if longestHoldMilliseconds > 0 {
            bytes[0] |= 128
            bytes.appendVarint(longestHoldMilliseconds)
        }
        return bytes
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let flags = try reader.byte()
        (awaitsRevision, id) = (flags & 1 != 0, try reader.bigEndian(UInt64.self))
        if flags & 2 != 0 { epoch = try reader.bigEndian(UInt64.self) }
        if flags & 4 != 0 { dataID = try reader.bigEndian(UInt64.self) }
        if flags & 8 != 0 { foundingRevision = try reader.revision(atLeast: .initial) }
        if flags & 16 != 0 { timelines = try Timelines(&reader) }
        if flags & 32 != 0 { inheritsLocksThrough = try reader.revision(atLeast: .initial) }
        if flags & 64 != 0 { ancestors = try Ancestors(&reader) }
        if flags & 128 != 0 { longestHoldMilliseconds = try reader.varint() }
        guard (flags & 128 != 0) == (longestHoldMilliseconds > 0) else { throw CommandReader.Malformed() }
        guard !isPristine, (flags & 4 != 0) == (dataID != 0), (flags & 16 != 0) == (timelines.current != 0) else {
            throw CommandReader.Malformed()
        }
    }
}
