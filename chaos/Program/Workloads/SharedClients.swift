internal import ChaosCore
internal import Holdfast
internal import Workloads

/// Runs workloads of whole simulations against real members, and records what their checks report.
final class SharedClients: WorkloadSite {
    /// The number of the client whose task runs.
    @TaskLocal private static var caller = 1
    /// Shorter than the time that ``LibraryClients`` waits.
    private static let finishingTimeMax = Duration.seconds(50)

    private let context: WorkloadContext
    private let names: [String]
    let stress: Stress?

    /// - Parameter names: those of the workloads; none for all at once, at their own pace.
    init(_ context: WorkloadContext, names: [String]) {
        let options = context.options
        let bug: Stress.Bug? =
            switch options.injectedBug {
            case .fencing: .sendsNoTokens
            case .renewals: .skipsRenewals
            case .ids: .retriesWithoutID
            default: nil
            }
        (self.context, self.names) = (context, names)
        stress =
            names.isEmpty
            ? nil
            : Stress(period: options.period * names.count, bug: bug, checksTokens: options.etcd == nil) {
                options.padding.padded($0)
            }
    }

    func run() async throws {
        let mix = WorkloadMix(named: names, forRealProcesses: self)
        try await HoldfastClient.connected(to: context.endpoints) { client in
            try await mix.prepare(client)
            try await withThrowingTaskGroup(of: Void.self) { [context] group in
                group.addTask {
                    try await context.each(context.numbers) { number, client in
                        try await Self.$caller.withValue(number) { try await mix.work(as: "c\(number)", client) }
                    }
                }
                group.addTask {
                    while !context.recorder.isStopping { try await client.clock.sleep(for: .milliseconds(50)) }
                    try await mix.finish(within: Self.finishingTimeMax, client)
                }
                defer { group.cancelAll() }
                try await group.next()
            }
        }
    }

    private func record(_ kind: WorkloadEvent.Kind) {
        context.recorder.note(Self.caller, since: context.recorder.now, kind)
    }

    // MARK: WorkloadSite

    var isStopping: Bool { context.recorder.isStopping }
    var now: Duration { .nanoseconds(context.recorder.now) }

    // The clients are tasks of this process, and the cluster is never replaced.
    var isCallerDead: Bool { false }
    var pausesOfCaller: Int { 0 }
    var isRecovering: Bool { false }
    var hasFiles: Bool { false }
    var hasTinyStore: Bool { false }
    var sliceMax: Int { .max }
    var requestBytesMax: Int? { 1_572_864 }

    // A real machine may stall at any time, so checks that need these are left out.
    var calmSince: Duration? { nil }
    var timeWithoutQuorum: Duration { .zero }
    var hasOnlySlowNetwork: Bool { false }

    func healthyPhase(at time: Duration) -> ClosedRange<Duration>? {
        guard let start = context.recorder.healthySince.map(Duration.nanoseconds), start <= time else { return nil }
        return start...now
    }

    /// No compactions, because the members' whole histories are compared at the end.
    var allowsCompaction: Bool { false }

    func seed(named name: String) -> UInt64 { name.utf8.reduce(context.seed) { $0 &* 31 &+ UInt64($1) } }

    func violate(_ promise: Promise, _ finding: String) {
        record(.violated(invariant: promise.rawValue, finding: finding))
    }

    func log(_ text: @autoclosure () -> String) { record(.noted(text())) }

    func logFailure(_ error: any Error) { record(.noted("failed: \(error)")) }
}
