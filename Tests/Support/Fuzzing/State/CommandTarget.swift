internal import Bytes
internal import Coordination
internal import Determinism
internal import MVCC

/// Log entries, each with a two-byte length before it. They are applied to two states in different ways.
enum CommandTarget {
    static let target = FuzzTarget(
        "commands", "commands of the log, applied to two states",
        seeds: { CommandSeeds.stories.flatMap { story in [0, 3].map { [$0] + encoded(story) } } }, check: check)

    static func encoded(_ story: [Command]) -> [UInt8] {
        story.flatMap { command in
            let bytes = command.encode()
            return [UInt8(bytes.count >> 8), UInt8(bytes.count & 0xFF)] + bytes
        }
    }

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        let input = StreamInput(input)
        var random = input.choices
        var (state, other) = (CoordinationState(), CoordinationState())
        var stamp: UInt64 = 1_000_000_000
        for (position, payload) in payloads(in: input.bytes).enumerated() {
            if let command = Command(decoding: payload) {
                try require(
                    Command(decoding: command.encode()) == command, "a command that was read and written is the same")
            }
            stamp += UInt64.random(in: 0...1_500_000_000, using: &random)
            let index = UInt64(position + 1)
            let progress = state.apply(index: index, term: 1, stamp: stamp, payload: payload[...])
            let inSlices = applyInSlices(payload, at: index, stamp, to: &other, &random)
            try require(
                progress == inSlices, "an entry has the same outcome whether it is applied in one go or in slices")
            // A member stops at an entry that it cannot decode.
            if case .unknownCommand = progress { break }
            try require(state.hash == other.hash, "two states that were given the same entries have the same hash")
            if Int.random(in: 0..<8, using: &random) == 0 { other = try restored(other) }
        }
        try require(
            StateSeeds.encoded(state) == StateSeeds.encoded(other),
            "two states that were given the same entries have the same snapshots")
        try checkBackup(of: state)
    }

    private static func checkBackup(of state: CoordinationState) throws {
        let backup: Backup
        do throws(BackupError) {
            backup = try StateSeeds.throughBackup(state)
        } catch .newerFeatureLevel {
            return
        } catch {
            throw BrokenProperty("whatever entries have led to, its backup is readable: \(error)")
        }
        try require(backup.state.hash == state.hash, "a backup has the state that was saved")
    }

    private static func applyInSlices(
        _ payload: [UInt8], at index: UInt64, _ stamp: UInt64, to state: inout CoordinationState,
        _ random: inout SplitMix64
    ) -> ApplyProgress {
        var budget = Int.random(in: 1...3, using: &random)
        var progress = state.apply(index: index, term: 1, stamp: stamp, payload: payload[...], budget: &budget)
        while progress == .unfinished {
            budget = Int.random(in: 1...3, using: &random)
            progress = state.continueApply(budget: &budget)
        }
        state.sweep(budget: 3)
        return progress
    }

    /// Returns the state of a member that received a snapshot.
    private static func restored(_ state: CoordinationState) throws -> CoordinationState {
        var decoder = StateSnapshotDecoder()
        _ = decoder.add(StateSeeds.encoded(state))
        guard let restored = decoder.state else { throw BrokenProperty("a snapshot of a state is readable") }
        return restored
    }

    private static func payloads(in bytes: ArraySlice<UInt8>) -> [[UInt8]] {
        Array(bytes).withUnsafeBytes { buffer in
            var cursor = ByteCursor(buffer)
            var payloads: [[UInt8]] = []
            while let length = cursor.readBigEndian(UInt16.self) {
                payloads.append(cursor.readBytes(min(Int(length), cursor.count)) ?? [])
            }
            return payloads
        }
    }
}
