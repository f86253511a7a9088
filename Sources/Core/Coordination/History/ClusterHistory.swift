internal import Bytes

/// One line of revisions. A new cluster, a restore and a takeover each begin one.
public struct ClusterHistory: Hashable, Sendable {
    /// Random, so it also tells apart clusters that were started with the same flags. 0 until the first ``TimeOfDay``.
    public internal(set) var id: UInt64 = 0
    /// That of the last ``TimeOfDay``.
    public internal(set) var epoch: UInt64?
    /// Whether the state was restored, and the next ``TimeOfDay`` chooses its revision.
    public internal(set) var awaitsRevision = false

    /// The time of day at a cluster time since the last ``TimeOfDay``, in nanoseconds since 1970.
    public func unixNanoseconds(at time: UInt64) -> UInt64? { epoch.map { $0 &+ time } }

    var isPristine: Bool { self == ClusterHistory() }
}

/// The section of a snapshot: flags (1 awaits its revision, 2 has an epoch) · ID (8 bytes) · epoch (8 bytes).
extension ClusterHistory {
    func encode() -> [UInt8] {
        var bytes: [UInt8] = [(awaitsRevision ? 1 : 0) | (epoch == nil ? 0 : 2)]
        bytes.appendBigEndian(id)
        if let epoch { bytes.appendBigEndian(epoch) }
        return bytes
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let flags = try reader.flags(3)
        (awaitsRevision, id) = (flags & 1 != 0, try reader.bigEndian(UInt64.self))
        if flags & 2 != 0 { epoch = try reader.bigEndian(UInt64.self) }
        guard !isPristine else { throw CommandReader.Malformed() }
    }
}
