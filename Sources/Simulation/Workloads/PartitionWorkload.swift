internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI

/// Joins a group, and leaves it now and then. In some runs an operator changes its settings and decides on its plans.
package final class PartitionWorkload: Workload {
    package static let survivesRecovery = true
    private static let count = 6
    private let holders: Holders
    private let hasOperator: Bool

    package init(_ host: WorkloadHost) { (holders, hasOperator) = (Holders(host), host.choose(below: 3) == 0) }

    package func prepare(_ client: HoldfastClient) async throws {
        try await client.partitions(of: "group").configure(partitions: Self.count)
    }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await self.takeShifts(worker) }, { try await self.releaseLate(worker) },
            { if self.hasOperator { try await self.operate(worker) } },
            { if self.hasOperator { try await self.observe(worker) } }, { try await self.probe(worker) },
        ])
    }

    private func probe(_ worker: Worker) async throws {
        try await holders.probe((0..<Self.count).map { "partition-\($0)" }, worker) { number in
            let place = try await worker.client.partitions(of: "group").table()[number]
            return place.owner == nil ? nil : place.epoch
        }
    }

    private func operate(_ worker: Worker) async throws {
        let group = worker.client.partitions(of: "group")
        try await worker.takeTurns(every: .seconds(4), expecting: [.conflict, .notFound]) {
            let (table, plan) = (try await group.table(), try await group.plan())
            guard plan.moves.isEmpty else {
                return try await decide(worker.pick([.approve, .reject]), on: plan.id, of: group)
            }
            if let decision = table.decision, decision.verdict == .approve, worker.draw(below: 3) == 0 {
                return try await decide(.rollBack, on: decision.plan, of: group)
            }
            var settings = PartitionSettings(partitions: Self.count)
            (settings.assignor, settings.standbys) = (
                worker.pick([.sticky, .range, .rendezvous]), worker.draw(below: 2)
            )
            switch worker.draw(below: 6) {
            case 0: settings.draining = [worker.name]
            case 1: settings.cordoned = [worker.name]
            case 2: settings.pins = [.init(0...1, to: worker.name)]
            case 3: (settings.isPaused, settings.movesMax) = (worker.draw(below: 2) == 0, 1)
            default: settings.approval = worker.pick([.rebalancing, .everything])
            }
            try await group.configure(settings, replacingThoseOf: table)
            let explanation = try await group.explanation(of: 0)
            worker.host.log("changed the settings: \(explanation)")
        }
    }

    private func decide(_ verdict: PartitionDecision.Verdict, on plan: UInt64, of group: PartitionGroup) async throws {
        do {
            try await group.decide(verdict, on: plan)
        } catch {
            // Another operator has turned approvals off.
            guard error.code == .policyRejected else { throw error }
        }
    }

    private func observe(_ worker: Worker) async throws {
        try await worker.keep("an observer of a group") {
            try await worker.client.partitions(of: "group").withTables { tables in
                var known: PartitionTable?
                for try await table in tables {
                    for number in 0..<Self.count where table[number].owner != nil {
                        guard let old = known?[number], old.owner != nil else { continue }
                        let new = table[number]
                        if new.epoch < old.epoch || (new.epoch == old.epoch && new.owner != old.owner) {
                            worker.host.violate(.risingEpochs, "partition \(number) is \(new) after \(old)")
                        }
                    }
                    known = table
                }
            }
        }
    }

    /// Sends a release for an earlier epoch of a partition, as a request does that was delayed. It must change nothing.
    private func releaseLate(_ worker: Worker) async throws {
        try await worker.takeTurns(every: .seconds(5)) {
            let (table, number) = (
                try await worker.client.partitions(of: "group").table(), worker.draw(below: Self.count)
            )
            guard table[number].owner != nil else { return }
            var request = ReleasePartitionsRequest()
            (request.group, request.member) = ("group", table.memberNumber(owning: number))
            (request.partitions, request.epochs) = ([UInt64(number)], [table[number].epoch - 1])
            do {
                _ = try await worker.client.changeWithoutID(.partitionsRelease, request)
            } catch let error as HoldfastError where error.kind == .notFound || error.code == .notOwner {
                worker.host.logFailure(error)
            }
        }
    }

    private func takeShifts(_ worker: Worker) async throws {
        // Some workers stay all the time.
        let shiftMax: Duration = [.seconds(1), .seconds(10), .seconds(1_000)][worker.draw(below: 3)]
        if shiftMax > .seconds(100), worker.name.utf8.last?.isMultiple(of: 2) == true {
            return try await worker.keep("a member of a group") { try await stay(worker) }
        }
        while true {
            do {
                try await worker.runShift(upTo: shiftMax) { try await self.join(worker) }
            } catch let error as HoldfastError where error.isExplainedByFaults || error.code == .taken {
                worker.host.log("left the group: \(error)")
            }
            try await worker.pause(upTo: shiftMax < .seconds(2) ? .seconds(3) : .seconds(8))
            // A worker that joins makes the others look at their partitions again, which would hide one that has no
            // work.
            while worker.host.isStopping, await hasOwners(worker.client) { try await worker.pause(upTo: .seconds(4)) }
        }
    }

    /// Stays in the group. After an outage the work starts again, in new epochs.
    private func stay(_ worker: Worker) async throws {
        let used = Guarded<[LeaseID: Set<FencingToken>]>([:])
        try await worker.client.partitions(of: "group")
            .joinWithSessions(as: PartitionMember(worker.name), timeToLive: worker.timeToLive) {
                [holders] partition, session in
                if !used.change({ $0[session.lease, default: []].insert(partition.token).inserted }) {
                    worker.host.violate(.risingEpochs, "the work of \(worker.name) on \(partition.token) begins again")
                }
                try await holders.hold("partition-\(partition.number)", partition.token, in: session, worker)
            }
    }

    private func hasOwners(_ client: HoldfastClient) async -> Bool {
        guard let table = try? await client.partitions(of: "group").table() else { return true }
        return table[0].owner != nil
    }

    private func join(_ worker: Worker) async throws {
        let group = worker.client.partitions(of: "group")
        let (stopped, stop) = AsyncStream.makeStream(of: (partition: Partition, at: Duration).self)
        try await worker.withSession { [self] session in
            try await together([
                {
                    try await session.withPartitions(of: group, as: PartitionMember(worker.name)) { partition in
                        defer { stop.yield((partition, worker.host.now)) }
                        try await self.holders.hold(
                            "partition-\(partition.number)", partition.token, in: session, worker)
                    }
                },
                {
                    for await (partition, time) in stopped {
                        try await self.checkReleased(partition, stoppedAt: time, worker)
                    }
                },
            ])
        }
    }

    /// Without faults, a partition whose work has stopped is released at once.
    private func checkReleased(_ partition: Partition, stoppedAt: Duration, _ worker: Worker) async throws {
        try await worker.client.clock.sleep(for: stoppedAt + .seconds(1) - worker.host.now)
        let table = try? await worker.client.partitions(of: "group").table()
        try Task.checkCancellation()
        guard let place = table?[partition.number], place.owner == worker.name, place.epoch == partition.token.number,
            let calm = worker.host.calmSince, calm + .seconds(2) < stoppedAt
        else { return }
        worker.host.violate(
            .partitionsRun, "\(worker.name) owns partition \(partition.number), and its work has stopped")
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        let (table, usual) = (
            try await client.partitions(of: "group").table(), PartitionSettings(partitions: Self.count)
        )
        guard try table.settings == usual else {
            try await client.partitions(of: "group").restore(usual, after: table)
            return (.goesOn, "the settings of the group still change")
        }
        for number in 0..<Self.count where !holders.isRunning("partition-\(number)", token: table[number].epoch) {
            return (
                .partitionsRun,
                "partition \(number) is not being processed; its owner: \(table[number].owner ?? "none")"
            )
        }
        return nil
    }
}

extension PartitionGroup {
    /// Replaces all settings, unless another client has changed them since the table.
    func restore(_ settings: PartitionSettings, after table: PartitionTable) async throws(HoldfastError) {
        do throws(HoldfastError) { try await configure(settings, replacingThoseOf: table) } catch {
            guard error.code == .failedPrecondition else { throw error }
        }
    }
}
