internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands that take something away from a holder. The holder has a long lease, and notices nothing, like one that is cut off.
extension CommandScript {
    func breakLock() async throws {
        let isElection = worker.happens(oneIn: 3)
        let (lease, token) = try await take(isElection: isElection)
        let shown = ["lease": "\(lease)", "token": "\(token.number)"]
        try await expectBreak(["lock", name, "--break"], .done(json: shown.below("broken.0"), table: shown.below("0")))
        try await requireBroken(lease, token)
        try await read(["lock", name, "--who"]) { $0.has(["held": "false", "broken": "true"], below: "entries.0.") }
        if !isElection {
            var attempt = CommandLineCall(["lock", name, "--wait=0s"]) { _ in [.init(code: 75, output: "")] }
            attempt.linesMax = { _ in 1 }
            try await run(attempt)
        }
        try await worker.client.revoke(lease)
        try await run(CommandLineCall(["lock", name, "--break"], changesData: true) { _ in [.failed] })
    }

    func revokeHolder() async throws {
        let flags = worker.pickFlags([], ["--now"])
        let (lease, token) = try await take(isElection: worker.happens(oneIn: 3))
        try await change(["lease", "revoke", "\(lease)"] + flags)
        guard flags.isEmpty else { return require(!exists(lease), "`lease revoke --now` leaves the lease") }
        try await requireBroken(lease, token)
        try await worker.client.revoke(lease)
    }

    func evictMember() async throws {
        let group = worker.client.partitions(of: name)
        try await group.configure(partitions: 2)
        var (request, member) = (JoinPartitionsRequest(), PartitionMemberMessage())
        let lease = try await worker.client.grantLease(timeToLive: .seconds(3_600)).id
        member.memberName = "a"
        (request.group, request.lease, request.member) = (name, lease.number, member)
        _ = try await worker.client.change(.partitionsJoin, request)
        let table = try await group.table()
        guard table[0].owner == "a", let token = FencingToken("partition/\(name)/0=\(table[0].epoch)") else {
            throw earlyEnd
        }
        try await read(["partition", "members", name]) { $0.has(["members.0.lease": "\(lease)"]) }
        try await run(CommandLineCall(["partition", "evict", name, "b"], changesData: true) { _ in [.failed] })
        try await expectBreak(
            ["partition", "evict", name, "a"], .done(json: ["lease": "\(lease)"], table: ["0.lease": "\(lease)"]))
        try await requireBroken(lease, token)
        try await worker.client.revoke(lease)
        try await group.remove()
    }

    /// The token of a grant is valid until the lease ends.
    func writeUnderLease() async throws {
        let grant = try await run(CommandLineCall(["lease", "grant", "1h"], formats: [.json]) { _, _ in [.done()] })
        let lease = Holdfast.LeaseID(Int64(grant.values?["id"] ?? "") ?? 0)
        for ending in [CommandLineCall.Ending.done(), .failed] {
            try await run(
                CommandLineCall(["put", name, "value"], changesData: true) { _ in [ending] },
                variables: ["HOLDFAST_FENCE": grant.values?["fence"] ?? "missing"])
            if ending.code == 0 { try await worker.client.revoke(lease) }
        }
    }

    private func take(isElection: Bool) async throws -> (lease: Holdfast.LeaseID, token: FencingToken) {
        var request = TakeRequest()
        request.ttlMilliseconds = 3_600_000
        if isElection { request.election = Array(name.utf8) } else { request.names = [name] }
        let response = try await worker.client.change(.locksTake, request)
        guard response.held, let token = response.fences.first.flatMap({ FencingToken($0) }) else { throw earlyEnd }
        return (Holdfast.LeaseID(response.lease), token)
    }

    /// Runs a command that breaks a lease. If it fails, the script ends.
    private func expectBreak(_ arguments: [String], _ ending: CommandLineCall.Ending) async throws {
        let call = CommandLineCall(arguments, changesData: true) { _ in [ending] }
        guard try await run(call).cause == nil else { throw earlyEnd }
    }

    private func exists(_ lease: Holdfast.LeaseID) -> Bool {
        window.history.flatMap { $0.lease(MVCC.LeaseID(lease.number), at: $0.now) } != nil
    }

    /// Checks that a broken lease keeps its entries, but that its holder can neither write nor renew.
    private func requireBroken(_ lease: Holdfast.LeaseID, _ token: FencingToken) async throws {
        require(exists(lease), "a break has ended the lease of a holder that has not confirmed it")
        try await run(
            CommandLineCall(["put", name, "late"], changesData: true) { _ in [.failed] },
            variables: ["HOLDFAST_FENCE": "\(token)"])
        try await expect(["lease", "keep-alive", "\(lease)", "--once"], .failed)
    }
}
