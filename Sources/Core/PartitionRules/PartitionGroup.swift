internal import Bytes
public import MVCC
internal import OldRules
package import Registries

/// A partition group as it is stored: settings, workers, and the owners of the partitions.
///
/// An owner that is not among the workers has left: it owns no partition any more, whatever the table says. So no grant
/// from before a backup is valid after a restore, and whatever deletes a worker's key takes its partitions away.
public struct PartitionGroup: Sendable {
    let keys: PartitionKeys
    public internal(set) var settings: PartitionSettings
    /// In the order in which they joined.
    public internal(set) var members: [PartitionMember] = []
    /// Oldest first.
    public internal(set) var successors: [Successor] = []
    public internal(set) var partitions: [Partition] = []
    public internal(set) var decision: PartitionDecision?
    /// The leader's plan that waits for approval.
    var proposal = LoadPlan()
    /// The cluster's feature level, on which the placement depends.
    var featureLevel: UInt32 = 0
    /// During a ``Recovery`` no partition gets an owner.
    var isRecovering = false
    /// Nil if the whole group was read.
    var excerpt: Excerpt?
    /// The partitions as the store has them.
    private var stored: [Partition] = []

    /// A group that does not exist yet.
    init(_ keys: PartitionKeys, _ settings: PartitionSettings) {
        self.keys = keys
        self.settings = settings
        partitions = Array(repeating: Partition(), count: settings.partitions)
    }

    /// Nil if the group does not exist, or did not exist at that revision.
    ///
    /// - Parameter featureLevel: that of the cluster. Only ``plan`` and the decisions need it.
    public init?(_ name: [UInt8], in store: StoreView, at revision: Revision = .zero, featureLevel: UInt32 = 0) {
        self.init(name, asStoredIn: store, at: revision, featureLevel: featureLevel)
        forgetTheGone()
    }

    /// For an entry that places the group. It gives successors the partitions that they wait for.
    package init?(_ name: [UInt8], decidedIn registry: RegistryView) {
        self.init(name, asStoredIn: registry.store, at: .zero, featureLevel: registry.featureLevel)
        if let pending = PendingPlacement(of: keys, in: registry.store) {
            let seats = seats
            pass(to: pending.heirs.filter { seats[$0.value] != nil }, at: registry.revision)
        }
        forgetTheGone()
    }

    private init?(_ name: [UInt8], asStoredIn store: StoreView, at revision: Revision, featureLevel: UInt32) {
        self.featureLevel = featureLevel
        let keys = PartitionKeys(name)
        let query = RangeQuery(.prefix(keys.prefix), revision: revision)
        guard PartitionLimits.isGroup(name), let records = try? store.range(query).keyValues else { return nil }
        var (settings, waiting) = (PartitionSettings?.none, [Successor]())
        for record in records {
            if record.key == keys.settings {
                settings = PartitionSettings(record.value)
            } else if record.key == keys.decision {
                decision = PartitionDecision(record.value)
            } else if let (_, number) = PartitionKeys.member(in: record.key) {
                guard var member = PartitionMember(record.value) else { return nil }
                member.number = number
                members.append(member)
            } else if let (_, number) = PartitionKeys.successor(in: record.key) {
                guard var member = PartitionMember(record.value) else { return nil }
                member.number = number
                waiting.append(Successor(member: member, lease: record.lease))
            } else {
                guard let block = PartitionBlock(record.value) else { return nil }
                partitions += block.partitions
            }
        }
        guard let settings, settings.partitions <= partitions.count else { return nil }
        self.settings = settings
        self.keys = keys
        stored = partitions
        successors = stillWaiting(waiting)
        isRecovering = revision == .zero && store.get(Recovery.key) != nil
        if settings.assignor == .load, revision == .zero, let record = store.get(keys.proposal) {
            proposal = LoadPlan(record.value) ?? LoadPlan()
        }
    }

    /// The successors that still wait. A successor's key stays until its lease ends, even if it has become an active
    /// worker, or is away and its predecessor has gone.
    func stillWaiting(_ stored: [Successor]) -> [Successor] {
        let seats = seats
        return stored.filter { seats[$0.member.number] == nil && (!$0.member.isAway || seats[$0.member.origin] != nil) }
    }

    /// All keys of a group.
    public static func range(of name: [UInt8]) -> KeyRange { .prefix(PartitionKeys(name).prefix) }

    /// The keys on which a group and its ``plan`` depend.
    public static func ranges(readFor name: [UInt8]) -> [KeyRange] {
        [range(of: name), KeyRange(key: PartitionKeys(name).proposal)]
    }

    /// The prefix of the keys of all groups.
    public static let prefix = PartitionKeys.all

    /// The partitions as encoded messages `holdfast.v1.PartitionBlock`.
    public var blocks: [[UInt8]] { blockRanges.map { PartitionBlock.encoded(partitions[$0]) } }

    /// Writes the blocks that have changed.
    var changes: [PutOperation] {
        blockRanges.filter { stored.count < $0.upperBound || stored[$0] != partitions[$0] }.map {
            PutOperation(key: keys.block(of: $0.lowerBound), value: PartitionBlock.encoded(partitions[$0]))
        }
    }

    private var blockRanges: [Range<Int>] {
        stride(from: 0, to: partitions.count, by: PartitionBlock.partitionsMax).map {
            $0..<min($0 + PartitionBlock.partitionsMax, partitions.count)
        }
    }

    /// Takes partitions away from workers that have left or whose leases have ended.
    mutating func forgetTheGone() {
        let seats = seats
        for index in partitions.indices {
            if partitions[index].owner != .zero, seats[partitions[index].owner] == nil { partitions[index].free() }
            if partitions[index].next != .zero, seats[partitions[index].next] == nil { partitions[index].stay() }
        }
    }

    /// Finds the indexes of workers in ``members`` by their numbers.
    var seats: PartitionSeats { PartitionSeats(members) }

    /// The ``PartitionMember/seniority`` of each worker, by its number.
    var seniorities: [Revision: Revision] { Dictionary(members.map { ($0.number, $0.seniority) }) { $1 } }

    /// The epoch and the lease of the partition's current owner; nil if there is no owner.
    package static func owner(of partition: Int, in group: [UInt8], _ store: StoreView) -> (
        epoch: Revision, lease: LeaseID
    )? {
        var blocks = PartitionBlocks(of: group, in: store)
        guard let found = blocks.partition(partition) else { return nil }
        return store.get(blocks.keys.member(found.owner)).map { (found.epoch, $0.lease) }
    }

    /// The name of the worker with this number.
    public func name(of number: Revision) -> String {
        members.first { $0.number == number }.map { String(decoding: $0.name, as: UTF8.self) } ?? ""
    }
}

extension PartitionGroup {
    func allows(_ feature: OldFeature) -> Bool { featureLevel >= feature.level }
}
