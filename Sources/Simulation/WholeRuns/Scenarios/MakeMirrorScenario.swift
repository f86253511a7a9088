internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// `make-mirror` copies, follows, ends, and is continued after something has happened to one of its clusters.
struct MakeMirrorScenario {
    let sites: TwoSites

    private var commands: CommandRunner { sites.commands }

    func play() async throws {
        // More than a page.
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
        for _ in 0..<3 {
            let prefix = commands.pick(["", "k/", "k/"])
            let round = Round(
                sites: sites, route: KeyRoute(prefix: prefix, newPrefix: commands.pick([prefix, "eu/", ""])),
                operationsMax: commands.pick(count > 0 ? [16, 128] : [1, 4, 16, 128]))
            try await round.play()
        }
    }

    /// A revision alone copies only the changes from there on. Their number is printed after 30 seconds.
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
    let sites: TwoSites
    let route: KeyRoute
    let operationsMax: Int

    private var commands: CommandRunner { sites.commands }
    private var source: SpareSite { sites.source }
    private var destination: SpareSite { sites.destination }
    /// A key that only the destination has.
    private var foreign: [UInt8] { Array("\(route.newPrefix)foreign".utf8) }

    private static func needsPermission(_ sites: TwoSites) -> Bool {
        sites.source.user != nil && sites.destination.user == nil
    }

    private func line(_ sites: TwoSites, _ route: KeyRoute) throws -> [String] {
        try [sites.destination.endpoint] + sites.source.configuration().flags() + sites.login + route.flags
            + (operationsMax == 128 ? [] : ["--max-txn-ops=\(operationsMax)"])
            + (Self.needsPermission(sites) ? ["--allow-no-auth"] : [])
    }

    func play() async throws {
        try await destination.connected { client in
            _ = try await client.delete(.all)
            try await client.put(Key(foreign), "kept")
        }
        try await sites.changeKeys()
        let flags = try line(sites, route)
        if Self.needsPermission(sites) { try await expectRejection(flags.dropLast(), sites) }
        if commands.happens(oneIn: 4) {
            try await expectRejection(
                line(sites.looped, KeyRoute(prefix: "k/", newPrefix: commands.pick(["k/", "k/a", "k"]))), sites.looped)
        }
        let (event, site) = (commands.pick(SiteEvent.allCases), commands.pick([source, destination]))
        let continues = event == .restart || (event == .move && site === source)
        let (isRunning, isOutage) = commands.pick([(true, false), (false, false), (false, true)])
        let (histories, began) = ([source.history, destination.history], destination.revision)
        var (happen, following, kept): (() async throws -> Void, Int64, KeyRoute.Contents) = ({}, 0, [:])
        let first = try await commands.running("make-mirror", flags) { command in
            try await catchUp()
            following = destination.revision
            happen = try await commands.prepare(event, at: site)
            if commands.happens(oneIn: 4) {
                let back = KeyRoute(prefix: route.newPrefix, newPrefix: route.prefix)
                try await expectRejection(line(sites.reversed, back), sites.reversed)
            }
            try await catchUp()
            try await commands.sleep(for: .milliseconds(500))
            kept = destination.contents
            commands.require(!command.hasEnded, "`make-mirror` has ended without a cause")
            if isRunning { try await happen() }
            if isOutage { destination.stop() }
            guard isRunning || isOutage else { return }
            try await sites.changeKeys()
            if isOutage || !continues { return try await commands.waitForEnd(of: command, "a cluster is gone") }
            try await commands.waitUntilNil { command.hasEnded ? nil : difference(through: source.revision) }
            try await commands.sleep(for: .milliseconds(500))
        }
        if isOutage { try await commands.start(destination) }
        let mustFail = isOutage || (isRunning && !continues)
        commands.require(
            first.code == 1 ? mustFail || isRunning : first.code == CommandRunner.interrupted && !mustFail,
            "`make-mirror` has the wrong exit code", first)
        if !isRunning {
            let finding = first.continuation.map { difference(through: $0.copied) } ?? "it must print --rev"
            commands.require(finding == nil, finding ?? "", first)
            commands.require(isOutage || runKeys == 0, "`make-mirror` must delete its key", first)
            try await happen()
        }
        try await sites.changeKeys()
        if continues {
            commands.require(first.continuation != nil, "`make-mirror` must print --rev", first)
            try await resume(flags, at: first.continuation?.flag ?? "")
            if zip(histories, [source.history, destination.history]).allSatisfy({ $0 === $1 }) {
                checkTransactions(after: began, wholeAfter: following)
            }
        } else if let (flag, copied) = first.continuation {
            try await expectRejection(flags + [flag], sites)
            if event == .move { try await resume(flags, at: "--rev=\(copied + 1)") }
        }
        if site === source, event.losesWrites {
            commands.require(destination.contents == kept, "`make-mirror` has copied from another history")
        }
        if continues, commands.happens(oneIn: 2) { try await handOver(flags) }
    }

    /// Continues with a backlog.
    private func resume(_ flags: [String], at start: String) async throws {
        let result = try await commands.running("make-mirror", flags + [start]) { _ in
            try await catchUp()
            try await commands.sleep(for: .milliseconds(500))
        }
        commands.require(result.code == CommandRunner.interrupted, "`make-mirror` must run until Ctrl-C", result)
        commands.require(runKeys == 0, "`make-mirror` must delete the keys of earlier runs", result)
    }

    /// A new run ends an earlier one. It cannot be continued after a compaction.
    private func handOver(_ flags: [String]) async throws {
        let start = "--rev=\(source.revision + 1)"
        try await commands.running("make-mirror", flags + [start]) { earlier in
            try await catchUp()
            let later = try await commands.running("make-mirror", flags + ["--rev=\(source.revision + 1)"]) { _ in
                try await commands.waitUntilNil {
                    try await catchUp()
                    return earlier.hasEnded ? nil : "two runs of `make-mirror` copy the same keys"
                }
                try await catchUp()
            }
            commands.require(later.code == CommandRunner.interrupted, "the later run must go on", later)
        }
        try await source.connected { try await $0.compact(to: .init(source.revision)) }
        let result = try await expectRejection(flags + [start], sites)
        commands.require(result.asksForNewCopy && result.continuation == nil, "the changes are compacted", result)
    }

    @discardableResult
    private func expectRejection(_ flags: [String], _ sites: TwoSites) async throws -> CommandOutput {
        let before = sites.destination.contents
        let result = try await commands.expect(1, "make-mirror", flags)
        commands.require(sites.destination.contents == before, "a rejected `make-mirror` must copy nothing", result)
        return result
    }

    private var runKeys: Int {
        destination.history?.keys.list(.prefix(MirrorFenceKey.prefix), at: destination.revision).count ?? 0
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

    /// No transaction is too large. After the first copy, the destination goes through states of the source in their order.
    private func checkTransactions(after first: Int64, wholeAfter following: Int64) {
        guard let original = source.history?.keys, let copy = destination.history?.keys else { return }
        var state = original.last
        for revision in (first...copy.last).dropFirst().reversed() {
            let changes = copy.changes(at: revision)
            commands.require(changes.count <= operationsMax, "a transaction has \(changes.count) keys")
            commands.require(changes.allSatisfy { $0.current.lease == .none }, "a copy has a lease")
            // A revision of the source has at most 4 changes.
            guard revision > following, operationsMax >= 4 else { continue }
            var found = KeyRoute.contents(of: copy, at: revision)
            found[foreign] = nil
            while state >= original.first, route.copies(of: original, at: state) != found { state -= 1 }
            commands.require(state >= original.first, "revision \(revision) of the copy is no state of the source")
        }
    }
}
