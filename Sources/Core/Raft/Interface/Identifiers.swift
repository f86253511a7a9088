/// Identifies a proposal between the caller and this node. It is never sent to other members.
public struct ProposalID: Hashable, Sendable {
    public var rawValue: UInt64

    @inlinable
    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// Identifies a persist request. Requests are issued and completed in ascending order.
public struct PersistID: Hashable, Comparable, Sendable {
    public var rawValue: UInt64

    @inlinable
    public init(_ rawValue: UInt64) { self.rawValue = rawValue }

    @inlinable
    public static func < (a: PersistID, b: PersistID) -> Bool { a.rawValue < b.rawValue }
}

/// Identifies a linearizable read. It is sent to the leader and back, so it must be unique across all members and their restarts.
/// The caller guarantees that, for example by encoding member and incarnation in `origin`.
public struct ReadID: Hashable, Sendable {
    public var origin: UInt64
    public var number: UInt64

    @inlinable
    public init(origin: UInt64, number: UInt64) {
        self.origin = origin
        self.number = number
    }
}
