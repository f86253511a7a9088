internal import Bytes
internal import MVCC
internal import Registries

/// The owners of a group's partitions before the last approved plan. The history of the table has them too, but busy locks push that out within seconds.
///
/// An owner is named by its ``PartitionMember/seniority``, which a restart does not change.
struct PartitionRollback {
    /// The owners of the initial partitions, or of their first ranges.
    private var owners: [Revision] = []
    /// The owners of the further ranges of each initial partition, in the order of their keys.
    private var further: [Int: [(start: [UInt8], owner: Revision)]] = [:]

    init(_ group: PartitionGroup) {
        let seniority = group.seniorities
        owners = group.partitions.prefix(group.settings.partitions).map { seniority[$0.owner] ?? .zero }
        for number in group.splitRanges.joined() where number >= owners.count {
            let range = group.range(of: number)
            further[range.base, default: []].append((range.start, seniority[group.partitions[number].owner] ?? .zero))
        }
    }

    /// Nil for bytes that are not the owners of this many initial partitions.
    init?(_ bytes: [UInt8], partitions: Int) {
        let isRead = bytes.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            return (try? read(&reader, partitions: partitions)) != nil
        }
        guard isRead else { return nil }
    }

    private mutating func read(_ reader: inout CommandReader, partitions: Int) throws(CommandReader.Malformed) {
        for _ in 0..<partitions { owners.append(Revision(try reader.signed())) }
        while !reader.cursor.isAtEnd {
            let base = Int(try reader.uint32())
            further[base, default: []].append((try reader.bytes(), Revision(try reader.signed())))
        }
    }

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        for owner in owners { bytes.append(signed: owner.number) }
        for (base, ranges) in further.sorted(by: { $0.key < $1.key }) {
            for range in ranges {
                bytes.appendVarint(UInt64(base))
                bytes.appendLengthPrefixed(range.start)
                bytes.append(signed: range.owner.number)
            }
        }
        return bytes
    }

    /// The worker that owned the first key of the range.
    func owner(of range: PartitionRange) -> Revision {
        let ranges = further[range.base] ?? []
        let count = ranges.countOfPrefix { !range.start.lexicographicallyPrecedes($0.start) }
        return count > 0 ? ranges[count - 1].owner : owners.indices.contains(range.base) ? owners[range.base] : .zero
    }
}

extension Array {
    /// How many elements at the start meet a condition that no later one meets.
    fileprivate func countOfPrefix(while condition: (Element) -> Bool) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if condition(self[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
