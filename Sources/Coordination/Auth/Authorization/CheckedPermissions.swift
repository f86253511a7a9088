internal import Bytes
internal import MVCC

/// For each user, the range in which it has last put a key. Its next put there needs no search of users, roles and permissions.
///
/// It is valid for one ``AuthStore``, and no result depends on it.
struct CheckedPermissions: Sendable {
    private final class Permission: Sendable {
        let user: UserName
        let range: KeyRange
        let isReadable: Bool

        init(_ user: UserName, _ range: KeyRange, isReadable: Bool) {
            (self.user, self.range, self.isReadable) = (user, range, isReadable)
        }
    }

    private var permissions = IntegerMap<Permission>()

    /// Whether the user has the permission to write this key of the users' keyspace. False leaves the decision to the ``AuthStore``.
    @inline(__always)
    func allowsWrite(by user: UserName, of key: [UInt8], andRead reads: Bool) -> Bool {
        guard let known = permissions[Self.key(user)] else { return false }
        return known.range.contains(key) && known.user == user && (known.isReadable || !reads)
    }

    /// - Parameter isReadable: whether the user may also read the whole range.
    mutating func note(_ user: UserName, mayWrite range: KeyRange, isReadable: Bool) {
        permissions.set(Permission(user, range, isReadable: isReadable), for: Self.key(user))
    }

    private static func key(_ user: UserName) -> UInt64 {
        var hash = StableHash()
        hash.add(user.utf8)
        return hash.value
    }
}

extension AuthStore {
    /// A range around a key of the users' keyspace that the user may write; nil if it may not write the key.
    func writableRange(around key: [UInt8], of name: UserName) -> KeyRange? {
        guard let user = self[name] else { return nil }
        return user.isRoot ? .all : user.roles.lazy.compactMap { self[$0]?.writable.range(containing: key) }.first
    }
}
