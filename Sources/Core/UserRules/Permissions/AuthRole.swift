internal import MVCC
public import Registries

/// A role: a named set of permissions.
public struct AuthRole: Hashable, Sendable {
    public let name: RoleName
    /// In ascending order of keys. Permissions for the same key are in the order in which they were granted.
    public private(set) var permissions: [KeyPermission]
    /// The keys that all permissions together cover.
    private(set) var readable = KeyCoverage()
    package private(set) var writable = KeyCoverage()
    /// The covered keys of the registries. Only permissions that begin among these keys count, however far others
    /// extend.
    private(set) var readableOfRegistries = KeyCoverage()
    private(set) var writableOfRegistries = KeyCoverage()

    /// - Parameter permissions: valid ones, in ascending order of keys.
    public init(_ name: RoleName, permissions: [KeyPermission] = []) {
        self.name = name
        self.permissions = permissions
        cover()
    }

    /// Adds a permission. It replaces one for the same range.
    mutating func grant(_ permission: KeyPermission) {
        if let place = permissions.firstIndex(where: { $0.range == permission.range }) {
            permissions[place] = permission
        } else {
            let place = permissions.firstIndex { KeyRange.precedes(permission.range.key, $0.range.key) }
            permissions.insert(permission, at: place ?? permissions.count)
        }
        cover()
    }

    /// Removes the permission for exactly this range. Returns false if there is none.
    mutating func revoke(_ range: KeyRange) -> Bool {
        guard let place = permissions.firstIndex(where: { $0.range == range }) else { return false }
        permissions.remove(at: place)
        cover()
        return true
    }

    private mutating func cover() {
        readable = KeyCoverage(permissions.filter(\.access.reads).map(\.range))
        writable = KeyCoverage(permissions.filter(\.access.writes).map(\.range))
        let ofRegistries = permissions.filter { SystemKeyspace.contains($0.range.key) }
        readableOfRegistries = KeyCoverage(ofRegistries.filter(\.access.reads).map(\.range))
        writableOfRegistries = KeyCoverage(ofRegistries.filter(\.access.writes).map(\.range))
    }

    var recordBytes: Int {
        permissions.reduce(AuthLimits.recordOverheadBytes + name.utf8.count) { $0 + $1.recordBytes }
    }
}
