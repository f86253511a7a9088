internal import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LinuxSystem

/// `lock --list`: shows the locks and elections, each with its first holder.
struct LockListCommand: ClientCommand {
    let prefix: String

    /// Reads all pages, and joins them.
    private func listing(_ client: HoldfastClient) async throws -> LockListing {
        var all = LockListing()
        try await client.inspectAll(.inspectLocks, beginningWith: prefix) { (page: LockListing) in
            all.locks += page.locks
            all.deadlocks += page.deadlocks.filter { !all.deadlocks.contains($0) }
            all.recoveryMilliseconds = page.recoveryMilliseconds
            return page.next
        }
        return all
    }

    func run(in context: CommandContext) async throws -> ExitCode {
        let listing = try await context.withClient { try await self.listing($0) }
        let (locks, now) = (listing.queues, Clocks.realtime() / 1_000_000_000)
        let rows = locks.map { lock in
            let holder = lock.entries.first(where: \.listed.held)
            let since = holder?.listed.sinceUnixSeconds ?? 0
            return [
                context.notation.text(key: lock.name), Self.mode(of: lock), "\(lock.length)",
                holder.map { "\($0.listed.token)" } ?? "-", since == 0 ? "-" : DurationText.age(of: since, at: now),
                holder?.label ?? Self.obstacle(of: lock),
            ]
        }
        let table = TextTable(["name", "mode", "in queue", "token", "held for", "holder"], rows)
        let objects: [JSONValue] = locks.map { lock in
            let holder = lock.entries.first(where: \.listed.held)?.listed
            return .members([
                "name": .text(String(decoding: lock.name, as: UTF8.self)), "mode": .text(Self.mode(of: lock)),
                "length": .unsigned(lock.length), "token": holder.map { .number($0.token) },
                "label": holder.map { .text(String(decoding: $0.label, as: UTF8.self)) },
                "broken": lock.entries.contains(where: \.listed.broken) ? .flag(true) : nil,
                "delayed_ms": lock.delayedMilliseconds > 0 ? .unsigned(lock.delayedMilliseconds) : nil,
            ])
        }
        var lines =
            locks.isEmpty
            ? Lines("no lock is held" + (context.options.user == nil ? "" : " that this user may read")) : table.lines
        for note in listing.obstacles {
            if context.options.format == .table { context.note(note) } else { lines.add("\(note)") }
        }
        try context.show(
            lines,
            json: .members([
                "locks": .array(objects),
                "deadlocks": listing.deadlocks.isEmpty ? nil : .array(listing.deadlocks.map { .text($0) }),
                "recovery_ms": listing.recoveryMilliseconds > 0 ? .unsigned(listing.recoveryMilliseconds) : nil,
            ]), table: table)
        return .done
    }

    /// What keeps a lock taken that has no holder.
    private static func obstacle(of lock: LockQueue) -> String {
        if let broken = lock.entries.first(where: \.listed.broken) { return "a broken lease\(broken.byLabel)" }
        return lock.delayedMilliseconds > 0 ? "a delay, for \(lock.delayedMilliseconds.asSeconds) more" : ""
    }

    /// Elections have values or a delay, and the keys of etcd's locks have neither.
    private static func mode(of lock: LockQueue) -> String {
        guard lock.isEtcd else { return lock.entries.first?.listed.mode ?? "-" }
        let hasValue = lock.entries.contains { !$0.listed.label.isEmpty && !$0.isOtherKey }
        return hasValue || lock.delayedMilliseconds > 0 ? "election" : "etcd"
    }
}
