internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LinuxSystem

/// `lock --list`: shows the locks and elections, each with its first holder.
struct LockListCommand: ClientCommand {
    let prefix: String

    func run(in context: CommandContext) async throws -> ExitCode {
        let (locks, isIncomplete) = try await context.withClient { client in
            var (locks, isIncomplete) = ([ListedLock](), false)
            // The lock delay of an election belongs to a lock with another name.
            let ofElections = client.lockName(ofElection: Key(prefix))
            for prefix in ofElections.hasPrefix(prefix) ? [prefix] : [prefix, ofElections] {
                try await client.inspectAll(.inspectLocks, beginningWith: prefix) { (page: LockListing) in
                    locks += page.locks.filter { prefix == self.prefix || $0.delayedMilliseconds > 0 }
                    isIncomplete = isIncomplete || page.incomplete
                    return page.next
                }
            }
            return (locks, isIncomplete)
        }
        let now = Clocks.realtime() / 1_000_000_000
        let rows = locks.map { lock in
            let holder = lock.entries.first(where: \.held)
            let since = holder?.sinceUnixSeconds ?? 0
            return [
                context.notation.text(key: lock.name), Self.mode(of: lock), "\(lock.length)",
                holder.map { "\($0.token)" } ?? "-", since == 0 ? "-" : TopCommand.age(of: since, at: now),
                holder == nil && lock.delayedMilliseconds > 0
                    ? "a delay, for \((lock.delayedMilliseconds + 999) / 1_000) s more"
                    : String(decoding: VisibleText.key(holder?.label ?? []), as: UTF8.self),
            ]
        }
        let table = TextTable(["name", "mode", "in queue", "token", "held for", "holder"], rows)
        let objects: [JSONValue] = locks.map { lock in
            let holder = lock.entries.first(where: \.held)
            return .members([
                "name": .text(String(decoding: lock.name, as: UTF8.self)), "mode": .text(Self.mode(of: lock)),
                "length": .unsigned(lock.length), "token": holder.map { .number($0.token) },
                "label": holder.map { .text(String(decoding: $0.label, as: UTF8.self)) },
                "delayed_ms": lock.delayedMilliseconds > 0 ? .unsigned(lock.delayedMilliseconds) : nil,
            ])
        }
        try context.show(
            locks.isEmpty && !isIncomplete
                ? Lines("no lock is held" + (context.options.user == nil ? "" : " that this user may read"))
                : table.lines, json: .members(["locks": .array(objects)]),
            table: table)
        guard !isIncomplete else {
            throw CommandError(
                "the list is incomplete: there are too many leases to find all locks of etcd's API. Use --who NAME for each of those"
            )
        }
        return .done
    }

    /// The candidates of an election have values, and the keys of etcd's locks have none.
    private static func mode(of lock: ListedLock) -> String {
        guard lock.etcd else { return lock.entries.first?.mode ?? "-" }
        return lock.entries.contains { !$0.label.isEmpty && $0.mode != ListedLockEntry.otherKey } ? "election" : "etcd"
    }
}
