internal import Coordination
internal import MVCC

/// Estimates how much a write adds to the store, before it is applied.
package enum WriteSize {
    /// Bytes that a put counts in addition to its key and value, as in etcd.
    static let putOverheadBytes = 256
    package static let leaseBytes = 64
    /// For each message of a topic, each step of a change of names, and the lease of a key.
    private static let itemBytes = 64

    /// Returns the bytes that a put adds if it keeps the current value of this key.
    typealias KeptBytes = ([UInt8]) -> Int

    /// - Parameter encoded: the length of the command.
    static func bytes(of command: Command, encoded: Int, _ kept: KeptBytes) -> Int {
        switch command {
        case .put(let put): bytes(of: put, kept)
        case .transaction(let transaction): bytes(of: transaction, kept)
        case .grantLease: leaseBytes
        case .registry(let registry, let transaction):
            max(encoded, transaction.map { bytes(of: $0, kept) } ?? 0) + putOverheadBytes + itemBytes
                * items(of: registry)
        case .conditional(_, let inner), .authorised(_, let inner), .attributed(_, let inner):
            bytes(of: inner, encoded: encoded, kept)
        default: 0
        }
    }

    private static func bytes(of put: PutOperation, _ kept: KeptBytes) -> Int {
        putOverheadBytes + put.key.count + (put.ignoresValue ? kept(put.key) : put.value.count)
    }

    /// The larger of the two branches counts.
    private static func bytes(of transaction: Transaction, _ kept: KeptBytes) -> Int {
        max(bytes(of: transaction.success, kept), bytes(of: transaction.failure, kept))
    }

    private static func bytes(of operations: [MVCC.Operation], _ kept: KeptBytes) -> Int {
        operations.reduce(0) { sum, operation in
            switch operation {
            case .put(let put): sum + bytes(of: put, kept)
            case .transaction(let nested): sum + bytes(of: nested, kept)
            case .range, .deleteRange: sum
            }
        }
    }

    private static func items(of command: RegistryCommand) -> Int {
        switch command {
        case .topic(.publish(_, let payloads)): payloads.count
        case .unique(.change(let steps)): steps.count
        case .key: 1
        default: 0
        }
    }
}
