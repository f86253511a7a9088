internal import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LinuxSystem

/// `lock --who`: shows who holds a lock and who waits for it.
struct LockHoldersCommand: ClientCommand {
    let name: String

    private func hasQueue(_ listing: LockListing) -> Bool {
        listing.queues.contains { $0.length > $0.entries.count(where: \.isOtherKey) }
    }

    private func state(of entry: QueueEntry) -> String {
        if entry.isOtherKey { return ListedLockEntry.otherKey }
        return entry.listed.broken ? "broken" : entry.listed.held ? "holds" : "waits"
    }

    func run(in context: CommandContext) async throws -> ExitCode {
        let (listing, delays) = try await context.withClient { client in
            (try await client.locks(named: name), try await NameDelays(name, client))
        }
        let delay = max(delays.lock.milliseconds, delays.election.milliseconds)
        if !hasQueue(listing), delay == 0, let denial = delays.lock.denial { throw denial }
        let now = Clocks.realtime() / 1_000_000_000
        let entries = listing.queues.flatMap(\.entries)
        let rows = entries.map { entry in
            let since = entry.listed.sinceUnixSeconds
            return [
                state(of: entry), since == 0 ? "unknown" : DurationText.age(of: since, at: now),
                "\(entry.listed.token)",
                entry.isEtcd ? "etcd" : entry.listed.mode, "\(entry.lease)", entry.label,
            ]
        }
        let hidden = listing.locks.reduce(0) { $0 + $1.length } - UInt64(entries.count)
        if hidden > 0 { context.note("\(hidden) more entries of the queue are not shown") }
        let table = TextTable(["state", "for", "token", "mode", "lease", "label"], rows)
        let objects: [JSONValue] = entries.map { entry in
            let listed = entry.listed
            return .members([
                "held": .flag(listed.held), "broken": listed.broken ? .flag(true) : nil, "token": .number(listed.token),
                "mode": .text(entry.isEtcd ? "etcd" : listed.mode), "lease": .text("\(entry.lease)"),
                "label": .text(String(decoding: listed.label, as: UTF8.self)),
                "since": listed.sinceUnixSeconds == 0 ? nil : .unsigned(listed.sinceUnixSeconds),
            ])
        }
        var notes = listing.obstacles
        if delay > 0 {
            notes.insert(
                "a minimum time, or the lock delay of a former holder, keeps \(name) taken for \(delay.asSeconds) more",
                at: 0)
        }
        var lines = listing.locks.contains { $0.length > 0 } ? table.lines : Lines()
        if !hasQueue(listing), notes.isEmpty {
            lines.add(
                "lock \(name) is free"
                    + (delays.election.denial == nil ? "" : "; this user may not read all of an election of this name"))
        }
        for note in notes { if context.options.format == .table { context.note(note) } else { lines.add("\(note)") } }
        try context.show(
            lines,
            json: .members([
                "name": .text(name), "entries": .array(objects), "delayed_ms": delay > 0 ? .unsigned(delay) : nil,
                "deadlocks": listing.deadlocks.isEmpty ? nil : .array(listing.deadlocks.map { .text($0) }),
                "recovery_ms": listing.recoveryMilliseconds > 0 ? .unsigned(listing.recoveryMilliseconds) : nil,
            ]), table: table)
        return .done
    }
}

/// The minimum times and lock delays of a name: those of the lock, and those of the election.
struct NameDelays {
    struct Part {
        var milliseconds: UInt64 = 0
        var hasEntries = false
        /// A user may have permission for only one of the two.
        var denial: HoldfastError?
    }

    let lock: Part
    let election: Part

    init(_ name: String, _ client: HoldfastClient) async throws {
        func describe(name: String = "", election: [UInt8] = []) async throws -> Part {
            var request = DescribeLockRequest()
            (request.name, request.election, request.limit) = (name, election, 1)
            do throws(HoldfastError) {
                let state = try await client.ask(.locksDescribe, request)
                return Part(milliseconds: state.delayedMilliseconds, hasEntries: !state.places.isEmpty)
            } catch {
                // etcd has no delays, and neither has a name that is valid for only one of the two.
                guard error.kind != .invalid else { return Part() }
                guard error.kind == .permissionDenied else { throw error }
                return Part(denial: error)
            }
        }
        lock = try await describe(name: name)
        election = try await describe(election: Array(name.utf8))
    }
}
