public import MVCC
internal import Registries

/// A request to a partition group.
public struct PartitionCommand: Equatable, Sendable {
    public enum Action: Hashable, Sendable {
        /// Creates the group, or replaces its settings. The number of initial partitions and their boundaries never change.
        case configure(PartitionSettings)
        /// Creates the group, or changes some of its settings.
        case update(PartitionUpdate)
        /// Deletes a group without workers.
        case remove
        /// Adds a worker, which gets partitions until its lease ends.
        case join(PartitionMember, LeaseID)
        /// The same, but while another worker has the name this one waits, and then gets its partitions.
        case succeed(PartitionMember, LeaseID)
        /// Releases partitions with these epochs, if the worker owns them. One that should not move can return with a
        /// higher epoch.
        case release(member: Revision, [PartitionGrant])
        /// Removes a worker or a successor, and releases all its partitions.
        case leave(member: Revision)
        case decide(PartitionDecision)
        /// Starts the changes of the leader's plan that are still possible, or stores them for approval. No client can send it.
        case propose(LoadPlan)
    }

    public var group: [UInt8]
    public var action: Action
    /// For ``Action/join(_:_:)`` and ``Action/succeed(_:_:)`` of a consumer. The command then creates the group if it is missing.
    public var consumes: ConsumerJoin?

    /// Nil if the group's name is not valid: 1 to 256 bytes of UTF-8 without `/`.
    public init?(_ group: [UInt8], _ action: Action) {
        guard PartitionLimits.isGroup(group) else { return nil }
        self.group = group
        self.action = action
    }

    /// The key for the permission check, which is the prefix of all keys of the group.
    package var subject: [UInt8] { PartitionKeys(group).prefix }

    package var isOfLeader: Bool { if case .propose = action { true } else { false } }

    package var joining: PartitionMember? {
        switch action {
        case .join(let member, _), .succeed(let member, _): member
        case .configure, .update, .remove, .release, .leave, .decide, .propose: nil
        }
    }

    /// The lease to which the command attaches a key.
    package var lease: LeaseID? {
        switch action {
        case .join(_, let lease), .succeed(_, let lease): lease
        case .configure, .update, .remove, .release, .leave, .decide, .propose: nil
        }
    }
}

/// A partition with one of its epochs.
public struct PartitionGrant: Hashable, Sendable {
    public var partition: Int
    public var epoch: Revision

    public init(_ partition: Int, epoch: Revision) {
        self.partition = partition
        self.epoch = epoch
    }
}
