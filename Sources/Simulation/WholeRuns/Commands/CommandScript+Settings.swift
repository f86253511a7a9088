internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import ResponseChecks
internal import Workloads

/// What one command has set, another must show. Settings that a command does not name must stay.
extension CommandScript {
    /// A flag, the path at which its setting is shown, and some of its values, each with what is shown for it.
    private typealias Setting = (flag: String, path: String, values: KeyValuePairs<String, String>)

    private static var switches: KeyValuePairs<String, String> { ["true": "true", "false": ""] }

    /// Changes some of the settings twice, and returns what must be shown.
    private func configure(_ command: [String], first: [String] = [], _ settings: [Setting]) async throws -> [String:
        String]
    {
        var shown: [String: String] = [:]
        for flags in [first, []] {
            var arguments = command + flags
            for setting in settings
            where worker.wants("\(command[0]) configure --\(setting.flag)") || worker.happens(oneIn: 2) {
                let (value, text) = worker.pick(Array(setting.values))
                arguments.append("--\(setting.flag)=\(value)")
                shown[setting.path] = text
            }
            try await change(arguments)
        }
        return shown
    }

    /// Neither of two concurrent commands may fail, or undo the other.
    private func changeAtOnce(_ command: [String], _ first: [String], _ second: [String]) async throws {
        async let other: Void = change(command + first)
        try await change(command + second)
        try await other
    }

    func configureTopic() async throws {
        let shown = try await configure(
            ["topic", "configure", name],
            [
                ("messages", "retention.messages", ["7": "7", "0": ""]),
                ("bytes", "retention.bytes", ["900": "900", "0": ""]),
                ("age", "retention.age", ["2h": "2h", "0s": ""]),
            ])
        try await change(["topic", "publish", name, "--lines"], input: "a\nbc\ndef\n")
        let info = try await run(
            CommandLineCall(["topic", "info", name], formats: [.json]) { _, _ in
                [.done(json: shown.adding(["messages": "3", "bytes": "6"]))]
            })
        let first = info.values?["first"].flatMap { Int64($0) } ?? 1
        try await worker.client.topic(name).commit(first + 1, of: "reader")
        let (start, offset) = worker.pick([
            ([], first + 1), (["--to=oldest"], first), (["--to=next"], first + 3), (["--to=\(first + 2)"], first + 2),
        ])
        try await change(["topic", "reset", name, "reader"] + start)
        try await expect(
            ["topic", "info", name], line: "consumer reader: next offset \(offset), \(first + 3 - offset) behind")
        try await change(["topic", "reset", name, "reader", "--forget"])
        try await read(["topic", "info", name]) { $0.has(["consumers.reader": "", "messages": "3"]) }
        try await expect(["topic", "list"], line: name)
        try await change(["topic", "delete", name])
        try await expect(["topic", "info", name], .failed)
    }

    func configureGroup() async throws {
        let shown = try await configure(
            ["partition", "configure", name], first: worker.pickFlags(["--partitions=3"], ["--boundaries=g,p"]),
            [
                ("assignor", "assignor", ["range": "range", "rendezvous": "rendezvous", "sticky": "sticky"]),
                ("approval", "approval", ["none": "none", "everything": "everything"]),
                ("moves-max", "moves-max", ["2": "2", "0": ""]), ("pause", "pause", Self.switches),
                ("cordon", "cordon", ["a,b": "a,b", "": ""]), ("standbys", "standbys", ["1": "1", "0": ""]),
                ("note", "note", ["x": "x", "y": "y"]),
            ])
        try await change(["partition", "configure", name, "--drain=c", "--pins=0-2=d"])
        try await changeAtOnce(["partition", "configure", name], ["--drain=e"], ["--pins=1=f"])
        let (flags, lists) = worker.pick(
            [
                ([], ["drain": "c,e", "pins": "0=d,2=d,1=f"]),
                (["--undrain=c", "--unpin=d"], ["drain": "e", "pins": "1=f"]),
                (["--drain=", "--pins="], ["drain": "", "pins": ""]),
            ] as [([String], [String: String])]
        ) { $0.0 }
        try await change(["partition", "configure", name] + flags)
        try await read(["partition", "show", name]) { $0.has(shown.adding(["partitions": "3"]).adding(lists)) }
        if worker.wants("partition configure --uncordon") {
            try await change(["partition", "configure", name, "--cordon=a,b"])
            try await change(["partition", "configure", name, "--uncordon=a"])
            try await read(["partition", "show", name]) { $0.has(["cordon": "b"]) }
        }
        try await expect(["partition", worker.pick(["table", "members", "plan"]), name], .done())
        try await expect(["partition", "list"], line: name)
        try await change(["partition", "remove", name])
        try await expect(["partition", "show", name], .failed)
    }

    func balanceByLoad() async throws {
        let shown = try await configure(
            ["partition", "configure", name, "--balance=load"], first: ["--partitions=3"],
            [("split", "split", Self.switches), ("round", "round", ["5s": "5s", "20s": "20s"])])
        try await read(["partition", "show", name]) { $0.has(shown.adding(["balance": "load", "assignor": ""])) }
        try await change(["partition", "remove", name])
    }

    func configureNamespace() async throws {
        let shown = try await configure(
            ["unique", "configure", name],
            [
                ("steps", "steps", ["trim": "trim", "ascii-lowercase": "ascii-lowercase"]),
                ("allowed", "allowed", ["a-z": "a-z", "": ""]), ("bytes-min", "bytes-min", ["2": "2", "1": ""]),
                ("bytes-max", "bytes-max", ["20": "20", "9": "9"]),
                ("claims-max", "claims-max", ["5": "5", "0": ""]),
                ("quarantine", "quarantine", ["2h": "2h", "0s": ""]),
                ("hide-owners", "hide-owners", Self.switches), ("index-owners", "index-owners", Self.switches),
                ("owners-are-users", "owners-are-users", Self.switches),
            ])
        try await change(["unique", "configure", name, "--reserved=admin,root"])
        try await changeAtOnce(["unique", "configure", name], ["--reserved=staff"], ["--unreserve=root"])
        try await changeAtOnce(["unique", "configure", name], ["--steps=unicode"], ["--reserved=help"])
        try await expect(["unique", "configure", name, "--unreserve=root", "--bytes-max=7"], .failed)
        try await expect(["unique", "configure", name, "--bytes-max=7", "--dry-run"], .done())
        try await read(["unique", "namespaces", name]) {
            $0.has(shown.adding(["reserved": "admin,staff,help", "steps": "unicode"]), below: "namespaces.0.")
                && !$0.has(["namespaces.0.bytes-max": "7"])
        }
        try await expect(["unique", "namespaces"], line: name)
        guard worker.wants("unique configure --claims-per-owner-max") else { return }
        for (limit, shown) in [(2, "2"), (0, "")] {
            try await change(["unique", "configure", name, "--index-owners", "--claims-per-owner-max=\(limit)"])
            try await read(["unique", "namespaces", name]) { $0.has(["namespaces.0.claims-per-owner-max": shown]) }
        }
    }

    /// An email address has one owner however it is capitalised, and a program can define its namespace at every start.
    func claimAddress() async throws {
        for _ in 0..<2 { try await worker.client.uniqueNames(in: name).define(comparing: ["email"]) }
        try await change(["unique", "configure", name, "--steps=trim,email"])
        try await change(["unique", "claim", name, "Ann@example.org", "1"])
        try await expect(["unique", "claim", name, "ann@example.org", "2"], .failed)
        try await expect(["unique", "configure", name, "--reserved=admin"], .failed)
        try await change(["unique", "remove", name, "--force"])
    }

    /// Sets a user's quota. `quota list` shows the state of one member, which may be stale.
    private func setQuotaOfUser() async throws {
        try await change(["quota", "set", "user", name, "--watchers=7"])
        try await listQuotas { result in
            result.element(of: "", with: "user", name).map { result.has(["watchers": "7"], below: $0) } == true
        }
        try await change(["quota", "delete", "user", name])
        try await listQuotas { $0.element(of: "", with: "user", name) == nil }
    }

    /// `quota list` reads one member's local state. Without a fault, a change is visible there within a second.
    private func listQuotas(until agrees: (CommandOutput) -> Bool) async throws {
        let (calm, call) = (Calm(worker), CommandLineCall(["quota", "list"], formats: [.json]) { _, _ in [.done()] })
        if agrees(try await run(call)) { return }
        try await worker.client.clock.sleep(for: .seconds(1))
        let result = try await run(call)
        guard calm.holds else { throw earlyEnd }
        require(agrees(result), "`quota list` lacks a change of the quota of \(name): \(result.output)")
    }

    func setQuota() async throws {
        if worker.wants("quota set user") || worker.wants("quota delete user") { return try await setQuotaOfUser() }
        let subject = Quota.Subject.prefix(Array("\(name)/".utf8))
        func write(_ verb: String, _ flags: [String] = [], _ isMeant: @escaping (Command) -> Bool) async throws {
            try await run(
                CommandLineCall(["quota", verb, "prefix", name + "/"] + flags, changesData: true) { window in
                    window.applied.map(\.command).contains(where: isMeant) ? [.done()] : []
                })
        }
        var (states, limits): ([[String: String]], [UInt64]) = ([], [0, 0, 0, 0])
        for _ in 0..<2 {
            var update = QuotaUpdate(subject)
            (update.keys, update.bytes) = (worker.pick([nil, nil, 101, 102]), worker.pick([nil, 0, 201, 202]))
            (update.writesPerSecond, update.watchers) = (worker.pick([nil, 0, 301]), worker.pick([401, 402]))
            let named = [update.keys, update.bytes, update.writesPerSecond, update.watchers]
            let flags = zip(["keys", "bytes", "writes", "watchers"], named).compactMap { flag, limit in
                limit.map { "--\(flag)=\($0)" }
            }
            try await write("set", flags) { [update] in $0 == .policy(.updateQuota(update)) }
            limits = zip(named, limits).map { $0 ?? $1 }
            let shown = zip(["keys", "bytes", "writes_per_second", "watchers"], limits.map { "\($0)" })
            states.append(Dictionary(uniqueKeysWithValues: shown).adding(["used_keys": "0", "used_bytes": "0"]))
        }
        try await worker.client.put(name + "/a", "12")
        states.append(states[1].adding(["used_keys": "1", "used_bytes": "\(name.utf8.count + 4)"]))
        try await read(["quota", "list"]) { [states] result in
            guard let path = result.element(of: "", with: "prefix", Quota(subject).name.base64) else {
                return true
            }
            return states.contains { result.has($0, below: path) }
        }
        try await write("delete") { $0 == .policy(.quota(Quota(subject))) }
    }

    private func auditAccess() async throws {
        try await change(["role", "add", name])
        try await read(["audit", "--access", "--limit=1000"]) { [name] in
            $0.column("change", of: "").contains("added the role \"\(name)\"")
        }
        try await change(["role", "delete", name])
    }

    func audit() async throws {
        guard !worker.host.hasTinyStore else { throw earlyEnd }
        let (prefix, keepsValues) = (name + "/", !worker.pickFlags([], ["--values"]).isEmpty)
        try await change(
            ["audit", "configure", prefix, "--keep=2h", "--size=90000"] + (keepsValues ? ["--values"] : []))
        try await change(["audit", "configure", prefix + "z/"])
        try await read(["audit", "ranges"]) { result in
            let shown = ["milliseconds": "7200000", "bytes": "90000", "values": "\(keepsValues)"]
            return [prefix, prefix + "z/"].allSatisfy { prefix in
                result.element(of: "", with: "prefix", Array(prefix.utf8).base64).map { result.has(shown, below: $0) }
                    == true
            }
        }
        try await change(["audit", "disable", prefix + "z/"])
        var records: [[String: String]] = []
        for (key, action) in [("a", "create"), ("ab", "create"), ("a", "update")] {
            let revision = try await worker.client.put(prefix + key, action)
            let value = keepsValues ? Array(action.utf8).base64 : ""
            records.insert(["action": action, "revision": "\(revision)", "value": value], at: 0)
        }
        try await change(["audit", "disable", prefix])
        try await worker.client.delete(.prefix(prefix))
        try await read(["audit", prefix + "a", "--exact"]) { [records] in $0.has(.list([records[0], records[2]])) }
        try await read(["audit", "show", prefix + "a", "--limit=2", "--since=1h"]) { [records] in
            $0.has(.list(Array(records.prefix(2))))
        }
        if worker.wants("audit --access") { try await auditAccess() }
        guard worker.wants("audit --json") else { return }
        try await run(
            CommandLineCall(["audit", prefix + "ab", "--json"], formats: [.simple]) { [records] _, result in
                let json = CommandOutput(.json, code: 0, output: Array(result.output.utf8), errors: [], isStream: false)
                return json.has(.list([records[1]])) ? [.done()] : []
            })
    }
}
