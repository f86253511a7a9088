/// A condition of a transaction. It holds if every existing key of `range` satisfies it. If no key exists, a missing key must satisfy it.
public struct Comparison: Hashable, Sendable {
    public enum Relation: UInt8, Hashable, Sendable {
        case equal = 0
        case greater = 1
        case less = 2
        case notEqual = 3
    }

    /// The attribute to compare, and the value to compare it with. For a missing key,
    /// numbers compare as zero and a comparison of the value never holds.
    public enum Target: Hashable, Sendable {
        case version(Int64)
        case created(Revision)
        case modified(Revision)
        case value([UInt8])
        case lease(LeaseID)
    }

    public var range: KeyRange
    public var relation: Relation
    public var target: Target

    public init(_ range: KeyRange, _ relation: Relation, _ target: Target) {
        self.range = range
        self.relation = relation
        self.target = target
    }
}
