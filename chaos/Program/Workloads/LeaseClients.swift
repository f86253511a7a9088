internal import Holdfast
internal import ChaosCore

/// Clients that renew leases for a while, then stop, and check when they expire.
struct LeaseClients {
    let context: WorkloadContext

    func run() async throws {
        try await context.each(context.numbers) { number, client in
            await withTaskGroup { group in
                for place in 1...LeaseGenerator.leasesPerClient { group.addTask { await serve(number, place, client) } }
            }
        }
    }

    private func serve(_ number: Int, _ place: Int, _ client: HoldfastClient) async {
        var plan = LeaseGenerator(seed: context.seed, client: number, place: place)
        var count = 0
        while !context.recorder.isStopping {
            count += 1
            await live(plan.next(), "\(LeaseGenerator.keyPrefix)\(number)-\(place)-\(count)", number, client)
            // The members may be unreachable.
            try? await Task.sleep(for: LeaseGenerator.lookEvery)
        }
    }

    /// Runs one lease from grant to expiry. Stops early if an outcome is unknown.
    private func live(_ lifetime: LeaseGenerator.Lifetime, _ name: String, _ number: Int, _ client: HoldfastClient)
        async
    {
        let recorder = context.recorder
        let start = recorder.now
        guard let lease = try? await client.grantLease(timeToLive: .seconds(lifetime.seconds)) else { return }
        let milliseconds = Int(lease.timeToLive.components.seconds) * 1_000
        recorder.note(number, since: start, .renewed(lease: name, milliseconds: milliseconds))
        guard (try? await client.put(Key(name), Value(name), lease: lease.id)) != nil else { return }
        for wait in lifetime.waits {
            try? await Task.sleep(for: .milliseconds(wait))
            guard !recorder.isStopping, await renew(lease, name, number, client) else { return }
        }
        while !recorder.isStopping {
            let start = recorder.now
            if let found = try? await client.get(Key(name)) {
                recorder.note(number, since: start, .found(name, token: found.content?.created.number ?? 0))
                if found.content == nil { return }
            }
            try? await Task.sleep(for: LeaseGenerator.lookEvery)
        }
    }

    /// Returns false if it is unknown when the lease expires.
    private func renew(_ lease: Lease, _ name: String, _ number: Int, _ client: HoldfastClient) async -> Bool {
        let recorder = context.recorder
        let start = recorder.now
        do throws(HoldfastError) {
            let time =
                context.options.injectedBug == .renewals ? lease.timeToLive : try await client.renew(lease.id)
            let milliseconds = Int(time.components.seconds) * 1_000
            recorder.note(number, since: start, .renewed(lease: name, milliseconds: milliseconds))
            return true
        } catch {
            if error.code == .notFound { recorder.note(number, since: start, .found(name, token: 0)) }
            return false
        }
    }
}
