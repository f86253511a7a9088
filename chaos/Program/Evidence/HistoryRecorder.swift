internal import Holdfast
internal import LinuxSystem
internal import Synchronization
internal import ChaosCore

/// Records the events of client tasks, and signals them when to stop.
final class HistoryRecorder: Sendable {
    private struct State {
        var workloadEvents: [WorkloadEvent] = []
        var remarks: [String] = []
        var isStopping = false
        var isClosed = false
        var healthySince: UInt64?
    }

    private let origin: UInt64
    private let state = Mutex(State())

    /// - Parameter origin: the start of the run on the monotonic clock.
    init(origin: UInt64) { self.origin = origin }

    var now: UInt64 { Clocks.monotonic() - origin }
    var count: Int { state.withLock { $0.workloadEvents.count } }
    var isStopping: Bool { state.withLock { $0.isStopping } }
    var isClosed: Bool { state.withLock { $0.isClosed } }
    /// The start of the current phase; nil if it has faults.
    var healthySince: UInt64? { state.withLock { $0.healthySince } }
    var pages: (workloadEvents: [WorkloadEvent], remarks: [String]) {
        state.withLock { ($0.workloadEvents, $0.remarks) }
    }

    func begin(_ phase: Phase) { state.withLock { $0.healthySince = [.healthy, .settle].contains(phase) ? now : nil } }
    func stop() { state.withLock { $0.isStopping = true } }
    func close() { state.withLock { $0.isClosed = true } }
    func remark(_ text: String) { state.withLock { $0.remarks.append(text) } }

    /// Records an operation that has just ended.
    func note(_ client: Int, since start: UInt64, _ kind: WorkloadEvent.Kind) {
        let event = WorkloadEvent(client: client, start: start, end: now, kind)
        state.withLock { $0.workloadEvents.append(event) }
    }

    /// Executes a write, looks up its outcome if that is unknown, and records it.
    ///
    /// - Parameter body: returns the revision.
    func write(
        _ number: Int, _ client: HoldfastClient, _ key: String, _ value: String, _ body: () async throws -> Revision
    ) async {
        let start = now
        do {
            let revision = try await body()
            note(number, since: start, .wrote(key: key, value: value, revision: revision.number))
        } catch {
            let kind: WorkloadEvent.Kind =
                switch await fate(of: error, client) {
                case .applied(let revision): .wrote(key: key, value: value, revision: revision.number)
                case .notApplied(let reason): .rejected(key: key, value: value, reason: reason)
                case .unknown(let reason): .writeUnknown(key: key, value: value, reason: reason)
                }
            note(number, since: start, kind)
        }
    }

    /// The outcome of a write that failed with an error.
    enum WriteOutcome {
        case applied(Revision)
        case notApplied(String)
        case unknown(String)
    }

    /// The reason for an unknown outcome if a conditional write was executed.
    static let executed = "executed, but its condition may have failed"

    /// Returns the outcome of a failed write. If the error leaves it open, asks the cluster until it responds.
    func fate(of error: any Error, _ client: HoldfastClient) async -> WriteOutcome {
        guard let error = error as? HoldfastError else { return .unknown("\(error)") }
        guard error.outcome == .unknown else { return .notApplied(error.code.name) }
        guard let request = error.request else { return .unknown(error.code.name) }
        while !Task.isCancelled {
            switch try? await client.outcome(of: request) {
            case .applied(let revision): return .applied(revision)
            case .notApplied: return .notApplied("not applied, as the cluster reported later")
            case .forgotten: return .unknown("the cluster no longer has the result")
            case nil: try? await Task.sleep(for: .milliseconds(100))
            }
        }
        return .unknown(error.code.name)
    }
}
