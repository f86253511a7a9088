package import Holdfast

/// Workers of a group that is balanced by load. They report Zipf loads with noise and a wandering hot spot, and restart
/// now and then.
///
/// In some runs an operator changes the settings, replaces workers and decides on plans. In some the loads are averages
/// over two rounds. In some the ranges have very different sizes, and newer keys are busier.
package final class LoadWorkload: Workload {
    package static let survivesRecovery = true
    private static let round = Duration.seconds(3)
    private static let reportedKeys = 16
    private static let membersPerClient = 3
    /// On a network that loses packets, sessions also end without a fault. After this time the workers count as never
    /// settling.
    private static let memberChangesMax = round * 15

    /// What has happened since the faults.
    private struct Ending {
        var members: [PartitionMember] = []
        var membersSince = Duration.zero
        var epochs: [Int64] = []
        var epochsSince = Duration.zero
        var isBalanced = false
    }

    private let host: WorkloadHost
    private let holders: Holders
    private let hasOperator: Bool
    private let usual: PartitionSettings
    /// The keys, the busiest first.
    private let keys: [Key]
    private let keyLoads: [Double]
    /// Keys whose owners write with their tokens, and are checked like lock holders.
    private let heldKeys: [Key]
    private let lags: Bool
    /// The rounds in which the load must be balanced.
    private let roundsMax: Int
    private let hotSpot = Guarded(0)
    private let ending = Guarded(Ending())
    /// When the faults had ended.
    private let endingBegan = Guarded(Duration?.none)

    package init(_ host: WorkloadHost) {
        (self.host, holders, hasOperator) = (host, Holders(host), host.choose(below: 3) == 0)
        var settings = PartitionSettings(partitions: 24)
        let (layout, isSteep) = (host.choose(below: 5), host.choose(below: 2) == 0)
        if layout == 0 {
            keys = (0..<1_200).map { (place: Int) in Key("k\(String(11_199 - place).dropFirst())") }
            keyLoads = (0..<1_200).map { (place: Int) -> Double in place < 400 ? Double(500 - place) / 100 : 0.2 }
            let places: [Int] = stride(from: 1_196, through: 1_120, by: -4) + [900, 600, 400]
            settings.boundaries = places.map { [keys] in keys[$0] }
        } else {
            keys = (0..<240).map { (place: Int) in Key("k\(100 + place * 77 % 240)") }
            keyLoads = (1...240).map { (rank: Int) -> Double in
                isSteep ? 100 / Double(rank) : 20 / Double(rank).squareRoot()
            }
            if layout == 1 { settings.boundaries = (1..<24).map { Key("k\(100 + 10 * $0)") } }
        }
        (settings.balance, settings.splits, settings.round) = (.load, true, Self.round)
        (usual, lags) = (settings, host.choose(below: 3) == 0)
        heldKeys = [keys[0], keys[1], keys[30], keys[200]]
        roundsMax = lags ? 20 : 10
    }

    package func prepare(_ client: HoldfastClient) async throws {
        try await client.partitions(of: "shop").configure(usual)
    }

    package func work(_ worker: Worker) async throws {
        let group = worker.client.partitions(of: "shop")
        var parts: [@Sendable () async throws -> Void] = [
            { try await self.operate(group, worker) },
            {
                try await worker.keep("an observer of a group") {
                    try await LoadTableChecker(self.host).observe(group, self.keys)
                }
            },
        ]
        for number in 0..<Self.membersPerClient {
            parts.append { try await self.takeShifts(as: "\(worker.name)-\(number)", in: group, worker) }
        }
        try await together(parts)
    }

    /// The load of a key without noise.
    private func load(of key: Int) -> Double {
        if !host.isStopping { hotSpot.change { $0 = Int(host.now / .seconds(12)) * 53 % keys.count } }
        return keyLoads[key] + (key == hotSpot.value ? 50 : 0)
    }

    private func takeShifts(as name: String, in group: PartitionGroup, _ worker: Worker) async throws {
        while true {
            try await worker.runShift(upTo: .seconds(120)) {
                try await worker.keep("a member of a group") {
                    try await group.joinWithSessions(as: PartitionMember(name), timeToLive: worker.timeToLive) {
                        try await self.serve($0, in: $1, worker)
                    }
                }
            }
            try await worker.pause(upTo: .seconds(2))
        }
    }

    private func serve(_ partition: Partition, in session: Session, _ worker: Worker) async throws {
        let own = keys.indices.filter { partition.contains(keys[$0]) }
        var parts: [@Sendable () async throws -> Void] = heldKeys.filter(partition.contains).map { key in
            { try await self.holders.hold("key-\(key)", partition.token, in: session, worker) }
        }
        let (began, steady) = (host.now, own.reduce(0) { $0 + keyLoads[$1] })
        parts.append { [self] in
            while true {
                let filled = lags ? min((host.now - began) / (Self.round * 2), 1) : 1
                let factor = filled * (0.95 + Double(worker.draw(below: 101)) / 1_000)
                let spot = hotSpot.value
                let hottest = Set(own.prefix(Self.reportedKeys) + own.filter { $0 == spot })
                let extra = hottest.sorted().reduce(0) { $0 + load(of: $1) - keyLoads[$1] }
                partition.report(
                    load: (steady + extra) * factor,
                    keys: Dictionary(uniqueKeysWithValues: hottest.map { (keys[$0], load(of: $0) * factor) }))
                try await worker.client.clock.sleep(for: .seconds(1))
            }
        }
        try await together(parts)
    }

    private func operate(_ group: PartitionGroup, _ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(5), expecting: [.conflict, .notFound, .invalid]) {
            let table = try await group.table()
            guard try table.settings.balance == .load else { return try await group.restore(usual, after: table) }
            guard hasOperator else { return }
            let plan = try await group.plan()
            guard plan.moves.isEmpty else {
                return try await group.decide(worker.pick([.approve, .approve, .reject]), on: plan.id)
            }
            if let decision = table.decision, decision.verdict == .approve, worker.draw(below: 3) == 0 {
                return try await group.decide(.rollBack, on: decision.plan)
            }
            var settings = usual
            settings.standbys = worker.draw(below: 2)
            switch worker.draw(below: 10) {
            // The worker that was drained has no partitions by now, and replaces the newly drained one.
            case 0..<8 where try !table.settings.draining.isEmpty:
                settings.draining = ["\(worker.name)-\(worker.draw(below: 3))"]
            case 0, 7: settings.draining = ["\(worker.name)-0"]
            case 1: settings.cordoned = ["\(worker.name)-1"]
            case 2: settings.pins = [.init(0...3, to: "\(worker.name)-2")]
            case 3: (settings.isPaused, settings.movesMax) = (worker.draw(below: 2) == 0, 1)
            case 4: (settings.balance, settings.splits, settings.round) = (.count, false, nil)
            case 5, 6: settings.approval = worker.pick([.rebalancing, .everything])
            default: break
            }
            try await group.configure(settings, replacingThoseOf: table)
        }
    }

    /// The first final check changes the settings, and each change of workers begins new moves.
    package var settlesSince: Duration? {
        endingBegan.value.map { min(max($0, ending.value.membersSince), $0 + Self.memberChangesMax) }
    }

    /// The load must be balanced within ten rounds after the last worker has joined, or twenty if loads are averaged.
    /// Then nothing may move for five rounds.
    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let (group, now) = (client.partitions(of: "shop"), host.now)
        let began = endingBegan.change { began in
            began = began ?? now
            return began ?? now
        }
        let table = try await group.table()
        guard try table.settings == usual else {
            try await group.restore(usual, after: table)
            return (.goesOn, "the settings of the group still change")
        }
        var loads: [String: Double] = [:]
        for key in keys.indices {
            loads[table[table.partition(of: keys[key])].owner ?? "", default: 0] += load(of: key)
        }
        let all = keys.indices.map(load)
        let mean = all.reduce(0, +) / Double(max(table.members.count, 1))
        let (hottest, bound) = (loads.values.max() ?? 0, max(1.1 * mean, (all.max() ?? 0) + 0.001))
        let isBalanced = loads[""] == nil && hottest <= bound
        let state = ending.change { state in
            if state.members != table.members { state = Ending(members: table.members, membersSince: now) }
            let epochs = (0..<table.count).map { table[$0].epoch }
            if state.epochs != epochs { (state.epochs, state.epochsSince) = (epochs, now) }
            if isBalanced, !state.isBalanced {
                host.log("balanced after \(Int((now - state.membersSince) / Self.round + 0.99)) rounds")
            }
            state.isBalanced = state.isBalanced || isBalanced
            return state
        }
        let finding =
            "the hottest of \(table.members.count) members has \(Int(100 * hottest / mean)) % of the mean load"
        if !state.isBalanced, now - max(state.membersSince, began) > Self.round * roundsMax {
            host.violate(.balance, "after \(roundsMax) rounds \(finding)")
        }
        let membersStillChange = state.membersSince - began >= Self.memberChangesMax
        let losesPackets = host.calmSince.map { $0 > state.membersSince - Self.round } ?? true
        if membersStillChange, isBalanced || losesPackets { return nil }
        guard isBalanced else { return (.balance, finding) }
        return now - state.epochsSince < Self.round * 5 ? (.fewMoves, "partitions still change under steady load") : nil
    }
}
