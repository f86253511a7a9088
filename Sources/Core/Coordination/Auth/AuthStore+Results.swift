internal import MVCC

/// Filters stored results, which may date from before authentication was enabled or a permission was revoked.
extension AuthStore {
    /// The result without its keys and claims, unless the user may read all of them now.
    func part(of result: CommandResult, readableBy user: UserName) -> CommandResult {
        guard isEnabled else { return result }
        // A sum does not name its key, so the permission cannot be checked. A retry of the request names the key, and
        // gets the number.
        if case .registry(let registry) = result, case .key(.sum(_, let isAdded)) = registry.result {
            return .registry(RegistryResult(.key(.sum(0, isAdded: isAdded))))
        }
        let principal = Principal(user, at: revision)
        guard result.keysShown.contains(where: { readError(KeyRange(key: $0), principal) != nil }) else {
            return result
        }
        guard case .registry(var registry) = result.withoutKeyValues, case .unique(.claims) = registry.result else {
            return result.withoutKeyValues
        }
        registry.result = .unique(.claims([]))
        return .registry(registry)
    }
}

extension CommandResult {
    fileprivate var keysShown: [[UInt8]] {
        guard case .registry(let registry) = self, case .unique(.claims(let claims)) = registry.result else {
            return keyValues.map(\.key)
        }
        return keyValues.map(\.key) + claims.map(\.name.claimKey)
    }

    /// The keys and values that the command has read.
    var keyValues: [KeyValue] {
        switch self {
        case .put(let put): put.keyValues
        case .deleteRange(let deletion): deletion.previous
        case .transaction(let transaction): transaction.keyValues
        case .registry(let registry): registry.transaction?.keyValues ?? []
        default: []
        }
    }
}

extension PutResult {
    fileprivate var keyValues: [KeyValue] { previous.map { [$0] } ?? [] }
}

extension TransactionResult {
    fileprivate var keyValues: [KeyValue] {
        results.flatMap { step -> [KeyValue] in
            switch step {
            case .range(let range, _): range.keyValues
            case .put(let put, _): put.keyValues
            case .deleteRange(let deletion, _): deletion.previous
            case .transaction(let nested): nested.keyValues
            }
        }
    }
}
