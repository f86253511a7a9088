/// The owner of one partition, and the worker to which it moves.
public struct PartitionAssignment: Hashable, Sendable {
    /// The name of the owner; nil if there is none.
    public var owner: String?
    /// The revision at which the owner got the partition: higher than that of every earlier owner.
    public var epoch: Int64
    /// The name of the worker that gets the partition when the owner has released it; nil if it does not move.
    public var nextOwner: String?
    /// Whether the owner has been asked to release the partition. If it has not, a planned move waits for others, or the group is paused.
    public var isBeingRevoked: Bool
    /// Whether it is split, or merged with a neighbour, when the owner has released it.
    public var isBeingSplit = false
    public var isBeingMerged = false

    public init(owner: String?, epoch: Int64 = 0, nextOwner: String? = nil, isBeingRevoked: Bool = false) {
        self.owner = owner
        self.epoch = epoch
        self.nextOwner = nextOwner
        self.isBeingRevoked = isBeingRevoked
    }
}
