internal import Bytes
public import MVCC
internal import Registries

/// A worker in a partition group (a `member` in the API), which owns partitions until its lease ends.
///
/// Its encoding is the message `holdfast.v1.PartitionMember`.
public struct PartitionMember: Hashable, Sendable {
    public var name: [UInt8]
    /// How many partitions it gets compared with other workers.
    public var weight = 1
    /// The availability zone. Standbys of a partition are in other zones than its owner, as far as there are any.
    public var zone: [UInt8] = []
    /// Information for clients that route requests, such as the worker's address.
    public var metadata: [UInt8] = []
    /// Its host and process ID, for people. A cluster stores it from ``Feature/updates`` on.
    public var process: [UInt8] = []
    /// Whether the worker supports ``PartitionRange``s. A worker of an earlier release would process all keys of a
    /// partition that was split.
    public var knowsRanges = false
    /// Whether this is only a placeholder that keeps the partitions for a process that restarts. The next worker with
    /// its name replaces it at once.
    public var isAway = false
    /// For a successor: the number of the worker that began the succession, whose place in the order of joining it
    /// keeps. For a successor that is away and still waits: the number of the one worker whose partitions it may keep.
    var origin = Revision.zero
    /// Lower for a worker that joined earlier. A restart does not change it.
    var seniority: Revision { origin == .zero ? number : origin }

    /// The revision at which the worker joined, which identifies it. A later process with the same name gets another
    /// number, unless it has the same lease.
    public var number = Revision.zero

    public init(name: [UInt8]) { self.name = name }

    /// Nil for bytes that are not a worker within ``PartitionLimits``.
    public init?(_ bytes: [UInt8]) {
        self.init(name: [])
        guard RecordReader.read(bytes, { try read(&$0) }) != nil, !name.isEmpty else { return nil }
        weight = max(weight, 1)
    }

    /// The name in an encoded worker, whose first field it is. This copies nothing.
    static func name(in encoded: [UInt8]) -> ArraySlice<UInt8> {
        let range: Range<Int> = encoded.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            guard cursor.readVarint() != nil, let length = cursor.readVarint(), length <= UInt64(cursor.count) else {
                return 0..<0
            }
            return (bytes.count - cursor.count)..<(bytes.count - cursor.count + Int(length))
        }
        return encoded[range]
    }

    private mutating func read(_ reader: inout RecordReader) throws(CommandReader.Malformed) {
        while let (number, field) = try reader.next() {
            switch number {
            case 1: name = try field.text()
            case 2: weight = Int(try field.integer(atMost: UInt64(PartitionLimits.weightMax)))
            case 3: zone = try field.text()
            case 4: metadata = try field.bytes(atMost: PartitionLimits.metadataBytesMax)
            case 5: knowsRanges = try field.integer(atMost: 1) == 1
            case 6: isAway = try field.integer(atMost: 1) == 1
            case 7: origin = Revision(Int64(try field.integer(atMost: UInt64(Int64.max))))
            case 15: process = try field.bytes(atMost: PartitionLimits.processBytesMax)
            default: throw CommandReader.Malformed()
            }
        }
    }

    public var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(field: 1, name)
        bytes.append(field: 2, UInt64(weight))
        bytes.append(field: 3, zone)
        bytes.append(field: 4, metadata)
        bytes.append(field: 5, knowsRanges ? 1 : 0)
        bytes.append(field: 6, isAway ? 1 : 0)
        bytes.append(field: 7, UInt64(origin.number))
        bytes.append(field: 15, process)
        return bytes
    }
}
