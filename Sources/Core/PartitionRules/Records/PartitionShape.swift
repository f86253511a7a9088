internal import Bytes
public import MVCC
internal import Registries

/// The keys of a partition: those of an initial partition whose positions lie in a range. See ``PartitionSettings/position(of:)``.
public struct PartitionRange: Hashable, Sendable {
    /// The initial partition. Its first range has its number.
    public var base: Int
    /// The first position; empty for the first range.
    public var start: [UInt8] = []
    /// The position after the last; empty for the last range.
    public var end: [UInt8] = []

    public func contains(_ position: [UInt8]) -> Bool {
        !position.lexicographicallyPrecedes(start) && (end.isEmpty || position.lexicographicallyPrecedes(end))
    }

    static func position(_ hash: UInt64) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendBigEndian(hash)
        return bytes
    }

    static func hash(_ position: [UInt8]) -> UInt64 { position.reduce(0) { $0 << 8 | UInt64($1) } }

    /// In a group without boundaries: the hashes in the range.
    var hashes: ClosedRange<UInt64> { Self.hash(start)...max(Self.hash(start), Self.hash(end) &- 1) }

    /// In a group without boundaries: its part of the keys of the initial partition.
    public var fraction: Double { (Double(hashes.upperBound - hashes.lowerBound) + 1) / 0x1p64 }
}

/// A partition's keys after splits and merges, and its planned split or merge. Its encoding is the message
/// `holdfast.v1.PartitionShape`.
public struct PartitionShape: Hashable, Sendable {
    /// Changes only keys that have no owner, so a key never has two. The resulting partitions are then granted as usual.
    public enum Change: Hashable, Sendable {
        /// The partition keeps the keys before the first part.
        case split([Part])
        /// The neighbour has this change too. The partition with the earlier keys gets those of both.
        case merge(with: Int)
    }

    /// The keys from a position up to the next part, and the worker that gets them.
    public struct Part: Hashable, Sendable {
        public var start: [UInt8]
        public var next: Revision
    }

    /// Nil for a whole initial partition.
    public var range: PartitionRange?
    public var isUnused = false
    public var change: Change?

    init(range: PartitionRange? = nil, isUnused: Bool = false) { (self.range, self.isUnused) = (range, isUnused) }

    func encoded(of partition: Int) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(field: 1, UInt64(partition))
        bytes.append(field: 2, UInt64(range?.base ?? partition))
        bytes.append(field: 3, range?.start ?? [])
        bytes.append(field: 4, range?.end ?? [])
        bytes.append(field: 5, isUnused ? 1 : 0)
        switch change {
        case nil: break
        case .split(let parts):
            for part in parts { bytes.append(element: part.start, of: 6) }
            bytes.append(field: 7, packed: parts.map { UInt64($0.next.number) })
        case .merge(let other):
            bytes.append(field: 8, 1)
            bytes.append(field: 9, UInt64(other))
        }
        return bytes
    }

    static func read(_ field: RecordReader.Field) throws(CommandReader.Malformed) -> (partition: Int, shape: Self) {
        var (reader, partition, range, shape) = (try field.record(), 0, PartitionRange(base: 0), Self())
        var parts: [Part] = []
        let numberMax = UInt64(PartitionLimits.partitionsMax - 1)
        while let (number, field) = try reader.next() {
            switch number {
            case 1: partition = Int(try field.integer(atMost: numberMax))
            case 2: range.base = Int(try field.integer(atMost: numberMax))
            case 3: range.start = try field.bytes(atMost: PartitionLimits.splitKeyBytesMax)
            case 4: range.end = try field.bytes(atMost: PartitionLimits.splitKeyBytesMax)
            case 5: shape.isUnused = try field.integer(atMost: 1) == 1
            case 6: parts.append(Part(start: try field.bytes(atMost: PartitionLimits.splitKeyBytesMax), next: .zero))
            case 7:
                for (place, next) in try field.integers(atMost: parts.count).enumerated() {
                    parts[place].next = Revision(Int64(clamping: next))
                }
            case 8: shape.change = .merge(with: 0)
            case 9: shape.change = .merge(with: Int(try field.integer(atMost: numberMax)))
            default: throw CommandReader.Malformed()
            }
        }
        if !parts.isEmpty { shape.change = .split(parts) }
        shape.range = range == PartitionRange(base: partition) ? nil : range
        return (partition, shape)
    }
}
