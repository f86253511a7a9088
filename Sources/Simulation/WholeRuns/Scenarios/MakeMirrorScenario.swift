internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Runs `make-mirror` through a sequence of events. After each event the same command line must either continue, or
/// stop until it is reset.
struct MakeMirrorScenario {
    let sites: TwoSites

    private var commands: CommandRunner { sites.commands }

    func play() async throws {
        // 300 keys are more than one page.
        let (count, positions) = (commands.pick([0, 0, 300]), ["holdfast/feeds/f", "holdfast/relays/r"])
        let names = ["k/"] + positions + positions.map { "k/\($0)" } + (0..<count).map { "k/many/\($0)" }
        try await sites.source.connected { client in
            for first in stride(from: 0, to: names.count, by: 100) {
                _ = try await client.transaction {
                    $0.then { for name in names[first...].prefix(100) { $0.put(Key(name), "old") } }
                }
            }
        }
        guard !commands.happens(oneIn: 10) else { return try await checkCount() }
        for _ in 0..<2 {
            let prefix = commands.pick(["", "k/", "k/"])
            let round = Round(
                sites: sites, route: KeyRoute(prefix: prefix, newPrefix: commands.pick([prefix, "eu/", ""])),
                operationsMax: commands.pick(count > 0 ? [16, 128] : [1, 4, 16, 128]),
                name: commands.some(of: ["--name=eu"], oneIn: 4))
            try await round.play()
        }
    }

    /// With `--rev`, only the changes from that revision on are copied. The command prints their number after 30
    /// seconds.
    private func checkCount() async throws {
        let first = sites.source.revision + 1
        try await sites.changeKeys()
        let flags = [sites.destination.endpoint, "--prefix=k/", "--rev=\(first)", "--allow-no-auth"]
        let result = try await commands.running(
            "make-mirror", flags + sites.source.configuration().flags() + sites.login
        ) { _ in
            try await commands.sleep(for: .seconds(33))
        }
        let changes = (first...sites.source.revision).flatMap { sites.source.history?.keys.changes(at: $0) ?? [] }
        let count = changes.count { $0.current.key.starts(with: "k/".utf8) }
        commands.require(result.output == "\(count)\n", "`make-mirror` has copied \(count) changes", result)
        commands.require(sites.destination.contents[Array("k/".utf8)] == nil, "--rev has copied an older key", result)
    }
}

private struct Round {
    private enum Event {
        case atSource(SiteEvent)
        case atDestination(SiteEvent)
        case compaction, deletedPosition, turn, outage, secondProcess
    }

    let sites: TwoSites
    let route: KeyRoute
    let operationsMax: Int
    let name: [String]

    private var commands: CommandRunner { sites.commands }
    private var source: SpareSite { sites.source }
    private var destination: SpareSite { sites.destination }
    private var back: KeyRoute { KeyRoute(prefix: route.newPrefix, newPrefix: route.prefix) }
    /// A key that only the destination has.
    private var foreign: [UInt8] { Array("\(route.newPrefix)foreign".utf8) }

    private static func needsPermission(_ sites: TwoSites) -> Bool {
        sites.source.user != nil && sites.destination.user == nil
    }

    private func line(_ sites: TwoSites, _ route: KeyRoute) throws -> [String] {
        try [sites.destination.endpoint] + sites.source.configuration().flags() + sites.login + route.flags + name
            + (operationsMax == 128 ? [] : ["--max-txn-ops=\(operationsMax)"])
            + (Self.needsPermission(sites) ? ["--allow-no-auth"] : [])
    }

    func play() async throws {
        try await sites.changeKeys()
        try await beginAgain()
        if Self.needsPermission(sites) { try await expectRejection(line(sites, route).dropLast(), sites) }
        if commands.happens(oneIn: 4) {
            try await expectRejection(
                line(sites.looped, KeyRoute(prefix: "k/", newPrefix: commands.pick(["k/", "k/a", "k"]))), sites.looped)
        }
        let events =
            SiteEvent.allCases.flatMap { [Event.atSource($0), .atDestination($0)] } + [
                .compaction, .deletedPosition, .turn, .outage, .secondProcess,
            ]
        for _ in 0..<commands.pick([1, 2, 6]) { try await meet(commands.pick(events)) }
        try await run { _ in try await catchUp() }
    }

    /// Deletes the copy, and resets the command. Its first copy may be interrupted.
    private func beginAgain() async throws {
        try await destination.connected { client in
            _ = try await client.delete(.all)
            try await client.put(Key(foreign), "kept")
        }
        try await expectRejection(line(sites, route), sites)
        try await commands.expect(0, "make-mirror", line(sites, route) + ["--reset"])
        guard commands.happens(oneIn: 2) else { return }
        let began = destination.revision
        try await run { _ in try await commands.sleep(for: .milliseconds(commands.run.choose(below: 60))) }
        checkTransactions(after: began)
        try await sites.changeKeys()
    }

    private func meet(_ event: Event) async throws {
        var (happen, isRunning, stops): (() async throws -> Void, Bool, Bool) = ({}, false, false)
        var kept = KeyRoute.Contents()
        let (began, flags) = (destination.revision, try line(sites, route))
        let result = try await commands.running("make-mirror", flags) { command in
            try await catchUp()
            switch event {
            case .atSource(let change):
                happen = try await commands.prepare(change, at: source)
                (isRunning, stops) = (commands.happens(oneIn: 2), change.losesWrites)
            case .atDestination(let change):
                happen = try await commands.prepare(change, at: destination)
                isRunning = change != .rebuild && commands.happens(oneIn: 2)
            case .outage:
                destination.stop()
                try await sites.changeKeys()
                try await commands.sleep(for: .seconds(commands.pick([1, 12])))
                try await commands.start(destination)
            case .secondProcess: try await run { _ in for _ in 0..<3 { try await catchUp() } }
            case .compaction, .deletedPosition, .turn: stops = true
            }
            if commands.happens(oneIn: 4) { try await expectRejection(line(sites.reversed, back), sites.reversed) }
            try await catchUp()
            try await commands.sleep(for: .milliseconds(500))
            checkTransactions(after: began)
            kept = destination.contents
            commands.require(!command.hasEnded, "`make-mirror` has ended without a cause")
            guard isRunning else { return }
            try await happen()
            guard stops else { return try await catchUp() }
            try await commands.waitForEnd(of: command, "its source has lost changes")
        }
        commands.require(
            result.code == (isRunning && stops ? 1 : CommandRunner.interrupted), "wrong end of `make-mirror`", result)
        if !isRunning { try await happen() }
        try await sites.changeKeys()
        switch event {
        case .atDestination(.rebuild): return try await beginAgain()
        case .compaction: try await source.connected { try await $0.compact(to: .init(source.revision)) }
        case .deletedPosition:
            try await destination.connected { try await $0.delete(.prefix(Key(MirrorFenceKey.prefix))) }
        case .turn: return try await turn()
        case .atSource, .atDestination, .outage, .secondProcess: break
        }
        guard stops else { return }
        try await expectRejection(flags, sites)
        commands.require(destination.contents == kept, "`make-mirror` has copied although it must stop")
        try await beginAgain()
    }

    /// Reverses the direction to copy one key back. The original direction must not copy that key again.
    private func turn() async throws {
        // The position of an earlier reversal would override `--rev`.
        try await source.connected { try await $0.delete(.prefix(Key(MirrorFenceKey.prefix))) }
        let flags = try line(sites.reversed, back) + ["--rev=\(destination.revision + 1)"]
        let value = Value("\(commands.run.choose(below: .max))")
        try await destination.connected { try await $0.put(Key("\(route.newPrefix)back"), value) }
        try await commands.running("make-mirror", flags) { _ in
            try await commands.waitUntilNil {
                source.contents[Array("\(route.prefix)back".utf8)] == value.bytes ? nil : "the turned copy lacks a key"
            }
        }
        let result = try await commands.expect(1, "make-mirror", line(sites, route))
        commands.require(result.errors.contains("opposite direction"), "a circle must be rejected", result)
        try await beginAgain()
    }

    private func run(_ body: (CommandRunner.Running) async throws -> Void) async throws {
        let result = try await commands.running("make-mirror", line(sites, route), body)
        commands.require(result.code == CommandRunner.interrupted, "`make-mirror` must run until Ctrl-C", result)
    }

    @discardableResult
    private func expectRejection(_ flags: [String], _ sites: TwoSites) async throws -> CommandOutput {
        let before = sites.destination.contents
        let result = try await commands.expect(1, "make-mirror", flags)
        commands.require(sites.destination.contents == before, "a rejected `make-mirror` must copy nothing", result)
        return result
    }

    private func catchUp() async throws {
        try await sites.changeKeys()
        try await commands.waitUntilNil { difference(through: source.revision) }
    }

    private func difference(through revision: Int64) -> String? {
        var found = destination.contents
        guard found.removeValue(forKey: foreign) != nil else { return "a key of the destination was deleted" }
        return source.history.flatMap { route.difference(of: found, from: $0.keys, through: revision) }
    }

    /// No transaction is too large, and each position is exactly the state of the source that the copy has.
    private func checkTransactions(after first: Int64) {
        guard let original = source.history?.keys, let copy = destination.history?.keys else { return }
        for revision in (max(first, copy.first)...copy.last).dropFirst() {
            let changes = copy.changes(at: revision)
            commands.require(changes.count <= operationsMax, "a transaction has \(changes.count) keys")
            commands.require(changes.allSatisfy { $0.current.lease == .none }, "a copy has a lease")
            guard let copied = KeyRoute.copiedRevision(of: copy, at: revision), copied >= original.first else {
                continue
            }
            var found = KeyRoute.contents(of: copy, at: revision)
            found[foreign] = nil
            commands.require(
                copied <= original.last && found == route.copies(of: original, at: copied),
                "revision \(revision) of the copy is not revision \(copied) of the source")
        }
    }
}
