internal import Holdfast
internal import ChaosCore

/// Clients that write, and clients that watch these writes.
struct WatchClients {
    /// The number of event batches after which a watcher reconnects and continues from its position.
    private static let batchesMax = 300
    /// How long watchers sometimes stop reading. With long values this fills their streams.
    private static let rest = Duration.seconds(3)
    /// Nanoseconds between two such pauses.
    private static let wakefulness: UInt64 = 8_000_000_000

    let context: WorkloadContext

    func run() async throws {
        let numbers = 1...max(2, context.options.clients)
        async let watching: Void = context.each(numbers.filter(WatchGenerator.isWatcher), watch)
        try await context.each(numbers.filter { !WatchGenerator.isWatcher($0) }, write)
        // Watchers stop when they receive this event.
        try await HoldfastClient.connected(to: context.endpoints) { client in
            await context.recorder.write(0, client, WatchGenerator.endKey, "end") {
                try await client.put(Key(WatchGenerator.endKey), stored("end"))
            }
        }
        try await watching
    }

    private func write(_ number: Int, _ client: HoldfastClient) async throws {
        var plan = WatchGenerator(seed: context.seed, client: number)
        try await context.takeTurns {
            let (key, value) = plan.next()
            await context.recorder.write(number, client, key, value) { try await client.put(Key(key), stored(value)) }
        }
    }

    /// Returns the stored value, padded to the length that the run requires.
    private func stored(_ value: String) -> Value { Value(context.options.padding.padded(value)) }

    private func watch(_ number: Int, _ client: HoldfastClient) async throws {
        let recorder = context.recorder
        // The first revision of an empty store is 1. It has no events.
        var revision = Revision(1)
        var rested = recorder.now
        while true {
            let isOver = try await client.withWatch(of: .prefix(Key(WatchGenerator.keyPrefix)), after: revision) {
                changes in
                var batches = 0
                for try await batch in changes {
                    for case .put(let found, _) in batch.events {
                        let (key, value) = (found.key.description, context.options.padding.value(of: found.value.bytes))
                        recorder.note(
                            number, since: recorder.now,
                            .reported(key: key, value: value, revision: found.modified.number))
                        if key == WatchGenerator.endKey { return true }
                    }
                    revision = batch.revision
                    batches += 1
                    if batches == Self.batchesMax { return false }
                    if !recorder.isStopping, recorder.now - rested > Self.wakefulness {
                        try await Task.sleep(for: Self.rest)
                        rested = recorder.now
                    }
                }
                return false
            }
            if isOver { return }
        }
    }
}
