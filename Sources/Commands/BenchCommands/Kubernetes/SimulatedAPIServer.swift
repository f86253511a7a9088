internal import EtcdAPI
internal import Holdfast
internal import Protobuf
internal import Synchronization

/// Makes the calls of one Kubernetes API server, with etcd's API alone, and measures them.
final class SimulatedAPIServer: Sendable {
    typealias Size = KubernetesMix.Size

    let client: HoldfastClient
    private let objects: KubernetesObjects
    let counts = Mutex(KubernetesCounts())
    private let eventLease = Mutex<(id: Int64, events: Int, until: ContinuousClock.Instant)?>(nil)

    init(_ client: HoldfastClient, _ objects: KubernetesObjects) { (self.client, self.objects) = (client, objects) }

    /// Creates nodes and their leases in one transaction, which is not measured.
    func register(_ nodes: Range<Int>) async throws(HoldfastError) {
        let puts = nodes.flatMap { [put(objects.node($0), Size.node), put(objects.lease($0), Size.lease)] }
        let response: TxnResponse = try await client.changeWithoutID(.kvTxn, TxnRequest(success: puts))
        let revision = response.header?.revision ?? 0
        objects.revisions.withLock { for node in nodes { ($0.nodes[node], $0.leases[node]) = (revision, revision) } }
    }

    /// The latency of the first call counts from `due`, so that it includes the time for which the activity had to wait.
    func perform(_ step: KubernetesSchedule.Step, of nodes: Int, due: ContinuousClock.Instant) async {
        let node = step.number % nodes
        var calls = Calls(server: self, activity: step.activity, since: due)
        do throws(HoldfastError) {
            switch step.activity {
            case .leaseRenewal:
                let known = objects.revisions.withLock { $0.leases[node] }
                let revision = try await calls.update(objects.lease(node), Size.lease, at: known)
                objects.revisions.withLock { $0.leases[node] = revision }
            case .nodeStatus:
                let known = objects.revisions.withLock { $0.nodes[node] }
                let revision = try await calls.update(objects.node(node), Size.node, at: known)
                objects.revisions.withLock { $0.nodes[node] = revision }
            case .pod: try await live(pod: step.number, &calls)
            case .eventList: try await listEvents(&calls)
            }
        } catch {
            counts.withLock { $0.activities[step.activity, default: BenchCounts()].fail(error) }
        }
    }

    private func live(pod number: Int, _ calls: inout Calls) async throws(HoldfastError) {
        let key = objects.pod(number)
        var revision = try await calls.create(key, Size.newPod)
        revision = try await calls.update(key, Size.newPod, at: revision)
        _ = try await calls.read(RangeRequest(key: key, limit: 1))
        for _ in ["pending", "running"] { revision = try await calls.update(key, Size.runningPod, at: revision) }
        for event in 0..<KubernetesMix.eventsOfPod {
            let lease = try await leaseForEvent(&calls)
            _ = try await calls.create(objects.event(event, ofPod: number), Size.event, lease: lease)
        }
        let running = revision
        for _ in ["deleted by its owner", "confirmed by the kubelet"] {
            _ = try await calls.read(RangeRequest(key: key, limit: 1))
            revision = try await calls.update(key, Size.runningPod, at: revision)
        }
        // The first deletion compares with an old revision, and fails.
        for known in [running, revision] {
            _ = try await calls.ifUnchanged(key, at: known, RequestOp(request: .deleteRange(.init(key: key))))
        }
    }

    private func leaseForEvent(_ calls: inout Calls) async throws(HoldfastError) -> Int64 {
        // The event that finds the lease used up grants the next one. Meanwhile the others still use the old one.
        let usable: Int64? = eventLease.withLock { lease in
            guard let (id, events, until) = lease else { return nil }
            let isUsedUp = events >= KubernetesMix.eventsOfLease || until < .now
            lease = isUsedUp ? (id, 0, .now + .seconds(60)) : (id, events + 1, until)
            return isUsedUp ? nil : id
        }
        if let usable { return usable }
        let granted: LeaseGrantResponse = try await calls.write(
            .leaseGrant, LeaseGrantRequest(ttl: KubernetesMix.eventSeconds))
        eventLease.withLock { $0 = (granted.id, 1, .now + .seconds(60)) }
        objects.granted.withLock { $0.append(granted.id) }
        return granted.id
    }

    private func listEvents(_ calls: inout Calls) async throws(HoldfastError) {
        let folder = objects.folder("events")
        // "0" follows the slash at the end of the folder.
        var request = RangeRequest(key: folder, rangeEnd: folder.dropLast() + "0".utf8, limit: KubernetesMix.pageKeys)
        while case let page = try await calls.read(request), page.more, let last = page.kvs.last {
            request.key = last.key + [0]
            if request.revision == 0 { request.revision = page.header?.revision ?? 0 }
        }
    }

    /// Watches a resource until the task is cancelled. Calls `begun` once the watch runs, or has failed.
    func watch(_ resource: String, begun: @Sendable () -> Void) async {
        var hasBegun = false
        do {
            try await client.withWatch(of: .prefix(Key(objects.folder(resource))), withPrevious: true) { batches in
                hasBegun = true
                begun()
                for try await batch in batches {
                    counts.withLock { counts in
                        for case .put(let pair, _) in batch.events {
                            if let age = KubernetesObjects.age(of: pair.value) { counts.events.latencies.record(age) }
                        }
                    }
                }
            }
        } catch {
            if !Task.isCancelled { counts.withLock { $0.events.fail(error) } }
            if !hasBegun { begun() }
        }
    }

    private func put(_ key: [UInt8], _ bytes: Int, lease: Int64 = 0) -> RequestOp {
        RequestOp(request: .put(PutRequest(key: key, value: objects.value(bytes: bytes), lease: lease)))
    }

    /// The calls of one activity, one after the other.
    private struct Calls {
        let server: SimulatedAPIServer
        let activity: KubernetesMix.Activity
        var since: ContinuousClock.Instant

        /// Returns the revision of the object.
        mutating func create(_ key: [UInt8], _ bytes: Int, lease: Int64 = 0) async throws(HoldfastError) -> Int64 {
            let request = TxnRequest(compares: [Self.has(key, 0)], success: [server.put(key, bytes, lease: lease)])
            let response: TxnResponse = try await write(.kvTxn, request)
            return response.header?.revision ?? 0
        }

        /// Returns the revision of the object. After a conflict it tries again with the revision that it has read, as an API server does.
        mutating func update(_ key: [UInt8], _ bytes: Int, at revision: Int64) async throws(HoldfastError) -> Int64 {
            var known = revision
            while true {
                let response = try await ifUnchanged(key, at: known, server.put(key, bytes))
                guard !response.succeeded, case .range(let found) = response.responses.first?.response else {
                    return response.header?.revision ?? 0
                }
                known = found.kvs.first?.modRevision ?? 0
            }
        }

        mutating func ifUnchanged(
            _ key: [UInt8], at revision: Int64, _ operation: RequestOp
        ) async throws(HoldfastError) -> TxnResponse {
            let read = RequestOp(request: .range(RangeRequest(key: key)))
            return try await write(
                .kvTxn, TxnRequest(compares: [Self.has(key, revision)], success: [operation], failure: [read]))
        }

        mutating func read(_ request: RangeRequest) async throws(HoldfastError) -> RangeResponse {
            let response: RangeResponse = try await server.client.ask(.kvRange, request)
            record()
            return response
        }

        mutating func write<Request, Response>(
            _ method: Method<Request, Response>, _ request: Request
        ) async throws(HoldfastError) -> Response {
            let response: Response = try await server.client.changeWithoutID(method, request)
            record()
            return response
        }

        private static func has(_ key: [UInt8], _ revision: Int64) -> Compare {
            Compare(result: .equal, target: .mod, key: key, operand: .modRevision(revision))
        }

        private mutating func record() {
            let now = ContinuousClock.now
            server.counts.withLock { $0.activities[activity, default: BenchCounts()].latencies.record(now - since) }
            since = now
        }
    }
}
