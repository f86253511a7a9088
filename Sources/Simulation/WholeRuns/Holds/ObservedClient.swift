internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The client of a long-lived program. It knows when a request was last slow or has failed, so checks can be strict at all other times.
final class ObservedClient: Sendable {
    /// The beginning of something that is checked.
    struct Start: Sendable {
        let time: Duration
        let pauses: Int
        let window: Window
    }

    /// Cleanups are retried once a second.
    static let cleaningTime = Duration.seconds(4)
    /// The time to notice a dead connection, which may take a ping.
    static let noticingTime = Duration.seconds(16)
    private static let aftermath = Duration.seconds(2)
    private static let requestTimeMax = Duration.milliseconds(150)
    /// How long the programs go on after the faults, because the strict checks rarely apply before.
    private static let encore = Duration.seconds(6)

    /// Collects the requests of a task and its children.
    @TaskLocal static var reports: Guarded<[CallReport]>?

    let worker: Worker
    /// The client, which may have the workload's prefix.
    let client: HoldfastClient
    private let prefix: String
    private let lastTrouble: Guarded<Duration>
    private let stoppedAt = Guarded(Duration?.none)

    var host: WorkloadHost { worker.host }

    private init(_ worker: Worker, _ client: HoldfastClient, prefix: String, _ lastTrouble: Guarded<Duration>) {
        (self.worker, self.prefix, self.lastTrouble) = (worker, prefix, lastTrouble)
        self.client = worker.happens(oneIn: 2) ? client.withPrefix(prefix) : client
    }

    static func run(_ worker: Worker, prefix: String, _ body: (ObservedClient) async throws -> Void) async throws {
        var configuration = worker.client.configuration
        let lastTrouble = Guarded(worker.host.now)
        // With a short timeout, calls fail in outages that their session survives.
        configuration.requestTimeout = worker.pick([.milliseconds(300), .seconds(1), configuration.requestTimeout])
        configuration.hooks.measure = { report in
            reports?.change { $0.append(report) }
            if isTrouble(report) { lastTrouble.change { $0 = worker.host.now } }
        }
        try await HoldfastClient.connected(with: configuration) {
            try await body(ObservedClient(worker, $0, prefix: prefix, lastTrouble))
        }
    }

    private static func isTrouble(_ report: CallReport) -> Bool {
        guard report.method != AnyMethod.locksWait.path else {
            return report.error.map { $0.isOfCluster && $0.code != .timedOut } ?? false
        }
        let wait: Duration = report.method == AnyMethod.locksTake.path ? .seconds(1) : .zero
        return report.duration > requestTimeMax + wait || report.error?.isOfCluster == true
    }

    /// A name as this client must write it.
    func relative(_ name: String) -> String { client.prefix.isEmpty ? name : String(name.dropFirst(prefix.count)) }

    /// Whether the program begins further calls.
    var goesOn: Bool {
        guard host.isStopping else { return true }
        stoppedAt.change { $0 = $0 ?? host.now }
        return stoppedAt.value.map { host.now < $0 + Self.encore } ?? true
    }

    /// Repeats a step that checks its own errors.
    func repeatStep(every time: Duration, _ step: () async throws -> Void) async throws {
        while goesOn {
            try await worker.pause(upTo: time * 2)
            do { try await step() } catch let error as HoldfastError { host.logFailure(error) }
        }
    }

    func start() -> Start { Start(time: host.now, pauses: host.pausesOfCaller, window: worker.beginWindow()) }

    /// Whether there has been no fault, no recovery and no slow or failed request since shortly before the start.
    func isUndisturbed(since start: Start) -> Bool {
        guard let calm = host.calmSince,
            start.window.history?.isRecovering(at: start.window.revisions.lowerBound) != true
        else { return false }
        return max(calm, lastTrouble.value) + Self.aftermath < start.time && host.pausesOfCaller == start.pauses
    }

    /// Like ``Worker/expect(_:in:_:_:)``, for checks that are too frequent for the trace.
    func check(_ promise: Promise = .response, since start: Start, _ finding: (CommittedHistory) -> String?) {
        guard let text = start.window.history.flatMap(finding) else { return }
        host.violate(promise, "\(worker.name), since \(start.time), revisions \(start.window.revisions): \(text)")
    }

    /// Waits until there is no finding. A finding that stays the same for `limit` without a disturbance is a violation.
    func waitOut(
        _ promise: Promise, for limit: Duration, since start: Start, _ finding: (CommittedHistory) -> String?
    ) async throws {
        var (quiet, last) = (self.start(), String?.none)
        while let text = start.window.history.flatMap(finding) {
            if text != last || !isUndisturbed(since: quiet) { (quiet, last) = (self.start(), text) }
            guard host.now < quiet.time + limit else {
                return check(promise, since: start) { _ in "\(text), for \(limit) without a fault" }
            }
            try await client.clock.sleep(for: .milliseconds(250))
        }
    }

    /// Repeats `waitOut` until the task is cancelled.
    func watchOut(
        _ promise: Promise, for limit: Duration, since start: Start, _ finding: (CommittedHistory) -> String?
    ) async {
        repeat {
            try? await waitOut(promise, for: limit, since: start, finding)
        } while (try? await client.clock.sleep(for: .milliseconds(500))) != nil
    }

    /// Whether the caller's cancellation or a disturbance explains an error.
    func isExcused(_ error: any Error, since start: Start) -> Bool {
        guard let error = error as? HoldfastError, error.kind != .cancelled else {
            return Task.isCancelled && (error is CancellationError || error is HoldfastError)
        }
        return error.isOfCluster && !isUndisturbed(since: start)
    }
}

extension HoldfastError {
    /// Whether the error is about the state of the cluster, and not about the data or the caller. `ResponseChecks`
    /// checks such errors.
    var isOfCluster: Bool {
        guard !isLockBusy else { return false }
        return [.unavailable, .limit, .historyGone, .permissionDenied, .other].contains(kind) || isPassing
    }

    /// An error that a body throws, and that its call must pass on as it is. The library makes errors with the same codes.
    static func ofBody(_ number: Int, _ code: Code = .conflict) -> HoldfastError {
        var error = HoldfastError(code, .notApplied, "body \(number) has failed")
        (error.current, error.isLockBusy) = (Int64(-number), code == .timedOut)
        return error
    }

    var isOfBody: Bool { (current ?? 0) < 0 }
}

/// The result of a call, as a value.
func attempt<Success>(_ call: () async throws -> Success) async -> Result<Success, any Error> {
    do { return .success(try await call()) } catch { return .failure(error) }
}

extension Result where Failure == any Error {
    var error: (any Error)? { if case .failure(let error) = self { error } else { nil } }

    var holdfastError: HoldfastError? { error as? HoldfastError }
}
