internal import Holdfast
internal import HoldfastAPI
internal import Mirroring
internal import WholeSimulation
internal import Workloads

/// Changes old keys while a mirror makes its first copy, and ends the mirror as soon as the second site reports that
/// copy as complete.
struct BusyFirstCopy: Sendable {
    private static let prefix = "~busy/"
    private static let keys = (0..<60).map { Key("\(prefix)\($0)") }

    private let run: WholeRun

    init(_ run: WholeRun) async throws {
        self.run = run
        try await run.world.withClient { client in
            for key in Self.keys {
                while (try? await client.put(key, "")) == nil { try await client.clock.sleep(for: .milliseconds(200)) }
            }
        }
    }

    func copy(
        from source: HoldfastClient, to site: SecondSite, by mirror: @escaping @Sendable () async throws -> Void
    ) async throws {
        try await withThrowingTaskGroup(of: Void.self) { race in
            race.addTask(operation: mirror)
            race.addTask {
                for key in Self.keys + Self.keys {
                    _ = try? await source.put(key, "")
                    try await source.clock.sleep(for: .milliseconds(5))
                }
                while true { try await source.clock.sleep(for: .seconds(3_600)) }
            }
            race.addTask {
                while (try? await site.status())?.revision ?? 0 == 0, !run.isStopping {
                    try await source.clock.sleep(for: .milliseconds(20))
                }
            }
            defer { race.cancelAll() }
            try await race.next()
        }
    }

    /// Checks that the copy has all the keys. Call this after the takeover.
    func check() async throws {
        let found = try await run.world.withRecoveredCluster { try await $0.list(.prefix(Key(Self.prefix))) }
        guard found.content.count < Self.keys.count else { return }
        run.violate(.oneState, "the copy has \(found.content.count) of \(Self.keys.count) keys that changed meanwhile")
    }
}
