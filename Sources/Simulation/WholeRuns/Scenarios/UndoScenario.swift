internal import Age
internal import BackupArchive
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import Observability
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Makes mistakes, and undoes them from each source: beside another writer, interrupted, and run again.
struct UndoScenario {
    private enum Source: CaseIterable {
        case revision, time, file, directoryByRevision, directoryByTime, export
    }

    /// A mistake gives this key a lease, and keeps its value.
    private static let leasedByMistake: Key = "k/leased"

    private let commands: CommandRunner
    private let identity: AgeIdentity?
    private let site: SpareSite
    private let prefix: String
    /// The revisions of the writer beside the command.
    private let othersRevisions = Guarded(Set<Int64>())

    init(_ commands: CommandRunner) {
        (self.commands, identity) = (commands, commands.run.world.options.backupIdentity)
        let encryption = identity.map { ["--backup-recipient=\($0.recipient)", "--backup-log-interval=2s"] } ?? []
        site = SpareSite(
            in: commands.run.world,
            flags: ["--backup-directory=/backups", "--backup-interval=15s"] + encryption
                + commands.some(of: ["--max-txn-ops=4"]))
        prefix = commands.pick(["k/", "k/", ""])
    }

    func play() async throws {
        defer { site.stop() }
        try await commands.start(site)
        if commands.happens(oneIn: 3) { try await commands.enableAuthentication(at: site) }
        for _ in 0..<3 { try await undoMistake(from: commands.pick(Source.allCases)) }
    }

    private func undoMistake(from source: Source) async throws {
        try await waitForArchive(of: source)
        let lease = try await site.connected { client in
            for _ in 0..<24 { try await client.put(drawKey(), drawValue()) }
            let lease = try await client.grantLease(timeToLive: .seconds(3_600)).id
            for _ in 0..<2 { try await client.put(drawKey(), drawValue(), lease: lease) }
            try await client.put(Self.leasedByMistake, "")
            return lease
        }
        let former = site.revision
        var (path, line) = try await remember(former, in: source)
        try await site.connected { client in
            try await client.delete(.prefix(commands.pick(["k/", "k/1", ""])))
            for _ in 0..<12 { try await change(client) }
            try await client.put(drawKey(), drawValue(), lease: lease)
            try await client.put(Self.leasedByMistake, "", lease: lease)
        }
        try await waitForArchive(of: source)
        if commands.happens(oneIn: 3) { try await commands.prepare(.restart, at: site)() }
        try await checkHistory(since: former)
        if source != .revision, source != .time { try await loseHistory(since: former) }
        line += try site.configuration().flags() + commands.some(of: ["--delete-extra"])
        if source == .export { try await importTruncated(line) }

        let seen = site.revision
        let plan = try await preview(path, line, of: former, keepsLeases: source != .export)
        try await beside(writes: 3)
        line += ["--yes", "--seen-revision=\(seen)"]
        let first = try await commands.running(path, line) { _ in
            try await beside(writes: commands.run.choose(below: 8))
        }
        let saved = first.errors.split(whereSeparator: \.isWhitespace).first { $0.contains("holdfast-plan-") }
            .map(String.init)
        if let saved, Self.exists(saved), commands.happens(oneIn: 2) {
            try await importElsewhere(saved)
            // The writes of a large undo can cause such a compaction.
            try await site.connected { try await $0.compact(to: Holdfast.Revision(site.revision)) }
            (path, line) = ("import", try [saved, "--yes"] + site.configuration().flags())
        }
        async let writer: Void = beside(writes: 4)
        let result = try await commands.expect(0, path, line)
        try await writer
        checkWrites(after: seen, plan, result)
        commands.require(saved.map(Self.exists) != true, "a complete run must delete the plan", result)
    }

    private static func exists(_ path: String) -> Bool { (try? File.contents(of: path, bytesMax: .max)) != nil }

    private func drawKey() -> Key {
        guard commands.happens(oneIn: 6) else { return "k/\(commands.run.choose(below: 40))" }
        return commands.pick([
            "k", "k0", "k/", "k/\"\n", Key(Array("k/".utf8) + [0xFF, 0]), "holdfast/other", Key([0]),
        ])
    }

    private func drawValue() -> Value {
        commands.pick(["", "\\\n", Value([0xC0, 0]), Value("\(commands.run.choose(below: .max))")])
    }

    /// Returns the revision; nil if nothing has changed.
    @discardableResult
    private func change(_ client: HoldfastClient) async throws -> Int64? {
        guard commands.happens(oneIn: 4) else { return try await client.put(drawKey(), drawValue()).number }
        let deletion = try await client.delete(.key(drawKey()))
        return deletion.content > 0 ? deletion.revision.number : nil
    }

    private func beside(writes: Int) async throws {
        try await site.connected { client in
            for _ in 0..<writes {
                if let revision = try await change(client) { othersRevisions.change { _ = $0.insert(revision) } }
            }
        }
    }

    // MARK: Sources

    private var directory: String { "/\(site.name)/backups" }

    /// Returns the command that goes back to this revision, which is the current one.
    private func remember(_ revision: Int64, in source: Source) async throws -> (path: String, line: [String]) {
        let fromDirectory = try ["--from=\(directory)"] + (identity?.flags() ?? [])
        switch source {
        case .revision: return ("undo", [prefix, "--to-revision=\(revision)"])
        case .time: return ("undo", [prefix, try await timeFlag()])
        case .directoryByRevision: return ("undo", [prefix, "--to-revision=\(revision)"] + fromDirectory)
        case .directoryByTime: return ("undo", [prefix, try await timeFlag()] + fromDirectory)
        case .file:
            let moment = commands.some(of: ["--to-revision=\(revision)"])
            let file = try await commands.saveBackup(of: site.configuration(), site.history)
            return ("undo", [prefix, "--from=\(file)"] + moment)
        case .export:
            try await commands.expect(0, "export", [prefix, "/export"] + site.configuration().flags())
            return ("import", ["/export"])
        }
    }

    /// The flag for a point in time: a whole second by the member's clock, with no write near it.
    private func timeFlag() async throws -> String {
        try await commands.sleep(for: .milliseconds(1_500))
        let seconds = try await site.connected { try await $0.ask(.inspectCluster, InspectRequest()).unixSeconds }
        try await commands.sleep(for: .milliseconds(500))
        return "--to-time=\(Timestamp(millisecondsSince1970: Int64(seconds) * 1_000).text)"
    }

    private func loseHistory(since former: Int64) async throws {
        try await site.connected { try await $0.compact(to: Holdfast.Revision(site.revision)) }
        let line = try [prefix, "--to-revision=\(former)", "--yes"] + site.configuration().flags()
        let result = try await commands.expect(1, "undo", line)
        commands.require(result.errors.contains("--from"), "`undo` must name the way out of a compaction", result)
    }

    /// The directory begins with its first backup, and a crash can leave a gap in its log.
    private func waitForArchive(of source: Source) async throws {
        guard source == .directoryByRevision || source == .directoryByTime else { return }
        try await commands.waitUntilNil {
            let ranges = try? RestorableRange.all(at: directory, identities: [identity].compactMap(\.self))
            return ranges?.last?.lastRevision == site.revision ? nil : "the backup directory lacks the last write"
        }
    }

    private func importElsewhere(_ plan: String) async throws {
        let other = SpareSite(in: commands.run.world)
        defer { other.stop() }
        try await commands.start(other)
        let revision = other.revision
        let result = try await commands.execute("import", [plan, "--yes"] + other.configuration().flags())
        commands.require(
            result.code == 1 && other.revision == revision && Self.exists(plan),
            "a plan must change no other cluster", result)
    }

    private func importTruncated(_ line: [String]) async throws {
        let (bytes, revision) = (try File.contents(of: "/export", bytesMax: .max) ?? [], site.revision)
        let ends = bytes.indices.dropLast().filter { bytes[$0] == UInt8(ascii: "\n") }.map { $0 + 1 }
        let end = commands.pick([commands.pick(ends), commands.run.choose(below: bytes.count - 1)])
        let path = "/truncated-\(revision)"
        try File.open(path, .createNew).write(bytes[..<end], at: 0)
        let result = try await commands.expect(1, "import", [path, "--yes"] + line.dropFirst())
        commands.require(site.revision == revision, "a truncated file must change nothing", result)
    }

    // MARK: Checks

    private func keys(at revision: Int64) -> [[UInt8]: MVCC.KeyValue] {
        let all = site.history?.keys.list(.prefix(Array(prefix.utf8)), at: revision) ?? []
        return Dictionary(
            uniqueKeysWithValues: all.filter { !$0.key.starts(with: "holdfast/".utf8) }.map { ($0.key, $0) })
    }

    /// Returns the values that the command may write, with nil for a deletion.
    private func preview(_ path: String, _ line: [String], of former: Int64, keepsLeases: Bool) async throws
        -> [[UInt8]: [UInt8]?]
    {
        let seen = site.revision
        let (then, now) = (keys(at: former).filter { keepsLeases || $0.value.lease == .none }, keys(at: seen))
        var (plan, words) = ([[UInt8]: [UInt8]?](), [String]())
        for key in Set(then.keys).union(now.keys).sorted(by: MVCC.KeyRange.precedes)
        where then[key]?.value != now[key]?.value || then[key]?.lease != now[key]?.lease {
            let isLeased = [then[key], now[key]].contains { $0?.lease ?? .none != .none }
            words.append(isLeased ? "leased" : now[key] == nil ? "missing" : then[key] == nil ? "extra" : "changed")
            if !isLeased, then[key] != nil || line.contains("--delete-extra") { plan[key] = .some(then[key]?.value) }
        }
        let result = try await commands.expect(0, path, line)
        let printed = result.output.split(separator: "\n").dropLast().map { String($0.prefix { $0 != " " }) }
        commands.require(printed == words, "the preview must have \(words)", result)
        commands.require(site.revision == seen, "a preview must change nothing", result)
        commands.require(
            plan.isEmpty || result.errors.contains("--seen-revision \(seen) --yes"),
            "the preview must name its revision", result)
        return plan
    }

    /// Checks that each write of the command is in the plan and replaces the previewed version, and that it makes all
    /// planned writes that no other write has prevented.
    private func checkWrites(after seen: Int64, _ plan: [[UInt8]: [UInt8]?], _ result: CommandOutput) {
        let before = keys(at: seen)
        var touched = Set<[UInt8]>()
        for revision in stride(from: seen + 1, through: site.revision, by: 1) {
            for change in site.history?.keys.changes(at: revision) ?? [] {
                let (key, value) = (change.current.key, change.kind == .put ? change.current.value : nil)
                touched.insert(key)
                guard !othersRevisions.value.contains(revision) else { continue }
                commands.require(plan[key] == .some(value), "\(key.text) was not in the preview like this", result)
                commands.require(change.previous == before[key], "a newer version of \(key.text) is lost", result)
            }
        }
        let omitted = plan.keys.count { !touched.contains($0) }
        commands.require(omitted == 0, "\(omitted) keys of the preview were not written", result)
    }

    private func checkHistory(since former: Int64) async throws {
        let key = commands.happens(oneIn: 3) ? "k/\(commands.run.choose(below: 40))" : nil
        var expected: [String] = []
        for revision in stride(from: site.revision, to: former, by: -1) {
            let changes = (site.history?.keys.changes(at: revision) ?? []).filter { change in
                key.map { change.current.key == Array($0.utf8) } ?? change.current.key.starts(with: prefix.utf8)
            }
            guard let kind = changes.first?.kind else { continue }
            let count = changes.count > 1 ? "\(changes.count) keys: " : ""
            expected.append("Z  revision \(revision)  \(kind == .put ? "put" : "deleted") \(count)")
        }
        guard !expected.isEmpty else { return }
        let line = (key.map { [$0] } ?? [prefix, "--prefix"]) + ["--limit=\(expected.count)"]
        let result = try await commands.expect(0, "history", line + site.configuration().flags())
        let printed = result.output.split(separator: "\n")
        commands.require(
            printed.count == expected.count && zip(printed, expected).allSatisfy { $0.contains($1) },
            "the history must have \(expected)", result)
    }
}
