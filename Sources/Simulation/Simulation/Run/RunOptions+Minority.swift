internal import Determinism

/// The options of runs in which a quorum of healthy members always remains.
extension RunOptions {
    /// When the faults are active, in seconds. Each phase is longer than the time that clients have to adapt to it.
    private static let minorityFaultSeconds: [Range<UInt64>] = [8..<18, 26..<36]

    mutating func makeMinorityRun() {
        var random = SplitMix64.stream(.wholePlan, of: seed)
        members = random.pick([3, 3, 3, 5])
        electionNanoseconds = random.pick([500_000_000, 1_000_000_000])
        (baseline, faultNanoseconds, clients) = (.fair, 40_000_000_000, 3)
        let named = focus.named(MinorityFault.self)
        // Network partitions are drawn more often, because they have many shapes.
        let usual = MinorityFault.allCases + [.slowDisk] + Array(repeating: .partition, count: 5)
        for seconds in Self.minorityFaultSeconds {
            let choice = random.pick(named.isEmpty ? usual : named)
            let offset = FaultPlan.firstNanoseconds + random.draw(below: 1_000_000_000)
            let (begins, ends) = (
                offset + seconds.lowerBound * 1_000_000_000, offset + seconds.upperBound * 1_000_000_000
            )
            if choice == .linkThenLeader {
                plan.append(
                    PlannedFault(
                        kind: .cut(.pair), begins: begins - 200_000_000, ends: begins + 1_000_000, seed: random.next()))
            }
            plan.append(PlannedFault(kind: kind(of: choice, &random), begins: begins, ends: ends, seed: random.next()))
        }
        for number in plan.indices { plan[number].number = number }
    }

    private func kind(of fault: MinorityFault, _ random: inout SplitMix64) -> FaultKind {
        let target: Target = random.pick([.leader, .leader, .follower, .minority])
        // A flush then takes about 360 ms.
        let factor = 3_000
        // A chain of three members has one link cut.
        let shapes: [NetworkPartitionShape] = [.leader, .minority, .deaf, .mute, .pair, members == 3 ? .chain : .one]
        return switch fault {
        case .stop: .stop(target)
        case .powerLoss: .losePower(target)
        case .pause: .pause(target)
        case .slow: .slow(target, nanoseconds: 200_000_000)
        case .slowNetwork: .slowNetwork(target)
        case .slowDisk: .slowDisk(target, factor: factor)
        case .stalledDisk: .stall(target)
        case .fullDisk: .full(target)
        case .cutClients: .cutClients(target)
        case .partition: .cut(random.pick(shapes))
        case .linkThenLeader: .losePower(.leader)
        case .allDisksSlow: .slowDisk(.all, factor: factor)
        }
    }
}

/// The faults of minority runs, by their names in a ``Focus``.
package enum MinorityFault: String, CaseIterable, Sendable {
    case stop
    case powerLoss = "power-loss"
    case pause
    case slow
    case slowNetwork = "slow-network"
    case slowDisk = "slow-disk"
    case stalledDisk = "stalled-disk"
    case fullDisk = "full-disk"
    case cutClients = "cut-clients"
    case partition = "cut-links"
    /// The leader loses a link just before it dies, so its followers have different logs.
    case linkThenLeader = "link-then-leader"
    case allDisksSlow = "all-disks-slow"
}

extension FaultKind {
    /// Whether all disks are slow: the only fault of a minority run that hits all members. A change of leader does not
    /// help then.
    package var slowsAllDisks: Bool {
        if case .slowDisk(.all, _) = self { true } else { false }
    }
}
