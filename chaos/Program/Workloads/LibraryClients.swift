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
                switch options.workload {
                case .bank: try await BankClients(context: context).run()
                case .append: try await ListClients(context: context).run()
                case .set: try await SetClients(context: context).run()
                case .lease: try await LeaseClients(context: context).run()
                case .topic: try await TopicClients(context: context).run()
                case .unique: try await NameClients(context: context).run()
                case .partition: try await PartitionClients(context: context).run()
                case .election: try await ElectionClients(context: context).run()
                case .mirror: try await MirrorClients(context: context).run()
                case .features: try await FeatureClients(context).run()
                case .watch, .register, .lock, .program: try await WatchClients(context: context).run()
                }
            } catch {
                recorder.remark("the clients failed: \(error)")
            }
            recorder.close()
        }
    }

    var text: String { "\(recorder.count) events" }

    func tick() {}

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

/// Clients that take part in elections and look up the leaders.
struct ElectionClients {
    let context: WorkloadContext

    func run() async throws { try await context.each(context.numbers, serve) }

    private func serve(_ number: Int, _ client: HoldfastClient) async throws {
        let recorder = context.recorder
        var plan = OwnershipGenerator(.election, seed: context.seed, client: number)
        try await context.takeTurns {
            switch plan.next() {
            case .look(let election):
                let name = "office\(election)"
                let start = recorder.now
                guard let leader = try? await client.leader(of: Key(name)) else { return }
                recorder.note(number, since: start, .found(name, token: leader.token))
            case .take(let election, let writes, let isLate):
                guard let ownership = await lead("office\(election)", writes, number, client), isLate else { return }
                await ownership.writeLate()
            }
        }
    }

    /// Returns nil if the client was not elected or lost its session.
    private func lead(_ election: String, _ writes: Int, _ number: Int, _ client: HoldfastClient) async
        -> OwnershipPeriod?
    {
        try? await client.withSession(timeToLive: OwnershipGenerator.timeToLive) { session in
            try await session.withLeadership(of: Key(election), announcing: "c\(number)") { leadership in
                let ownership = OwnershipPeriod(
                    context: context, number: number, client: client, thing: election, token: leadership.token)
                await ownership.use(writes: writes) { _ in session.remaining > .zero }
                return ownership
            }
        }
    }
}

/// Clients that claim unique names and look up their owners.
struct NameClients {
    /// Claims expire after this time, so that none stays forever if its response was lost.
    private static let claimTime = Duration.seconds(1)

    let context: WorkloadContext

    func run() async throws {
        try await HoldfastClient.connected(to: context.endpoints) { try await $0.uniqueNames(in: "chaos").define() }
        try await context.each(context.numbers, serve)
    }

    private func serve(_ number: Int, _ client: HoldfastClient) async throws {
        let (recorder, names) = (context.recorder, client.uniqueNames(in: "chaos"))
        var plan = OwnershipGenerator(.unique, seed: context.seed, client: number)
        try await context.takeTurns {
            let start = recorder.now
            switch plan.next() {
            case .look(let place):
                let name = "name\(place)"
                guard let state = try? await names.state(of: name) else { return }
                let token: Int64 = if case .taken(let claim) = state { claim.token.number } else { 0 }
                recorder.note(number, since: start, .found(name, token: token))
            case .take(let place, let writes, let isLate):
                let (name, owner) = ("name\(place)", "c\(number)")
                let outcome = try? await names.claim(name, for: owner, lasting: Self.claimTime)
                guard case .granted(let claim)? = outcome else { return }
                let end = start + UInt64(Self.claimTime.components.seconds) * 1_000_000_000
                let ownership = OwnershipPeriod(
                    context: context, number: number, client: client, thing: name, token: claim.token)
                await withFencingTokens([claim.token]) { await ownership.use(writes: writes) { $0 < end } }
                if isLate {
                    // If the client does not release the name, it keeps it until the claim expires.
                    try await Task.sleep(for: Self.claimTime)
                    await ownership.writeLate()
                } else {
                    try? await names.release(name, of: owner)
                }
            }
        }
    }
}
