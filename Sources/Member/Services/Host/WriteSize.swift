internal import Coordination
internal import MVCC

/// About what a write adds to the store, before it is applied.
struct WriteSize {
    /// Bytes that a put counts in addition to its key and value, as in etcd.
    static let putOverheadBytes = 256
    static let leaseBytes = 64
    /// For each message of a topic, and each step of a change of names.
    private static let itemBytes = 64

    /// The bytes that a put adds which keeps the value of this key.
    let keptValueBytes: ([UInt8]) -> Int

    /// - Parameter encoded: the length of the command.
    func bytes(of command: Command, encoded: Int) -> Int {
        switch command {
        case .put(let put): bytes(of: put)
        case .transaction(let transaction): bytes(of: transaction)
        case .grantLease: Self.leaseBytes
        case .registry(let registry, let transaction):
            max(encoded, transaction.map(bytes(of:)) ?? 0) + Self.putOverheadBytes + Self.itemBytes
                * Self.items(of: registry)
        case .conditional(_, let inner), .authorised(_, let inner), .attributed(_, let inner):
            bytes(of: inner, encoded: encoded)
        default: 0
        }
    }

    private func bytes(of put: PutOperation) -> Int {
        Self.putOverheadBytes + put.key.count + (put.ignoresValue ? keptValueBytes(put.key) : put.value.count)
    }

    /// The larger of the two branches counts.
    private func bytes(of transaction: Transaction) -> Int {
        max(bytes(of: transaction.success), bytes(of: transaction.failure))
    }

    private func bytes(of operations: [MVCC.Operation]) -> Int {
        operations.reduce(0) { sum, operation in
            switch operation {
            case .put(let put): sum + bytes(of: put)
            case .transaction(let nested): sum + bytes(of: nested)
            case .range, .deleteRange: sum
            }
        }
    }

    private static func items(of command: RegistryCommand) -> Int {
        switch command {
        case .topic(.publish(_, let payloads)): payloads.count
        case .unique(.change(let steps)): steps.count
        default: 0
        }
    }
}
