internal import Holdfast
internal import EtcdAPI
internal import HoldfastAPI
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// K10: healthy workers cause no warning, however busy, idle or slow they are. Stuck workers are reported, and the
/// command that each finding suggests frees them.
struct StuckWorkScenario: Sendable {
    private enum Failure: CaseIterable {
        case hangs, crashes, hangsInGroup, crashesInGroup

        var isInGroup: Bool { self == .hangsInGroup || self == .crashesInGroup }
        var isCrash: Bool { self == .crashes || self == .crashesInGroup }
    }

    private struct BadMessage: Error {}

    /// Part of the name of all stuck work. A shell needs quotes for it.
    private static let stuck = "it's stuck"
    private static let limit = Duration.seconds(3)

    private let commands: CommandRunner
    private let site: SpareSite
    /// The work that has got past the point at which it was stuck.
    private let freed = Guarded<Set<String>>([])

    init(_ commands: CommandRunner) {
        (self.commands, site) = (commands, SpareSite(in: commands.run.world, flags: ["--stuck-after=3s"]))
    }

    func play() async throws {
        defer { site.stop() }
        try await commands.start(site)
        if commands.happens(oneIn: 2) { try await commands.enableAuthentication(at: site) }
        try await site.connected { client in
            try await withThrowingTaskGroup(of: Void.self) { group in
                defer { group.cancelAll() }
                group.addTask { try await workHealthily(client) }
                group.addTask { try await rejectFalseAlarms(client) }
                try await commands.sleep(for: Self.limit * 3)
                try await withThrowingTaskGroup(of: Void.self) { stuck in
                    stuck.addTask { try await freeHandover(client) }
                    stuck.addTask { try await freeConsumer(commands.pick(Failure.allCases), client) }
                    stuck.addTask {
                        try await freeLock(client)
                        try await freeItem(client)
                    }
                    try await stuck.waitForAll()
                }
                let left = try await findings(client).filter { $0.severity != .ok }.map(\.text)
                commands.require(left.isEmpty, "work that was freed is still reported: \(left)")
                try await checkListOfLocks(client)
            }
        }
        try await handOverThroughOutage()
    }

    // MARK: Healthy work

    private func workHealthily(_ client: HoldfastClient) async throws {
        let (busy, quiet, group) = (client.topic("busy"), client.topic("quiet"), client.partitions(of: "moving"))
        for topic in [busy, quiet] { try await topic.configure() }
        try await group.configure(partitions: 2)
        try await busy.publish(Array(repeating: Value("message"), count: 100))
        try await quiet.commit(try await quiet.publish("message"), of: "nightly")
        await withTaskGroup(of: Void.self) { tasks in
            func run(after seconds: Int = 0, _ body: @escaping @Sendable () async throws -> Void) {
                tasks.addTask {
                    guard (try? await commands.sleep(for: .seconds(seconds))) != nil else { return }
                    try? await body()
                }
            }
            for number in 0..<2 {
                run { try await busy.consume(as: "behind") { _ in try await commands.sleep(for: .seconds(1)) } }
                run {
                    try await client.withLeadership(of: Key("leader"), announcing: Value("")) { _ in try await idle() }
                }
                run { try await client.withLock("long job") { _ in try await idle() } }
                run(after: 2 * number) {
                    try await group.join(as: PartitionMember("slow-\(number)")) { _ in
                        try? await idle()
                        await withoutCancellation { try? await commands.sleep(for: .seconds(1)) }
                    }
                }
            }
            run { try await quiet.consume(as: "idle") { _ in } }
            // Each partition commits past the messages of the other partitions only after the time limit of the check.
            run { try await quiet.consume(inGroup: "wide", partitions: 6) { _ in } }
            // This consumer's message has waited for longer than the time limit of the check.
            run(after: 6) { try await quiet.consume(as: "nightly") { _ in try await commands.sleep(for: .seconds(2)) } }
        }
    }

    /// The cluster stops between the end of the work and its release, for longer than a call waits. The sessions outlast that.
    private func handOverThroughOutage() async throws {
        var brief = try site.configuration()
        brief.requestTimeout = .seconds(1)
        try await HoldfastClient.connected(with: brief) { client in
            let (group, begun, ended) = (client.partitions(of: "outage"), Guarded(0), Guarded(0))
            try await group.configure(partitions: 2)
            async let _ = group.join(as: PartitionMember("first"), timeToLive: .seconds(600)) { _ in
                begun.change { $0 += 1 }
                try? await idle()
                if ended.value == 0 { site.stop() }
                ended.change { $0 += 1 }
            }
            try await commands.waitUntilNil { begun.value == 2 ? nil : "a worker gets no partitions" }
            async let _ = restarting {
                try await group.join(as: PartitionMember("next")) { _ in free("outage") }
            }
            try await commands.waitUntilNil { ended.value > 0 ? nil : "no partition is recalled for a new worker" }
            try await commands.sleep(for: .seconds(3))
            try await commands.start(site)
            try await commands.waitUntilNil {
                freed.value.contains("outage") ? nil : "an outage has stopped a handover"
            }
        }
    }

    private func idle() async throws { try await commands.sleep(for: .seconds(86_400)) }

    private func rejectFalseAlarms(_ client: HoldfastClient) async throws {
        while true {
            for finding in try await findings(client) where finding.severity != .ok {
                commands.require(finding.text.contains(" stuck\""), "healthy work has the warning: \(finding.text)")
            }
            try await commands.sleep(for: .milliseconds(500))
        }
    }

    private func checkListOfLocks(_ client: HoldfastClient) async throws {
        let all = try await commands.expect(0, "lock", ["--list"] + client.configuration.flags(), in: .json)
        commands.require(all.column("name", of: "locks.") == ["leader", "long job"], "`lock --list` has others", all)
        let own = try await commands.expect(0, "lock", ["--list", "holdfast/"] + client.configuration.flags())
        commands.require(own.output.contains("consumers/busy/behind"), "Holdfast's own locks cannot be listed", own)
    }

    // MARK: Stuck work

    private func freeHandover(_ client: HoldfastClient) async throws {
        let (group, hasBegun) = (client.partitions(of: Self.stuck), Guarded(false))
        try await group.configure(partitions: 2)
        async let _ = group.join(as: PartitionMember("a $member"), timeToLive: .seconds(3)) { _ in
            hasBegun.change { $0 = true }
            await hang(until: "handover")
        }
        try await commands.waitUntilNil { hasBegun.value ? nil : "a member gets no partition" }
        async let _ = group.join(as: PartitionMember("next")) { _ in free("handover") }
        try await follow(remedy: 0, of: "handover", .warning, client)
        try await waitUntilFree("handover")
    }

    private func freeConsumer(_ failure: Failure, _ client: HoldfastClient) async throws {
        let (topic, attempts) = (client.topic(Self.stuck), Guarded(0))
        try await topic.configure()
        // With two partitions the first and the last message are in the same one.
        try await topic.publish("bad", "good", "last")
        let process: @Sendable (Message) async throws -> Void = { message in
            if message.value == "last" { free("consumer") }
            guard message.value == "bad" else { return }
            // The other partition commits meanwhile.
            try await commands.sleep(for: .milliseconds(300))
            if failure.isCrash { throw BadMessage() }
            attempts.change { $0 += 1 }
            if attempts.value == 1 { try await idle() }
        }
        async let _ = restarting {
            guard failure.isInGroup else { return try await topic.consume(as: "a/100%", process) }
            try await topic.consume(inGroup: "a group, stuck", partitions: 2, process)
        }
        try await follow(remedy: failure.isCrash ? 0 : 1, of: "consumer", .warning, client)
        try await waitUntilFree("consumer")
    }

    /// A holder that hangs causes only a note. If its lease is broken and does not end, that causes a warning.
    private func freeLock(_ client: HoldfastClient) async throws {
        let hasBegun = Guarded(false)
        async let _ = client.withLock(Self.stuck, timeToLive: .seconds(300)) { _ in
            hasBegun.change { $0 = true }
            await hang(until: "lock")
        }
        try await commands.waitUntilNil { hasBegun.value ? nil : "a free lock is not granted" }
        async let _ = client.withLock(Self.stuck) { _ in free("lock") }
        try await follow(remedy: 0, of: "holder", .ok, client)
        try await follow(remedy: 0, of: "holder", .warning, client)
        try await waitUntilFree("lock")
    }

    private func freeItem(_ client: HoldfastClient) async throws {
        let (queue, hasBegun) = (client.queue(Key(Self.stuck)), Guarded(false))
        for value in ["first", "second"] { try await queue.put(Value(value)) }
        async let _ = queue.work(timeToLive: .seconds(3)) { _ in
            guard !hasBegun.value else { return free("item") }
            hasBegun.change { $0 = true }
            try await idle()
        }
        try await follow(remedy: 0, of: "holder", .ok, client, stranger: "item")
        try await waitUntilFree("item")
    }

    /// Blocks until the work is freed. The time is limited, so that a failed run ends too.
    private func hang(until work: String) async {
        await withoutCancellation {
            for _ in 0..<200 where !freed.value.contains(work) { try? await commands.sleep(for: .milliseconds(500)) }
        }
    }

    private func restarting(_ body: () async throws -> Void) async throws {
        while true {
            try? await body()
            try await commands.sleep(for: .seconds(1))
        }
    }

    private func free(_ work: String) { freed.change { _ = $0.insert(work) } }

    private func waitUntilFree(_ work: String) async throws {
        try await commands.waitUntilNil { freed.value.contains(work) ? nil : "the command has not freed the \(work)" }
    }

    // MARK: Findings

    private func findings(_ client: HoldfastClient) async throws -> [Finding] {
        (try await client.ask(.inspectCluster, InspectRequest()) as ClusterOverview).findings.filter {
            !$0.kind.isEmpty
        }
    }

    /// Waits for the finding about stuck work of a kind, and runs one of its commands.
    private func follow(
        remedy: Int, of kind: String, _ severity: Severity, _ client: HoldfastClient, stranger: String? = nil
    ) async throws {
        var found: Finding?
        try await commands.waitUntilNil {
            found = try await findings(client).first {
                // The lease of an evicted worker is also broken for a moment.
                $0.kind == kind && $0.severity == severity && $0.text.contains(" stuck\"")
                    && !$0.text.contains("its partitions of group")
            }
            return found == nil ? "no finding names the stuck \(kind)" : nil
        }
        guard let found else { return }
        guard found.text.contains(" pid "), found.sinceUnixSeconds > 0, remedy < found.remedies.count else {
            return commands.require(false, "a finding lacks the process, the time or the command: \(found.text)")
        }
        let line = found.remedies[remedy].command
        if severity == .warning {
            let result = try await commands.expect(1, "check", client.configuration.flags())
            commands.require(result.output.contains(": \(line)\n"), "`check` does not print `\(line)`", result)
        }
        if site.user != nil { try await checkStranger(named: "\(stranger ?? kind)-\(severity.rawValue)", client) }
        let words = Array(Self.words(of: line).dropFirst())
        let count = words.first == "lock" ? 1 : 2
        try await commands.expect(
            0, words.prefix(count).joined(separator: " "), words.dropFirst(count) + client.configuration.flags())
    }

    private func checkStranger(named name: String, _ client: HoldfastClient) async throws {
        try await client.users.add(name, password: name)
        var configuration = client.configuration
        configuration.user = .init(name, password: name)
        let seen = try await HoldfastClient.connected(with: configuration) { try await findings($0) }
        if let first = seen.first { commands.run.violate(.permission, "a user without a role reads: \(first.text)") }
    }

    /// Splits a command line as a shell does, with single quotes and backslashes.
    private static func words(of line: String) -> [String] {
        var (words, isQuoted, isEscaped) = ([""], false, false)
        for character in line {
            switch character {
            case "'" where !isEscaped: isQuoted.toggle()
            case " " where !isQuoted && !isEscaped: words.append("")
            case "\\" where !isQuoted && !isEscaped:
                isEscaped = true
                continue
            default: words[words.count - 1].append(character)
            }
            isEscaped = false
        }
        return words
    }
}
