internal import Determinism

/// Faults for runs in which members scrub their disks continuously while the disks are damaged.
struct BitRotPlan: Sendable {
    var scrubTicks: UInt64
    var faults: [PlannedFault]

    /// Nil in most runs.
    init?(faultNanoseconds: UInt64, seed: UInt64) {
        guard seed % Self.period == Self.place else { return nil }
        var random = SplitMix64.stream(.corruption, of: seed)
        scrubTicks = random.pick([1, 50, 200])
        faults = []
        for _ in 0..<random.within(3...8) {
            let begins =
                FaultPlan.firstNanoseconds + faultNanoseconds / 10 + random.draw(below: faultNanoseconds * 8 / 10)
            faults.append(PlannedFault(kind: .corruption, begins: begins, ends: begins, seed: random.next()))
        }
    }

    private static let period: UInt64 = 7
    private static let place: UInt64 = 6
}
