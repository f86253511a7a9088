internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Our clients beside etcd's recipes and services on one lock and one election, and jobs that deadlock. An operator breaks holders.
final class MixedLockWorkload: ModelWorkload {
    private static let (lock, election) = ("mixed/lock", "mixed/election")
    private static let ring = ["mixed/ring-a", "mixed/ring-b"]

    /// For each name, the number of holders that have begun.
    private let begun = Guarded<[String: Int]>([:])
    private let deletesStandIns: Bool

    init(_ host: WorkloadHost) { deletesStandIns = host.choose(below: 3) == 0 }

    func work(_ worker: Worker) async throws {
        try await together([
            { try await worker.makeCalls(every: .milliseconds(400)) { try await self.hold(worker) } },
            { try await worker.makeCalls(every: .seconds(2)) { try await self.nest(worker) } },
            { try await worker.makeCalls(every: .seconds(3)) { try await self.operate(worker) } },
        ])
    }

    private func hold(_ worker: Worker) async throws {
        let delay = worker.pick([Duration.zero, .milliseconds(700)])
        try await worker.client.withSession(timeToLive: .seconds(2), lockDelay: delay) { [self] session in
            func work(_ name: String) async throws {
                if worker.happens(oneIn: 3) { await rewriteKey(of: name, session.lease, worker) }
                try await occupy(name, session, worker)
                if worker.happens(oneIn: 3) { session.keepLockDelay() }
            }
            switch worker.draw(below: 8) {
            case 0, 1: try await session.withLock(Self.lock) { _ in try await work(Self.lock) }
            case 2:
                try await session.withLeadership(of: Key(Self.election), announcing: Value("")) { _ in
                    try await work(Self.election)
                }
            case 3, 4: if try await followRecipe(Self.lock, "", session.lease, worker) { try await work(Self.lock) }
            case 5:
                if try await followRecipe(Self.election, "go", session.lease, worker) { try await work(Self.election) }
            case 6: try await session.withKeyLock(Self.lock) { _, _ in try await work(Self.lock) }
            default:
                var request = EtcdAPI.LockRequest()
                (request.name, request.lease) = (Array(Self.lock.utf8), session.lease.number)
                let _: LockResponse = try await worker.client.change(.lock, request)
                try await work(Self.lock)
            }
        }
    }

    /// What Go's package `concurrency` does: it waits for every earlier key below the name. Returns false if its own is gone then.
    private func followRecipe(_ name: String, _ value: String, _ lease: Holdfast.LeaseID, _ worker: Worker) async throws
        -> Bool
    {
        let (client, key) = (worker.client, Key("\(name)/\(lease)"))
        var entry = TxnRequest()
        entry.success = [
            RequestOp(request: .put(PutRequest(key: key.bytes, value: Array(value.utf8), lease: lease.number)))
        ]
        let entered: TxnResponse = try await client.changeWithoutID(.kvTxn, entry)
        let created = Holdfast.Revision(entered.header?.revision ?? 0)
        var earlier = RangeRequest(key: Array("\(name)/".utf8), rangeEnd: Array("\(name)0".utf8))
        earlier.maxCreateRevision = created.number - 1
        while try await !(client.ask(.kvRange, earlier) as RangeResponse).kvs.isEmpty {
            try await worker.pause(upTo: .milliseconds(300))
        }
        return try await client.get(key).content?.created == created
    }

    /// The holder writes to its own key, if it has one. The cluster rejects the put that would detach the lease.
    private func rewriteKey(of name: String, _ lease: Holdfast.LeaseID, _ worker: Worker) async {
        var put = PutRequest(key: Array("\(name)/\(lease)".utf8), value: Array(worker.name.utf8))
        put.ignoreLease = worker.happens(oneIn: 2)
        var request = TxnRequest()
        request.compares = [Compare(result: .greater, target: .version, key: put.key, operand: .version(0))]
        request.success = [RequestOp(request: .put(put))]
        let _: TxnResponse? = try? await worker.client.change(.kvTxn, request)
    }

    /// No other holder begins while this one is sure of its lease.
    private func occupy(_ name: String, _ session: Session, _ worker: Worker) async throws {
        guard session.remaining > .zero, !worker.host.isCallerDead else { return }
        let (window, host) = (worker.beginWindow(), worker.host)
        // If the cluster was replaced, only the model checks the holder.
        guard window.history?.has(session.lease) == true else { return }
        let number = begun.change { begun in
            begun[name, default: 0] += 1
            return begun[name]
        }
        for _ in 0...worker.draw(below: 3) {
            try await worker.pause(upTo: .milliseconds(300))
            guard session.remaining > .zero, !host.isCallerDead, window.history != nil else { return }
            if begun.value[name] != number { host.violate(.oneHolder, "two clients have \(name)") }
        }
    }

    private func nest(_ worker: Worker) async throws {
        let names = worker.pick([Self.ring, Self.ring.reversed()])
        try await worker.client.withLock(names[0], timeToLive: .seconds(2)) { _ in
            try await worker.pause(upTo: .milliseconds(600))
            try await worker.client.withLock(names[1], waitAtMost: .seconds(4), timeToLive: .seconds(2)) { _ in }
        }
    }

    private func operate(_ worker: Worker) async throws {
        if deletesStandIns, worker.happens(oneIn: 2) {
            let name = worker.pick([Self.lock, Self.election])
            // No key of a lease starts with `h`, because lease IDs are hexadecimal.
            let prefix = Key("\(name)/h")
            try await worker.client.put(Key("\(name)/\(worker.pick(["h", "hz"]))"), "data")
            if worker.happens(oneIn: 2) {
                _ = try await worker.client.delete(.prefix(prefix))
            } else {
                _ = try await worker.client.transaction { (transaction: inout Holdfast.Transaction) in
                    transaction.then { $0.delete(.prefix(prefix)) }
                }
            }
        }
        var request = DescribeLockRequest()
        let name = worker.pick([Self.lock, Self.election] + Self.ring)
        if name == Self.election { request.election = Array(name.utf8) } else { request.name = name }
        let window = worker.beginWindow()
        let described: DescribeLockResponse = try await worker.client.ask(.locksDescribe, request)
        worker.expect(in: window, "\(name) has the deadlock \"\(described.deadlock)\"") { history in
            guard Self.ring.contains(name) else { return described.deadlock.isEmpty }
            return history.moments(at: described.header?.revision ?? 0).contains {
                isDeadlocked(history, at: $0) != described.deadlock.isEmpty
            }
        }
        guard let holder = described.places.first(where: \.held),
            !described.deadlock.isEmpty || worker.happens(oneIn: 2)
        else { return }
        var breaking = BreakRequest()
        breaking.lease = holder.lease
        let _: BreakResponse = try await worker.client.change(.locksBreak, breaking)
    }

    /// Whether the holder of each lock of the ring has asked for the other. Nil if a request is older than the history.
    private func isDeadlocked(_ history: CommittedHistory, at moment: Int) -> Bool? {
        let now = history.moments[moment]
        let queues = Self.ring.map { history.entries(ofLock: $0, at: now.revision) }
        guard queues.joined().allSatisfy({ $0.created.number > history.keys.first }) else { return nil }
        return history.keys[Recovery.key, at: now.revision] == nil
            && zip(queues, queues.reversed()).allSatisfy { own, other in
                guard let holder = own.first, !now.brokenLeases.contains(holder.lease) else { return false }
                return other.dropFirst().contains { waiter in
                    let tokens = history.moment(making: waiter.created.number)?.conditions.fences.map(\.token) ?? []
                    return tokens.contains(holder.created.number) && !now.brokenLeases.contains(waiter.lease)
                }
            }
    }
}
