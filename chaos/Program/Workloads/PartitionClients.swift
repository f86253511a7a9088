internal import Holdfast
internal import ChaosCore

/// Workers that join and leave, so that partitions move between them, and that look up the owners.
struct PartitionClients {
    private static let group = "chaos"

    let context: WorkloadContext

    func run() async throws {
        try await HoldfastClient.connected(to: context.endpoints) {
            try await $0.partitions(of: Self.group).configure(partitions: OwnershipGenerator.partitionCount)
        }
        try await context.each(context.numbers, serve)
    }

    private func serve(_ number: Int, _ client: HoldfastClient) async throws {
        let recorder = context.recorder
        var shifts = 0
        while !recorder.isStopping {
            shifts += 1
            let plan = OwnershipGenerator(.partition, seed: context.seed, client: number, lifetime: shifts)
            // A worker that has lost its session joins again.
            let late = try? await client.withSession(timeToLive: OwnershipGenerator.timeToLive) { session in
                try await withThrowingTaskGroup(of: OwnershipPeriod?.self) { group in
                    group.addTask {
                        try await work(number, client, session)
                        return nil
                    }
                    group.addTask { await look(plan, number, client) }
                    defer { group.cancelAll() }
                    return try await group.next() ?? nil
                }
            }
            await late?.writeLate()
        }
    }

    private func work(_ number: Int, _ client: HoldfastClient, _ session: Session) async throws {
        let group = client.partitions(of: Self.group)
        try await session.withPartitions(of: group, as: PartitionMember("c\(number)")) { partition in
            let ownership = OwnershipPeriod(
                context: context, number: number, client: client, thing: "p\(partition.number)", token: partition.token)
            await ownership.use { _ in session.remaining > .zero }
        }
    }

    /// Looks up owners of partitions until it is time to leave. Returns a partition that this client has owned.
    private func look(_ requested: OwnershipGenerator, _ number: Int, _ client: HoldfastClient) async
        -> OwnershipPeriod?
    {
        let recorder = context.recorder
        var plan = requested
        var had: OwnershipPeriod?
        let end = ContinuousClock.now + plan.shift()
        while !recorder.isStopping, !Task.isCancelled, ContinuousClock.now < end {
            try? await Task.sleep(for: context.options.period)
            let (partition, start) = (plan.thing(), recorder.now)
            guard let table = try? await client.partitions(of: Self.group).table() else { continue }
            let (name, place) = ("p\(partition)", table[partition])
            recorder.note(number, since: start, .found(name, token: place.owner == nil ? 0 : place.epoch))
            guard place.owner == "c\(number)",
                let token = FencingToken("partition/\(Self.group)/\(partition)=\(place.epoch)")
            else { continue }
            had = OwnershipPeriod(context: context, number: number, client: client, thing: name, token: token)
        }
        return had
    }
}
