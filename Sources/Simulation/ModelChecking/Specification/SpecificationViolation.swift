/// Why the specification does not allow what a member did.
public struct SpecificationViolation: Error, Hashable, Sendable, CustomStringConvertible {
    public var reason: String

    public init(_ reason: String) { self.reason = reason }

    public var description: String { reason }
}
