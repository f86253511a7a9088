/// A worker in a partition group, as it describes itself.
public struct PartitionMember: Hashable, Sendable {
    public var name: String
    /// Information for clients that route requests, such as the worker's address.
    public var metadata: Value
    /// The availability zone. Standbys of a partition are placed in other zones than its owner, as far as there are any.
    public var zone: String
    /// How many partitions it gets compared with other workers, from 1 to 1,000.
    public var weight: Int
    /// In a table: whether the worker's process has stopped, and its partitions are kept until it joins again.
    public internal(set) var isAway = false

    public init(_ name: String, metadata: Value = "", zone: String = "", weight: Int = 1) {
        self.name = name
        self.metadata = metadata
        self.zone = zone
        self.weight = weight
    }
}
