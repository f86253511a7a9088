package import MVCC
internal import Registries

/// Neighbouring partitions, which share one key. So a table with thousands of partitions takes only a few keys to read and change.
///
/// Its encoding is the message `holdfast.v1.PartitionBlock`: lists with one element for each partition, omitted if all elements are zero.
package struct PartitionBlock {
    package static let partitionsMax = 64

    /// The number of the first partition.
    package private(set) var first = 0
    package var partitions: [Partition] = []

    var encoded: [UInt8] { Self.encoded(partitions[...], first: first) }

    static func encoded(_ partitions: ArraySlice<Partition>) -> [UInt8] {
        encoded(partitions, first: partitions.startIndex)
    }

    private static func encoded(_ partitions: ArraySlice<Partition>, first: Int) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(field: 1, UInt64(first))
        bytes.append(field: 2, UInt64(partitions.count))
        bytes.append(field: 3, packed: partitions.lazy.map { UInt64($0.owner.number) })
        bytes.append(field: 4, packed: partitions.lazy.map { UInt64($0.epoch.number) })
        bytes.append(field: 5, packed: partitions.lazy.map { UInt64($0.next.number) })
        bytes.append(field: 6, packed: partitions.lazy.map { $0.isRecalled ? 1 : 0 })
        let standbys = partitions.lazy.map(\.standbys.count).max() ?? 0
        bytes.append(
            field: 7,
            packed: partitions.lazy.flatMap { partition in
                (0..<standbys).lazy.map { $0 < partition.standbys.count ? UInt64(partition.standbys[$0].number) : 0 }
            })
        for (place, partition) in partitions.enumerated() where !partition.hasInitialShape {
            bytes.append(element: partition.shape.encoded(of: first + place), of: 8)
        }
        bytes.append(field: 9, packed: partitions.lazy.map(\.cause.number))
        return bytes
    }

    /// Nil for bytes that are not a block.
    package init?(_ value: [UInt8]) {
        guard RecordReader.read(value, { try read(&$0) }) != nil else { return nil }
    }

    /// Whether a partition of an encoded block has another shape than its initial one. This decodes no partition.
    static func hasShapes(_ value: [UInt8]) -> Bool {
        RecordReader.read(value) { reader in
            while let (number, _) = try reader.next() { if number == 8 { return true } }
            return false
        } ?? false
    }

    private mutating func read(_ reader: inout RecordReader) throws(CommandReader.Malformed) {
        while let (number, field) = try reader.next() {
            switch number {
            case 1: first = Int(try field.integer(atMost: UInt64(PartitionLimits.partitionsMax)))
            case 2:
                let count = Int(try field.integer(atMost: UInt64(Self.partitionsMax)))
                partitions = Array(repeating: Partition(), count: count)
            case 3: try each(field) { $0.owner = $1 }
            case 4: try each(field) { $0.epoch = $1 }
            case 5: try each(field) { $0.next = $1 }
            case 6: try each(field) { $0.isRecalled = $1 != .zero }
            case 7: try each(field, atMost: PartitionLimits.standbysMax) { if $1 != .zero { $0.standbys.append($1) } }
            case 8:
                let (partition, shape) = try PartitionShape.read(field)
                guard partitions.indices.contains(partition - first) else { throw CommandReader.Malformed() }
                partitions[partition - first].shape = shape
            case 9: try each(field) { $0.cause = LoadCause(number: UInt64($1.number)) }
            default: throw CommandReader.Malformed()
            }
        }
    }

    /// Passes each partition its elements of a list, which has the same number of elements for each partition.
    private mutating func each(
        _ field: RecordReader.Field, atMost elementsMax: Int = 1, _ body: (inout Partition, Revision) -> Void
    ) throws(CommandReader.Malformed) {
        let integers = try field.integers(atMost: partitions.count * elementsMax)
        guard !integers.isEmpty, integers.count % partitions.count == 0 else { throw CommandReader.Malformed() }
        let elements = integers.count / partitions.count
        for (index, integer) in integers.enumerated() {
            guard let number = Int64(exactly: integer) else { throw CommandReader.Malformed() }
            body(&partitions[index / elements], Revision(number))
        }
    }
}

/// Reads the partitions of a group one by one, for requests that need only a few of them.
package struct PartitionBlocks {
    let keys: PartitionKeys
    private let store: StoreView
    private var blocks: [Int: PartitionBlock?] = [:]
    private var changed: Set<Int> = []

    package init(of group: [UInt8], in store: StoreView) { (keys, self.store) = (PartitionKeys(group), store) }

    func has(member: Revision) -> Bool { member != .zero && store.get(keys.member(member)) != nil }

    func isAway(member: Revision) -> Bool {
        store.get(keys.member(member)).flatMap { PartitionMember($0.value) }?.isAway == true
    }

    /// Without the boundaries, which can be most of them. Nil if there is no such group.
    package var settings: PartitionSettings? {
        var settings = PartitionSettings(partitions: 0)
        guard let value = store.get(keys.settings)?.value,
            RecordReader.read(value, { try settings.read(&$0, skipsBoundaries: true) }) != nil
        else { return nil }
        return settings
    }

    /// Nil if there is no such partition.
    package mutating func partition(_ number: Int) -> Partition? {
        let (index, place) = number.quotientAndRemainder(dividingBy: PartitionBlock.partitionsMax)
        if blocks[index] == nil { blocks[index] = store.get(keys.block(of: number)).map { PartitionBlock($0.value) } }
        guard let block = blocks[index] ?? nil, block.partitions.indices.contains(place) else { return nil }
        return block.partitions[place]
    }

    /// Replaces a partition that was read.
    mutating func set(_ number: Int, _ partition: Partition) {
        let (index, place) = number.quotientAndRemainder(dividingBy: PartitionBlock.partitionsMax)
        blocks[index]??.partitions[place] = partition
        changed.insert(index)
    }

    var changes: [PutOperation] {
        changed.sorted().compactMap { blocks[$0] ?? nil }
            .map { PutOperation(key: keys.block(of: $0.first), value: $0.encoded) }
    }
}
