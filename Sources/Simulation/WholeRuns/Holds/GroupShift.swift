internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// One call that joins a group, until it is cancelled or its work throws. Its work runs exactly while the model gives it a partition.
final class GroupShift: Sendable {
    private struct Grant: Hashable {
        var number: Int
        var epoch: Int64
    }

    private enum Stage { case running, returned, stopped }

    private let workload: GroupWorkload
    private let observed: ObservedClient
    /// Nil for ``PartitionGroup/join(as:timeToLive:rejoinWithin:grace:_:)``, which has sessions of its own.
    private let session: Session?
    /// The start of the call. Nothing is checked if the cluster has been replaced since then.
    private let origin: ObservedClient.Start
    private let start: ObservedClient.Start
    /// The worker. Its metadata is unique to this call.
    private let member: Holdfast.PartitionMember
    private let rejoinTime: Duration
    private let stages = Guarded<[Grant: Stage]>([:])
    private let hasThrown = Guarded(false)

    private static let timeToLive = Duration.milliseconds(3_500)
    private var worker: Worker { observed.worker }

    init(
        _ workload: GroupWorkload, _ observed: ObservedClient, in session: Session?,
        since origin: ObservedClient.Start? = nil
    ) {
        let (worker, start) = (observed.worker, observed.start())
        (self.observed, self.session, self.origin, self.start) = (observed, session, origin ?? start, start)
        self.workload = workload
        member = .init(
            "\(worker.name)-\(worker.draw(below: 4) / 3)", metadata: Value("\(worker.draw(below: 1 << 40))"),
            zone: worker.pick(["", "north", "south"]), weight: worker.pick([1, 1, 2]))
        rejoinTime = session == nil ? worker.pick([.zero, .seconds(2)]) : .zero
    }

    private var isEvicted: Bool { workload.evictions.value.contains(member.metadata.bytes) }

    static func load(of partition: Int) -> Double { 1.5 + Double(partition) }

    func run() async throws {
        let time = worker.happens(oneIn: 3) ? worker.drawMoment() : .milliseconds(worker.draw(below: 9_000))
        try await worker.cancel(after: time) { await self.join() }
        guard worker.happens(oneIn: 2) else { return }
        try await observed.waitOut(.leftBehind, for: ObservedClient.cleaningTime, since: origin) {
            session != nil && isMember($0) ? "\(member) has stayed in its group" : nil
        }
    }

    private func join() async {
        let group = observed.client.partitions(of: GroupWorkload.group)
        let result = await attempt {
            async let _ = observed.watchOut(.partitionsRun, for: .seconds(3), since: origin) { findingAboutWork($0) }
            guard let session else {
                return try await group.join(as: member, timeToLive: Self.timeToLive, rejoinWithin: rejoinTime) {
                    try await self.work(on: $0)
                }
            }
            try await session.withPartitions(of: group, as: member) { try await self.work(on: $0) }
        }
        observed.host.log("has left its group as \(member.name) with \(result)")
        observed.check(.goesOn, since: origin) { isJustified(result, $0) ? nil : "\(member) has ended with \(result)" }
        observed.check(.leftBehind, since: origin) { history in
            guard !stages.value.values.contains(.running) else { return "the work of \(member) outlasts its call" }
            guard observed.isUndisturbed(since: start), session?.remaining != .zero else { return nil }
            return isMember(history) ? "\(member) is in its group after its call" : findingAboutRestart(history)
        }
    }

    private func model(at revision: Int64? = nil, _ history: CommittedHistory) -> GroupModel? {
        GroupModel(GroupWorkload.group, at: revision ?? history.keys.last, history)
    }

    private func isOwn(_ other: GroupModel.Member?) -> Bool {
        other?.record.metadata == member.metadata.bytes && other?.record.isAway == false
    }

    private func isMember(_ history: CommittedHistory) -> Bool {
        model(history)?.members.values.contains(where: isOwn) == true
    }

    private func isJustified(_ result: Result<Void, any Error>, _ history: CommittedHistory) -> Bool {
        guard let failure = result.error else { return false }
        if result.holdfastError?.isOfBody == true { return hasThrown.value }
        guard let error = result.holdfastError, error.kind != .cancelled else {
            return observed.isExcused(failure, since: start)
        }
        // A cluster that was rebuilt lacks the group.
        if error.code == .notFound, model(at: start.window.revisions.lowerBound, history) == nil { return true }
        guard let session else { return error.isOfCluster && !error.isPassing && !observed.isUndisturbed(since: start) }
        // A worker that has lost its lease can be rejected with several errors.
        if error.kind == .lost || error.kind == .notFound || error.code == .notOwner {
            return isEvicted || session.remaining == .zero || !history.has(session.lease)
        }
        // An earlier process still has the worker's name, with a longer TTL.
        if error.code == .taken { return observed.host.now - start.time >= session.timeToLive * 0.96 }
        return observed.isExcused(error, since: start)
    }

    /// After a cancellation the partitions are kept for the name exactly if the call has asked for that.
    private func findingAboutRestart(_ history: CommittedHistory) -> String? {
        let prefix = GroupModel.prefix(of: GroupWorkload.group)
        let away = history.keys.keysEver(in: .prefix(prefix + Array("successor/".utf8)))
            .compactMap(history.keys.lastPut).first {
                Coordination.PartitionMember($0.value).map { $0.isAway && $0.metadata == member.metadata.bytes } == true
            }
        if let away {
            return history.timeToLive(of: away.lease, at: away.created.number) == rejoinTime && Task.isCancelled
                ? nil : "\(member) keeps its partitions, but not for \(rejoinTime)"
        }
        guard rejoinTime > .zero, !hasThrown.value, !isEvicted else { return nil }
        let last = history.states(of: prefix, in: start.window.revisions).reversed().lazy
            .compactMap { self.model(at: $0, history) }.first { $0.members.values.contains(where: self.isOwn) }
        let hadWork = last?.places.enumerated().contains { number, place in
            isOwn(last?.members[place.owner]) && !place.isRecalled
                && stages.value[Grant(number: number, epoch: place.epoch)] == .returned
        }
        return hadWork == true ? "\(member) has not kept its partitions for a restart" : nil
    }

    /// Work that the worker should have started or stopped by now, and has not.
    private func findingAboutWork(_ history: CommittedHistory) -> String? {
        // The worker may still be waiting for its table on a dead connection.
        guard let calm = observed.host.calmSince, calm < start.time || calm + .seconds(13) < observed.host.now,
            let model = model(history)
        else { return nil }
        guard model.members.values.contains(where: { $0.name == member.name && !$0.record.isAway }) else {
            return "\(member) is not in its group, and its name is free"
        }
        for (number, place) in model.places.enumerated() where isOwn(model.members[place.owner]) {
            let stage = stages.value[Grant(number: number, epoch: place.epoch)]
            guard place.isRecalled || stage == nil || stage == .stopped else { continue }
            return "\(member) owns partition \(number) as \(place), and its work is \(stage, default: "not begun")"
        }
        return stages.value.filter { $0.value == .running && !owns($0.key, in: model) }.keys.map(\.epoch).min()
            .map { "the work of \(member) in epoch \($0) goes on without its partition" }
    }

    private func owns(_ grant: Grant, in model: GroupModel) -> Bool {
        model.places[grant.number].epoch == grant.epoch && isOwn(model.members[model.places[grant.number].owner])
    }

    // MARK: The work

    private func work(on partition: Holdfast.Partition) async throws {
        let grant = Grant(number: partition.number, epoch: partition.token.number)
        let isAgain = stages.change { $0.updateValue(.running, forKey: grant) != nil }
        observed.check(.onePartition, since: origin) { history in
            isAgain ? "the work on \(partition.token) begins again" : findingAboutStart(of: partition, grant, history)
        }
        partition.report(load: Self.load(of: partition.number))
        let result = await attempt {
            while !worker.happens(oneIn: 8) {
                if worker.happens(oneIn: 2) { await write(under: partition) }
                try await worker.pause(upTo: .seconds(2))
            }
            if worker.happens(oneIn: 4) { throw HoldfastError.ofBody(1) }
        }
        if Task.isCancelled, worker.happens(oneIn: 2) { await worker.finishWork(within: .milliseconds(500)) }
        observed.check(.onePartition, since: origin) { history in
            guard !isEvicted, let now = model(history), !owns(grant, in: now),
                let then = model(at: grant.epoch, history),
                let lease = then.members[then.places[grant.number].owner]?.lease
            else { return nil }
            return history.has(Holdfast.LeaseID(lease.rawValue))
                ? "\(partition.token) is released while its work runs" : nil
        }
        stages.change { $0[grant] = result.error == nil && !Task.isCancelled ? .returned : .stopped }
        if result.holdfastError?.isOfBody == true { hasThrown.change { $0 = true } }
        try result.get()
    }

    private func findingAboutStart(of partition: Holdfast.Partition, _ grant: Grant, _ history: CommittedHistory)
        -> String?
    {
        guard let model = model(at: grant.epoch, history), model.places.indices.contains(grant.number),
            owns(grant, in: model), let owner = model.members[model.places[grant.number].owner]
        else { return "\(member) works on \(partition.token), which it has not got" }
        let hasLease =
            session.map { $0.lease.number == owner.lease.rawValue }
            ?? (history.timeToLive(of: owner.lease, at: grant.epoch) == Self.timeToLive)
        guard owner.shown.0 == member, hasLease else { return "\(member) has joined as \(owner)" }
        let keys = (0..<3).map { Key("k\($0 + Int(grant.epoch % 100))") }
        return partition.group == GroupWorkload.group && model.has(partition.range, of: grant.number)
            && keys.allSatisfy { partition.contains($0) == (model.partition(of: $0) == grant.number) }
            ? nil : "\(partition.token) has other keys than in the model"
    }

    private func write(under partition: Holdfast.Partition) async {
        guard let revision = try? await observed.client.put(observed.relative("groups/data"), worker.name) else {
            return
        }
        observed.check(.fencing, since: origin) { history in
            let resource = Coordination.Fence.Resource.partition(Array(GroupWorkload.group.utf8), partition.number)
            let logged = history.moment(making: revision.number)?.conditions.fences
            return logged == [.init(resource, token: partition.token.number)]
                ? nil : "a write under \(partition.token) has \(logged?.map(\.token) ?? [])"
        }
    }
}
