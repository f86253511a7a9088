internal import Determinism

/// Faults for runs in which disks return to earlier contents, like a virtual machine that is reset to a snapshot, and in which copies of
/// directories are started while their members run.
struct SetBackPlan: Sendable {
    var faults: [PlannedFault]
    /// Whether the run has no other faults. Then another member is down while a disk is set back, because no other fault can remove what the
    /// remaining members know.
    var isAlone: Bool

    /// Nil in most runs.
    init?(faultNanoseconds: UInt64, electionNanoseconds: UInt64, seed: UInt64) {
        guard seed % Self.period == Self.place else { return nil }
        var random = SplitMix64.stream(.earlierDisks, of: seed)
        isAlone = seed / Self.period % 3 == 0
        faults = []
        guard !isAlone else {
            let count = UInt64(random.within(1...3))
            let slot = faultNanoseconds / count
            for number in 0..<count {
                let begins = FaultPlan.firstNanoseconds + slot * number + random.draw(below: slot / 4)
                let kind = FaultKind.setBack(lastSegmentAlone: random.draw(below: 3) == 0, whileOneIsAway: true)
                faults.append(PlannedFault(kind: kind, begins: begins, ends: begins + slot / 4, seed: random.next()))
            }
            return
        }
        for _ in 0..<random.within(2...6) {
            let begins = FaultPlan.firstNanoseconds + random.draw(below: faultNanoseconds * 8 / 10)
            let isCopy = random.draw(below: 3) == 0
            // A copy stops after it has been rejected for ten seconds.
            let length = isCopy ? 12_000_000_000 : electionNanoseconds * random.pick([4, 8, 16, 30])
            let kind: FaultKind =
                isCopy ? .startCopy : .setBack(lastSegmentAlone: random.draw(below: 3) == 0, whileOneIsAway: false)
            faults.append(
                PlannedFault(
                    kind: kind, begins: begins,
                    ends: min(begins + length, FaultPlan.firstNanoseconds + faultNanoseconds),
                    seed: random.next()))
        }
    }

    private static let period: UInt64 = 5
    private static let place: UInt64 = 2
}
