#if Mutations
    internal import Mutations
#endif

internal import MVCC

/// What the roles of a user other than root permit.
struct RolesOfUser {
    let names: [RoleName]
    /// ``AuthStore/roles``.
    let all: [AuthRole]

    /// - Parameter attachedKeys: returns the keys that are attached to a lease.
    @inline(__always)
    func permits(_ effect: KeyAccess, _ attachedKeys: (LeaseID) -> [[UInt8]] = { _ in [] }) -> Bool {
        switch effect {
        case .reads(let range): cover(range, writing: false)
        case .writes(let range): cover(range, writing: true)
        case .attaches(let lease): attachedKeys(lease).allSatisfy { cover(KeyRange(key: $0), writing: true) }
        }
    }

    private func cover(_ range: KeyRange, writing: Bool) -> Bool {
        #if Mutations
            let first = KeyRange(key: range.key)
            if range != first, hasMutation(.checksFirstKeyOfRangeOnly) { return cover(first, writing: writing) }
        #endif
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
