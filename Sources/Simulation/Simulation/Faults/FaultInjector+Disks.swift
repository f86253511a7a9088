internal import Determinism
internal import Raft
internal import Storage
internal import StorageTestKit

/// Disk faults and damage.
extension FaultInjector {
    func beginDiskFault(_ fault: PlannedFault, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        let target: Target
        switch fault.kind {
        case .flushFails(let who), .writeFails(let who), .full(let who), .slowDisk(let who, _), .stall(let who):
            target = who
        default: return false
        }
        let hit = hit(target, &chance)
        for member in hit {
            switch fault.kind {
            case .flushFails, .writeFails, .full:
                member.disk.suffer(fault.kind, &chance)
                add(.restoreDisk(member.index), to: index)
            case .slowDisk(_, let factor):
                member.latency.slowness = factor
                add(.speedUpDisk(member.index), to: index)
            case .stall:
                member.latency.stalledUntil = Instant(nanoseconds: fault.ends)
                add(.speedUpDisk(member.index), to: index)
            default: return false
            }
        }
        return !hit.isEmpty
    }

    // MARK: Damage

    func beginDamage(_ kind: FaultKind, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        let candidates = dispensableMembers
        guard !candidates.isEmpty else { return false }
        let member = chance.pick(candidates)
        guard case .wipe = kind else {
            stopAndDamage(member, by: index, &chance)
            return member.damage != nil
        }
        takeDown(member, by: index, &chance)
        member.disk.wipe()
        member.wasDiskDamaged = false
        member.lostOracle = member.oracle
        member.oracle = DiskOracle()
        member.isWiped = true
        world.counters[.damages] += 1
        world.log("m\(member.index + 1) loses its disk")
        return true
    }

    /// Damages the disk of a member and keeps the member down until the fault ends.
    func stopAndDamage(_ member: SimulatedMember, by index: Int, _ chance: inout SplitMix64) {
        takeDown(member, by: index, &chance)
        for _ in 0...chance.draw(below: 2) { damage(member, &chance) }
    }

    private func takeDown(_ member: SimulatedMember, by index: Int, _ chance: inout SplitMix64) {
        if chance.draw(below: 2) == 0 { world.losePower(member) } else { world.stop(member) }
        hold(member, index)
    }

    /// Members whose disks may be damaged: a majority of intact disks remains, so no entry is ever damaged on a majority.
    var dispensableMembers: [SimulatedMember] {
        members.filter { member in
            guard !member.isBarred, !member.isLost, configuration.contains(member.id), member.oracle.durable.term > 0
            else { return false }
            return [configuration.voters, configuration.outgoing].allSatisfy { half in
                guard half.contains(member.id) else { return true }
                let whole = half.count { voter in
                    let place = Int(voter.rawValue) - 1
                    return place < members.count && !members[place].isLost && !members[place].isBarred
                }
                return whole - 1 > half.count / 2
            }
        }
    }

    private func damage(_ member: SimulatedMember, _ chance: inout SplitMix64) {
        let kind = chance.pick(DiskDamage.Kind.allCases)
        let roles: FileRoles = chance.pick([.log, .log, .log, .snapshot, .identity, .all])
        let aim: DamageAim = chance.draw(below: 4) == 0 ? .anywhere : .written
        let before = member.disk
        guard let done = member.disk.damage(kind, in: roles, aim: aim, using: &chance) else { return }
        // The loss of all files is a separate fault.
        guard !member.oracle.isBeyondModel(done), !member.disk.fileNames.isEmpty else {
            member.disk = before
            return
        }
        member.damage = done
        member.oracle.suffered(done)
        member.wasDiskDamaged = true
        world.counters[.damages] += 1
        world.log("m\(member.index + 1) is damaged: \(done)")
    }

    // MARK: Corruption

    /// Corrupts the disk of a running member.
    func beginCorruption(_ chance: inout SplitMix64) -> Bool {
        let candidates = dispensableMembers.filter { $0.isUp && !$0.isBeyondRepair }
        guard !candidates.isEmpty else { return false }
        let member = chance.pick(candidates)
        let before = member.disk
        guard world.consensus.disks.isIntact(before, of: member),
            let done = member.disk.damage(
                chance.pick(Self.corruptionKinds), in: chance.pick([.log, .log, .log, .snapshot, .identity]),
                aim: .written, using: &chance)
        else { return false }
        // Corruption that a restart would not notice needs no repair.
        guard !member.oracle.isBeyondModel(done), !world.consensus.disks.isIntact(member.disk, of: member) else {
            member.disk = before
            return false
        }
        member.corruption = done
        member.oracle.suffered(done)
        member.wasDiskDamaged = true
        world.counters[.damages] += 1
        world.log("m\(member.index + 1) runs on a damaged disk: \(done)")
        return true
    }

    /// Lost and truncated files do not count as bit rot.
    private static let corruptionKinds: [DiskDamage.Kind] = [
        .bitFlipped, .sectorZeroed, .sectorStale, .sectorMisdirected, .batchMisdirected,
    ]

    // MARK: Snapshots

    /// Damage to the newest snapshot only. It must not lose any data, because the older snapshot and the log since then are still there.
    func beginSnapshotDamage(_ target: Target, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        var isAnyHit = false
        for member in hit(target, &chance) {
            guard let newest = replaceableSnapshot(of: member) else { continue }
            isAnyHit = true
            hold(member, index)
            world.stop(member)
            let bytes = member.disk.contents(of: newest)?.count ?? 1
            member.disk.flipBit(chance.draw(below: 8), of: chance.draw(below: bytes), in: newest)
            member.damagedSnapshot = newest
            world.counters[.damages] += 1
            world.marks.hit(.snapshotReplaceable)
            world.log("the newest snapshot of m\(member.index + 1), \(newest), is damaged")
        }
        return isAnyHit
    }

    /// The newest snapshot, if the member also has an older one and wrote the log since then itself.
    private func replaceableSnapshot(of member: SimulatedMember) -> FileName? {
        guard !member.isLost, !member.wasDiskDamaged, !member.hadFullDisk, member.oracle.durable.promisedIndex == 0
        else {
            return nil
        }
        let files = member.disk.fileNames.filter { DiskOracle.snapshot($0) != nil }.sorted()
        if let damaged = member.damagedSnapshot, files.contains(damaged) { return nil }
        guard files.count > 1, let newest = files.last, let end = DiskOracle.snapshot(newest),
            let older = DiskOracle.snapshot(files[files.count - 2]),
            older.index.position >= member.oracle.durable.receivedIndex,
            member.oracle.durable.term(at: end.index.position) == end.term.number
        else { return nil }
        return newest
    }
}
