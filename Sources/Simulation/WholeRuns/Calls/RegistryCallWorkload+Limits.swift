internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import Protobuf
internal import Workloads

/// Writes that are subject to several limits, or carry several tokens, at once.
extension RegistryCallWorkload {
    /// Keeps two nested prefixes near their quotas, with writes that add several keys or bytes.
    func fillQuota(_ worker: Worker) async throws {
        func key() -> [UInt8] { Array("filled/\(worker.pick(["", "in/"]))\(worker.draw(below: 6))".utf8) }
        switch worker.draw(below: 8) {
        case 0:
            var quota = TenantQuota()
            (quota.prefix, quota.keys, quota.bytes) = (
                Array(worker.pick(["filled/", "filled/in/"]).utf8), worker.pick([0, 2, 3, 5]),
                worker.pick([0, 0, 60, 150])
            )
            _ = try await worker.root.change(.quotasSet, quota)
        case 1, 2: try await worker.client.delete(.prefix(worker.pick(["filled/", "filled/in/"])))
        default:
            var request = TxnRequest()
            request.success = Set((0..<worker.pick([2, 3, 4])).map { _ in Key(key()) }).sorted().map { key in
                let value = [UInt8](repeating: 0x2E, count: worker.pick([0, 5, 30]))
                return worker.happens(oneIn: 6)
                    ? RequestOp(request: .deleteRange(DeleteRangeRequest(key: key.bytes)))
                    : RequestOp(request: .put(PutRequest(key: key.bytes, value: value)))
            }
            try await send(request, worker)
        }
    }

    /// Sends the transaction directly, as the failure branch of another one, or attached to a registry command.
    private func send(_ transaction: TxnRequest, _ worker: Worker) async throws {
        switch worker.draw(below: 4) {
        case 0:
            var outer = TxnRequest()
            outer.compares = [
                Compare(result: .greater, target: .version, key: Array("none".utf8), operand: .version(0))
            ]
            outer.failure = [RequestOp(request: .txn(transaction))]
            _ = try await worker.client.change(.kvTxn, outer)
        case 1:
            var request = AllocateRequest()
            (request.sequence, request.transaction) = ("calls", transaction.encoded())
            _ = try await worker.client.change(.uniqueAllocate, request)
        default: _ = try await worker.client.change(.kvTxn, transaction)
        }
    }

    /// Writes with up to three tokens. Each is current or stale, so a stale token may be in any position.
    func write(withSomeOf known: [String], _ worker: Worker) async throws {
        let chosen = (0..<(known.isEmpty ? 0 : worker.pick([1, 2, 2, 3]))).compactMap { _ in
            FencingToken(worker.pick(known.suffix(worker.pick([1, 1, 8]))))
        }
        try await withFencingTokens(chosen) {
            switch worker.draw(below: 6) {
            case 0: _ = try await worker.client.change(.kvDeleteRange, draw.deleteRequest(worker))
            case 1: _ = try await worker.client.change(.kvTxn, draw.transaction(worker, depth: 1))
            case 2: try await worker.client.topic(worker.pick(Self.topics)).publish(draw.mark())
            default: _ = try await worker.client.change(.kvPut, draw.putRequest(worker))
            }
        }
    }
}
