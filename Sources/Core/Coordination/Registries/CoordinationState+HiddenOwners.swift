public import MVCC

/// A namespace with ``UniqueNamespace/hidesOwners`` shows the owners of its names only to users that may change its rules.
extension CoordinationState {
    /// The first namespace that has keys with owners in the range, and hides them from the principal.
    public func namespaceHidingOwners(in range: KeyRange, from principal: Principal?) -> [UInt8]? {
        guard SystemKeyspace.contains(range.key), auth.adminError(principal) != nil,
            range.hasKeys(in: .prefix(ClaimName.root))
        else { return nil }
        let all = ClaimName.namespaceKey([])
        // Nearly every range lies within one namespace, and then the others need not be read.
        let own = Array(range.key.dropFirst(all.count).prefix { $0 != UInt8(ascii: "/") })
        let isWithin = range.isSingleKey || ClaimName.keysWithOwners(in: own).contains(where: range.lies)
        // Otherwise only those whose names begin with what both ends of the range have in common.
        let common = zip(range.key, range.end).prefix { $0 == $1 }.dropFirst(all.count).count
        var found: [UInt8]?
        view.scan(isWithin ? KeyRange(key: all + own) : .prefix(all + own.prefix(common))) { key, value in
            let name = Array(key.dropFirst(all.count))
            if ClaimName.keysWithOwners(in: name).contains(where: range.hasKeys),
                UniqueNamespace(Array(value)).hidesOwners, auth.writeError([all + name], principal) != nil
            {
                found = name
            }
            return found == nil
        }
        return found
    }
}

extension KeyRange {
    /// - Parameter prefix: a range with an end.
    func hasKeys(in prefix: KeyRange) -> Bool {
        prefix.contains(key) || Self.precedes(key, prefix.key) && contains(prefix.key)
    }

    func lies(in prefix: KeyRange) -> Bool {
        prefix.contains(key) && !isOpenEnded && !Self.precedes(prefix.end, end)
    }
}

extension ClaimName {
    /// Claims, quarantines, and the index by owner.
    fileprivate static func keysWithOwners(in namespace: [UInt8]) -> [KeyRange] {
        "cbo".utf8.map { .prefix(root + [$0, UInt8(ascii: "/")] + namespace + [UInt8(ascii: "/")]) }
    }
}
