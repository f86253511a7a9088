package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LinuxSystem

/// `queue list`.
package struct QueueListCommand: ClientCommand {
    static let entry = CommandEntry(
        "list", ["[PREFIX]"], "list the queues that have items or idle workers",
        details: "It searches all keys, or those that begin with PREFIX.",
        examples: [.init("queue list", "with the number of their items")]
    ) { line throws(UsageError) in QueueListCommand(prefix: line.word(0) ?? "") }

    let prefix: String

    package func run(in context: CommandContext) async throws -> ExitCode {
        let queues = try await context.withClient { client in
            var found: [[UInt8]: ListedQueue] = [:]
            defer { context.showProgress("") }
            try await client.inspectAll(.inspectQueues, beginningWith: prefix) { (page: QueueListing) in
                for queue in page.queues { found[queue.name] = queue }
                context.showProgress(
                    "\(found.count) queues; searching at \(context.notation.text(key: Array(page.next.prefix(40))))")
                return page.next
            }
            return found.values.sorted { $0.name.lexicographicallyPrecedes($1.name) }
        }
        let now = Clocks.realtime() / 1_000_000_000
        let rows = queues.map { queue in
            [context.notation.text(key: queue.name)]
                + [queue.waiting, queue.taken, queue.failed, queue.idleWorkers].map { "\($0)" }
                + [queue.oldestUnixSeconds == 0 ? "-" : DurationText.age(of: queue.oldestUnixSeconds, at: now)]
        }
        let table = TextTable(["queue", "waiting", "taken", "failed", "idle workers", "oldest item"], rows)
        let objects: [JSONValue] = queues.map {
            .members([
                "name": .text(String(decoding: $0.name, as: UTF8.self)), "waiting": .unsigned($0.waiting),
                "taken": .unsigned($0.taken), "failed": .unsigned($0.failed), "idle_workers": .unsigned($0.idleWorkers),
                "oldest": $0.oldestUnixSeconds == 0 ? nil : .unsigned($0.oldestUnixSeconds),
            ])
        }
        try context.show(
            queues.isEmpty ? Lines("no queue has items or idle workers") : table.lines,
            json: .members(["queues": .array(objects)]), table: table)
        return .done
    }
}
