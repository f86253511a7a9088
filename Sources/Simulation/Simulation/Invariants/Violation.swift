/// A violated invariant, with the details.
public struct Violation: Hashable, Sendable, CustomStringConvertible {
    public var invariant: Invariant
    /// When the violation was detected, in nanoseconds of simulated time.
    public var nanoseconds: UInt64
    /// What happened, with the members, indexes and terms involved.
    public var finding: String

    public init(_ invariant: Invariant, at nanoseconds: UInt64, _ finding: String) {
        self.invariant = invariant
        self.nanoseconds = nanoseconds
        self.finding = finding
    }

    public var description: String {
        "\(invariant.rawValue) (\(invariant.fact)): \(finding)"
    }
}
