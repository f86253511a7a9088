internal import Determinism

/// All faults of a run, planned before it starts, except those of the nemesis `damage`. The same seed gives the same plan.
///
/// Each nemesis injects one fault after the other. Faults of different nemeses overlap, which finds the most interesting bugs. Each nemesis uses all
/// its targets before it repeats one, so that short runs miss none.
public struct FaultSchedule: Hashable, Sendable {
    /// Milliseconds between the end of a fault and the next one of the same nemesis.
    static let pauses = 500...3_000
    /// Milliseconds until the first fault.
    static let firstPauses = 100...800
    /// Milliseconds until a killed member is restarted.
    static let downtimes = 50...3_000
    /// Milliseconds reserved for an operator action, which ends when it is complete.
    static let operatorActionTimes = 500...3_000

    /// How many milliseconds a fault waits for its target, for example a leader. After that it is skipped.
    public static let timeLimit = 3_000

    /// One list for each nemesis, in the order in which they were named; each in order of time.
    public var lanes: [[PlannedFault]]
    /// The end of the fault phase.
    private let milliseconds: Int

    /// - Parameters:
    ///   - milliseconds: the duration of the fault phase; every fault ends before it does.
    ///   - electionTimeout: in milliseconds; the lengths of pauses depend on it.
    ///   - start: the milliseconds of the phase that have no fault.
    public init(seed: UInt64, nemeses: [Nemesis], milliseconds: Int, electionTimeout: Int, start: Int = 0) {
        self.milliseconds = milliseconds
        // Damage waits for repairs, whose duration is unknown. See ``DamagePlan``.
        lanes = nemeses.filter { $0 != .damage }.enumerated().map { lane, nemesis in
            var seeds = SplitMix64(seed: seed ^ UInt64(lane + 1) &* 0xA076_1D64_78BD_642F)
            var chance = SplitMix64(seed: seeds.next())
            return Self.lane(nemesis, start, milliseconds, electionTimeout, &chance)
        }
    }

    /// Returns the targets that a nemesis must have hit at the end of the phase: those of all faults that had enough time, even if they and the fault
    /// before them had to wait. Returns none for operator actions, because their duration is unknown.
    public func targetsDue(of nemesis: Nemesis) -> [PlannedFault.Target] {
        guard !nemesis.isOperatorAction else { return [] }
        let plannedFaults = lanes.joined().filter {
            $0.nemesis == nemesis && $0.start + 2 * Self.timeLimit < milliseconds
        }
        return PlannedFault.Target.allCases.filter { target in plannedFaults.contains { $0.target == target } }
    }

    private static func lane(
        _ nemesis: Nemesis, _ start: Int, _ milliseconds: Int, _ electionTimeout: Int, _ chance: inout SplitMix64
    ) -> [PlannedFault] {
        var plannedFaults: [PlannedFault] = []
        var targets: [PlannedFault.Target] = []
        var now = start + Int.random(in: firstPauses, using: &chance)
        while now < milliseconds {
            if targets.isEmpty { targets = nemesis.targets.shuffled(using: &chance) }
            let wanted = duration(of: nemesis, electionTimeout, number: plannedFaults.count, &chance)
            let plannedFault = PlannedFault(
                nemesis: nemesis, target: targets.removeLast(), start: now,
                duration: min(wanted, milliseconds - now), choice: chance.next())
            plannedFaults.append(plannedFault)
            now += plannedFault.duration + Int.random(in: pauses, using: &chance)
        }
        return plannedFaults
    }

    private static func duration(
        of nemesis: Nemesis, _ electionTimeout: Int, number: Int, _ chance: inout SplitMix64
    ) -> Int {
        switch nemesis {
        case .kill, .damage, .power: Int.random(in: downtimes, using: &chance)
        case .transfer, .rolling, .members, .compact, .copy, .setback:
            Int.random(in: operatorActionTimes, using: &chance)
        // Two long faults, then a short one. The order of the three targets changes, so each soon gets both.
        case _ where number % 3 == 1:
            Int.random(in: electionTimeout / 10...electionTimeout * 7 / 10, using: &chance)
        case .pause, .partition, .slow, .flap, .clients, .clock, .disk, .overload:
            Int.random(in: electionTimeout * 5 / 4...electionTimeout * 4, using: &chance)
        }
    }
}
