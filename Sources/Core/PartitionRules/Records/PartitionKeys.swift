internal import Bytes
package import MVCC
internal import Registries

/// The keys of a group. They have one prefix, so that one range read returns all of them, and one watch follows them.
package struct PartitionKeys {
    package static let all = SystemKeyspace.prefix + Array("partition/".utf8)

    /// `\0holdfast/partition/<group>/`
    package let prefix: [UInt8]

    package init(_ group: [UInt8]) { prefix = Self.all + group + [Self.slash] }

    /// A ``PartitionRollback``. It is outside the prefix, where clients of older releases would take it for a part of the table.
    var rollback: [UInt8] {
        SystemKeyspace.prefix + Array("partition-rollback/".utf8) + prefix.dropFirst(Self.all.count)
    }

    /// A ``LoadPlan`` that waits for approval. It is outside the prefix, because workers and routers do not need it.
    var proposal: [UInt8] {
        SystemKeyspace.prefix + Array("partition-proposal/".utf8) + prefix.dropFirst(Self.all.count)
    }

    /// The sweep whose record is the group's ``PendingPlacement``.
    var placement: Sweep { Sweep(.placement, Array(prefix.dropFirst(Self.all.count).dropLast())) }

    /// A ``PartitionSettings``.
    package var settings: [UInt8] { prefix + Array("settings".utf8) }
    /// The last ``PartitionDecision``.
    var decision: [UInt8] { prefix + Array("decision".utf8) }
    /// ``PartitionMember``s, each attached to its lease.
    var members: [UInt8] { prefix + Array("member/".utf8) }
    /// ``PartitionMember``s that wait for their names, each attached to its lease.
    var successors: [UInt8] { prefix + Array("successor/".utf8) }
    /// ``PartitionBlock``s.
    package var table: [UInt8] { prefix + Array("table/".utf8) }

    package func member(_ number: Revision) -> [UInt8] { Self.numbered(members, UInt64(bitPattern: number.number)) }

    func successor(_ number: Revision) -> [UInt8] { Self.numbered(successors, UInt64(bitPattern: number.number)) }

    package func block(of partition: Int) -> [UInt8] {
        Self.numbered(table, UInt64(partition / PartitionBlock.partitionsMax))
    }

    /// These keys have the same order as their numbers.
    private static func numbered(_ prefix: [UInt8], _ number: UInt64) -> [UInt8] {
        var key = prefix
        key.appendBigEndian(number)
        return key
    }

    private static let slash = UInt8(ascii: "/")

    /// The names of all groups.
    static func groups(in store: StoreView) -> [[UInt8]] {
        var (names, rest) = ([[UInt8]](), KeyRange.prefix(all))
        while let key = (try? store.range(RangeQuery(rest, limit: 1, keysOnly: true)))?.keyValues.first?.key {
            let name = Array(key.dropFirst(all.count).prefix { $0 != slash })
            names.append(name)
            rest = KeyRange(key: all + name + [slash + 1], end: rest.end)
        }
        return names
    }

    /// The group and the worker's number in the key of a worker; nil for other keys.
    package static func member(in key: [UInt8]) -> (group: [UInt8], number: Revision)? {
        number(in: key) { $0.members }
    }

    static func successor(in key: [UInt8]) -> (group: [UInt8], number: Revision)? { number(in: key) { $0.successors } }

    /// The number in the key of a worker or a successor.
    static func number(in key: UnsafeRawBufferPointer) -> Revision {
        Revision(key.suffix(8).reduce(0) { $0 << 8 | Int64($1) })
    }

    private static func number(in key: [UInt8], below folder: (Self) -> [UInt8]) -> (group: [UInt8], number: Revision)?
    {
        guard key.starts(with: all), let end = key[all.count...].firstIndex(of: slash) else { return nil }
        let group = Array(key[all.count..<end])
        let prefix = folder(Self(group))
        guard key.count == prefix.count + 8, key.starts(with: prefix) else { return nil }
        return (group, Revision(key.suffix(8).reduce(0) { $0 << 8 | Int64($1) }))
    }
}
