internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Long-lived programs that join a group again and again, read the tables of all groups, and change settings.
final class GroupWorkload: ModelWorkload {
    static let group = "holds"
    static let count = 4
    /// A group without workers, so that all its settings can change.
    static let emptyGroup = "holds-empty"
    /// The metadata of the workers that the workload has tried to remove.
    let evictions = Guarded<Set<[UInt8]>>([])
    private let running = Guarded(0)

    init(_ host: WorkloadHost) {}

    func prepare(_ client: HoldfastClient) async throws {
        try await client.partitions(of: Self.group).configure(partitions: Self.count)
    }

    func work(_ worker: Worker) async throws {
        running.change { $0 += 1 }
        defer { running.change { $0 -= 1 } }
        try await ObservedClient.run(worker, prefix: "groups/") { observed in
            async let _ = followTables(observed)
            try await together([
                { try await observed.repeatStep(every: .milliseconds(300)) { try await self.takeShifts(observed) } },
                { try await observed.repeatStep(every: .milliseconds(900)) { try await self.operate(observed) } },
            ])
        }
    }

    func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        running.value == 0 ? nil : (.goesOn, "a member of a group has not stopped")
    }

    private func takeShifts(_ observed: ObservedClient) async throws {
        guard observed.worker.happens(oneIn: 2) else { return try await GroupShift(self, observed, in: nil).run() }
        try await observed.withCheckedSession { session, start in
            while observed.goesOn, !observed.worker.happens(oneIn: 6) {
                try await GroupShift(self, observed, in: session, since: start).run()
            }
        }
    }

    /// A random group, including those of other workloads, which split partitions or are removed.
    private func drawGroup(_ worker: Worker) -> String {
        let others = worker.beginWindow().history.map { names(at: $0.keys.last, $0) } ?? []
        return worker.pick([Self.group, Self.group] + others)
    }

    func names(at revision: Int64, _ history: CommittedHistory) -> [String] {
        let (prefix, suffix) = (Coordination.PartitionGroup.prefix, Array("/settings".utf8))
        return history.keys.keysEver(in: .prefix(prefix))
            .filter { $0.suffix(suffix.count).elementsEqual(suffix) && history.keys[$0, at: revision] != nil }
            .map { String(decoding: $0.dropFirst(prefix.count).dropLast(suffix.count), as: UTF8.self) }
    }

    private func check(
        _ table: PartitionTable, of name: String, _ observed: ObservedClient, since start: ObservedClient.Start
    ) {
        let key = Key("k\(100 + observed.worker.draw(below: 240))")
        observed.check(since: start) { history in
            GroupModel(name, at: table.revision.number, history)?.difference(of: table, key)
                .map { "the table of \(name) at revision \(table.revision) shows \($0)" }
        }
    }

    private func followTables(_ observed: ObservedClient) async {
        while (try? await observed.worker.pause(upTo: .seconds(6))) != nil {
            let (name, start) = (drawGroup(observed.worker), observed.start())
            try? await observed.worker.cancel(after: .seconds(3)) { [self] in
                try await observed.client.partitions(of: name).withTables { tables in
                    // A second loop over the same sequence continues where the first has ended.
                    for length in [2, 12] {
                        for try await table in tables.prefix(length) { check(table, of: name, observed, since: start) }
                    }
                }
            }
        }
    }

    private func operate(_ observed: ObservedClient) async throws {
        let (worker, start, name) = (observed.worker, observed.start(), drawGroup(observed.worker))
        let group = observed.client.partitions(of: name)
        switch worker.draw(below: 16) {
        case 0: check(try await group.table(), of: name, observed, since: start)
        case 1:
            guard let history = start.window.history else { return }
            let revision = max(history.keys.first, history.keys.last - Int64(worker.draw(below: 60)))
            let table = try await group.table(at: Holdfast.Revision(revision))
            observed.check(since: start) {
                table.revision.number == revision && GroupModel.settings(of: name, at: revision, $0) != nil
                    ? nil : "\(name) has a table of revision \(table.revision) at revision \(revision)"
            }
            check(table, of: name, observed, since: start)
        case 2:
            let listed = try await observed.client.partitionGroups()
            observed.check(since: start) { history in
                history.states(of: Coordination.PartitionGroup.prefix, in: start.window.revisions).contains {
                    names(at: $0, history).sorted() == listed
                } ? nil : "the groups are \(listed)"
            }
        case 3, 4: try await readOwnGroup(observed)
        case 5..<8: try await decide(observed)
        case 8: try await evict(worker)
        default: try await configure(observed)
        }
    }

    /// Removes a worker from the group, or ends its lease.
    private func evict(_ worker: Worker) async throws {
        let members = worker.beginWindow().history.flatMap { GroupModel(Self.group, at: $0.keys.last, $0) }?.members
        guard let members, !members.isEmpty else { return }
        let (number, member) = worker.pick(members.sorted { $0.key < $1.key })
        evictions.change { _ = $0.insert(member.record.metadata) }
        guard worker.happens(oneIn: 2) else { return try await worker.client.revoke(.init(member.lease.rawValue)) }
        var request = ReleasePartitionsRequest()
        (request.group, request.member, request.leave) = (Self.group, number, true)
        _ = try await worker.client.change(.partitionsRelease, request)
    }

    /// The states since the start of the group that has workers.
    private func states(since start: ObservedClient.Start, _ history: CommittedHistory) -> [GroupModel] {
        history.states(of: GroupModel.prefix(of: Self.group), in: start.window.revisions)
            .compactMap { GroupModel(Self.group, at: $0, history) }
    }

    private func readOwnGroup(_ observed: ObservedClient) async throws {
        let (group, start) = (observed.client.partitions(of: Self.group), observed.start())
        let number = observed.worker.draw(below: Self.count)
        let (explanation, loads) = (try await group.explanation(of: number), try await group.loads())
        observed.check(since: start) { history in
            guard loads.byPartition.allSatisfy({ $0.value == GroupShift.load(of: $0.key) }) else {
                return "the loads are \(loads.byPartition)"
            }
            return states(since: start, history).contains { model in
                model.members[model.places[number].owner].map { explanation.contains($0.name) } ?? !explanation.isEmpty
            } ? nil : "partition \(number) is explained as: \(explanation)"
        }
    }

    private func decide(_ observed: ObservedClient) async throws {
        let (worker, group, start) = (observed.worker, observed.client.partitions(of: Self.group), observed.start())
        let plan = try await group.plan()
        observed.check(since: start) { history in
            states(since: start, history).contains { model in
                plan.moves.allSatisfy { move in
                    move.from == model.members[model.places[move.partition].owner]?.name
                        && model.members.values.contains { $0.name == move.to }
                }
            } && plan.moves.isEmpty == (plan.id == 0) ? nil : "the plan is \(plan)"
        }
        guard !plan.moves.isEmpty else {
            var settings = Holdfast.PartitionSettings(partitions: Self.count)
            settings.approval = worker.pick([.none, .none, .none, .rebalancing])
            settings.draining = worker.happens(oneIn: 4) ? ["\(worker.name)-0", "\(worker.name)-1"] : []
            return try await group.configure(settings)
        }
        let (verdict, note) = (
            worker.pick([Holdfast.PartitionDecision.Verdict.approve, .approve, .reject]), worker.name
        )
        try await group.decide(verdict, on: plan.id, note: note)
        observed.check(since: start) { history in
            states(since: start, history).compactMap(\.decision).contains {
                (Int32($0.verdict.rawValue), $0.plan, $0.note) == (verdict.rawValue, plan.id, Array(note.utf8))
            } ? nil : "the decision to \(verdict) plan \(plan.id) is not stored"
        }
    }
}
