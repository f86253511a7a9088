internal import EtcdAPI
internal import Holdfast

/// Fills a prefix, and compares it so often in one transaction that this exceeds the budget of an entry. In half of the turns both are sent
/// at once, so that the prefix grows after the transaction was admitted. The model of the cluster checks the steps of each entry.
package final class CostlyWorkload: Workload {
    /// Two nested lists may have at most 128 elements together.
    private static let width = 64
    private static let keyGroups = 4
    /// The keys would slow down the other checks of a run, and each transaction takes many bytes.
    private static let turnsMax = 4
    private let host: WorkloadHost
    private let turns = Guarded(0)

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        guard !host.hasTinyStore, host.requestBytesMax == nil else { return }
        try await worker.takeTurns(every: .seconds(5), expecting: [.invalid]) { [self] in
            let turn = turns.next()
            guard turn <= Self.turnsMax else { return }
            let prefix = "costly/\(turn)/"
            let fill: @Sendable () async throws -> Void = { [self] in try await self.fill(prefix, worker) }
            if turn.isMultiple(of: 2) {
                try await fill()
                try await compare(prefix, worker)
            } else {
                try await together([fill, { [self] in try await compare(prefix, worker) }])
            }
            _ = try await worker.client.delete(.prefix(prefix))
        }
    }

    private func fill(_ prefix: String, _ worker: Worker) async throws {
        var request = TxnRequest()
        request.success = (0..<Self.keyGroups).map { group in
            var part = TxnRequest()
            part.success = (0..<Self.width).map {
                RequestOp(request: .put(PutRequest(key: Array("\(prefix)\(group).\($0)".utf8))))
            }
            return RequestOp(request: .txn(part))
        }
        let _: TxnResponse = try await worker.client.change(.kvTxn, request)
    }

    private func compare(_ prefix: String, _ worker: Worker) async throws {
        let (start, end) = (Array(prefix.utf8), Array(prefix.utf8.dropLast()) + [UInt8(ascii: "0")])
        var (request, part) = (TxnRequest(), TxnRequest())
        part.compares = Array(
            repeating: Compare(result: .less, key: start, operand: .version(1_000), rangeEnd: end), count: Self.width)
        request.success = Array(repeating: RequestOp(request: .txn(part)), count: Self.width)
        do throws(HoldfastError) {
            let _: TxnResponse = try await worker.client.change(.kvTxn, request)
            host.log("compared \(prefix) while it was empty")
        } catch {
            guard error.needsSplit else { throw error }
            host.logFailure(error)
        }
    }
}
