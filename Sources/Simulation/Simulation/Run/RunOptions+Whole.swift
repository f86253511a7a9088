internal import Determinism
internal import Replica

/// The options of whole runs, in which members and clients have the timeouts that people deploy.
extension RunOptions {
    /// The plan is drawn in parts of this length, so that a longer plan begins like a shorter one.
    private static let partNanoseconds: UInt64 = 20_000_000_000

    private static var maintenance: [FaultKind] {
        [
            .transfer, .transfer, .damage, .damage, .corruption, .wipe, .replaceMember, .hastyChange, .removeMember,
            .addMember, .loneRepair, .snapshotDamage(.anyone), .startCopy,
            .setBack(lastSegmentAlone: false, whileOneIsAway: false),
            .setBack(lastSegmentAlone: true, whileOneIsAway: false),
        ]
    }

    mutating func makeWhole() {
        var random = SplitMix64.stream(.wholePlan, of: seed)
        members = random.pick([1, 3, 3, 3, 3, 3, 3, 5])
        electionNanoseconds = random.pick([500_000_000, 1_000_000_000])
        planWholeRun(lasting: 2 * Self.partNanoseconds)
        // The other faults seldom cause a loss of quorum that is longer than a TTL.
        if has(.outage) {
            add([.stop(.majority), .stop(.follower), .stop(.all)], seconds: 8...18, for: .outage)
            // The leader loses its majority, and stays up.
            if let outage = plan.last, outage.kind == .stop(.follower) {
                plan += (0..<members / 2).map {
                    PlannedFault(
                        kind: outage.kind, begins: outage.begins, ends: outage.ends, seed: outage.seed &+ UInt64($0 + 1)
                    )
                }
            }
        }
        for _ in 0..<random.pick([0, 0, 1, 1, 2, 3]) {
            add(Self.maintenance, seconds: 1...5, &random)
        }
        for _ in 0..<random.pick([0, 0, 1, 2]) {
            let shortage = FaultKind.memoryShortage(random.pick([.leader, .all]), percent: random.pick([82, 87, 97]))
            add([.burst(requests: random.within(10...300)), shortage, .missedElection], seconds: 1...6, &random)
        }
        if has(.littleMemory) {
            add([.memoryShortage(.all, percent: random.pick([82, 82, 97]))], seconds: 9...12, for: .littleMemory)
        }
        if has(.slowResponses) {
            add([.delayClients(.anyone), .delayClients(.half)], seconds: 8...10, for: .slowResponses)
        }
        if has(.replacedMember) { add([.replaceMember], seconds: 1...5, for: .replacedMember) }
        // TCP never delivers a request twice.
        let scenarios = LeaderLeaseScenario.allCases.filter { $0 != .oldRequest }.map(FaultKind.leaseScenario)
        if replica.pledgesVote { for _ in 0..<2 { add(scenarios, seconds: 4...6, &random) } }
        if has(.aimedFaults) { addAimedFaults() }
        numberPlan()
    }

    /// Adds faults that start at the quarters of the run, because the operator restores a cluster between two quarters.
    private mutating func addAimedFaults() {
        var random = stream(named: "aims")
        let all = AimedEffect.allCases.filter { $0 != .restore }
        let (effects, length) = (random.shuffled(all).prefix(random.within(1...all.count)), faultNanoseconds / 4)
        for begins in (0..<4).map({ FaultPlan.firstNanoseconds + $0 * length }) where random.draw(below: 4) > 0 {
            for effect in effects {
                plan.append(
                    PlannedFault(kind: .aimed(effect), begins: begins, ends: begins + length, seed: random.next()))
            }
        }
    }

    private mutating func add(_ kinds: [FaultKind], seconds: ClosedRange<UInt64>, _ random: inout SplitMix64) {
        let begins = FaultPlan.firstNanoseconds + random.draw(below: Self.partNanoseconds)
        let ends = begins + random.within(seconds) * 1_000_000_000
        plan.append(PlannedFault(kind: random.pick(kinds), begins: begins, ends: ends, seed: random.next()))
    }

    private mutating func add(_ kinds: [FaultKind], seconds: ClosedRange<UInt64>, for feature: RunFeature) {
        var random = stream(named: "\(feature.rawValue) fault")
        add(kinds, seconds: seconds, &random)
    }

    private mutating func numberPlan() {
        plan.sort { ($0.begins, $0.seed) < ($1.begins, $1.seed) }
        for number in plan.indices { plan[number].number = number }
    }

    /// Draws the faults of a whole run.
    package mutating func planWholeRun(lasting nanoseconds: UInt64) {
        var random = SplitMix64.stream(.wholePlan, of: ~seed)
        let all: [FaultKind.Class?] = [.network, .network, .process, .process, .clock, .disk, nil, nil]
        let classes = Array(random.shuffled(all).prefix(random.within(2...all.count)))
        let perPart = random.within(1...6)
        (faultNanoseconds, plan) = (nanoseconds, [])
        for part in stride(from: 0, to: nanoseconds, by: Int(Self.partNanoseconds)) {
            for _ in 0..<perPart {
                let kind = wholeKind(of: random.pick(classes), &random)
                let begins = FaultPlan.firstNanoseconds + part + random.draw(below: Self.partNanoseconds)
                let length = electionNanoseconds * random.pick([1, 1, 2, 3, 5, 8, 15])
                plan.append(PlannedFault(kind: kind, begins: begins, ends: begins + length, seed: random.next()))
            }
        }
        plan.removeAll { $0.begins >= FaultPlan.firstNanoseconds + nanoseconds }
        numberPlan()
    }

    /// - Parameter choice: nil for a fault of clients.
    private func wholeKind(of choice: FaultKind.Class?, _ random: inout SplitMix64) -> FaultKind {
        guard let choice else {
            let target: Target = random.pick([.anyone, .anyone, .anyone, .half, .all])
            return random.pick([.killClients(target), .pauseClients(target), .isolateClients(target)])
        }
        while true {
            switch FaultPlan.kind(of: choice, self, &random) {
            // TCP never delivers a message twice.
            case .replay, .trigger(.configuration, _): continue
            case let kind: return kind
            }
        }
    }
}
