public import MVCC

/// The waiters for a lock of etcd's clients, or the candidates of an election: the keys `NAME/LEASE` that are attached to that lease,
/// in the order in which they were created. The create revision is the fencing token.
///
/// These are ordinary keys of users. They can be created and deleted by these services, a client's own recipe, a plain write or the end of a lease.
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

    /// The queue that a key of this lease is in; nil if it does not have etcd's form.
    public init?(key: [UInt8], of lease: LeaseID) {
        guard let slash = Self.slash(in: key, before: lease) else { return nil }
        name = Array(key[..<slash])
    }

    @inlinable @inline(__always)
    package static func isEntry(_ key: [UInt8], of lease: LeaseID) -> Bool {
        lease != .none && slash(in: key, before: lease) != nil
    }

    /// The lease with which the key would be in a queue; nil if it does not end with a lease ID.
    package static func lease(namedBy key: [UInt8]) -> LeaseID? {
        var (number, shift, end) = (UInt64(0), UInt64(0), key.count)
        while end > 0, shift < 64 {
            let (digit, letter) = (key[end - 1] &- UInt8(ascii: "0"), key[end - 1] &- UInt8(ascii: "a"))
            guard digit < 10 || letter < 6 else { break }
            number |= UInt64(digit < 10 ? digit : letter + 10) << shift
            (shift, end) = (shift + 4, end - 1)
        }
        let isNegative = end > 0 && key[end - 1] == UInt8(ascii: "-")
        let lease = LeaseID(Int64(bitPattern: isNegative ? 0 &- number : number))
        return isEntry(key, of: lease) ? lease : nil
    }

    /// It compares digit by digit, because it runs for each write with a lease.
    @usableFromInline
    static func slash(in key: [UInt8], before lease: LeaseID) -> Int? {
        var (rest, end) = (lease.rawValue.magnitude, key.count)
        while rest > 0 {
            let digit = UInt8(rest & 15)
            guard end > 0, key[end - 1] == digit + (digit < 10 ? UInt8(ascii: "0") : UInt8(ascii: "a") - 10) else {
                return nil
            }
            (rest, end) = (rest >> 4, end - 1)
        }
        if lease.rawValue < 0 {
            guard end > 0, key[end - 1] == UInt8(ascii: "-") else { return nil }
            end -= 1
        }
        guard lease != .none, end > 0, key[end - 1] == UInt8(ascii: "/"), !SystemKeyspace.contains(key) else {
            return nil
        }
        return end - 1
    }

    /// Finds the oldest of all keys below the name, as etcd's clients do.
    public var oldest: RangeQuery { RangeQuery(range, limit: 1, order: .ascending, target: .created) }
}
