internal import LinuxSystem
internal import LocalCluster
internal import Synchronization
internal import ChaosCore

/// The clients of the workload `register`: threads that send requests and record the results.
final class RegisterClients: WorkloadRunner {
    private final class Log: Sendable {
        struct State {
            var operations: [ChaosCore.Operation] = []
            var counts = OperationCounts()
        }

        let state = Mutex(State())
    }

    private final class Switch: Sendable {
        let isOff = Atomic(false)
    }

    /// Longer than an election, so that delayed responses are not lost.
    private static let callTimeout = Duration.seconds(3)
    /// The longest sleep while waiting for the next request, so that a client notices the end of the run.
    private static let napMax: UInt64 = 50_000_000

    private let off = Switch()
    private var logs: [Log] = []
    private var workers: [Worker] = []

    /// - Parameters:
    ///   - staysAtHome: whether each client uses only one member.
    ///   - origin: the start of the run on the monotonic clock.
    init(
        _ options: RunOptions, _ layout: ClusterLayout, staysAtHome: Bool, origin: UInt64
    ) throws(SystemError) {
        let period = UInt64(1_000_000_000 * options.clients / options.rate)
        for number in 1...options.clients {
            let log = Log()
            let off = off
            let padding = options.padding
            logs.append(log)
            workers.append(
                try Worker("client \(number)") {
                    var workload = RegisterWorkload(
                        seed: options.seed ?? 0, client: number, memberCount: options.members,
                        staysAtHome: staysAtHome)
                    let members = layout.members.map { UnaryClient(address: $0.clientProxyAddress) }
                    var due = Clocks.monotonic()
                    while !off.isOff.load(ordering: .relaxed) {
                        let now = Clocks.monotonic()
                        guard now >= due else {
                            Clocks.sleep(.nanoseconds(Int64(min(due - now, Self.napMax))))
                            continue
                        }
                        // Requests that were missed during a slow call are not sent later.
                        due = max(due + period, now)
                        let step = workload.next()
                        let start = Clocks.monotonic()
                        let outcome = RegisterCall.perform(
                            step.request, members[step.member - 1], padding, timeout: Self.callTimeout)
                        let end = Clocks.monotonic()
                        workload.learn(step.request, outcome)
                        let operation = ChaosCore.Operation(
                            client: number, member: step.member, start: start - origin, end: end - origin,
                            request: step.request, outcome: outcome)
                        log.state.withLock {
                            $0.operations.append(operation)
                            $0.counts.add(outcome)
                        }
                    }
                })
        }
    }

    var text: String {
        let counts = counts
        return "\(counts.responded) answered, \(counts.unknown) unknown, \(counts.failed) failed"
    }

    func tick() {}

    private var counts: OperationCounts {
        var sum = OperationCounts()
        for log in logs {
            let counts = log.state.withLock { $0.counts }
            sum.responded += counts.responded
            sum.unknown += counts.unknown
            sum.failed += counts.failed
        }
        return sum
    }

    /// Waits for running calls and adds the operations to the history, in order of time.
    func stop(reporting history: inout History) {
        off.isOff.store(true, ordering: .relaxed)
        for worker in workers { worker.join() }
        workers = []
        history.operations = logs.flatMap { $0.state.withLock { $0.operations } }.sorted {
            ($0.start, $0.end) < ($1.start, $1.end)
        }
    }
}
