internal import MVCC

/// A key of the form `NAME/LEASE` keeps its place in an ``EtcdLockQueue`` until it is deleted. Its client watches only
/// for that deletion, and would not notice any other loss.
extension CoordinationState {
    /// A put of an existing key whose name ends with the ID of an existing lease.
    private struct Rewrite {
        var key: [UInt8]
        /// Whether the key would join its queue, or leave it.
        var changesQueue: Bool
    }

    static let keepsItsLease = RegistryError(
        .exists,
        "a key NAME/LEASE is an entry of a lock or an election while it has that lease, so a put cannot attach or detach it; keep the lease with --ignore-lease, or delete the key first"
    )

    /// Returns an error if the command would move a key into a queue, or out of one. Otherwise it records what the
    /// keys would no longer show after the command.
    mutating func admitRewrites(of command: Command, at place: Place) -> RegistryError? {
        let found: [Rewrite] =
            switch command {
            case .put(let put): rewrites(of: put.key, lease: put.ignoresLease ? nil : put.lease)
            case .transaction(let transaction), .registry(_, let transaction?): rewrites(in: transaction)
            case .registry(.key(let write), nil):
                if case .put(_, let lease, _) = write.action { rewrites(of: write.key, lease: lease) } else { [] }
            default: []
            }
        guard !found.isEmpty else { return nil }
        guard !found.contains(where: \.changesQueue) else { return Self.keepsItsLease }
        markLockKeys(among: found.map(\.key), at: place)
        return nil
    }

    /// It changes nothing, and is `mutating` only to avoid a copy of the state.
    ///
    /// - Parameter lease: nil if the key keeps its lease.
    private mutating func rewrites(of key: [UInt8], lease: LeaseID?) -> [Rewrite] {
        guard let named = EtcdLockQueue.lease(namedBy: key), leases[named] != nil, let old = view.get(key)?.lease
        else { return [] }
        return [Rewrite(key: key, changesQueue: (old == named) != ((lease ?? old) == named))]
    }

    /// Those of the branch that is executed. If that depends on the comparison of a range, those of both branches.
    private mutating func rewrites(in transaction: Transaction) -> [Rewrite] {
        let (success, failure) = (rewrites(in: transaction.success), rewrites(in: transaction.failure))
        guard !success.isEmpty || !failure.isEmpty else { return [] }
        return transaction.succeeds(bySingleKeysIn: view).map { $0 ? success : failure } ?? success + failure
    }

    private mutating func rewrites(in operations: [MVCC.Operation]) -> [Rewrite] {
        var found: [Rewrite] = []
        for operation in operations {
            if case .put(let put) = operation {
                found += rewrites(of: put.key, lease: put.ignoresLease ? nil : put.lease)
            }
            if case .transaction(let nested) = operation { found += rewrites(in: nested) }
        }
        return found
    }
}
