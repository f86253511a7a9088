internal import ClientCore
internal import EtcdAPI
package import HoldfastAPI

/// The owners of all partitions of a group, at one revision.
public struct PartitionTable: Sendable {
    let routes: PartitionRoutes
    public let revision: Revision

    /// The number of partitions. In a group that splits them it includes numbers that merges have left unused: see ``numbers``.
    public var count: Int { routes.count }

    /// The numbers of the partitions that have keys.
    public var numbers: [Int] { (0..<count).filter { routes.shape(of: $0)?.isUnused != true } }

    /// The keys of a partition; nil if it has none.
    public func range(of partition: Int) -> PartitionRange? {
        let shape = routes.shape(of: partition)
        return (0..<count).contains(partition) && shape?.isUnused != true ? PartitionRange(of: partition, shape) : nil
    }

    /// The settings of the group. Throws ``HoldfastError/Code/unsupported`` if this client is too old for them.
    public var settings: PartitionSettings {
        get throws(HoldfastError) { try PartitionSettings(routes.settings) }
    }

    /// The workers of the group, in the order in which they joined. Their names are unique.
    public var members: [PartitionMember] { routes.memberNumbers.compactMap(owner) }

    /// The last decision of an operator about moves.
    public var decision: PartitionDecision? { routes.decision.flatMap(PartitionDecision.init) }

    /// Whether the table determines the owner of a key. False for a consumer group that divides its messages by offset,
    /// or that no worker has joined at feature level 7.
    public var routesKeys: Bool { routes.routesKeys }

    /// The partition to which a key belongs. It changes only in a group that splits partitions.
    public func partition(of key: Key) -> Int { routes.partition(of: key.bytes) }

    /// The number by which requests name the owner of a partition; 0 if it has none.
    package func memberNumber(owning partition: Int) -> Int64 { routes[partition].owner }

    package func shape(of partition: Int) -> PartitionShapeMessage? { routes.shape(of: partition) }

    /// The owner of a partition; nil if there is none.
    public func owner(of partition: Int) -> PartitionMember? { owner(routes[partition].owner) }

    /// The owner of a key's partition; nil if there is none, or without ``routesKeys``.
    public func owner(of key: Key) -> PartitionMember? { routesKeys ? owner(of: partition(of: key)) : nil }

    /// The owner of a partition, and the worker to which it moves.
    public subscript(partition: Int) -> PartitionAssignment {
        let (place, shape) = (routes[partition], routes.shape(of: partition))
        var assignment = PartitionAssignment(
            owner: routes.member(place.owner)?.memberName, epoch: place.epoch,
            nextOwner: place.next == place.owner ? nil : routes.member(place.next)?.memberName,
            isBeingRevoked: place.isRecalled)
        assignment.isBeingSplit = shape?.splitAt.isEmpty == false
        assignment.isBeingMerged = shape?.isMerging == true
        return assignment
    }

    private func owner(_ number: Int64) -> PartitionMember? {
        guard let record = routes.member(number) else { return nil }
        var member = PartitionMember(
            record.memberName, metadata: Value(record.metadata), zone: record.zone, weight: Int(max(record.weight, 1)))
        member.isAway = record.isAway
        return member
    }
}

extension PartitionTable {
    /// Creates the table from the keys of a group at one revision.
    init(prefix: [UInt8], keys: Read<[KeyValue]>) {
        var start = PartitionTableResponse()
        start.prefix = prefix
        var routes = PartitionRoutes(start)
        for keyValue in keys.content { routes.take(keyValue.key.bytes, keyValue.value.bytes) }
        self.init(routes: routes, revision: keys.revision)
    }
}
