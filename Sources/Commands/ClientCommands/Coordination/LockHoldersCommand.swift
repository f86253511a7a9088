internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LinuxSystem

/// `lock --who`: shows who holds a lock and who waits for it.
struct LockHoldersCommand: ClientCommand {
    let name: String

    private func isOtherKey(_ isEtcd: Bool, _ entry: ListedLockEntry) -> Bool {
        isEtcd && entry.mode == ListedLockEntry.otherKey
    }

    private func hasQueue(_ listing: LockListing) -> Bool {
        listing.locks.contains { lock in lock.length > lock.entries.count { isOtherKey(lock.etcd, $0) } }
    }

    func run(in context: CommandContext) async throws -> ExitCode {
        var request = InspectRequest()
        (request.name, request.exact, request.linearizable) = (Array(name.utf8), true, true)
        let (listing, delay, seesElection): (LockListing, UInt64, Bool) = try await context.withClient { client in
            let listing: LockListing = try await client.inspect(.inspectLocks, request)
            let delays = try await NameDelays(name, client)
            if !hasQueue(listing), delays.found.isEmpty, let denial = delays.denialOfLock { throw denial }
            return (listing, delays.found.map(\.milliseconds).max() ?? 0, delays.denialOfElection == nil)
        }
        let now = Clocks.realtime() / 1_000_000_000
        let entries = listing.locks.flatMap { lock in lock.entries.map { (isEtcd: lock.etcd, entry: $0) } }
        let rows = entries.map { isEtcd, entry in
            [
                isOtherKey(isEtcd, entry) ? ListedLockEntry.otherKey : entry.held ? "holds" : "waits",
                entry.sinceUnixSeconds == 0 ? "unknown" : TopCommand.age(of: entry.sinceUnixSeconds, at: now),
                "\(entry.token)", isEtcd ? "etcd" : entry.mode, "\(LeaseID(entry.lease))",
                String(decoding: VisibleText.key(entry.label), as: UTF8.self),
            ]
        }
        let hidden = listing.locks.reduce(0) { $0 + $1.length } - UInt64(entries.count)
        if hidden > 0 { context.note("\(hidden) more entries of the queue are not shown") }
        let table = TextTable(["state", "for", "token", "mode", "lease", "label"], rows)
        let objects: [JSONValue] = entries.map { isEtcd, entry in
            .members([
                "held": .flag(entry.held), "token": .number(entry.token), "mode": .text(isEtcd ? "etcd" : entry.mode),
                "lease": .text("\(LeaseID(entry.lease))"), "label": .text(String(decoding: entry.label, as: UTF8.self)),
                "since": entry.sinceUnixSeconds == 0 ? nil : .unsigned(entry.sinceUnixSeconds),
            ])
        }
        var lines =
            listing.locks.contains { $0.length > 0 } ? table.lines : Lines()
        if !hasQueue(listing), delay == 0 {
            lines.add(
                "lock \(name) is free"
                    + (seesElection ? "" : "; this user may not read all of an election of this name"))
        }
        if delay > 0 {
            lines.add(
                "a minimum time, or the lock delay of a former holder, keeps \(name) taken for \((delay + 999) / 1_000) s more"
            )
        }
        if delay > 0, context.options.format == .table {
            context.note("a delay keeps it taken for \((delay + 999) / 1_000) s more")
        }
        try context.show(
            lines,
            json: .members([
                "name": .text(name), "entries": .array(objects), "delayed_ms": delay > 0 ? .unsigned(delay) : nil,
            ]), table: table)
        return .done
    }
}

/// The minimum times and lock delays of a name: those of the lock, and those of the election.
struct NameDelays {
    private(set) var found: [(lock: String, milliseconds: UInt64)] = []
    private(set) var isLockHeld = false
    /// A user may have permission for only one of the two.
    private(set) var denialOfLock: HoldfastError?
    private(set) var denialOfElection: HoldfastError?

    init(_ name: String, _ client: HoldfastClient) async throws {
        for lock in [name, client.lockName(ofElection: Key(name))] {
            var request = DescribeLockRequest()
            request.name = lock
            do throws(HoldfastError) {
                let state = try await client.ask(.locksDescribe, request)
                if state.delayedMilliseconds > 0 { found.append((lock, state.delayedMilliseconds)) }
                if lock == name { isLockHeld = !state.places.isEmpty }
            } catch {
                guard error.kind != .invalid, error.code != .unsupported else { continue }
                guard error.kind == .permissionDenied else { throw error }
                if lock == name { denialOfLock = error } else { denialOfElection = error }
            }
        }
    }
}
