internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands that show and repair what programs of the library have done.
extension CommandScript {
    private struct ItemFailure: Error {}

    /// Of three items, one or two fail. They are then retried or discarded.
    func repairQueue() async throws {
        let (own, failed) = (worker.pickFlags([], ["--own-ids"]), worker.pick([1, 2]))
        let queue = own.isEmpty ? worker.client.queue(name) : worker.client.queue(name).withOwnIDs()
        let retries = worker.wants("queue retry") || (!worker.wants("queue discard") && worker.happens(oneIn: 2))
        try await change(["queue", "put", name], input: "a")
        try await queue.put("b")
        // This ID sorts before those that Holdfast chooses.
        if own.isEmpty { try await queue.put("c") } else { try await worker.client.put(name + "/0", "c") }
        try await worker.client.withSession(timeToLive: .seconds(5)) { session in
            for _ in 0..<failed {
                try await queue.workOnce(in: session, .init(attempts: 1)) { _ in throw ItemFailure() }
            }
        }
        let counts = ["waiting": "\(3 - failed)", "taken": "0", "failed": "\(failed)"]
        try await expect(
            ["queue", "status", name] + own,
            .done(json: counts.adding(["failed_items.#": "\(failed)"]), table: counts.below("0")))
        try await read(["queue", "list", name]) { [name] result in
            !own.isEmpty
                || result.element(of: "queues.", with: "name", name).map { result.has(counts, below: $0) } == true
        }
        // A copy by `make-mirror` has marks without a lease, which a retry removes too.
        if retries, let item = stored(.prefix(Array((name + "/").utf8))).last {
            try await worker.client.put(Key(Array((name + ".taken").utf8) + item.key.dropFirst(name.utf8.count)), "")
        }
        try await expect(["queue", retries ? "retry" : "discard", name] + own, .done())
        let left = retries ? 3 : 3 - failed
        try await expect(
            ["queue", "status", name] + own,
            .done("\(left) waiting, 0 taken, 0 failed\n", json: ["waiting": "\(left)", "failed": "0"]))
        try await worker.client.delete(.prefix(name + "/"))
    }

    /// A worker joins a group whose moves all need approval. Its lease outlasts the run.
    func decidePlan() async throws {
        try await change(["partition", "configure", name, "--partitions=3", "--approval=everything"])
        var (request, member) = (JoinPartitionsRequest(), PartitionMemberMessage())
        let lease = try await worker.client.grantLease(timeToLive: .seconds(3_600)).id
        member.memberName = "a"
        (request.group, request.lease, request.member) = (name, lease.number, member)
        _ = try await worker.client.change(.partitionsJoin, request)
        let (group, verdicts) = (worker.client.partitions(of: name), ["approve", "reject", "rollback"])
        let verdict = verdicts.first { worker.wants("partition \($0)") } ?? worker.pick(verdicts)
        let plan = String(try await group.plan().id, radix: 16)
        let moves = [String: String].list((0..<3).map { ["partition": "\($0)", "to": "a"] })
        try await expect(
            ["partition", "plan", name], .done(json: moves.below("moves").adding(["plan": plan]), table: moves))
        try await expect(["partition", "diff", name], .done(json: moves.below("moves"), table: ["0.after": "3"]))
        if verdict == "rollback" { try await change(["partition", "approve", name, plan]) }
        try await change(["partition", verdict, name, plan, "--note=why"])
        try await read(["partition", "show", name]) {
            $0.values?["last decision"].map { $0.lowercased().hasPrefix("\(verdict) \(plan)") && $0.hasSuffix(": why") }
                == true
        }
        let table = try await group.table()
        let places = [String: String].list(
            (0..<3).map { ["owner": table[$0].owner ?? "", "epoch": "\(table[$0].epoch)"] })
        try await worker.client.revoke(lease)
        try await run(
            CommandLineCall(["partition", "table", name, "--rev=\(table.revision)"]) { window in
                let compacted = window.history.map { $0.moments[$0.now].compacted.registries } ?? 0
                return compacted > table.revision.number
                    ? nil : [.done(json: places.below("partitions"), table: places)]
            })
    }

    /// The command renews the lease in time, until its output is closed.
    func keepLeaseAlive() async throws {
        let calm = Calm(worker)
        let lease = try await worker.client.grantLease(timeToLive: .seconds(3)).id
        var call = CommandLineCall(["lease", "keep-alive", "\(lease)"], formats: [.json]) { window, _ in
            let id = MVCC.LeaseID(lease.number)
            guard let history = window.history, let life = history.lease(id, at: history.now) else {
                return calm.holds ? [] : nil
            }
            let lines = [String: String].list(Array(repeating: ["id": "\(lease.number)", "ttl": "3"], count: 5))
            return life.deadlines.count > 5 ? [.done(json: lines)] : []
        }
        (call.isStream, call.linesMax) = (true, { _ in 5 })
        try await run(call)
    }

    func removeFeed() async throws {
        let feed = worker.client.changeFeed(name, of: .prefix(name))
        let snapshot = try await feed.snapshot()
        try await feed.commit(snapshot)
        let shown = ["position": "\(snapshot.keys.revision)", "key": Array(name.utf8).base64]
        try await read(["feed", "list"]) { [name] result in
            result.element(of: "feeds.", with: "name", name).map { result.has(shown, below: $0) } == true
        }
        try await expect(["feed", "delete", name], .done("Feed \(name) is deleted\n"))
        try await read(["feed", "list"]) { [name] in $0.element(of: "feeds.", with: "name", name) == nil }
    }

    /// Lists a service whose name is a prefix of another service's name.
    func listServices() async throws {
        for key in ["\(name)/a:1", "\(name)/b:2", "\(name)x/c:3"] { try await worker.client.put("services/" + key, "") }
        try await expect(
            ["service", "list", name],
            .done("a:1\nb:2\n", json: ["addresses.#": "2", "addresses.1": "b:2"], table: ["#": "2"]))
    }
}
