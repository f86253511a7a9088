internal import Holdfast
internal import ChaosCore

/// The period in which a client owns a resource that has one owner at a time.
struct OwnershipPeriod {
    private static let lateness = Duration.milliseconds(300)

    let context: WorkloadContext
    let number: Int
    let client: HoldfastClient
    let thing: String
    let token: FencingToken

    /// Writes with the fencing token until the number of writes is reached or the task must end, and records the period in which the client owned the
    /// resource.
    ///
    /// - Parameter isSure: whether the client owned the resource at the given time, which has just been read from the recorder's clock.
    func use(writes: Int = .max, while isSure: (UInt64) -> Bool) async {
        let recorder = context.recorder
        let start = recorder.now
        guard isSure(start) else { return }
        var (end, count) = (start, 0)
        while count < writes, !Task.isCancelled, !recorder.isStopping {
            count += 1
            await write()
            try? await Task.sleep(for: context.options.period)
            let now = recorder.now
            guard isSure(now) else { break }
            end = now
        }
        recorder.note(number, from: start, through: end, .held(thing, token: token.number))
    }

    /// Writes some time after the end of the period, when others may have written. The cluster must reject the write because of its token.
    func writeLate() async {
        try? await Task.sleep(for: Self.lateness)
        if context.options.injectedBug == .fencing { return await write() }
        // etcd does not support fencing tokens.
        guard context.options.etcd == nil else { return }
        await withFencingTokens([token]) { await write() }
    }

    private func write() async {
        let key = OwnershipGenerator.keyPrefix + thing
        let value = OwnershipGenerator.value(token.number, by: number, at: context.recorder.now)
        await context.recorder.write(number, client, key, value) { try await client.put(Key(key), Value(value)) }
    }
}
