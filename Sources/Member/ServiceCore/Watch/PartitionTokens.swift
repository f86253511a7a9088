internal import Coordination
package import HoldfastAPI
internal import MVCC
internal import Protobuf

/// Adds fencing tokens as text to the table and to the watch events from which a worker learns of its partitions.
package enum PartitionTokens {
    package static func text(ofPartition number: Int, in group: [UInt8], epoch: Int64) -> String {
        ConditionsText.text("partition", group + "/\(number)".utf8, token: epoch)
    }

    /// The field `fences` of a block. It is empty if the worker has none of its partitions.
    package static func texts(of member: Int64, in block: PartitionBlockMessage, of group: [UInt8]) -> [String] {
        guard member != 0, block.owners.contains(member) else { return [] }
        let first = Int(block.first)
        return zip(first..., zip(block.owners, block.epochs)).map { number, grant in
            grant.0 == member ? text(ofPartition: number, in: group, epoch: grant.1) : ""
        }
    }
}

extension PartitionFollower {
    /// The change with this worker's tokens in its new value; nil unless it changes a block in which the worker has a
    /// partition.
    func addingTokens(to change: Change) -> Change? {
        guard let group = group(ofBlock: change.current.key),
            let block = try? PartitionBlockMessage(decoding: change.current.value)
        else { return nil }
        var (added, change) = (PartitionBlockMessage(), change)
        added.fences = PartitionTokens.texts(of: number.number, in: block, of: group)
        change.current.value += added.encoded()
        return added.fences.isEmpty ? nil : change
    }
}

extension WatchStream {
    /// The worker for which this watcher follows the table.
    func partitionFollower(_ watcher: WatchAddress) -> PartitionFollower? {
        follower?.watchID == watcher.number ? follower?.member : nil
    }
}
