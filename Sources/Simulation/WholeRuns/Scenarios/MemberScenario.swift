internal import Coordination
internal import Holdfast
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// A second member is added, updated, promoted, made the leader and removed, through the commands or the library.
struct MemberScenario {
    private let commands: CommandRunner
    private let first: SpareSite
    private let second: SpareSite

    init(_ commands: CommandRunner) {
        (self.commands, first) = (commands, SpareSite(in: commands.run.world))
        second = SpareSite(in: commands.run.world, joining: first)
    }

    func play() async throws {
        defer { for site in [first, second] { site.stop() } }
        try await commands.start(first)
        if commands.happens(oneIn: 2) { try await commands.enableAuthentication(at: first) }
        second.user = first.user
        try await first.connected { client in
            try await commands.waitUntilNil {
                try await client.members().first?.name == first.name ? nil : "a member has no name"
            }
            try await expectRejection("member add", [first.name, "--peer-urls=\(second.peerURL)"], client)
            try await expectRejection("member remove", [commands.pick([first.name, "nobody", ""])], client)
            let isLearner = !commands.happens(oneIn: 3)
            let id = try await add(isLearner: isLearner, client)
            try await expectRejection(commands.pick(["member promote", "move-leader"]), ["\(id)"], client)
            for urls in [[second.peerURL, "http://\(second.name):2390"], [second.peerURL]] {
                try await change("member update", id, ["--peer-urls=\(urls.joined(separator: ","))"], client) {
                    try await client.setPeerURLs(urls, of: id)
                }
                commands.require(try await member(id, client)?.peerURLs == urls, "a member lacks the URLs \(urls)")
            }
            try await checkList(client)
            second.start()
            try await commands.waitUntilNil {
                try await member(id, client)?.name == second.name ? nil : "it does not join"
            }
            try await commands.sleep(for: .seconds(2))
            if isLearner {
                commands.require(try await member(id, client)?.isLearner == true, "a learner has got a vote")
                try await checkList(client)
                // It is rejected while the learner lacks an entry, such as that of a login.
                try await commands.waitUntilNil {
                    let isDone = try await change("member promote", id, [], client) { try await client.promote(id) }
                    return isDone ? nil : "a learner cannot be promoted"
                }
                commands.require(try await member(id, client)?.isLearner == false, "a promoted member has no vote")
            }
            try await commands.waitUntilNil {
                try await member(id, client)?.isLearner == false ? nil : "it gets no vote"
            }
            try await moveLeader(from: first, to: second)
            try await moveLeader(from: second, to: first)
            try await change("member remove", id, [], client) { try await client.remove(id) }
            commands.require(try await client.members().map(\.name) == [first.name], "a removed member remains")
        }
        try await clearTables()
        if first.user != nil { try await commands.disableAuthentication(at: first) }
    }

    private func clearTables() async throws {
        for (word, table) in OperatorCommands.clearedTables {
            let before = first.history?.now ?? 0
            let result = try await commands.expect(0, "quota clear \(word)", first.configuration().flags())
            let cleared = (first.history?.moments.dropFirst(before + 1) ?? []).compactMap { moment in
                if case .policy(.reclaim(.clear(let table, nil)))? = moment.command { table } else { nil }
            }
            commands.require(cleared == [table].compactMap(\.self), "the log clears \(cleared)", result)
        }
    }

    private func member(_ id: MemberID, _ client: HoldfastClient) async throws -> Member? {
        try await client.members().first { $0.id == id }
    }

    private func add(isLearner: Bool, _ client: HoldfastClient) async throws -> MemberID {
        guard !commands.happens(oneIn: 3) else {
            let added = try await client.addMember(peerURLs: [second.peerURL], asLearner: isLearner)
            commands.require(try await member(added.id, client) == added, "the list lacks the member that was added")
            return added.id
        }
        let flags = [second.name, "--peer-urls=\(second.peerURL)"] + (isLearner ? ["--learner"] : [])
        let result = try await commands.expect(0, "member add", flags + client.configuration.flags())
        let id = try await client.members().first { $0.peerURLs == [second.peerURL] }?.id ?? MemberID(0)
        let start = result.output.split(separator: "\n").last ?? ""
        let words = [
            "--name \(second.name) ", "--initial-cluster-state existing", "\(first.name)=\(first.peerURL)",
            "\(second.name)=\(second.peerURL)", "--initial-advertise-peer-urls \(second.peerURL)",
            "--listen-peer-urls http://0.0.0.0:2380", "--advertise-client-urls http://\(second.name):2379",
        ]
        commands.require(
            result.output.contains("\(id) added") && words.allSatisfy { start.contains($0) },
            "`member add` must print the ID \(id), and how to start the member", result)
        return id
    }

    /// Runs the command with the name or the ID of the member, or else makes the call.
    ///
    /// - Returns: false if the cluster has rejected the change.
    @discardableResult
    private func change(
        _ path: String, _ id: MemberID, _ flags: [String], _ client: HoldfastClient, _ call: () async throws -> Void
    ) async throws -> Bool {
        guard !commands.happens(oneIn: 3) else {
            do { try await call() } catch let error as HoldfastError where error.code == .failedPrecondition {
                return false
            }
            return true
        }
        let words = ["\(id)", "\(id)".uppercased(), try await member(id, client)?.name ?? ""].filter { !$0.isEmpty }
        let format = commands.pick(CommandOutput.Format.common)
        let result = try await commands.execute(
            path, [commands.pick(words)] + flags + client.configuration.flags(), in: format)
        guard result.code == 0 else { return false }
        let done = "\(path.dropFirst("member ".count))d"
        let isRight =
            switch format {
            case .json: result.has(["ID": "\(id.number)", "done": done])
            case .table: result.has(["0.member": "\(id)", "0.done": done])
            default: result.output.contains("\(id) \(done) ")
            }
        commands.require(isRight, "`\(path)` must print that \(id) is \(done)", result)
        return true
    }

    private func expectRejection(_ path: String, _ arguments: [String], _ client: HoldfastClient) async throws {
        let before = try await client.members()
        let result = try await commands.expect(1, path, arguments + client.configuration.flags())
        commands.require(try await client.members() == before, "a rejected `\(path)` must change nothing", result)
    }

    private func checkList(_ client: HoldfastClient) async throws {
        let members = try await client.members(commands.pick([.local, .linearizable]))
        commands.require(members.count == 2 && members[0].id < members[1].id, "the library lists \(members)")
        let result = try await commands.expect(0, "member list", client.configuration.flags())
        let rows = members.map { member in
            let urls = [member.peerURLs, member.clientURLs].map { $0.joined(separator: ",") }
            return
                (["\(member.id)", member.name.isEmpty ? "unstarted" : "started", member.name] + urls + [
                    "\(member.isLearner)"
                ])
                .joined(separator: ", ")
        }
        commands.require(
            Set(result.output.split(separator: "\n").map(String.init)) == Set(rows), "the members are \(rows)", result)
    }

    /// The command finds the leader, whichever member it is given.
    private func moveLeader(from old: SpareSite, to new: SpareSite) async throws {
        let (from, to) = try await (
            old.connected { try await $0.status().id }, new.connected { try await $0.status().id }
        )
        let flags = try commands.pick([old, new]).configuration().flags()
        let result = try await commands.execute("move-leader", [commands.pick([new.name, "\(to)"])] + flags)
        guard result.code == 0 else {
            // Two packets that the network loses can delay a transfer beyond its time limit.
            return try await commands.waitUntilNil {
                try await commands.execute("move-leader", ["\(to)"] + flags).code == 0 ? nil : "\(to) does not lead"
            }
        }
        let leader = try await new.connected { try await $0.status().leader }
        commands.require(
            leader == to && result.output == "Leadership transferred from \(from) to \(to)\n",
            "\(to) must lead in place of \(from)", result)
    }
}
