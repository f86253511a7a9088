internal import EtcdAPI
internal import Holdfast
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Follows the model of a cluster across restores and takeovers. Unchecked `Sendable`: a simulation has one thread.
final class HistoryCursor: @unchecked Sendable {
    /// The model's keys in each history so far, the current one last.
    private var known: [KeyVersions] = []
    private var checked: Int64 = 0
    private let host: WorkloadHost

    init(_ host: WorkloadHost) { self.host = host }

    /// Passes each revision since the last call to `check`, which returns a violation in it, if there is one.
    ///
    /// - Returns: the model; nil for a caller whose process was killed, because its findings would be lost.
    @discardableResult
    func advance(
        _ client: HoldfastClient, _ check: (Int64, CommittedHistory) -> (Promise, String)? = { _, _ in nil }
    ) -> CommittedHistory? {
        guard !host.isCallerDead,
            let history = ResponseChecker.current.window(at: client.configuration.endpoints).history
        else { return nil }
        if known.last !== history.keys {
            known.append(history.keys)
            checked = history.keys.first
        }
        while checked < history.keys.last {
            checked += 1
            if let (promise, finding) = check(checked, history) {
                host.violate(promise, "revision \(checked) \(finding)")
            }
        }
        return history
    }

    /// Whether a range has had these keys at the revision, in the current history or an earlier one. True if the revision is in none of them.
    func hasHad(_ found: [EtcdAPI.KeyValue], in range: KeyRange, at revision: Int64) -> Bool {
        let candidates = known.filter { ($0.first...$0.last).contains(revision) }
        return candidates.isEmpty || candidates.contains { $0.messages(in: range, at: revision) == found }
    }
}
