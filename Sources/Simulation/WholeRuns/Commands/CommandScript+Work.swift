internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands that show and repair what programs of the library have done.
extension CommandScript {
    private struct ItemFailure: Error {}

    /// Of three items, one or two fail. They are then retried or discarded.
    func repairQueue() async throws {
        let (queue, failed, retries) = (worker.client.queue(name), worker.pick([1, 2]), worker.happens(oneIn: 2))
        try await change(["queue", "put", name], input: "a")
        for item in ["b", "c"] { try await queue.put(item) }
        try await worker.client.withSession(timeToLive: .seconds(5)) { session in
            for _ in 0..<failed {
                try await queue.workOnce(in: session, .init(attempts: 1)) { _ in throw ItemFailure() }
            }
        }
        let counts = ["waiting": "\(3 - failed)", "taken": "0", "failed": "\(failed)"]
        try await expect(
            ["queue", "status", name],
            .done(json: counts.adding(["failed_items.#": "\(failed)"]), table: counts.below("0")))
        try await read(["queue", "list", name]) { [name] result in
            result.element(of: "queues.", with: "name", name).map { result.has(counts, below: $0) } == true
        }
        try await expect(["queue", retries ? "retry" : "discard", name], .done())
        let left = retries ? 3 : 3 - failed
        try await expect(
            ["queue", "status", name],
            .done("\(left) waiting, 0 taken, 0 failed\n", json: ["waiting": "\(left)", "failed": "0"]))
        try await worker.client.delete(.prefix(name + "/"))
    }

    /// A member joins a group whose moves all need approval. Its lease outlasts the run.
    func decidePlan() async throws {
        try await change(["partition", "configure", name, "--partitions=3", "--approval=everything"])
        var (request, member) = (JoinPartitionsRequest(), PartitionMemberMessage())
        let lease = try await worker.client.grantLease(timeToLive: .seconds(3_600)).id
        member.memberName = "a"
        (request.group, request.lease, request.member) = (name, lease.number, member)
        _ = try await worker.client.change(.partitionsJoin, request)
        let (group, verdict) = (worker.client.partitions(of: name), worker.pick(["approve", "approve", "reject"]))
        let plan = String(try await group.plan().id, radix: 16)
        let moves = [String: String].list((0..<3).map { ["partition": "\($0)", "to": "a"] })
        try await expect(
            ["partition", "plan", name], .done(json: moves.below("moves").adding(["plan": plan]), table: moves))
        try await expect(["partition", "diff", name], .done(json: moves.below("moves"), table: ["0.after": "3"]))
        try await change(["partition", verdict, name, plan, "--note=why"])
        try await read(["partition", "show", name]) {
            $0.values?["last decision"].map { $0.hasPrefix("\(verdict) \(plan)") && $0.hasSuffix(": why") } == true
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

    /// The name of the other service continues this one's.
    func listServices() async throws {
        for key in ["\(name)/a:1", "\(name)/b:2", "\(name)x/c:3"] { try await worker.client.put("services/" + key, "") }
        try await expect(
            ["service", "list", name],
            .done("a:1\nb:2\n", json: ["addresses.#": "2", "addresses.1": "b:2"], table: ["#": "2"]))
    }
}
