internal import ChaosCore
internal import Holdfast
internal import LinuxSystem
internal import LocalCluster
internal import Synchronization

/// The clients of the workloads that use the client library: tasks in this process, each with its own client that knows all members.
final class LibraryClients: WorkloadRunner {
    /// The time limit in nanoseconds for running calls to end, for unknown outcomes to be looked up, and for watchers to receive the last event.
    private static let timeLimit: UInt64 = 60_000_000_000

    private let recorder: HistoryRecorder
    private let work: Task<Void, Never>

    /// - Parameter origin: the start of the run on the monotonic clock.
    init(_ options: RunOptions, _ layout: ClusterLayout, origin: UInt64) {
        let recorder = HistoryRecorder(origin: origin)
        let endpoints = layout.members.map { "\($0.clientProxyAddress)" }
        let context = WorkloadContext(options: options, endpoints: endpoints, recorder: recorder)
        self.recorder = recorder
        work = Task.detached {
            do {
                if let names = options.workload.sharedNames {
                    try await SharedClients(context, names: names).run()
                } else if options.workload == .append {
                    try await ListClients(context: context).run()
                } else {
                    try await SetClients(context: context).run()
                }
            } catch {
                recorder.remark("the clients failed: \(error)")
            }
            recorder.close()
        }
    }

    var text: String { "\(recorder.count) events" }

    func tick() {}

    func begin(_ phase: Phase) { recorder.begin(phase) }

    func stop(reporting history: inout History) {
        recorder.stop()
        let deadline = Clocks.monotonic() + Self.timeLimit
        while !recorder.isClosed, Clocks.monotonic() < deadline { Clocks.sleep(.milliseconds(10)) }
        if !recorder.isClosed {
            recorder.remark("the clients did not finish within \(Seconds.text(Self.timeLimit))")
            work.cancel()
        }
        let (workloadEvents, remarks) = recorder.pages
        history.workloadEvents = workloadEvents
        history.remarks += remarks
    }
}

/// Clients that add elements to sets, and read whole sets.
struct SetClients {
    let context: WorkloadContext

    func run() async throws { try await context.each(context.numbers, serve) }

    private func serve(_ number: Int, _ client: HoldfastClient) async throws {
        var plan = SetGenerator(seed: context.seed, client: number)
        try await context.takeTurns {
            switch plan.next() {
            case .add(let element, let set):
                let key = SetGenerator.prefix(of: set) + element
                await context.recorder.write(number, client, key, element) {
                    try await client.put(Key(key), Value(element))
                }
            case .list(let set):
                if let count = await list(set, number, client) { plan.learn(set: set, count: count) }
            }
        }
    }

    /// Returns the number of elements; nil if the read failed.
    private func list(_ set: String, _ number: Int, _ client: HoldfastClient) async -> Int? {
        let start = context.recorder.now
        let consistency: Consistency = context.options.injectedBug == .confirmation ? .local : .linearizable
        let prefix = SetGenerator.prefix(of: set)
        guard let found = try? await client.list(.prefix(Key(prefix)), consistency) else { return nil }
        let elements = found.content.map { String($0.key.description.dropFirst(prefix.count)) }
        context.recorder.note(number, since: start, .listed(set: set, elements, revision: found.revision.number))
        return elements.count
    }
}
