internal import Determinism

/// Faults that only some runs with the full profile have. Each kind has its own random stream, so that it does not change other runs.
enum OccasionalFaults {
    /// Damages the newest snapshot of one, several or all members. Each must be able to start with the older snapshot and the log since then.
    static func snapshotDamage(in options: RunOptions) -> [PlannedFault] {
        guard options.seed % 4 == 3 else { return [] }
        var random = SplitMix64.stream(.snapshotDamage, of: options.seed)
        return (0..<random.within(2...5)).map { _ in
            let begins =
                FaultPlan.firstNanoseconds + options.faultNanoseconds / 5
                + random.draw(below: options.faultNanoseconds * 7 / 10)
            let target = random.pick([Target.anyone, .leader, .majority, .all])
            return PlannedFault(
                kind: .snapshotDamage(target), begins: begins,
                ends: begins + options.electionNanoseconds * random.pick([1, 3, 8]), seed: random.next())
        }
    }

    /// Former leaders whose disks are set back; nil in most runs. Such a run has no other faults.
    static func uncommittedCopies(in options: RunOptions) -> [PlannedFault]? {
        guard options.seed % 37 == 25, options.upgrade == nil else { return nil }
        var random = SplitMix64.stream(.earlierDisks, of: options.seed)
        let slot = options.faultNanoseconds / 3
        return (0..<3).map { (number: UInt64) in
            let begins = FaultPlan.firstNanoseconds + slot * number + random.draw(below: slot / 4)
            return PlannedFault(
                kind: .setBackToUncommitted, begins: begins, ends: begins + slot / 2, seed: random.next())
        }
    }

    /// Elections whose messages do not reach a follower with a stalled disk.
    static func missedElections(in options: RunOptions) -> [PlannedFault] {
        guard options.seed % 3 == 1 else { return [] }
        var random = SplitMix64.stream(.missedElections, of: options.seed)
        return (0..<random.within(2...5)).map { _ in
            let begins = FaultPlan.firstNanoseconds + random.draw(below: options.faultNanoseconds * 9 / 10)
            return PlannedFault(
                kind: .missedElection, begins: begins,
                ends: begins + options.electionNanoseconds * random.within(1...3), seed: random.next())
        }
    }
}
