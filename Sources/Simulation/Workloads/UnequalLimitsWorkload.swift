internal import EtcdAPI
internal import Holdfast

/// Writes values that only some members accept. A member that rejects a retry must not say that the write was not applied.
package final class UnequalLimitsWorkload: Workload {
    /// The `--max-request-bytes` of the members that reject the values.
    package static let lowerLimit = 4_096
    private let host: WorkloadHost
    private let lastValue = Guarded(0)
    private let notApplied = Guarded<Set<Value>>([])

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        let key = Key("limits/\(worker.name)")
        try await worker.takeTurns(every: .milliseconds(50), expecting: [.invalid, .limit]) {
            if let stored = try await worker.client.get(key).content?.value, notApplied.value.contains(stored) {
                host.violate(.notApplied, "\(key) has a value that was called not applied")
            }
            let number = lastValue.next()
            if number == 3 || number == 5 { return try await exceedAllLimits(key, byBytes: number == 3, worker) }
            let value = Value("\(number)" + String(repeating: ".", count: Self.lowerLimit))
            do throws(HoldfastError) {
                _ = try await worker.client.put(key, value)
                host.log("wrote \(key) = \(number)")
            } catch {
                if error.outcome == .notApplied { notApplied.change { _ = $0.insert(value) } }
                throw error
            }
        }
    }

    /// No member accepts these, and none may say that it has failed, or that they were perhaps applied.
    private func exceedAllLimits(_ key: Key, byBytes: Bool, _ worker: Worker) async throws {
        var request = TxnRequest()
        request.success =
            byBytes
            ? [RequestOp(request: .put(PutRequest(key: key.bytes, value: Array(repeating: 0, count: 3 << 20))))]
            : Array(repeating: RequestOp(), count: 66_000)
        do throws(HoldfastError) {
            let _: TxnResponse = try await worker.client.change(.kvTxn, request)
            host.violate(.withinLimits, "a request beyond the limits of all members has succeeded")
        } catch {
            guard error.needsSplit else { throw error }
            host.logFailure(error)
        }
    }
}
