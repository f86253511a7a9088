internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI

/// The owners of all partitions of a group, at one revision.
public struct PartitionTable: Sendable {
    let routes: PartitionRoutes
    public let revision: Revision

    /// The number of partitions.
    public var count: Int { routes.count }

    /// The settings of the group. Throws ``HoldfastError/Code/unsupported`` if this client is too old for them.
    public var settings: PartitionSettings {
        get throws(HoldfastError) { try PartitionSettings(routes.settings) }
    }

    /// The members of the group, in the order in which they joined. Their names are unique.
    public var members: [PartitionMember] { routes.memberNumbers.compactMap(owner) }

    /// The last decision of an operator about moves.
    public var decision: PartitionDecision? { routes.decision.flatMap(PartitionDecision.init) }

    /// The partition to which a key belongs. It never changes.
    public func partition(of key: Key) -> Int { routes.partition(of: key.bytes) }

    /// The number by which requests name the owner of a partition; 0 if it has none.
    package func memberNumber(owning partition: Int) -> Int64 { routes[partition].owner }

    /// The owner of a partition; nil if there is none.
    public func owner(of partition: Int) -> PartitionMember? { owner(routes[partition].owner) }

    /// The owner of a key's partition; nil if there is none.
    public func owner(of key: Key) -> PartitionMember? { owner(of: partition(of: key)) }

    /// The owner of a partition, and the member to which it moves.
    public subscript(partition: Int) -> PartitionAssignment {
        let place = routes[partition]
        return PartitionAssignment(
            owner: routes.member(place.owner)?.memberName, epoch: place.epoch,
            nextOwner: routes.member(place.next)?.memberName, isBeingRevoked: place.isRecalled)
    }

    private func owner(_ number: Int64) -> PartitionMember? {
        routes.member(number).map {
            PartitionMember(
                $0.memberName, metadata: Value($0.metadata), zone: $0.zone, weight: Int(max($0.weight, 1)))
        }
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
