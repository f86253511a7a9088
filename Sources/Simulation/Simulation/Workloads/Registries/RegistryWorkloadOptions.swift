internal import Determinism

/// Which registries the clients of a run use: none in most runs.
///
/// It has its own random stream, so that it does not change runs without registries. Runs with permissions use none, because the keys of registries
/// belong to root.
struct RegistryWorkloadOptions: Sendable {
    enum Kind: CaseIterable, Sendable {
        /// Clients that hold locks and write with their fencing tokens.
        case locks
        /// Clients that claim values of a small set.
        case claims
        /// Clients that publish messages, and others that subscribe to them.
        case topics
        /// Clients that share partitions.
        case partitions
        /// Clients that transfer money between accounts in two partitions, by topics: the example in ``Transfers``.
        case transfers
    }

    /// The kind of each client.
    var users: [Kind] = []
    /// Average time between two actions of a client.
    var paceNanoseconds: UInt64 = 100_000_000
    /// The range of TTLs of the clients' leases.
    var milliseconds: ClosedRange<UInt64> = 300...1_500
    /// How long a client waits for a response before it retries.
    var timeoutNanoseconds: UInt64 = 500_000_000

    init(profile: Profile, seed: UInt64, permissions: PermissionWorkloadOptions, electionNanoseconds: UInt64) {
        var random = SplitMix64.stream(.registryOptions, of: seed)
        guard permissions.users == 0, random.draw(below: profile == .light ? 16 : 3) == 0 else { return }
        for _ in 0..<random.within(1...2) {
            let kind = random.pick([.locks, .claims, .topics, .partitions] as [Kind])
            users += [Kind](repeating: kind, count: random.within(2...4))
        }
        paceNanoseconds = random.pick([60_000_000, 120_000_000, 250_000_000])
        milliseconds = random.pick([300...800, 500...1_500, 1_000...4_000])
        timeoutNanoseconds = electionNanoseconds * random.within(2...6)
        if random.draw(below: 4) == 0 { users += [Kind](repeating: .transfers, count: random.within(2...4)) }
    }
}
