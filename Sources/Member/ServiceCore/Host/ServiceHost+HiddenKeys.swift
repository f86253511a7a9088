internal import Bytes
package import Coordination
internal import EtcdAPI
internal import GRPC
package import MVCC
internal import Replica

/// Keys for which a permission for their range is not enough: the claims of a namespace that hides its owners, and the locks of
/// consumers.
extension ServiceHost {
    package func hiddenKeysError(_ range: KeyRange, _ principal: Principal?) -> RequestError? {
        guard SystemKeyspace.contains(range.key) else { return nil }
        if let denial = node.state.auth.consumerLockError(range, principal) { return RequestError(denial) }
        guard let name = node.state.namespaceHidingOwners(in: range, from: principal) else { return nil }
        let key = ClaimName.namespaceKey(name).map { String(0x100 + Int($0), radix: 16).dropFirst() }.joined()
        return RequestError(
            .permissionDenied,
            "\(EtcdError.permissionDenied.message): namespace \(String(decoding: name, as: UTF8.self)) hides its owners, so this user can only look up single names, and list its own. Users that may change the rules see all: holdfast role grant-permission ROLE readwrite --hex \(key)"
        )
    }

    func requireVisibleKeys(_ range: KeyRange, _ call: Call) throws(RequestError) {
        guard isAuthEnabled, SystemKeyspace.contains(range.key) else { return }
        if let error = hiddenKeysError(range, try principal(of: call)) { throw error }
    }

    /// Not inlined, because every write would then retain its command's contents.
    @inline(never)
    func requireVisibleKeys(in command: Command, _ call: Call) throws(RequestError) {
        switch command {
        case .transaction(let transaction), .registry(_, let transaction?): try requireVisibleKeys(transaction, call)
        default: break
        }
    }

    /// Comparisons of values count as reads, because they find a value byte by byte.
    func requireVisibleKeys(_ transaction: Transaction, _ call: Call) throws(RequestError) {
        guard isAuthEnabled else { return }
        for comparison in transaction.comparisons {
            if case .value = comparison.target { try requireVisibleKeys(comparison.range, call) }
        }
        for operation in transaction.success { try requireVisibleKeys(operation, call) }
        for operation in transaction.failure { try requireVisibleKeys(operation, call) }
    }

    private func requireVisibleKeys(_ operation: MVCC.Operation, _ call: Call) throws(RequestError) {
        switch operation {
        case .range(let query): try requireVisibleKeys(query.range, call)
        case .transaction(let nested): try requireVisibleKeys(nested, call)
        case .put, .deleteRange: break
        }
    }
}
