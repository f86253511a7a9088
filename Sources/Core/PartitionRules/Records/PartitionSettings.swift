internal import Bytes
internal import Registries

/// The settings of a partition group, which an operator chooses.
///
/// Its encoding is the message `holdfast.v1.PartitionSettings`.
public struct PartitionSettings: Hashable, Sendable {
    /// How partitions are assigned to workers.
    public enum Assignor: UInt8, CaseIterable, Hashable, Sendable {
        /// Divides partitions by weight, with as few moves as possible.
        case sticky = 0
        /// Gives each worker neighbouring partitions: the first workers by name get the first partitions.
        case range = 1
        /// Uses a hash of partition and worker, so that the list of workers determines the placement.
        case rendezvous = 2
        /// Uses pins only.
        case manual = 3
        /// Moves partitions by the ``LoadPlan``s of the leader.
        case load = 4
    }

    /// Which moves need the approval of an operator.
    public enum Approval: UInt8, CaseIterable, Hashable, Sendable {
        case none = 0
        /// Moves between live workers, unless the owner is being drained.
        case rebalancing = 1
        case everything = 2
    }

    /// Partitions that a worker owns as long as it belongs to the group.
    public struct Pin: Hashable, Sendable {
        public var first: Int
        public var last: Int
        public var member: [UInt8]
    }

    /// The number of partitions before any split.
    public var partitions = 0
    /// The first key of the second partition, the third and so on, if partitions are key ranges. If empty, a hash of the key selects the partition.
    public var boundaries: [[UInt8]] = []
    public var assignor = Assignor.sticky
    public var approval = Approval.none
    /// The maximum number of partitions that move between workers at the same time; 0 for no limit.
    public var movesMax = 0
    /// Whether moves between live workers are stopped: no owner is asked to release another partition.
    public var isPaused = false
    /// Names of workers that keep their partitions but get no new ones.
    public var cordoned: [[UInt8]] = []
    /// Names of workers that release all their partitions.
    public var draining: [[UInt8]] = []
    public var pins: [Pin] = []
    /// The number of standbys for each partition.
    public var standbys = 0
    /// The reason for the settings, for people.
    public var note: [UInt8] = []
    /// With ``Assignor/load``: whether partitions are split and merged.
    public var splits = false
    /// With ``Assignor/load``: the time between two plans; 0 for the default.
    public var roundSeconds = 0
    /// Only a ``ConsumerJoin`` sets it.
    public var consumers: ConsumerGroup?

    /// The time between two plans.
    public var effectiveRoundSeconds: Int { roundSeconds == 0 ? 30 : roundSeconds }

    public init(partitions: Int) { self.partitions = partitions }

    /// What ``init(_:)`` requires. Stored errors contain this text, so it never changes.
    public static let requirements =
        "a group must have 1 to 16384 partitions; boundaries, if any, must be ascending and one fewer than partitions; pins must name existing partitions, at most 32768 in 4096 ranges; at most 1024 members can be cordoned, and as many drained; split and round_seconds, up to 3600, require the assignor LOAD"

    /// Nil for bytes that are not settings within ``PartitionLimits``.
    public init?(_ bytes: [UInt8]) {
        guard RecordReader.read(bytes, { try read(&$0) }) != nil else { return nil }
        let isOrdered = zip(boundaries, boundaries.dropFirst()).allSatisfy { $0.lexicographicallyPrecedes($1) }
        guard (1...PartitionLimits.partitionsMax).contains(partitions), isOrdered,
            assignor == .load || !splits && roundSeconds == 0,
            boundaries.isEmpty || boundaries.count == partitions - 1 && boundaries[0] != [],
            pins.allSatisfy({ $0.first <= $0.last && $0.last < partitions && !$0.member.isEmpty }),
            pins.reduce(0, { $0 + $1.last - $1.first + 1 }) <= PartitionLimits.pinnedMax
        else { return nil }
    }

    /// Checks each setting, but not whether they fit together.
    mutating func read(_ reader: inout RecordReader, skipsBoundaries: Bool = false) throws(CommandReader.Malformed) {
        while let (number, field) = try reader.next() {
            switch number {
            case 1: partitions = Int(try field.integer(atMost: UInt64(PartitionLimits.partitionsMax)))
            case 2 where skipsBoundaries: continue
            case 2: boundaries.append(try field.bytes(atMost: PartitionLimits.boundaryBytesMax))
            case 3: assignor = try Self.known(Assignor(rawValue: UInt8(try field.integer(atMost: 255))))
            case 4: approval = try Self.known(Approval(rawValue: UInt8(try field.integer(atMost: 255))))
            case 5: movesMax = Int(try field.integer(atMost: UInt64(PartitionLimits.partitionsMax)))
            case 6: isPaused = try field.integer(atMost: 1) == 1
            case 7: cordoned.append(try field.text())
            case 8: draining.append(try field.text())
            case 9: pins.append(try Pin(field))
            case 10: standbys = Int(try field.integer(atMost: UInt64(PartitionLimits.standbysMax)))
            case 11: note = try field.text()
            case 12: splits = try field.integer(atMost: 1) == 1
            case 13: roundSeconds = Int(try field.integer(atMost: UInt64(PartitionLimits.roundSeconds.upperBound)))
            case 14: consumers = try ConsumerGroup(field)
            default: throw CommandReader.Malformed()
            }
            guard boundaries.count < PartitionLimits.partitionsMax, cordoned.count <= PartitionLimits.membersMax,
                draining.count <= PartitionLimits.membersMax, pins.count <= PartitionLimits.pinsMax
            else { throw CommandReader.Malformed() }
        }
    }

    private static func known<Value>(_ value: Value?) throws(CommandReader.Malformed) -> Value {
        guard let value else { throw CommandReader.Malformed() }
        return value
    }

    public var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(field: 1, UInt64(partitions))
        for boundary in boundaries { bytes.append(element: boundary, of: 2) }
        bytes.append(field: 3, UInt64(assignor.rawValue))
        bytes.append(field: 4, UInt64(approval.rawValue))
        bytes.append(field: 5, UInt64(movesMax))
        bytes.append(field: 6, isPaused ? 1 : 0)
        for name in cordoned { bytes.append(element: name, of: 7) }
        for name in draining { bytes.append(element: name, of: 8) }
        for pin in pins { bytes.append(element: pin.encoded, of: 9) }
        bytes.append(field: 10, UInt64(standbys))
        bytes.append(field: 11, note)
        bytes.append(field: 12, splits ? 1 : 0)
        bytes.append(field: 13, UInt64(roundSeconds))
        bytes.append(field: 14, consumers?.encoded ?? [])
        return bytes
    }
}

extension PartitionSettings.Pin {
    fileprivate init(_ field: RecordReader.Field) throws(CommandReader.Malformed) {
        self.init(first: 0, last: 0, member: [])
        var reader = try field.record()
        while let (number, field) = try reader.next() {
            switch number {
            case 1: first = Int(try field.integer(atMost: UInt64(PartitionLimits.partitionsMax)))
            case 2: last = Int(try field.integer(atMost: UInt64(PartitionLimits.partitionsMax)))
            case 3: member = try field.text()
            default: throw CommandReader.Malformed()
            }
        }
    }

    fileprivate var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(field: 1, UInt64(first))
        bytes.append(field: 2, UInt64(last))
        bytes.append(field: 3, member)
        return bytes
    }
}

/// Finds the partition of a key. All clients of a group must always find the same one, in every language.
extension PartitionSettings {
    /// The partition of a key before any split: by ``boundaries`` if there are any, otherwise ``hash(of:)`` modulo the number of partitions.
    /// See also ``ConsumerGroup/hasOldHash``.
    public func partition(of key: [UInt8]) -> Int {
        if consumers?.hasOldHash == true {
            var hash = StableHash()
            hash.add(key)
            return Int(hash.value % UInt64(partitions))
        }
        guard boundaries.isEmpty else {
            var (low, high) = (0, boundaries.count)
            while low < high {
                let middle = (low + high) / 2
                if key.lexicographicallyPrecedes(boundaries[middle]) { high = middle } else { low = middle + 1 }
            }
            return low
        }
        return Int(Self.hash(of: key) % UInt64(partitions))
    }

    /// The place of a key in a ``PartitionRange``: the key itself if there are ``boundaries``, otherwise the eight bytes of ``hash(of:)``.
    public func position(of key: [UInt8]) -> [UInt8] {
        boundaries.isEmpty ? PartitionRange.position(Self.hash(of: key)) : key
    }

    /// The first eight bytes of the key's SHA-256 hash, as a big-endian number. Every language has this function, and all implementations agree.
    public static func hash(of key: [UInt8]) -> UInt64 {
        SHA256.of(key).bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
}
