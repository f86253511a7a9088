internal import EtcdAPI

extension ProtectedResource {
    /// The part of an earlier release's grant of this queue that covers other queues. A new grant or a revocation removes it.
    func formerItems(in current: [Permission]) -> [Permission] {
        func granted(_ wanted: Permission) -> Permission? {
            current.first { $0.key == wanted.key && $0.rangeEnd == wanted.rangeEnd }
        }
        let wanted = permissions(.read)
        guard let own = granted(wanted[0]), let whole = formerItems(own.kind) else { return [] }
        let inParts = parts(of: whole).reversed().compactMap(granted)
        guard inParts.isEmpty else { return inParts }
        // If the role also has the range of the items, the wide range was granted for another reason, and stays.
        let hasItems = granted(wanted[1]) != nil || granted(parts(of: wanted[1])[0]) != nil
        return !hasItems && granted(whole)?.kind == own.kind ? [whole] : []
    }

    /// The permissions to grant or to revoke, at least one. None of them replaces one that the role has for another reason: a range
    /// that is in use is granted in ``parts(of:)``.
    ///
    /// - Parameter access: nil to revoke.
    func steps(to access: Permission.Kind?, from current: [Permission]) -> [Permission] {
        func granted(_ wanted: Permission) -> Permission? {
            current.first { $0.key == wanted.key && $0.rangeEnd == wanted.rangeEnd }
        }
        let wanted = permissions(access ?? .read)
        let own = granted(wanted[0]).map { permissions($0.kind) }
        var steps: [Permission] = []
        for (index, whole) in wanted.enumerated().dropFirst() {
            let parts = parts(of: whole)
            // After an interrupted grant or revocation the role has the first part, because that is granted first and revoked last.
            let kinds = own.map { [$0[index].kind] + (access == nil ? [] : [whole.kind]) } ?? []
            let isWhole = granted(parts[0]) == nil && granted(whole).map { kinds.contains($0.kind) } ?? true
            steps += isWhole ? [whole] : access == nil ? parts.reversed() : parts
        }
        if access == nil { steps.removeAll { own == nil || granted($0) == nil } }
        // The permission that identifies the resource says what its others are. So it comes first and changes last, and a command that
        // has stopped halfway can be run again. To revoke one that is missing gives the cluster's usual error.
        steps.insert(wanted[0], at: own == nil ? 0 : steps.count)
        return steps
    }
}
