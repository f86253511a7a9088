internal import Bytes
internal import MVCC

/// For each user, the range in which it has last written a key. Its next write there needs no search of users, roles and permissions.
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

        @inline(__always)
        func covers(_ key: [UInt8]) -> Bool { range.contains(key) && !SystemKeyspace.contains(key) }

        func allows(_ access: KeyAccess) -> Bool {
            switch access {
            case .reads(let keys): isReadable && keys.isSingleKey && covers(keys.key)
            case .writes(let keys): keys.isSingleKey && covers(keys.key)
            case .attaches: false
            }
        }
    }

    private var permissions = IntegerMap<Permission>()

    /// Whether the user has the permission for this write. False leaves the decision to the ``AuthStore``.
    @inline(__always)
    func allows(_ command: Command, by user: UserName) -> Bool {
        guard let known = permissions[Self.key(user)], known.user == user else { return false }
        switch command {
        case .put(let put):
            return put.lease == .none && known.covers(put.key) && (known.isReadable || !put.returnsPrevious)
        case .deleteRange, .transaction: return command.allEffects(known.allows)
        default: return false
        }
    }

    func has(_ key: [UInt8], of user: UserName) -> Bool {
        permissions[Self.key(user)].map { $0.user == user && $0.covers(key) } ?? false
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
