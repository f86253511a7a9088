internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LinuxSystem

/// `lock --who`: shows who holds a lock and who waits for it.
struct LockHoldersCommand: ClientCommand {
    let name: String

    func run(in context: CommandContext) async throws -> ExitCode {
        var request = InspectRequest()
        (request.name, request.exact, request.linearizable) = (Array(name.utf8), true, true)
        let listing: LockListing = try await context.withClient { try await $0.inspect(.inspectLocks, request) }
        let now = Clocks.realtime() / 1_000_000_000
        let entries = listing.locks.flatMap { lock in lock.entries.map { (isEtcd: lock.etcd, entry: $0) } }
        let rows = entries.map { isEtcd, entry in
            [
                entry.held ? "holds" : "waits",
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
        try context.show(
            listing.locks.isEmpty ? Lines("lock \(name) is free") : table.lines,
            json: .members(["name": .text(name), "entries": .array(objects)]), table: table)
        return .done
    }
}
