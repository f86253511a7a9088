/// Identifies a lease. The keys that are attached to a lease are deleted when it ends.
public struct LeaseID: Hashable, Sendable, CustomStringConvertible {
    public let number: Int64

    public init(_ number: Int64) { self.number = number }

    /// In hexadecimal digits, as etcd's tools write it.
    public var description: String { String(UInt64(bitPattern: number), radix: 16) }
}
