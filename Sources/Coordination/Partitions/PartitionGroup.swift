internal import Bytes
public import MVCC

/// A partition group as it is stored: settings, members, and the owners of the partitions.
///
/// An owner that is not among the members has left: it owns no partition any more, whatever the table says.
/// So no grant from before a backup is valid after a restore, and whatever deletes a member's key takes its partitions away.
public struct PartitionGroup: Sendable {
    let keys: PartitionKeys
    public internal(set) var settings: PartitionSettings
    /// In the order in which they joined.
    public internal(set) var members: [PartitionMember] = []
    public internal(set) var partitions: [Partition] = []
    public internal(set) var decision: PartitionDecision?
    /// The partitions as the store has them.
    private var stored: [Partition] = []

    /// A group that does not exist yet.
    init(_ keys: PartitionKeys, _ settings: PartitionSettings) {
        self.keys = keys
        self.settings = settings
        partitions = Array(repeating: Partition(), count: settings.partitions)
    }

    /// Nil if the group does not exist, or did not exist at that revision.
    public init?(_ name: [UInt8], in store: StoreView, at revision: Revision = .zero) {
        let keys = PartitionKeys(name)
        let query = RangeQuery(.prefix(keys.prefix), revision: revision)
        guard PartitionLimits.isGroup(name), let records = try? store.range(query).keyValues else { return nil }
        var settings: PartitionSettings?
        for record in records {
            if record.key == keys.settings {
                settings = PartitionSettings(record.value)
            } else if record.key == keys.decision {
                decision = PartitionDecision(record.value)
            } else if let (_, number) = PartitionKeys.member(in: record.key) {
                guard var member = PartitionMember(record.value) else { return nil }
                member.number = number
                members.append(member)
            } else {
                guard let block = PartitionBlock(record.value) else { return nil }
                partitions += block.partitions
            }
        }
        guard let settings, settings.partitions == partitions.count else { return nil }
        self.settings = settings
        self.keys = keys
        stored = partitions
        forgetTheGone()
    }

    /// All keys of a group.
    public static func range(of name: [UInt8]) -> KeyRange { .prefix(PartitionKeys(name).prefix) }

    /// The prefix of the keys of all groups.
    public static let prefix = PartitionKeys.all

    /// The partitions as encoded messages `holdfast.v1.PartitionBlock`.
    public var blocks: [[UInt8]] { blockRanges.map { PartitionBlock.encoded(partitions[$0]) } }

    /// Writes the blocks that have changed.
    var changes: [PutOperation] {
        blockRanges.filter { stored.isEmpty || stored[$0] != partitions[$0] }.map {
            PutOperation(key: keys.block(of: $0.lowerBound), value: PartitionBlock.encoded(partitions[$0]))
        }
    }

    private var blockRanges: [Range<Int>] {
        stride(from: 0, to: partitions.count, by: PartitionBlock.partitionsMax).map {
            $0..<min($0 + PartitionBlock.partitionsMax, partitions.count)
        }
    }

    /// Takes partitions away from members that have left or whose leases have ended.
    mutating func forgetTheGone() {
        let seats = seats
        for index in partitions.indices {
            if partitions[index].owner != .zero, seats[partitions[index].owner] == nil { partitions[index].free() }
            if partitions[index].next != .zero, seats[partitions[index].next] == nil { partitions[index].next = .zero }
        }
    }

    /// Finds the indexes of members in ``members`` by their numbers.
    var seats: PartitionSeats { PartitionSeats(members) }

    /// The epoch of the partition's current owner; nil if there is no owner.
    static func epoch(of partition: Int, in group: [UInt8], _ store: StoreView) -> Revision? {
        let keys = PartitionKeys(group)
        guard let block = store.get(keys.block(of: partition)).flatMap({ PartitionBlock($0.value) }) else { return nil }
        let place = partition % PartitionBlock.partitionsMax
        guard place < block.partitions.count else { return nil }
        let found = block.partitions[place]
        return found.owner != .zero && store.get(keys.member(found.owner)) != nil ? found.epoch : nil
    }
}

extension PartitionGroup {
    /// Explains why a partition has its owner, and where it moves, as text for users. `plan` is the plan of the group.
    public func explanation(of partition: Int, by plan: PartitionPlan) -> String {
        let place = partitions[partition]
        let move = plan.moves.first { $0.partition == partition }
        var text =
            place.owner == .zero ? "no owner" : "owned by \(name(of: place.owner)) since revision \(place.epoch.number)"
        if place.next != .zero {
            let time =
                if place.isRecalled {
                    "when \(name(of: place.owner)) releases it"
                } else if settings.isPaused {
                    "when the group is no longer paused"
                } else {
                    "after other partitions, because at most \(settings.movesMax) can move at a time"
                }
            text += "; moves to \(name(of: place.next)) \(time)"
        }
        if let move {
            text += "; planned move to \(name(of: move.to))\(Self.text(of: move.reason)) waits for approval"
        } else if place.owner == .zero {
            text += ", because no member can take it"
        }
        return text
    }

    /// The name of the member with this number.
    public func name(of number: Revision) -> String {
        members.first { $0.number == number }.map { String(decoding: $0.name, as: UTF8.self) } ?? ""
    }

    private static func text(of reason: PartitionMove.Reason) -> String {
        switch reason {
        case .unowned: ""
        case .draining: " (the owner is being drained)"
        case .pin: " (pinned)"
        case .balance: " (balance)"
        }
    }
}
