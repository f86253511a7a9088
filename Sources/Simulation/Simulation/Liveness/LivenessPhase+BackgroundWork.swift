internal import Coordination
internal import Determinism
internal import Raft
internal import Replica
internal import Storage
internal import StorageTestKit

/// Work that members must finish without any request: repairs, the feature level, and the expiry of leases.
extension LivenessPhase {
    /// S19, after the faults have ended: running members scrub their disks and replace what is corrupt.
    func checkRepair(of members: [SimulatedMember]) {
        let isRepaired = members.allSatisfy { member in
            guard !world.consensus.disks.confirmRepair(of: member),
                let verification = member.process?.replica.options.scrubTicks
            else { return true }
            // A scrub may have started just before, and may take a tick for each piece.
            let pieces = UInt64(member.disk.usedBytes / world.options.storage.readBytes + member.disk.fileNames.count)
            let ticks = Self.roundsUntilRepaired * (verification + pieces)
            return world.run(nanoseconds: ticks * member.options.tickNanoseconds) { member.corruption == nil }
                || world.consensus.disks.confirmRepair(of: member)
        }
        guard world.violations.isEmpty, !isRepaired else { return }
        let damaged = members.compactMap { member in member.corruption.map { "m\(member.index + 1): \($0)" } }
        violate(.s19, "what is damaged is not repaired (\(damaged.joined(separator: ", "))):\n\(world.memberSummary)")
    }

    private static let roundsUntilRepaired: UInt64 = 4

    /// E2. Requires that all members have the same state and were upgraded.
    func checkFeatureLevel(of level: [SimulatedMember]) {
        // A member that lost its disk stays registered with its old level, which holds back the others until it is replaced.
        guard world.options.upgrade != nil, level.count == configuration.members.count else { return }
        let newest = CommandSet.newerInRehearsal.level
        let isRaised = world.run(nanoseconds: Self.electionsUntilRaised * world.options.electionNanoseconds) {
            level.allSatisfy { $0.process?.replica.state.featureLevel == newest }
        }
        guard world.violations.isEmpty, !isRaised else { return }
        let levels = level.map { "m\($0.index + 1): \($0.process?.replica.state.featureLevel ?? 0)" }
        violate(
            .e2,
            "not every member has feature level \(newest) (\(levels.joined(separator: ", "))):\n\(world.memberSummary)"
        )
    }

    /// Time to register members, to commit the entry that raises the level, and for a leader change in between.
    private static let electionsUntilRaised: UInt64 = 20

    /// L2: in the end, every lease that is not renewed expires.
    ///
    /// Requires that all members have the same state and that clients have sent no requests since.
    func checkLeaseExpiry(of level: [SimulatedMember]) {
        guard world.options.lease.holders > 0 else { return }
        let longest = world.options.lease.milliseconds.upperBound * 1_000_000
        let late = max(longest / 10, 2 * world.options.electionNanoseconds)
        // Clocks may be slow by two hundredths each, and an expiry takes several ticks and a log entry.
        let bound = longest + longest / 20 + late + 4 * world.options.electionNanoseconds + Self.leaseGrace
        let isOver = world.run(nanoseconds: bound) {
            level.allSatisfy { $0.process.map { $0.replica.state.leases.count == 0 } ?? true }
        }
        guard world.violations.isEmpty, !isOver else { return }
        let left = level.compactMap { member in
            member.process.map { process in
                var state = process.replica.state
                let due = state.leasesDue(by: .max, atMost: 3).map { "\($0.grant.lease) due \($0.lease.deadline)" }
                return "m\(member.index + 1) at \(state.time): \(due.joined(separator: ", "))\n"
            }
        }
        violate(
            .l2,
            "leases live on in the liveness phase, \(bound / 1_000_000) ms after the last renewal:\n\(left.joined())\(world.memberSummary)"
        )
    }

    private static let leaseGrace: UInt64 = 1_000_000_000
}
