import Bytes
import MVCC

@testable import Coordination

/// A log with one partition group, and the instructions to its members.
struct PartitionLog {
    typealias Log = LeaseTests.Log

    static let name = Array("jobs".utf8)
    var log = Log()

    init(_ partitions: Int, _ adjust: (inout PartitionSettings) -> Void = { _ in }) throws {
        var settings = PartitionSettings(partitions: partitions)
        adjust(&settings)
        _ = try ask(.configure(settings))
    }

    var group: PartitionGroup {
        guard let group = PartitionGroup(Self.name, in: log.state.view) else { unreachable("the group is there") }
        return group
    }
    var partitions: [Partition] { group.partitions }

    /// Partitions that are being revoked from their owners.
    var recalled: [Int] {
        let partitions = partitions
        return partitions.indices.filter { partitions[$0].isRecalled }
    }

    @discardableResult
    mutating func ask(_ action: PartitionCommand.Action) throws -> Result<Revision, RegistryError> {
        guard let command = PartitionCommand(Self.name, action) else { throw Log.NotUnderstood() }
        switch try log.add(.registry(.partitions(command), nil)).result {
        case .success(.registry(let result)):
            guard case .partitions(let member)? = result.result else { throw Log.NotUnderstood() }
            return .success(member)
        case .success(.rejected(let rejection)): return .failure(rejection)
        default: throw Log.NotUnderstood()
        }
    }

    mutating func adjust(_ body: (inout PartitionSettings) -> Void) throws {
        var settings = group.settings
        body(&settings)
        _ = try ask(.configure(settings)).get()
    }

    /// Joins with a lease of this number. Grants the lease if it does not exist.
    mutating func join(_ lease: Int64, weight: Int = 1, zone: String = "", name: String? = nil) throws -> Revision {
        if log.state.leases[LeaseID(lease)] == nil { _ = try log.grant(lease) }
        var member = PartitionMember(name: Array((name ?? "m\(lease)").utf8))
        member.weight = weight
        member.zone = Array(zone.utf8)
        return try ask(.join(member, LeaseID(lease))).get()
    }

    /// Members release revoked partitions until no more move. Returns the number of partitions that moved.
    mutating func settle() throws -> Int {
        var moved = 0
        while let recalled = recalled.first {
            let partition = partitions[recalled]
            _ = try ask(.release(member: partition.owner, [PartitionGrant(recalled, epoch: partition.epoch)])).get()
            moved += 1
        }
        return moved
    }

    /// Like `settle`, but with one release per member at a time.
    mutating func releaseAll() throws {
        while !recalled.isEmpty {
            let partitions = partitions
            let byOwner = Dictionary(grouping: recalled) { partitions[$0].owner }
            for (owner, mine) in byOwner.sorted(by: { $0.key < $1.key }) {
                try ask(.release(member: owner, mine.map { PartitionGrant($0, epoch: partitions[$0].epoch) }))
            }
        }
    }

    /// The number of partitions of each member, in the order in which they joined.
    var counts: [Int] {
        let group = group
        return group.members.map { member in group.partitions.count { $0.owner == member.number } }
    }

    mutating func mayWrite(_ partition: Int, _ epoch: Revision) throws -> Bool {
        let fence = Fence(.partition(Self.name, partition), token: epoch.number)
        let put = Command.put(PutOperation(key: [9], value: []))
        guard case .success(.put) = try log.add(.conditional(Conditions(fences: [fence]), put)).result else {
            return false
        }
        return true
    }
}
