/// The hashes that members reported for a checkpoint. They are logged, so that all members draw the same conclusion.
public struct CheckpointResult: Hashable, Sendable {
    public struct Value: Hashable, Sendable {
        public var member: UInt64
        public var hash: UInt64

        public init(member: UInt64, hash: UInt64) {
            self.member = member
            self.hash = hash
        }
    }

    /// The index of the checkpoint.
    public var index: UInt64
    /// The number of voters, including those that reported nothing.
    public var voters: UInt32
    /// The hashes of voters.
    public var values: [Value]
    /// The hashes of members that do not vote.
    public var others: [Value]

    public init(index: UInt64, voters: UInt32, values: [Value], others: [Value] = []) {
        self.index = index
        self.voters = voters
        self.values = values
        self.others = others
    }

    /// More members than a cluster can have.
    static let valuesMax = 1_024

    /// The hash that more than half of the voters have.
    public var majority: UInt64? {
        var counts: [UInt64: Int] = [:]
        for value in values { counts[value.hash, default: 0] += 1 }
        return counts.first { 2 * $0.value > Int(voters) }?.key
    }

    /// The members that differ from the majority, or ``Alarm/everyone`` if all voters have reported and there is no majority.
    public var corrupt: [UInt64] {
        guard let majority else { return values.count >= Int(voters) && voters > 0 ? [Alarm.everyone] : [] }
        return (values + others).filter { $0.hash != majority }.map(\.member)
    }

    public func hash(of member: UInt64) -> UInt64? { (values + others).first { $0.member == member }?.hash }
}
