internal import ChildPrograms
internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands that run programs. What the programs get, and what their exit codes cause, must agree with the history.
extension CommandScript {
    /// One item fails twice, and one succeeds. The third key is an item only with `--own-ids`.
    func workOnQueue() async throws {
        let (own, calm) = (worker.pickFlags([], ["--own-ids"]), Calm(worker))
        for _ in 0..<2 { try await expect(["queue", "put", name, "bad", "--request-id", name], .done("OK\n")) }
        try await worker.client.queue(name).put("good")
        try await worker.client.put(name + "/own", "own")
        let expected = ["bad 1", "bad 2", "good 1"] + own.map { _ in "own 1" }
        let flags = ["--attempts=2", "--retry-delay=4s", "--limit=\(expected.count)"] + own
        let runs = try await supervise(["queue", "work", name] + flags, code: 0) { $0.input == "bad" ? 3 : 0 }
        let (attempts, bad) = (runs.map { "\($0.input) \($0["ATTEMPT"])" }, runs.filter { $0.input == "bad" })
        require(
            attempts.sorted() == expected && attempts[0] == (own.isEmpty ? "bad 1" : "own 1")
                && bad[0]["ITEM"] == bad[1]["ITEM"]
                && runs.allSatisfy { $0.token == $0.number("ITEM_TOKEN") },
            "`queue work` makes the attempts \(attempts)")
        if calm.holds, bad.count == 2 {
            require(bad[1].began - bad[0].began > .seconds(3.5), "`queue work` retries before the end of its delay")
        }
        let left = ["/", ".failed/", ".taken/"].map { stored(.prefix(Array((name + $0).utf8))).map(\.value.string) }
        require(left == [own.isEmpty ? ["own"] : [], ["bad"], []], "`queue work` leaves \(left)")
        for suffix in ["/", "."] { try await worker.client.delete(.prefix(name + suffix)) }
    }

    /// The program takes the snapshot, and fails at the first changes. The position must stay before them.
    func followFeed() async throws {
        let (flag, batch) = (worker.pickFlags(["--prefix"], ["--from-key"]), worker.pickFlags([], ["--batch=1"]))
        let prefix = "\(CommandWorkload.lastKeys)\(name)/"
        let range: MVCC.KeyRange = flag == ["--prefix"] ? .prefix(Array(prefix.utf8)) : .from(Array(prefix.utf8))
        for key in [prefix + "a", prefix + "b", prefix.dropLast() + "x"] { try await worker.client.put(key, "1") }
        let runs = try await supervise(["feed", "follow", name, prefix] + flag + batch, code: 7) {
            $0["FEED_STEP"] == "changes" ? 7 : 0
        } meanwhile: { programs in
            try await programs.wait { !$0.isEmpty }
            // After a compaction a new snapshot may have the change.
            while true {
                _ = try await worker.client.transaction {
                    $0.then {
                        $0.delete(.key(Key(prefix + "a")))
                        $0.put(Key(prefix + "b"), "2")
                    }
                }
                try await worker.client.clock.sleep(for: .seconds(1))
            }
        }
        guard let keys = window.history?.keys, let last = runs.last else { throw earlyEnd }
        let steps = runs[(runs.lastIndex { $0["FEED_STEP"] == "reset" } ?? 0)...]
        let pages = steps.filter { $0["FEED_STEP"] == "snapshot" }.map(\.input).joined()
        let snapshot = keys.list(range, at: steps.first?.number("REVISION") ?? 0).map { $0.message.json.below("kv") }
        require(
            steps.first?["FEED_STEP"] == "reset" && Self.has(snapshot, pages), "`feed follow` has the snapshot \(pages)"
        )
        let position = stored(MVCC.KeyRange(key: FeedPosition.prefix + name.utf8)).first.flatMap {
            FeedPosition.revision(in: $0.value)
        }
        let changes = stride(from: (position ?? 0) + 1, through: last.number("REVISION"), by: 1).flatMap(keys.changes)
            .filter { KeyVersions.has(range, $0.current.key) }
        let events = changes.map {
            $0.current.message.json.below("kv").adding(["type": $0.kind == .put ? "PUT" : "DELETE"])
        }
        require(
            !events.isEmpty && Self.has(events, last.input),
            "`feed follow` is at \(position ?? 0) after its program has failed with \(last.input)")
        require(
            batch.isEmpty || changes.first?.current.modified == changes.last?.current.modified,
            "`feed follow --batch 1` gives its program several revisions: \(last.input)")
        try await change(["feed", "delete", name])
        try await worker.client.delete(.prefix(prefix))
    }

    private static func has(_ objects: [[String: String]], _ lines: String) -> Bool {
        CommandOutput(.json, code: 0, output: Array(lines.utf8), errors: [], isStream: true).has(.list(objects))
    }

    /// The first attempt at the third message fails. The last message has no key.
    func consumeTopic() async throws {
        let flags = worker.pickFlags(
            [], ["--batch=3"],
            ["--group", "--partitions=2", "--key-field=id", "--key-optional", "--member=one", "--metadata=host:80"])
        let messages = (0..<5).map { #"{"n":\#($0),"id":\#($0 % 2)}"# } + [#"{"n":5}"#]
        let (topic, calm) = (worker.client.topic(name), Calm(worker))
        try await topic.configure()
        let first = try await topic.publish(messages.map { Value($0) })
        let runs = try await supervise(["topic", "consume", name, name] + flags, code: 143) {
            $0.input.contains(messages[2]) && $0["ATTEMPT"] == "1" ? 3 : 0
        } meanwhile: { programs in
            try await programs.wait { $0.filter { $0.code == 0 }.flatMap(\.lines).count >= messages.count }
            programs.stop()
        }
        let summary = "`topic consume \(flags)` runs \(runs.map { "\($0["OFFSET"]) \($0["ATTEMPT"]) \($0.input)" })"
        let shares = Dictionary(grouping: runs) { $0["PARTITION"] }
        let done = shares.values.map { $0.filter { $0.code == 0 }.flatMap(\.lines) }
        require(
            done.joined().sorted() == messages && done.allSatisfy { $0 == $0.sorted() }
                && ["0}", "1}"].allSatisfy { key in done.count { $0.contains { $0.hasSuffix(key) } } == 1 }
                && Set(shares.keys).isSubset(of: flags.count > 1 ? ["0", "1"] : [""])
                && shares.values.allSatisfy(Self.retriesInOrder)
                && runs.allSatisfy { run in
                    let offsets = run.lines.compactMap(messages.firstIndex).map { "\(first + Int64($0))" }
                    guard flags.count == 1 else { return offsets == [run["OFFSET"]] }
                    return (1...3).contains(offsets.count)
                        && run["OFFSET"] == "\(offsets[0])..\(offsets[offsets.count - 1])"
                }, summary)
        if flags.count < 2, calm.holds, let topic = Coordination.Topic(Array(name.utf8)) {
            let offset = stored(MVCC.KeyRange(key: topic.key(ofConsumer: Array(name.utf8)))).first?.consumerOffset
            require(offset == first + 6, "\(summary), and commits \(offset ?? 0)")
        }
        try await topic.delete()
    }

    /// After a failure the same message comes again, in a batch of half the size.
    private static func retriesInOrder(_ runs: [ScriptedPrograms.Run]) -> Bool {
        zip(runs, runs.dropFirst()).allSatisfy { before, after in
            guard before.code != 0 else { return after["ATTEMPT"] == "1" }
            return after.lines.first == before.lines.first && after.number("ATTEMPT") == before.number("ATTEMPT") + 1
                && after.lines.count <= max(before.lines.count / 2, 1)
        }
    }

    /// The only worker gets all partitions. The program for the first partition fails once, and that for the last
    /// succeeds.
    func joinGroup() async throws {
        let group = worker.client.partitions(of: name)
        try await change(["partition", "configure", name, "--boundaries=g,p"])
        let (empty, seen) = (try await group.table().revision, Guarded<[CommandOutput]>([]))
        let (epochs, asked) = (Guarded<[Int64]>([]), worker.pickFlags(["1"], ["--key=h"]))
        let starts = Guarded(0)
        let member = ["a", "--zone=z", "--weight=3", "--metadata=m", "--rejoin=0s"]
        let runs = try await supervise(["partition", "join", name] + member, code: 143) { run in
            run["PARTITION"] == "0" && starts.next() == 1 ? 3 : run["PARTITION"] == "2" ? 0 : nil
        } meanwhile: { programs in
            try await programs.wait { $0.count { $0.code == nil } >= 2 }
            for words in [["members", name], ["explain", name] + asked, ["diff", name, "--since=\(empty)"]] {
                let result = try await run(CommandLineCall(["partition"] + words, formats: [.json]) { _, _ in nil })
                guard result.cause?.code != .compacted else { throw earlyEnd }
                seen.change { $0.append(result) }
            }
            let table = try await group.table()
            epochs.change { $0 = [0, 0, 1, 2].map { table[$0].epoch } }
            programs.stop()
        }
        let expected: [[String: String]] = [
            .list([["name": "a", "zone": "z", "weight": "3", "metadata": Array("m".utf8).base64]]).below("members"),
            ["partition": "1"], .list((0..<3).map { ["partition": "\($0)", "from": "", "to": "a"] }).below("moves"),
        ]
        for (result, values) in zip(seen.value, expected) {
            require(result.code == 0 && result.has(values), "\(result.output)\(result.errors) lacks \(values)")
        }
        let started = runs.map {
            "\($0["PARTITION"]) \($0["PARTITION_BASE"]) \($0["PARTITION_EPOCH"]) \($0.token ?? 0)"
        }
        require(
            started.sorted() == zip([0, 0, 1, 2], epochs.value).map { "\($0) \($0) \($1) \($1)" },
            "`partition join` starts \(started) for the epochs \(epochs.value)")
    }

    /// The exit code is the program's. A minimum time keeps the lock taken until it is cleared.
    func runUnderLock() async throws {
        let (flags, code) = (worker.pickFlags(["--etcd"], ["--min-hold=1h"]), worker.pick([0, 7] as [Int32]))
        // The token of an enclosing command must reach the program too.
        let names = worker.client.uniqueNames(in: name)
        try await names.define(NamePolicy())
        guard case .granted(let claim) = try await names.claim("outer", for: name) else { throw earlyEnd }
        let outer = worker.pick(["", "\(claim.token) "])
        let runs = try await supervise(["lock", name] + flags, code: code, variables: ["HOLDFAST_FENCE": outer]) { _ in
            code
        }
        guard let keys = window.history?.keys, let only = runs.first else { throw earlyEnd }
        let token = only.number("LOCK_TOKEN")
        let key = only.start.variables["ETCD_LOCK_KEY"].map { Array($0.utf8) }
        let entry = flags == ["--etcd"] ? key : FencedLockQueue(Array(name.utf8))?.key(of: token)
        require(
            runs.count == 1 && only["LOCK_NAME"] == name && only.token == token && only["FENCE"].hasPrefix(outer)
                && keys[entry ?? [], at: token]?.created.number == token && (key == nil) == (flags != ["--etcd"]),
            "the program of `lock \(flags)` gets \(only.start.variables.map { "\($0)=\($1)" }.sorted())")
        guard flags != ["--etcd"] else { return }
        try await read(["lock", name, "--who"]) { Int($0.values?["delayed_ms"] ?? "") ?? 0 > 3_000_000 }
        var attempt = CommandLineCall(["lock", name, "--wait=0s"]) { _ in [.init(code: 75, output: "")] }
        attempt.linesMax = { _ in 1 }
        try await run(attempt)
        try await change(["lock", name, "--clear"])
        try await read(["lock", name, "--who"]) { $0.has(["delayed_ms": ""]) }
    }

    /// The output of a program that succeeds is stored at the revision of the release. All locks have one token.
    func storeOutput() async throws {
        let (flags, code) = (worker.pickFlags([], ["--and=\(name)-b"]), worker.pick([0, 0, 7] as [Int32]))
        let runs = try await supervise(["lock", name, "--output=\(name)"] + flags, code: code) { _ in code }
        guard let keys = window.history?.keys, let only = runs.first else { throw earlyEnd }
        let tokens = only["FENCE"].split(separator: " ").compactMap { FencingToken(String($0)) }
        let entries = tokens.map { FencedLockQueue(Array($0.subject.name.utf8))?.key(of: $0.number) ?? [] }
        let result = stored(MVCC.KeyRange(key: Array(name.utf8))).first
        require(
            tokens.map(\.subject.name).sorted() == [name] + flags.map { _ in name + "-b" }
                && result?.value == (code == 0 ? ScriptedPrograms.output : nil),
            "`lock \(flags) --output` stores \(result?.text ?? "nothing") under \(only["FENCE"]), after exit code \(code)"
        )
        guard let revision = result?.modified.number else { return }
        require(
            entries.allSatisfy { keys[$0, at: revision - 1] != nil && keys[$0, at: revision] == nil }
                && Set(tokens.map(\.number)).count == 1,
            "`lock --output` writes at revision \(revision), which does not release \(only["FENCE"])")
        try await worker.client.delete(Key(name))
    }

    /// Checks `--max-hold` with a program that never ends by itself.
    func limitHold() async throws {
        let (words, calm) = (worker.wants("elect") ? ["elect", name, "value"] : ["lock", name], Calm(worker))
        let runs = try await supervise(words + ["--max-hold=2s"], code: 1) { _ in nil }
        guard calm.holds, let only = runs.first else { return }
        let time = worker.host.now - only.began
        require(time > .seconds(1.5) && time < .seconds(4), "`\(words[0]) --max-hold=2s` ends after \(time)")
        try await read(["lock", name, "--who"]) { $0.has(["entries.#": "0"]) }
    }

    func lead() async throws {
        let seen = Guarded<CommandOutput?>(nil)
        let runs = try await supervise(["elect", name, "value"], code: 143) { _ in
            nil
        } meanwhile: { programs in
            try await programs.wait { !$0.isEmpty }
            var call = CommandLineCall(["elect", name, "--listen"], formats: [.json]) { _, _ in [.done()] }
            call.linesMax = { _ in 1 }
            let result = try await run(call)
            seen.change { $0 = result }
            programs.stop()
        }
        let shown = ["value": Array("value".utf8).base64, "create_revision": runs.first?["ELECTION_TOKEN"] ?? ""]
        require(
            runs.map { $0["ELECTION_NAME"] } == [name] && runs[0].token == runs[0].number("ELECTION_TOKEN")
                && seen.value?.has(shown, below: "kvs.0.") == true,
            "`elect --listen` prints \(seen.value?.output ?? "") for \(shown["create_revision"] ?? "")")
    }

    /// When its key is deleted, the command ends with a lost session, or writes the key again.
    func registerService() async throws {
        let (flags, key) = (worker.pickFlags([], ["--keep-running"]), "services/\(name)/a:1")
        let arguments = ["service", "register", name, "a:1", "--metadata=m"] + flags
        _ = try await supervise(arguments, code: flags.isEmpty ? 1 : 143) { _ in
            nil
        } meanwhile: { programs in
            for isFirst in [true, false] {
                try await programs.wait {
                    !$0.isEmpty && stored(MVCC.KeyRange(key: Array(key.utf8))).first?.value.string == "m"
                }
                if isFirst { try await worker.client.delete(.prefix(key)) } else { programs.stop() }
            }
        }
    }

    /// The program fails at the deletion, and so never gets the last change.
    func watchWithProgram() async throws {
        let (client, key) = (worker.client, name + "/a")
        let first = try await client.put(key, "1")
        let second = try await client.put(name + "/b", "2")
        try await client.delete(.prefix(key))
        let last = try await client.put(key, "3")
        let runs = try await supervise(["watch", name + "/", "--prefix", "--rev=\(first)"], code: 5) {
            $0["EVENT"] == "DELETE" ? 5 : 0
        }
        let deletion = (second.number..<max(last.number, second.number)).first {
            window.history?.keys[Array(key.utf8), at: $0] == nil
        }
        let events = runs.map { run in ["EVENT", "KEY", "VALUE", "REVISION"].map { run[$0] }.joined(separator: " ") }
        require(
            events == ["PUT \(key) 1 \(first)", "PUT \(name)/b 2 \(second)", "DELETE \(key)  \(deletion ?? 0)"],
            "`watch` runs its program for \(events)")
    }
}

extension ScriptedPrograms.Run {
    fileprivate var lines: [String] { input.split(separator: "\n").map(String.init) }
}
