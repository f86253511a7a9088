internal import Registries

/// Limits of partition groups. Requests that exceed them are rejected before they are logged.
public enum PartitionLimits {
    public static let partitionsMax = 16_384
    public static let membersMax = 1_024
    /// A worker with the highest weight gets a thousand times as many partitions as one with the lowest.
    public static let weightMax = 1_000
    /// Bytes of a group's name, a worker's name, a zone, a note.
    public static let textBytesMax = 256
    /// Bytes of a worker's metadata.
    public static let metadataBytesMax = 4_096
    /// Bytes of a worker's host and process ID.
    public static let processBytesMax = 512
    /// Bytes of a boundary between two partitions.
    public static let boundaryBytesMax = 1_024
    public static let pinsMax = 4_096
    /// Partitions of all pins together. Every decision iterates over them, and few partitions are pinned twice.
    public static let pinnedMax = 2 * partitionsMax
    /// Workers that depend on one lease, each in its own group. The entry that ends the lease places the partitions of
    /// all these groups again.
    public static let membersPerLeaseMax = 16
    public static let standbysMax = 4
    /// The time between two plans of a group that follows load.
    public static let roundSeconds = 1...3_600
    /// Bytes of a key at which a partition is split.
    public static let splitKeyBytesMax = 256
    /// Partitions that splits add for each worker.
    public static let addedPerMemberMax = 64
    /// Parts of one split.
    static let partsMax = 64

    /// Whether a group can have this name, which becomes part of keys and of the text of fences.
    public static func isGroup(_ name: [UInt8]) -> Bool {
        (1...textBytesMax).contains(name.count) && !name.contains(UInt8(ascii: "/"))
            && String(validating: name, as: UTF8.self) != nil
    }
}

extension RecordReader.Field {
    /// A string. It must be UTF-8, as protobuf requires.
    func text(atMost bound: Int = PartitionLimits.textBytesMax) throws(CommandReader.Malformed) -> [UInt8] {
        let bytes = try bytes(atMost: bound)
        guard String(validating: bytes, as: UTF8.self) != nil else { throw CommandReader.Malformed() }
        return bytes
    }
}
