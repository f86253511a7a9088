public import MVCC

/// The waiters for a lock, or the candidates of an election: the keys with one prefix, in the order in which they were created.
/// The oldest one holds the lock, and its create revision is the fencing token.
///
/// These are ordinary keys of users. They can be created and deleted by these services, a client's own recipe, a plain write or the end of a lease.
/// Only their order matters.
public struct EtcdLockQueue: Hashable, Sendable {
    /// The name that clients use; may be empty.
    public let name: [UInt8]

    public init(_ name: [UInt8]) { self.name = name }

    /// Keys that begin with the name and a slash.
    public var range: KeyRange { .prefix(name + [UInt8(ascii: "/")]) }

    /// The key of a lease, as etcd's clients write it themselves: it ends with the lease ID in lower-case hexadecimal digits.
    public func key(of lease: LeaseID) -> [UInt8] {
        name + [UInt8(ascii: "/")] + Array(String(lease.rawValue, radix: 16).utf8)
    }

    /// Finds the key that holds the lock, with its value.
    public var oldest: RangeQuery { RangeQuery(range, limit: 1, order: .ascending, target: .created) }
}
