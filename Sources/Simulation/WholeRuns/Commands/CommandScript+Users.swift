internal import Holdfast
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands for users, roles and authentication.
extension CommandScript {
    /// Checks that a password is rejected. If the member accepts it, the next command, which adds the same user, fails.
    private func add(withInvalidPassword password: String) async throws {
        do throws(HoldfastError) {
            try await worker.client.users.add(name, password: password)
        } catch {
            guard error.code == .invalidArgument else { throw error }
        }
    }

    func manageUser() async throws {
        let kinds = ["tenant", "queue", "feed", "consume", "topic", "lock", "namespace", "group", "fence"]
        let kind = worker.pick(kinds) { ["--\($0)"] }
        try await change(["role", "add", name])
        try await change(["role", "grant-permission", name, "readwrite", "--\(kind)", "x"])
        for password in [String(repeating: "é", count: 37), ""] { try await add(withInvalidPassword: password) }
        try await change(["user", "add", name, "--no-password"])
        try await change(["user", "grant-role", name, name])
        try await expect(
            ["user", "get", name, "--detail"], line: "\t\(kind == "consume" ? "consumers of topic" : kind) x")
        if worker.wants("role revoke-permission") || worker.wants("user revoke-role") || !worker.happens(oneIn: 4) {
            try await change(["role", "revoke-permission", name, "--\(kind)", "x"])
            try await read(["role", "get", name]) { $0.has(["perm.#": "0"]) }
            try await change(["user", "revoke-role", name, name])
            try await expect(["user", "get", name], .done("User: \(name)\nRoles:\n", json: ["roles.#": "0"]))
        }
        for kind in ["role", "user"] {
            try await expect([kind, "list"], line: name)
            try await change([kind, "delete", name])
            try await expect([kind, "get", name], .failed)
        }
    }

    /// With authentication the user can log in with each new password, and no longer with the one before.
    func changePassword() async throws {
        for (verb, password) in [("add", "first:1"), ("passwd", "second")] {
            let flags = worker.pickFlags([], ["--new-user-password", password], ["--interactive=false"])
            var call = CommandLineCall(["user", verb, name] + flags, changesData: true) { _ in [.done()] }
            (call.input, call.passwords) = (
                flags.count == 1 ? password + "\r\nother\n" : "", [name: flags.isEmpty ? password : "other"]
            )
            if verb == "add", flags.isEmpty, worker.happens(oneIn: 2) {
                (call.arguments[2], call.passwords) = ("\(name):\(password)", [:])
            }
            try await run(call)
            try await logIn(with: password, .done("User: \(name)\nRoles:\n"))
        }
        try await logIn(with: "first:1", .failed)
        try await change(["user", "delete", name])
    }

    private func logIn(with password: String, _ ending: CommandLineCall.Ending) async throws {
        guard hasAuthentication else { return }
        var call = CommandLineCall(["user", "get", name]) { _ in [ending] }
        call.user = .init(name, password: password)
        try await run(call)
    }

    /// A new user is denied a command, and root grants what the error prints. In the end the command succeeds.
    func grantAsPrinted() async throws {
        guard hasAuthentication else { throw earlyEnd }
        let (client, user) = (worker.client, HoldfastClient.Configuration.User(name, password: name))
        let uses: [(words: [String], prepare: () async throws -> Void)] = [
            (["get", name, "--prefix"], {}), (["put", name, "a", "--prev-kv"], {}), (["del", name, name + "z"], {}),
            (["cas", name, "a", "--missing"], {}), (["queue", "put", name, "a"], {}), (["queue", "status", name], {}),
            (["lock", name, "--who"], {}),
            (["topic", "publish", name, "a"], { try await client.topic(name).configure() }),
            (["topic", "info", name], { try await client.topic(name).configure() }),
            (["unique", "claim", name, "a", "b"], { try await client.uniqueNames(in: name).define(NamePolicy()) }),
            (["partition", "show", name], { try await client.partitions(of: name).configure(partitions: 1) }),
        ]
        let (words, prepare) = worker.pick(uses)
        try await prepare()
        try await client.users.add(user.name, password: user.password)
        var granted: Set<[String]> = []
        while let lines = try await printedGrants(of: words, as: user) {
            require(
                !lines.isEmpty && granted.isDisjoint(with: lines) && granted.count < 8,
                "`\(words.joined(separator: " "))` asks for \(lines) after \(granted.count) grants")
            guard granted.isDisjoint(with: lines), !lines.isEmpty else { throw earlyEnd }
            for line in lines { try await change(line) }
            granted.formUnion(lines)
        }
        require(!granted.isEmpty, "a user without roles may run `\(words.joined(separator: " "))`")
        var list = CommandLineCall(["partition", "list"], formats: [.simple]) { [name] _, _ in
            [.done(words[0] == "partition" ? name + "\n" : "")]
        }
        list.user = user
        try await run(list)
        try await change(["user", "delete", name])
    }

    /// The commands that the error of a denied command names; nil if it has succeeded.
    private func printedGrants(of words: [String], as user: HoldfastClient.Configuration.User) async throws
        -> [[String]]?
    {
        let (denial, calm) = (Guarded<String?>(nil), Calm(worker))
        var call = CommandLineCall(words, formats: [.simple]) { _, _ in [.done()] }
        call.user = user
        call.agreesAfterOutage = { (result: CommandOutput) in
            if result.cause?.code == .permissionDenied { denial.change { $0 = result.errors } }
            return true
        }
        guard try await workload.run(call, worker, since: window) == nil else { return nil }
        guard let errors = denial.value else { throw earlyEnd }
        let lines = errors.split(separator: "\n").filter { $0.hasPrefix("  holdfast ") }
        // The command needs a further request to find out which permissions are missing, and a fault can prevent that.
        guard !lines.isEmpty || calm.holds else { throw earlyEnd }
        return lines.map { $0.split(separator: " ").dropFirst().filter { $0 != "&&" }.map(String.init) }
    }

    private var hasAuthentication: Bool { worker.root.configuration.user != nil }

    /// The other clients depend on the setting, so these commands must leave it as it is.
    func repeatAuthentication() async throws {
        let flags = worker.pickFlags([], ["--add-root"])
        guard let root = worker.root.configuration.user else {
            guard !worker.wants("auth enable --add-root") else { throw earlyEnd }
            try await expect(["auth", "enable"], .failed)
            return try await expect(
                ["auth", "disable"], .done("Authentication Disabled\n", json: ["enabled": "false"]))
        }
        guard !worker.wants("auth disable") else { throw earlyEnd }
        let isRight = flags.isEmpty || worker.happens(oneIn: 2)
        var call = CommandLineCall(["auth", "enable"] + flags) { _ in
            [isRight ? .done("Authentication Enabled\n", json: ["enabled": "true"]) : .failed]
        }
        call.passwords = [root.name: isRight ? root.password : "wrong"]
        try await run(call)
    }

    /// `member list` shows one member's state, which may be stale after a fault.
    func listMembers() async throws {
        let calm = Calm(worker)
        let before = try await worker.client.members()
        let result = try await run(CommandLineCall(["member", "list"]) { _ in [.done()] }.inAllFormats)
        guard try await worker.client.members() == before, calm.holds, result.format == .simple else { return }
        let listed = result.output.split(separator: "\n").map {
            $0.split(separator: ", ", omittingEmptySubsequences: false)
        }
        let expected = before.map {
            "\(String($0.id.number, radix: 16)) \($0.name) \($0.clientURLs.joined(separator: ","))"
        }
        require(
            listed.map { $0.count == 6 ? "\($0[0]) \($0[2]) \($0[4])" : "" } == expected,
            "`member list` prints \(result.output) for \(expected)")
    }
}
