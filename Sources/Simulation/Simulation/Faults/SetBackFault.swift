internal import Coordination
internal import Determinism
internal import Raft
internal import Replica
internal import Storage
internal import StorageTestKit

/// Sets disks back to an earlier copy.
///
///     fault begins: the disk is copied ──► half-way: the member loses power ──► once the others do not need what it loses: the copy
///                                                                               replaces the disk, and the member starts
///
/// Members send each other what they remember of each other, which does not help if no member that remembers is there. So a disk is set back only
/// when a majority of the others has all that it loses, and no vote that it forgets could elect a candidate.
///
/// In runs without other faults, another member is down from the copy of the disk until it is set back. Then it is enough that one member that ran
/// all the time has the committed entries.
final class SetBackFault: WorldPart {
    /// The disk of a member when a fault began.
    private struct EarlierDisk {
        var member: Int
        var disk: SimulatedDisk
        var oracle: DiskOracle
        /// Number of starts of each member before that.
        var starts: [Int]
    }

    unowned let world: World

    init(_ world: World) { self.world = world }

    func begin(_ fault: PlannedFault, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        let candidates = world.faults.dispensableMembers.filter { $0.isUp && !$0.isBeyondRepair && !$0.wasDiskDamaged }
        guard !candidates.isEmpty else { return false }
        var member = chance.pick(candidates)
        var wait = (fault.ends - min(fault.ends, now)) / 2
        if case .setBack(_, whileOneIsAway: true) = fault.kind {
            // Mostly the leader, and soon after the copy: the other members do not know yet which entries are on its disk.
            if chance.draw(below: 3) > 0, let leader = candidates.first(where: { $0.facts.isLeader }) {
                member = leader
            }
            if chance.draw(below: 3) > 0 { wait = chance.draw(below: world.options.electionNanoseconds / 4) }
            guard configuration.voters.count > 2, configuration.outgoing.isEmpty,
                configuration.voters.allSatisfy({ members[Int($0.rawValue) - 1].isUp })
            else { return false }
            let absent = chance.pick(members.filter { $0.id != member.id && configuration.voters.contains($0.id) })
            world.losePower(absent)
            world.faults.hold(absent, index)
        }
        let earlier = copyDisk(of: member)
        world.schedule(at: later(wait)) { self.advance(index, earlier) }
        return true
    }

    /// Isolates the leader, and lets it append entries that the next leader replaces. The copy is longer than the log that replaces it.
    func beginWithUncommittedEntries(_ index: Int, _ chance: inout SplitMix64) -> Bool {
        guard let leader, configuration.voters.count > 2 else { return false }
        world.faults.isolate(leader, by: index)
        let writes = [Request.Operation](repeating: .write(command: Command.stamp.encode()), count: 200)
        _ = world.faults.clusterOperator.request(writes, of: members[leader], &chance)
        waitForSuccessor(of: leader, index)
        return true
    }

    private func waitForSuccessor(of former: Int, _ index: Int) {
        guard !world.faults.isOver, world.faults.plan[index].ends > now else { return }
        guard let leader, leader != former else {
            world.schedule(at: later(world.options.electionNanoseconds / 50)) {
                self.waitForSuccessor(of: former, index)
            }
            return
        }
        let earlier = copyDisk(of: members[former])
        world.faults.cleanUp(index)
        advance(index, earlier)
    }

    private func copyDisk(of member: SimulatedMember) -> EarlierDisk {
        EarlierDisk(member: member.index, disk: member.disk, oracle: member.oracle, starts: members.map(starts))
    }

    private func advance(_ index: Int, _ earlier: EarlierDisk) {
        guard !world.faults.isOver, world.faults.plan[index].ends > now else { return }
        let kind = world.faults.plan[index].kind
        let (lastSegmentAlone, oneIsAway) =
            if case .setBack(let alone, let isAway) = kind { (alone, isAway) } else { (false, false) }
        let member = members[earlier.member]
        if !member.isDown {
            guard mayGoBack(member, to: earlier) else {
                // The member's log has not grown since the copy.
                if oneIsAway || kind == .setBackToUncommitted {
                    world.schedule(at: later(world.options.electionNanoseconds / 50)) { self.advance(index, earlier) }
                }
                return
            }
            world.losePower(member)
            world.faults.hold(member, index)
        }
        guard mayGoBack(member, to: earlier) else { return }
        guard oneIsAway ? isCommittedLogKnown(since: earlier) : othersHaveLog(of: member) else {
            world.schedule(at: later(world.options.electionNanoseconds / 4)) { self.advance(index, earlier) }
            return
        }
        goBack(member, to: earlier, lastSegmentAlone: lastSegmentAlone)
        world.faults.cleanUp(index)
    }

    private func mayGoBack(_ member: SimulatedMember, to earlier: EarlierDisk) -> Bool {
        let (now, then) = (member.oracle.durable, earlier.oracle.durable)
        // A disk from before the member's last start is rejected, like a lost disk.
        return starts(of: member) == earlier.starts[member.index] && !member.isLost && !member.isBarred
            && configuration.contains(member.id) && then.term > 0
            && (now.lastTerm, now.lastIndex) > (then.lastTerm, then.lastIndex)
            && ((now.term, now.vote) == (then.term, then.vote) || areElectionsOver(through: now.term, without: member))
    }

    /// Whether the voters that can still vote in terms up to this one, including this member, are fewer than a majority. Then no candidate can win
    /// such a term.
    private func areElectionsOver(through term: UInt64, without member: SimulatedMember) -> Bool {
        [configuration.voters, configuration.outgoing].allSatisfy { half in
            guard !half.isEmpty else { return true }
            let free = half.count { voter in
                let place = Int(voter.rawValue) - 1
                guard voter != member.id, members.indices.contains(place), !members[place].isLost else { return true }
                let disk = members[place].oracle.durable
                return disk.term < term || (disk.term == term && disk.vote == 0)
            }
            return free <= half.count / 2
        }
    }

    private func starts(of member: SimulatedMember) -> Int { world.incarnations[member.index]?.count ?? 0 }

    /// A member that was restarted, for example by an upgrade, has forgotten what it knew about the others.
    private func isCommittedLogKnown(since earlier: EarlierDisk) -> Bool {
        let last = world.consensus.commits.lastIndex
        return zip(members, earlier.starts).contains { other, startsBefore in
            other.index != earlier.member && starts(of: other) == startsBefore && other.isUp && !other.isLost
                && configuration.voters.contains(other.id)
                && other.oracle.holds(index: last, term: world.consensus.commits.term(at: last) ?? 0)
        }
    }

    private func othersHaveLog(of member: SimulatedMember) -> Bool {
        let log = member.oracle.durable
        return [configuration.voters, configuration.outgoing].allSatisfy { half in
            guard !half.isEmpty else { return true }
            let holders = half.count { voter in
                let place = Int(voter.rawValue) - 1
                return voter != member.id && members.indices.contains(place) && !members[place].isLost
                    && members[place].oracle.holds(index: log.lastIndex, term: log.lastTerm)
            }
            return holders > half.count / 2
        }
    }

    private func goBack(
        _ member: SimulatedMember, to earlier: EarlierDisk, lastSegmentAlone: Bool
    ) {
        let last = (term: member.oracle.durable.lastTerm, index: member.oracle.durable.lastIndex)
        var (disk, oracle) = (earlier.disk, earlier.oracle)
        // Both copies were made while the machine ran, so they contain only what had been flushed.
        _ = disk.crash(.losesAll, using: &world.random.disk)
        oracle.losePower()
        let segments = Self.files("wal-", of: member.disk)
        if lastSegmentAlone, let segment = segments.last, segments == Self.files("wal-", of: disk),
            Self.files("snapshot-", of: member.disk) == Self.files("snapshot-", of: disk),
            let contents = disk.contents(of: segment)
        {
            member.disk.replace(segment, with: contents)
        } else {
            member.disk = disk
        }
        member.lostOracle = member.oracle
        member.oracle = oracle
        member.setBack = last
        member.wasSetBack = true
        world.counters[.damages] += 1
        world.log(
            "m\(member.index + 1) gets an earlier copy of its disk, with \(oracle.durable.lastIndex)/\(oracle.durable.lastTerm) instead of \(last.index)/\(last.term)"
        )
    }

    private static func files(_ prefix: String, of disk: SimulatedDisk) -> [FileName] {
        disk.fileNames.filter { $0.rawValue.hasPrefix(prefix) }
    }
}
