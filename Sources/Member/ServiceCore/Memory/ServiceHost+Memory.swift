internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Raft
internal import Replica

/// Connects the services with the ``MemoryLedger``.
extension ServiceHost {
    /// Call this at each tick, and when ``MemoryLedger/wantsMeasurement`` is true.
    ///
    /// - Parameter trim: returns free memory to the kernel.
    public func measureMemory(resident: Int, connections: Int = 0, trim: (MemoryLedger) -> Void = { _ in }) {
        memory.measured(resident: resident, state: node.state.memory, connections: connections)
        trim(memory)
        guard node.raft.leader != nil, !isMigrating else { return }
        evictClientIDs()
    }

    /// Whether clients that do not read keep others from their responses.
    public var responsesWaitForMemory: Bool { memory.isShort || largeResponses.waitsForMemory }

    /// A transaction that only reads is kept decoded while it waits, in many times the bytes of its request.
    func holdMemory(for transaction: Transaction, of call: Call) throws(RequestError) {
        let bytes = Self.size(of: transaction)
        if bytes > MemoryLedger.smallBytes { try call.hold(bytes) }
    }

    private static func size(of transaction: Transaction) -> Int {
        func size(_ operations: [MVCC.Operation]) -> Int {
            operations.reduce(operations.count * 192) { sum, operation in
                switch operation {
                case .transaction(let nested): sum + Self.size(of: nested)
                case .range(let query): sum + query.range.key.count + query.range.end.count
                case .put, .deleteRange: sum
                }
            }
        }
        return transaction.comparisons.reduce(size(transaction.success) + size(transaction.failure)) {
            sum, comparison in
            let value = if case .value(let value) = comparison.target { value.count } else { 0 }
            return sum + 192 + comparison.range.key.count + comparison.range.end.count + value
        }
    }
}

extension RequestError {
    public static let cannotKeepState = RequestError(
        .unavailable,
        "holdfast: this member is short of memory, and cannot keep the state that this call reads; retry later")
}

extension Call {
    /// Makes sure that this much memory is reserved until the call has ended.
    @inline(never)
    package func hold(_ bytes: Int) throws(RequestError) {
        guard let methodIndex else { return }
        let method = AnyMethod.all[methodIndex]
        let use: MemoryUse = method.shape == .unary || method == .batchesSend ? .requests : .calls
        guard !reservation(for: use).raise(to: bytes) else { return }
        let isHuge = bytes > account.ledger.parts.clients / 2
        let rest = isHuge ? "so large a request now; retry later, or split it" : "the request now; retry later"
        throw RequestError(
            .resourceExhausted, "holdfast: this member has no memory for \(rest)", isHuge ? .split : .wait)
    }
}
