internal import Bytes
internal import MVCC

/// The owners of a group's partitions before the last approved plan. The history of the table has them too, but busy locks push that out within seconds.
struct PartitionRollback {
    /// Older releases do not write this record.
    static let featureLevel: UInt32 = 4

    let owners: [Revision]

    init(_ group: PartitionGroup) { owners = group.partitions.map(\.owner) }

    /// Nil for bytes that are not the owners of this many partitions.
    init?(_ bytes: [UInt8], partitions: Int) {
        owners = bytes.withUnsafeBytes { buffer in
            var cursor = ByteCursor(buffer)
            return (0..<partitions).compactMap { _ in cursor.readVarint().map { Revision(Int64(bitPattern: $0)) } }
        }
        guard owners.count == partitions else { return nil }
    }

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        for owner in owners { bytes.append(signed: owner.number) }
        return bytes
    }
}
