internal import Bytes
internal import Coordination
internal import MVCC

/// Encoded states: the snapshots that members send each other, and backups.
///
/// Both have checksums, which a fuzzer cannot guess. So the input has two parts without checksums, the first with a two-byte length prefix, and the
/// target adds the correct checksums.
enum StateSnapshotTarget {
    static let snapshot = FuzzTarget(
        "state-snapshot", "the replicated state as members send it", allocationMebibytesMax: 80, seeds: seeds,
        check: checkSnapshot)

    static let backup = FuzzTarget(
        "backup", "backups, and what a cluster is that begins with one", allocationMebibytesMax: 80, seeds: seeds,
        check: checkBackup)

    @Sendable
    private static func checkSnapshot(_ input: [UInt8]) throws {
        let bytes = sealed(input)
        var decoder = StateSnapshotDecoder()
        let progress = decoder.add(bytes)
        var pieces = StateSnapshotDecoder()
        var last = StateSnapshotDecoder.Progress.needsMore
        for piece in stride(from: 0, to: bytes.count, by: 7) where last == .needsMore {
            last = pieces.add(Array(bytes[piece..<min(bytes.count, piece + 7)]))
        }
        guard let state = decoder.state else {
            try require(pieces.state == nil, "a state in pieces is rejected as a whole one")
            return
        }
        guard case .complete(let rest) = progress, rest.isEmpty else { return }
        try require(pieces.state?.hash == state.hash, "a state in pieces is the same as a whole one")
        let written = StateSeeds.encoded(state)
        var again = StateSnapshotDecoder()
        _ = again.add(written)
        try require(
            again.state.map { StateSeeds.encoded($0) } == written, "a state that was read and written is the same")
    }

    @Sendable
    private static func checkBackup(_ input: [UInt8]) throws {
        var decoder = StateSnapshotDecoder()
        _ = decoder.add(sealed(input))
        guard let state = decoder.state else { return }
        let backup: Backup
        do throws(BackupError) {
            backup = try StateSeeds.throughBackup(state)
        } catch .newerFeatureLevel, .state(.malformed) {
            // Only the backup reader checks the registries' records.
            return
        } catch {
            throw BrokenProperty("a backup that was written is readable: \(error)")
        }
        guard var restored = try? backup.state.restored(from: backup.digest, raisedBy: 0) else { return }
        // The new cluster must be able to apply commands to this state.
        for command in CommandSeeds.stories.last ?? [] {
            let progress = restored.apply(
                index: restored.appliedIndex + 1, term: 1, stamp: restored.time, payload: command.encode()[...])
            guard case .done = progress else { throw BrokenProperty("a restored state takes every command") }
        }
        _ = restored.sweep(budget: 1_000)
    }

    // MARK: Checksums

    /// The two parts, each followed by its checksum.
    private static func sealed(_ input: [UInt8]) -> [UInt8] {
        guard input.count >= 2 else { return input }
        let parts = input.dropFirst(2)
        var head = Array(parts.prefix(Int(input[0]) << 8 | Int(input[1])))
        var store = Array(parts.dropFirst(head.count))
        head.appendBigEndian(CRC32C.of(head))
        store.appendBigEndian(CRC32C.of(store))
        return head + store
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        let inChunks = StateSeeds.states.filter(\.view.isSwept).map { StateSeeds.encoded($0, format: .chunks) }
        return (StateSeeds.states.map { StateSeeds.encoded($0) } + inChunks).compactMap { whole in
            // The checksum of the head follows it.
            for end in 1..<whole.count - 4 where whole[end - 1] == 0 {
                var checksum: [UInt8] = []
                checksum.appendBigEndian(CRC32C.of(Array(whole[..<end])))
                guard whole[end...].starts(with: checksum) else { continue }
                return [UInt8(end >> 8), UInt8(end & 0xFF)] + whole[..<end] + whole[(end + 4)...].dropLast(4)
            }
            return nil
        }
    }
}
