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
        try await worker.takeTurns(every: .milliseconds(50), expecting: [.invalid]) {
            if let stored = try await worker.client.get(key).content?.value, notApplied.value.contains(stored) {
                host.violate(.notApplied, "\(key) has a value that was called not applied")
            }
            let number = lastValue.next()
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
}
