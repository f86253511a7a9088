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
        plan = Self.minorityFaultSeconds.flatMap { seconds -> [PlannedFault] in
            let offset = FaultPlan.firstNanoseconds + random.draw(below: 1_000_000_000)
            let fault = PlannedFault(
                kind: minorityKind(&random), begins: offset + seconds.lowerBound * 1_000_000_000,
                ends: offset + seconds.upperBound * 1_000_000_000, seed: random.next())
            guard fault.kind == .losePower(.leader) || fault.kind == .stop(.leader) else { return [fault] }
            // A leader that has just lost a link leaves followers with different logs.
            let cut = PlannedFault(
                kind: .cut(.pair), begins: fault.begins - 200_000_000, ends: fault.begins + 1_000_000,
                seed: random.next())
            return random.draw(below: 2) == 0 ? [cut, fault] : [fault]
        }
        for number in plan.indices { plan[number].number = number }
    }

    private func minorityKind(_ random: inout SplitMix64) -> FaultKind {
        let target: Target = random.pick([.leader, .leader, .follower, .minority])
        // A flush then takes about 360 ms.
        let factor = 3_000
        // A chain of three members has one link cut.
        let shapes: [NetworkPartitionShape] = [.leader, .minority, .deaf, .mute, .pair, members == 3 ? .chain : .one]
        return random.pick(
            [
                .stop(target), .losePower(target), .pause(target), .slow(target, nanoseconds: 200_000_000),
                .slowDisk(target, factor: factor), .slowDisk(target, factor: factor), .stall(target), .full(target),
                .cutClients(target), .slowDisk(.all, factor: factor),
            ] + shapes.map(FaultKind.cut))
    }
}

extension FaultKind {
    /// The only fault of a minority run that hits all members. No leader is better than another then.
    package var slowsAllDisks: Bool {
        if case .slowDisk(.all, _) = self { true } else { false }
    }
}
