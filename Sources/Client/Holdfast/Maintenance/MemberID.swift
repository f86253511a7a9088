/// Identifies a member as long as it belongs to the cluster. A member that is removed and added again gets a new ID.
public struct MemberID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let number: UInt64

    public init(_ number: UInt64) { self.number = number }

    public static func < (a: Self, b: Self) -> Bool { a.number < b.number }

    /// In hexadecimal digits, as etcd's tools write it.
    public var description: String { String(number, radix: 16) }
}
