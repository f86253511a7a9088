internal import EtcdAPI

/// The requests that set a role's access to a ``ProtectedResource``.
///
/// A role has one permission for each range, and a grant replaces it. But the range of a queue's items may also have been granted as
/// plain keys, or for another resource. Such a permission loses nothing.
struct ResourcePermissionChange {
    /// The permissions to grant, or to revoke; at least one.
    private(set) var steps: [Permission] = []
    /// Those that allow more than the new access, and stay.
    private(set) var kept: [Permission] = []

    /// - Parameter access: nil to revoke.
    init(_ resource: ProtectedResource, to access: Permission.Kind?, in current: [Permission]) {
        let wanted = resource.permissions(access ?? .read)
        let before = current.first { $0.hasKeys(of: wanted[0]) }
        let own = before.map { resource.permissions($0.kind) } ?? []
        let ofOthers = ProtectedResource.recognize(current).resources
            .map { $0.resource.permissions($0.access) }.filter { !$0[0].hasKeys(of: wanted[0]) }.joined()
        for var permission in wanted.dropFirst() {
            guard let old = current.first(where: { $0.hasKeys(of: permission) }) else {
                if access != nil { steps.append(permission) }
                continue
            }
            let isOwn = own.contains { $0.hasKeys(of: old) && $0.kind == old.kind }
            if isOwn, !ofOthers.contains(where: { $0.hasKeys(of: old) }) {
                steps.append(permission)
            } else if access == nil {
                if before != nil { kept.append(old) }
            } else if old.kind != permission.kind {
                if permission.kind != .readWrite { kept.append(old) }
                permission.kind = .readWrite
                steps.append(permission)
            }
        }
        // The permission that identifies the resource says what its others are. So it comes first and changes last, and a command that
        // has stopped halfway can be run again. To revoke one that is missing gives the cluster's usual error.
        steps.insert(wanted[0], at: before == nil ? 0 : steps.count)
    }
}

extension Permission {
    fileprivate func hasKeys(of other: Permission) -> Bool { key == other.key && rangeEnd == other.rangeEnd }
}
