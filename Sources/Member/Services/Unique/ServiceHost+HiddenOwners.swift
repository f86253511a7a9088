internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Replica

/// The stored claims of a namespace contain their owners. If it hides these, a permission for the keys is not enough to read them.
extension ServiceHost {
    func hiddenOwnersError(_ range: KeyRange, _ principal: Principal?) -> RequestError? {
        guard SystemKeyspace.contains(range.key),
            let name = node.state.namespaceHidingOwners(in: range, from: principal)
        else { return nil }
        let key = ClaimName.namespaceKey(name).map { String(0x100 + Int($0), radix: 16).dropFirst() }.joined()
        return RequestError(
            .permissionDenied,
            "\(EtcdError.permissionDenied.message): namespace \(String(decoding: name, as: UTF8.self)) hides its owners, so this user can only look up single names, and list its own. Users that may change the rules see all: holdfast role grant-permission ROLE readwrite --hex \(key)"
        )
    }

    func requireVisibleOwners(_ range: KeyRange, _ call: Call) throws(RequestError) {
        guard isAuthEnabled, SystemKeyspace.contains(range.key) else { return }
        if let error = hiddenOwnersError(range, try principal(of: call)) { throw error }
    }

    /// Not inlined, because every write would then retain its command's contents.
    @inline(never)
    func requireVisibleOwners(in command: Command, _ call: Call) throws(RequestError) {
        switch command {
        case .transaction(let transaction), .registry(_, let transaction?): try requireVisibleOwners(transaction, call)
        default: break
        }
    }

    /// Comparisons of values count as reads, because they find a value byte by byte.
    func requireVisibleOwners(_ transaction: Transaction, _ call: Call) throws(RequestError) {
        guard isAuthEnabled else { return }
        for comparison in transaction.comparisons {
            if case .value = comparison.target { try requireVisibleOwners(comparison.range, call) }
        }
        for operation in transaction.success { try requireVisibleOwners(operation, call) }
        for operation in transaction.failure { try requireVisibleOwners(operation, call) }
    }

    private func requireVisibleOwners(_ operation: MVCC.Operation, _ call: Call) throws(RequestError) {
        switch operation {
        case .range(let query): try requireVisibleOwners(query.range, call)
        case .transaction(let nested): try requireVisibleOwners(nested, call)
        case .put, .deleteRange: break
        }
    }
}
