internal import ClientCommands
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Mirroring
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// A mirror is started, asked, dropped or continued, and takes over. Commands that must be rejected come in between.
struct MirrorScenario {
    let sites: TwoSites
    private(set) var commands: CommandRunner
    let prefix: String

    var source: SpareSite { sites.source }
    var destination: SpareSite { sites.destination }

    init(_ sites: TwoSites) {
        (self.sites, commands, prefix) = (sites, sites.commands, sites.commands.pick(["", "k/"]))
        commands.instruments.mirrorStepBytes = commands.pick([nil, 200])
    }

    func play() async throws {
        try await putOldKeyWithTTL()
        try await changeKeys()
        let path = commands.pick(["mirror status", "mirror drop", "mirror takeover"])
        try await commands.expect(1, path, sites.destinationFlags + (path == "mirror takeover" ? ["--force"] : []))
        try await commands.expect(2, commands.pick(["mirror start", "mirror takeover"]), sites.destinationFlags)
        try await commands.expect(1, "mirror start", sites.looped.flags())
        let hasUsers = prefix.isEmpty || source.user == nil || commands.happens(oneIn: 2)
        let flags =
            try await (hasUsers ? sites.flags() : flagsOfReader()) + (prefix.isEmpty ? [] : ["--prefix=\(prefix)"])
        // From its first step on, the copy is protected by the users of the first site.
        if hasUsers, destination.user == nil { destination.user = source.user }
        let first = try await commands.running("mirror start", flags) { command in
            try await catchUp()
            if destination.user != nil { try await commands.expect(1, "mirror drop", ["--to=\(destination.endpoint)"]) }
            try await tryRejectedCommands()
            try await verifyBesideChanges(flags)
            try await catchUp()
            commands.require(!command.hasEnded, "a rejected command has ended the mirror")
            if commands.happens(oneIn: 3) { try await drop(ending: command) }
        }
        commands.require([1, CommandRunner.interrupted].contains(first.code), "a mirror has no end", first)
        if first.code != 1 {
            if commands.happens(oneIn: 2) { try await findPlantedDifferences(flags) }
            if commands.happens(oneIn: 4) {
                let kept = try await interruptBacklog(flags)
                let hasAllKeys = kept == source.revision
                try await takeOver(through: kept, of: source.history, knowsSource: true, hasUsers: hasUsers, role: nil)
                return try await checkRolesOfBacklog(hasAllKeys: hasAllKeys)
            }
        }
        // A mirror that was dropped has no copy.
        let copied = first.code == 1 ? 0 : source.revision
        try await changeKeys()
        if commands.happens(oneIn: 2) {
            try await source.connected { try await $0.compact(to: .init(source.revision)) }
            if copied > 0, let kept = try await interruptNewCopy(after: copied, flags), commands.happens(oneIn: 2) {
                return try await takeOver(
                    through: kept, of: source.history, knowsSource: true, hasUsers: hasUsers, role: nil)
            }
        }
        let event = commands.pick([nil, nil] + SiteEvent.allCases)
        var (history, kept) = (source.history, Int64(0))
        let second = try await commands.running("mirror start", flags) { command in
            try await catchUp()
            let happen = try await commands.prepare(event ?? .restart, at: source)
            try await source.connected { try await $0.users.addRole("late") }
            try await catchUp()
            kept = source.revision
            guard let event else { return }
            try await happen()
            if event.losesWrites {
                for _ in 0..<2 { try await changeKeys() }
                return try await commands.waitForEnd(of: command, "its first site has lost writes")
            }
            try await catchUp()
            (history, kept) = (source.history, source.revision)
        }
        let isLost = event?.losesWrites == true
        commands.require(second.code == (isLost ? 1 : CommandRunner.interrupted), "wrong end of a mirror", second)
        if isLost {
            try await commands.expect(1, "mirror start", flags)
            try await verify(1, flags)
        }
        try await takeOver(
            through: kept, of: history, knowsSource: event == nil || event == .restart, hasUsers: hasUsers, role: "late"
        )
    }

    /// Stops a mirror while it copies everything again. Returns the revision of its copy, unless the new one was complete too soon.
    private func interruptNewCopy(after copied: Int64, _ flags: [String]) async throws -> Int64? {
        func status() async throws -> MigrationResponse {
            let status = try await destination.connected { try await SecondSite($0).status() }
            commands.require(status.revision >= copied, "the copy of revision \(copied) is lost for a new one")
            return status
        }
        var slow = commands
        slow.instruments.mirrorStepBytes = 200
        _ = try await slow.running("mirror start", flags) { _ in
            while case let now = try await status(), !now.copiesAgain, now.revision == copied {
                try await commands.sleep(for: .milliseconds(1))
            }
        }
        // The mirror's last request may still be in flight.
        try await commands.sleep(for: .seconds(1))
        if commands.happens(oneIn: 2) {
            destination.stop()
            destination.start()
        }
        return try await status().revision == copied ? copied : nil
    }

    /// A user without the role root cannot read the users.
    private func flagsOfReader() async throws -> [String] {
        try await source.connected { client in
            try await client.users.add("reader", password: "reader")
            try await client.users.addRole("reader")
            try await client.users.grantPermission(.read, on: .prefix(Key(prefix)), to: "reader")
            try await client.users.grant("reader", to: "reader")
        }
        let flags = ["--from=\(source.endpoint)", "--user=reader:reader"] + sites.destinationFlags
        try await commands.expect(1, "mirror start", flags + ["--prefix=\(prefix)"])
        return flags + ["--allow-no-auth"]
    }

    func catchUp() async throws {
        try await changeKeys()
        try await commands.waitUntilNil {
            let format = commands.pick(CommandOutput.Format.common)
            let status = try await commands.execute("mirror status", sites.destinationFlags, in: format)
            let revision =
                status.number(after: "At revision ") ?? status.number(at: format == .json ? "revision" : "0.revision")
            commands.require(revision ?? 0 <= source.revision, "a mirror is ahead of its first site", status)
            guard revision == source.revision else { return "the mirror is at \(revision ?? 0) of \(source.revision)" }
            let isRight =
                switch format {
                case .json: status.number(at: "source_revision") ?? 0 <= source.revision
                case .table: status.has(["0.behind": "0"])
                default:
                    status.output.contains(" 0 behind") && status.output.contains("only the keys") != prefix.isEmpty
                }
            commands.require(isRight, "a mirror with the prefix `\(prefix)` has caught up", status)
            return nil
        }
    }

    private func tryRejectedCommands() async throws {
        try await commands.expect(1, "mirror start", sites.flags() + (prefix.isEmpty ? ["--prefix=k/"] : []))
        try await commands.expect(1, "mirror takeover", sites.flags())
        var migration = commands
        migration.instruments.standsInForEtcd = true
        try await migration.expect(1, "migrate", sites.flags() + commands.some(of: ["--abort"]))
        guard commands.happens(oneIn: 3) else { return }
        // The first site does not listen at this port, but the mirror still reaches it.
        let wrong = "--from=\(source.endpoint.dropLast())8"
        try await commands.expect(1, "mirror takeover", [wrong, "--timeout=1s"] + sites.destinationFlags)
    }

    private func drop(ending mirror: CommandRunner.Running) async throws {
        try await commands.expect(0, "mirror drop", sites.destinationFlags)
        try await commands.waitForEnd(of: mirror, "its copy was dropped")
        let left = try await destination.connected { try await $0.count(.all).content }
        commands.require(left == 0, "\(left) keys remain after `mirror drop`")
    }

    /// - Parameters:
    ///   - knowsSource: whether the cluster at the first site is still the one that was copied.
    ///   - role: one that the first site has added while the mirror ran.
    private func takeOver(
        through kept: Int64, of history: CommittedHistory?, knowsSource: Bool, hasUsers: Bool, role: String?
    )
        async throws
    {
        try await changeKeys()
        let (isForced, asksSource) = commands.pick([(true, true), (true, true), (true, false), (false, true)])
        if !isForced { source.stop() }
        let flags = try (asksSource ? sites.flags() : sites.destinationFlags) + [isForced ? "--force" : "--timeout=1s"]
        let format = commands.pick(CommandOutput.Format.common)
        let result = try await commands.expect(0, "mirror takeover", flags, in: format)
        if hasUsers { destination.user = source.user ?? destination.user }
        let words: [(simple: String, json: String, table: String)] = [
            ("from revision ", "revision", "0.revision"), ("up to revision ", "kept_through", "0.kept through"),
            ("last seen ", "known_lost_revisions", "0.known lost"),
        ]
        let numbers = words.map {
            result.number(after: $0.simple) ?? result.number(at: format == .json ? $0.json : $0.table)
        }
        let responds = isForced && asksSource
        // A new copy that was interrupted has reported a later revision of the first site.
        let reported = role == nil ? numbers[2].map { min($0, source.revision - kept) } : 0
        let lost = responds ? (knowsSource ? source.revision - kept : numbers[2]) : reported
        let expected = [destination.history?.keys.first, kept, lost]
        commands.require(numbers == expected, "a takeover must print the revisions \(expected)", result)
        let authenticates = destination.user != nil
        let isRight =
            switch format {
            case .json: result.has(["authenticates": "\(authenticates)", "has_alarm": "false"])
            case .table: true
            default:
                result.output.contains("Authentication is enabled") == authenticates
                    && result.output.contains("still responds") == responds
            }
        commands.require(isRight, "a takeover must print whether clients log in and the first site responds", result)
        let mustLogIn = try await destination.connected { try await $0.users.status().mustLogIn }
        commands.require(mustLogIn == authenticates, "the takeover has the wrong authentication", result)
        if hasUsers, source.user != nil, let role {
            let roles = try await destination.connected { try await $0.users.roles() }
            commands.require(roles.contains(role), "the second site lacks a role that is older than its keys", result)
        }
        let copied = history?.keys.list(.all, at: kept).filter {
            ($0.lease == .none || history?.isOfKey($0.lease, at: kept) == true) && $0.key.starts(with: prefix.utf8)
        }
        commands.require(
            destination.history?.keys.list(.all, at: destination.revision) == copied,
            "the second site must have the keys of revision \(kept)", result)
        if let history, let successor = destination.history {
            // Only a mirror that has caught up knows the time of its revision.
            let gainMax = role == nil ? Int.max : 3_000_000_000
            let finding = history.difference(ofTimesLeft: successor, from: kept, gainMax: gainMax)
            commands.require(finding == nil, "the takeover \(finding ?? "")")
        }
        try await commands.expect(1, commands.pick(["mirror status", "mirror drop"]), sites.destinationFlags)
        if isForced { try await commands.expect(1, "mirror start", sites.flags()) }
        commands.require(try await destination.serves(), "the second site must serve after the takeover")
        try await finishRecovery()
    }

    /// No lock is granted until the wait for former holders has passed, or an operator ends it.
    private func finishRecovery() async throws {
        func state() async throws -> (isFree: Bool, waits: Bool) {
            try await destination.connected { client in
                let isFree = try await client.withSession { try await $0.tryLock("recovered") { _ in } != nil }
                return (isFree, try await client.ask(.inspectLocks, InspectRequest()).recoveryMilliseconds > 0)
            }
        }
        let before = try await state()
        commands.require(!before.isFree || !before.waits, "a lock is granted during the wait for former holders")
        try await commands.expect(0, "recovery finish", destination.configuration().flags())
        let after = try await state()
        commands.require(after.isFree && !after.waits, "locks still wait after `recovery finish`")
    }
}
