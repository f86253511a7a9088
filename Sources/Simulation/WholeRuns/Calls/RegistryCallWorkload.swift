internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Makes random calls to all registries, at small limits, with leases that have ended, attached transactions and old fencing tokens.
final class RegistryCallWorkload: ModelWorkload {
    static let topics = ["calls-a", "calls-b", "calls-a/b"]
    static let namespaces = ["calls", "calls-few"]
    static let values = ["ann", "Ann", "anna", "bob", "cy", "di", "ed", "flo"]
    static let owners = ["x", "xy", "z"]

    let host: WorkloadHost
    let draw = CallParameters(prefix: "attached/")
    /// The most recently granted tokens, most of which are stale.
    private let tokens = Guarded<[String]>([])

    init(_ host: WorkloadHost) { self.host = host }

    func prepare(_ client: HoldfastClient) async throws {
        for name in Self.namespaces {
            var policy = NamePolicy(comparing: ["ascii-lowercase"])
            (policy.indexesOwners, policy.quarantine) = (true, .milliseconds(host.choose(below: 3) * 700))
            if name == Self.namespaces[1] { (policy.claimsMax, policy.claimsPerOwnerMax) = (4, 2) }
            try await retryPreparation { try await client.uniqueNames(in: name).define(policy) }
        }
    }

    func work(_ worker: Worker) async throws {
        try await together([
            { try await worker.makeCalls(every: .milliseconds(400)) { try await self.useTopic(worker) } },
            {
                try await worker.makeCalls(every: .seconds(1)) {
                    try await worker.runShift(upTo: .seconds(6)) { try await self.subscribe(worker) }
                }
            },
            { try await worker.makeCalls(every: .milliseconds(400)) { try await self.useNames(worker) } },
            { try await worker.makeCalls(every: .milliseconds(500)) { try await self.useLock(worker) } },
            { try await worker.makeCalls(every: .milliseconds(700)) { try await self.usePartitions(worker) } },
            { try await worker.makeCalls(every: .milliseconds(400)) { try await self.useOthers(worker) } },
        ])
    }

    /// An encoded transaction to attach to a command; mostly empty.
    func attached(_ worker: Worker) -> [UInt8] {
        worker.happens(oneIn: 4) ? draw.transaction(worker, depth: 1).encoded() : []
    }

    func keep(token: String) { tokens.change { $0 = $0.suffix(7) + [token] } }

    private func useOthers(_ worker: Worker) async throws {
        let client = worker.client
        switch worker.draw(below: 22) {
        case 0..<4:
            draw.add(
                lease: try await client.grantLease(timeToLive: worker.pick([.seconds(2), .seconds(3), .seconds(8)])).id
                    .number)
        case 4: try await client.revoke(Holdfast.LeaseID(draw.lease(worker)))
        case 5:
            var request = AllocateRequest()
            (request.sequence, request.count, request.transaction) = (
                worker.pick(["calls", "calls-2"]), worker.pick([0, 1, 7]), attached(worker)
            )
            _ = try await client.change(.uniqueAllocate, request)
        case 6:
            var request = FenceRequest()
            (request.resource, request.token) = (
                Array(worker.pick(["r", "r2"]).utf8), Int64(host.now / .seconds(2)) + worker.pick([-1, 0, 1]) + 2
            )
            _ = try await client.change(.fencesAdvance, request)
        case 7:
            var quota = TenantQuota()
            (quota.prefix, quota.keys, quota.bytes) = (
                Array((draw.prefix + worker.pick(["", "a"])).utf8), worker.pick([0, 2, 4, 6]),
                worker.pick([0, 0, 100, 600])
            )
            _ = try await worker.root.change(.quotasSet, quota)
        case 8..<11: _ = try await client.change(.kvTxn, draw.transaction(worker, depth: 1))
        case 11..<16: try await write(withSomeOf: tokens.value, worker)
        default: try await fillQuota(worker)
        }
        host.log("made a call")
    }

    private func useLock(_ worker: Worker) async throws {
        let (client, name) = (worker.client, worker.pick(["calls", "calls", "calls/2"]))
        var place = PlaceRequest()
        place.name = name
        guard worker.happens(oneIn: 3) else {
            var request = AcquireRequest()
            (request.name, request.lease, request.tryOnly, request.label) = (
                name, draw.lease(worker), worker.happens(oneIn: 3), worker.name
            )
            (request.mode, request.permits) = worker.pick([
                (.exclusive, 0), (.shared, 0), (.shared, 0), (.permit, 2), (.permit, 2), (.permit, 3),
            ])
            (request.delayMilliseconds, request.transaction) = (worker.pick([0, 0, 300, 1_500]), attached(worker))
            place.token = try await client.change(.locksAcquire, request).token
            guard place.token > 0 else { return }
            keep(token: "held/\(name)=\(place.token)")
            return try await worker.runShift(upTo: .seconds(1)) { [place] in _ = try await client.ask(.locksWait, place)
            }
        }
        let status = try await client.lockStatus(name)
        (place.token, place.transaction) = (
            worker.pick((status.holders + status.waiters).map(\.token) + [1]), attached(worker)
        )
        guard worker.happens(oneIn: 3) else { return _ = try await client.change(.locksRelease, place) }
        var kept = KeepLockRequest()
        (kept.name, kept.token, kept.milliseconds) = (name, place.token, worker.pick([0, 700, 700, 5_000]))
        if kept.milliseconds == 0, worker.happens(oneIn: 2) { kept.token = 0 }
        _ = try await client.change(.locksKeep, kept)
    }

    private func usePartitions(_ worker: Worker) async throws {
        let (client, group) = (worker.client, worker.client.partitions(of: "calls"))
        switch worker.draw(below: 12) {
        case 0..<2:
            var settings = Holdfast.PartitionSettings(partitions: 67)
            // A pause or an approval would otherwise stay for most of the run.
            (settings.isPaused, settings.approval) = (false, .none)
            if worker.happens(oneIn: 2) {
                (settings.assignor, settings.approval) = (
                    worker.pick([.sticky, .range, .rendezvous]), worker.pick([.none, .none, .rebalancing, .everything])
                )
                (settings.movesMax, settings.isPaused, settings.standbys) = (
                    worker.pick([nil, 1, 5]), worker.happens(oneIn: 5), worker.draw(below: 2)
                )
                (settings.cordoned, settings.draining) = (worker.pick([[], [], ["x"]]), worker.pick([[], [], ["z"]]))
            }
            try await group.configure(settings)
        case 2..<6:
            var request = JoinPartitionsRequest()
            (request.group, request.lease, request.transaction) = ("calls", draw.lease(worker), attached(worker))
            request.member = PartitionMemberMessage()
            request.member?.memberName = worker.pick(Self.owners)
            request.wait = worker.happens(oneIn: 2)
            request.member?.isAway = worker.happens(oneIn: 5)
            request.member?.knowsRanges = worker.happens(oneIn: 2)
            _ = try await client.change(.partitionsJoin, request)
        case 6: try await group.decide(worker.pick([.approve, .approve, .reject]), on: group.plan().id)
        case 7: try await group.remove()
        default:
            let table = try await group.table()
            let chosen = worker.draw(below: table.count)
            var request = ReleasePartitionsRequest()
            (request.group, request.member, request.leave) = (
                "calls", table.memberNumber(owning: chosen), worker.happens(oneIn: 6)
            )
            guard request.member != 0 else { return }
            // Also releases one random partition, which may not be recalled, or may belong to another worker.
            let released =
                table.numbers.filter { table[$0].isBeingRevoked && table.memberNumber(owning: $0) == request.member }
                + [worker.draw(below: table.count)]
            (request.partitions, request.epochs) = (
                released.map(UInt64.init), released.map { table[$0].epoch - worker.pick([0, 0, 0, 0, 0, 1]) }
            )
            keep(token: "partition/calls/\(chosen)=\(table[chosen].epoch)")
            _ = try await client.change(.partitionsRelease, request)
        }
    }
}

extension Window {
    /// The results of the registry commands that match `isMeant`; nil for a rejection.
    func outputs(of isMeant: (RegistryCommand) -> Bool) -> [RegistryOutput?] {
        applied.compactMap { command, outcome in
            guard case .registry(let registry, _) = command, isMeant(registry) else { return nil }
            return if case .success(.registry(let whole)) = outcome.result { .some(whole.result) } else { .some(nil) }
        }
    }

    /// The resulting claims of each command that makes this change; nil for a rejection.
    func claims(after change: ClaimChange) -> [[Coordination.Claim]?] {
        outputs { command in
            guard case .unique(.change(let steps)) = command, steps.count == 1 else { return false }
            return steps[0].isAsked(by: change) && steps[0].name.value == Array(change.value.lowercased().utf8)
        }.map { if case .unique(.claims(let claims)) = $0 { claims } else { nil } }
    }

    /// The claims of a namespace that have not ended, at each moment.
    func claims(in namespace: String) -> [[Coordination.Claim]] {
        guard let history else { return [] }
        var (stored, revision) = ([Coordination.Claim](), Int64(0))
        return history.moments[moments].map { moment in
            if moment.revision != revision {
                revision = moment.revision
                stored = history.keys.kept(.prefix(ClaimName.claims(in: Array(namespace.utf8))), at: revision)
                    .compactMap(Coordination.Claim.init)
            }
            return stored.filter { !$0.record.isOver(at: moment.time) }
        }
    }
}
