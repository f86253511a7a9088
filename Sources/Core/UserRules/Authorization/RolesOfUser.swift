package import MVCC
package import Registries

/// What the roles of a user other than root permit.
package struct RolesOfUser {
    let names: [RoleName]
    /// ``AuthStore/roles``.
    let all: [AuthRole]

    /// - Parameter mayUse: whether the user may attach keys to a lease, and end it.
    @inline(__always)
    package func permits(_ effect: KeyAccess, _ mayUse: (LeaseID) -> Bool = { _ in true }) -> Bool {
        switch effect {
        case .reads(let range): cover(range, writing: false)
        case .writes(let range): cover(range, writing: true)
        case .attaches(let lease): mayUse(lease)
        }
    }

    /// Whether the user has a permission for all keys of a lease outside the registries. It checks one key for each permission that covers some.
    package func coversOwnKeys(of lease: LeaseID, _ attached: LeasedKeys, writing: Bool) -> Bool {
        SystemKeyspace.outside.allSatisfy { keys in
            attached.allKeys(of: lease, in: keys) { range(around: $0, writing: writing) }
        }
    }

    /// Whether the user may write all keys of the lease in the registries. `otherwise` may return a range for a key
    /// that no permission covers.
    package func coversRegistryKeys(
        of lease: LeaseID, _ attached: LeasedKeys, otherwise: ([UInt8]) -> KeyRange? = { _ in nil }
    ) -> Bool {
        attached.allKeys(of: lease, in: SystemKeyspace.range) { key in
            // Index keys of claims and entries of candidates belong to another key, and need no permission of their
            // own.
            if ClaimName.isFollower(key) { return .prefix(Array(key[...ClaimName.root.count])) }
            if LockName.isCandidate(key) { return .prefix(LockName.candidates) }
            return range(around: key, writing: true) ?? otherwise(key)
        }
    }

    /// A permitted range that contains the key. It counts only in the key's own keyspace.
    private func range(around key: [UInt8], writing: Bool) -> KeyRange? {
        for name in names {
            if let range = coverage(of: name, at: key, writing)?.range(containing: key) { return range }
        }
        return nil
    }

    private func cover(_ range: KeyRange, writing: Bool) -> Bool {
        guard range.isSingleKey else {
            return KeyCoverage.contains(range, in: names.compactMap { coverage(of: $0, at: range.key, writing) })
        }
        for name in names where coverage(of: name, at: range.key, writing)?.contains(range.key) == true { return true }
        return false
    }

    /// A write to a registry's key stands for a request to that registry. No client writes the key itself.
    @inline(__always)
    private func coverage(of name: RoleName, at key: [UInt8], _ writing: Bool) -> KeyCoverage? {
        let place = AuthStore.place(all.count) { all[$0].name < name }
        guard place < all.count, all[place].name == name else { return nil }
        guard SystemKeyspace.contains(key) else { return writing ? all[place].writable : all[place].readable }
        return writing ? all[place].writableOfRegistries : all[place].readableOfRegistries
    }
}
