internal import Determinism
internal import Raft
internal import Storage
internal import StorageTestKit

/// Starts from copies of disks: they show what a member would find if it started now.
extension DiskChecker {
    /// What a start from this disk finds, or the error that stops it; nil if recovery does not finish.
    private func dryRunRecovery(on disk: SimulatedDisk, of member: SimulatedMember) -> Result<
        RecoveredLog, StorageError
    >? {
        var disk = disk
        disk.faults = DiskFaults()
        var log = DurableLog(
            options: world.options.storage,
            identity: Identity(clusterID: World.clusterID, memberID: member.id, storeID: 1))
        var effects = log.step(.recover)
        while true {
            for event in effects.events {
                switch event {
                case .recovered(let found): return .success(found)
                case .failed(let failure): return .failure(failure)
                default: break
                }
            }
            let operations = effects.operations
            guard !operations.isEmpty else { return nil }
            effects = StorageEffects()
            for operation in operations {
                let news = log.step(.completed(disk.perform(operation)))
                effects.operations += news.operations
                effects.events += news.events
            }
        }
    }

    /// S15 for power losses that do not happen. Copies of the disk lose power, each with another part of the last write. Each must start, and without
    /// entries of a term that it does not know.
    ///
    /// Called before each flush of the log that makes a new term or vote durable.
    func checkTornWrites(of member: SimulatedMember) {
        guard member.oracle.isTearable, !member.isLost, !member.wasDiskDamaged else { return }
        var chance = SplitMix64(seed: now ^ UInt64(member.index))
        var oracle = member.oracle
        oracle.losePower()
        for _ in 0..<Self.tearsTried {
            var disk = member.disk
            disk.crash(.tears, using: &chance)
            switch dryRunRecovery(on: disk, of: member) {
            case .success(let found):
                let last = found.entries.last.map { LogEnd($0.term, $0.index) }
                let end = last ?? found.snapshot.map { LogEnd($0.term, $0.index) } ?? LogEnd(.zero, .zero)
                var copy = oracle
                let isPossible = copy.recovered(
                    lastIndex: end.index.position, lastTerm: end.term.number, term: found.hardState.term.number,
                    vote: found.hardState.vote?.rawValue ?? 0)
                guard !isPossible || end.term > found.hardState.term else { continue }
                return violate(
                    .s15,
                    "m\(member.index + 1) would start with last \(end.index.position)/\(end.term.number) term \(found.hardState.term.number) after a power cut; possible: \(oracle.possibilities)"
                )
            case .failure(let failure):
                return violate(.s15, "m\(member.index + 1) would not start after a power cut: \(failure)")
            case nil: return violate(.s15, "m\(member.index + 1) would never have started after a power cut")
            }
        }
    }

    private static let tearsTried = 12

    /// Checks whether a restart would find the corrupt disk of a member intact again, because the file was repaired or is no longer needed.
    @discardableResult
    func confirmRepair(of member: SimulatedMember) -> Bool {
        guard member.corruption != nil else { return true }
        guard isIntact(member.disk, of: member) else { return false }
        world.log("m\(member.index + 1) has a sound disk again")
        member.corruption = nil
        return true
    }

    /// Whether a restart from this disk would find all data intact.
    func isIntact(_ disk: SimulatedDisk, of member: SimulatedMember) -> Bool {
        guard case .success(let found)? = dryRunRecovery(on: disk, of: member) else { return false }
        return found.damage.isEmpty && found.damagedSnapshots.isEmpty && found.hardState.promisedEnd == nil
    }
}
