#if Mutations
    internal import Mutations
#endif

internal import MVCC

/// A stored result may be from before authentication was enabled, or before a permission was revoked.
extension AuthStore {
    /// The result without its keys and claims, unless the user may read all of them now.
    func part(of result: CommandResult, readableBy user: UserName) -> CommandResult {
        guard isEnabled else { return result }
        // The result does not name its key. A repetition of the request, which does, gets the number.
        if case .registry(let registry) = result, case .key(.sum(_, let isAdded)) = registry.result {
            return .registry(RegistryResult(.key(.sum(0, isAdded: isAdded))))
        }
        let principal = Principal(user, at: revision)
        guard result.keysShown.contains(where: { readError(KeyRange(key: $0), principal) != nil }) else {
            return result
        }
        #if Mutations
            if hasMutation(.outcomeChecksNoPermission) { return result }
        #endif
        guard case .registry(var registry) = result.withoutKeyValues, case .unique(.claims) = registry.result else {
            return result.withoutKeyValues
        }
        registry.result = .unique(.claims([]))
        return .registry(registry)
    }
}

extension CommandResult {
    fileprivate var keysShown: [[UInt8]] {
        switch self {
        case .put(let put): return put.keysShown
        case .deleteRange(let deletion): return deletion.previous.map(\.key)
        case .transaction(let transaction): return transaction.keysShown
        case .registry(let registry):
            let keys = registry.transaction?.keysShown ?? []
            guard case .unique(.claims(let claims)) = registry.result else { return keys }
            return keys + claims.map(\.name.claimKey)
        default: return []
        }
    }
}

extension PutResult {
    fileprivate var keysShown: [[UInt8]] { previous.map { [$0.key] } ?? [] }
}

extension TransactionResult {
    fileprivate var keysShown: [[UInt8]] {
        results.flatMap { step -> [[UInt8]] in
            switch step {
            case .range(let range, _): range.keyValues.map(\.key)
            case .put(let put, _): put.keysShown
            case .deleteRange(let deletion, _): deletion.previous.map(\.key)
            case .transaction(let nested): nested.keysShown
            }
        }
    }
}
