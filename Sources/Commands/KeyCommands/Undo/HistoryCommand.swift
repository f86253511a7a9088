internal import Bytes
package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import Observability

/// `history`: shows the changes of a key or a prefix, to find the moment before a mistake.
package struct HistoryCommand: ClientCommand {
    private static let limit = Flag(
        "limit", .number(in: 1...Int.max), "print only the newest N revisions (default: 20)")

    package static let entry = CommandEntry(
        "history", ["KEY"], "show what has changed, and when",
        details: """
            Prints the revisions that have changed these keys, newest first, back to the last compaction. Of a revision with many keys it prints their number and the first five.
            The times are by the leader's clock. To undo the change of revision N, run `holdfast undo` with --to-revision N-1.
            """,
        flags: [KeySelection.prefix, limit],
        examples: [
            .init("history config/region", "the versions of one key"),
            .init("history config/ --prefix", "when keys were put or deleted"),
        ]
    ) { line throws(UsageError) in
        let (key, isPrefix) = (try PrefixScope(line).prefix, try line.has(KeySelection.prefix))
        guard isPrefix || !key.isEmpty else { throw line.problem("KEY is empty; add --prefix to select all keys") }
        return HistoryCommand(key: key, isPrefix: isPrefix, limit: try line.value(of: limit) ?? 20)
    }

    private struct Row {
        var changes: ListedRevision
        /// For a put of the one key that was asked for.
        var version: ListedVersion?
    }

    let key: [UInt8]
    let isPrefix: Bool
    let limit: Int

    package var formats: [OutputFormat] { [.simple, .json] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        var request = InspectRequest()
        (request.name, request.linearizable) = (key, true)
        // The last row is held back, because the next page may continue it.
        var (rows, printed, compacted) = ([Row](), 0, Int64(0))
        try await context.withClient { client in
            // The list leaves out what the user may not read, and an empty one would say that nothing has changed.
            if isPrefix { _ = try await client.list(.prefix(Key(key)), limit: 1, withValues: false) }
            repeat {
                compacted = try await addPage(&request, to: &rows, client)
                let complete = rows.dropLast(request.from.isEmpty ? 0 : 1).prefix(limit - printed)
                context.showProgress("")
                for row in complete { try context.write(lines(row, context)) }
                (rows, printed) = (Array(rows.dropFirst(complete.count)), printed + complete.count)
                if request.from.count >= 8 {
                    let revision = request.from.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
                    context.showProgress("searching at revision \(revision)")
                }
            } while printed < limit && !request.from.isEmpty
            context.showProgress("")
        }
        if !rows.isEmpty || !request.from.isEmpty {
            context.note("there are older changes: raise --limit")
        } else if compacted > 1 {
            context.note("the history up to revision \(compacted) is compacted")
        } else if printed == 0 {
            context.note(isPrefix ? "no such key has changed" : "this key has no history; for a prefix add --prefix")
        }
        return .done
    }

    /// Advances the request, and returns the revision of the last compaction.
    private func addPage(_ request: inout InspectRequest, to rows: inout [Row], _ client: HoldfastClient) async throws
        -> Int64
    {
        guard isPrefix else {
            let page = try await client.inspect(.inspectHistory, request)
            (rows, request.from) = (rows + page.versions.map(row), page.next)
            return page.compacted
        }
        let page = try await client.ask(.inspectChanges, request)
        for changes in page.revisions {
            guard var last = rows.last?.changes, last.revision == changes.revision else {
                rows.append(Row(changes: changes))
                continue
            }
            (last.puts, last.deletions) = (last.puts &+ changes.puts, last.deletions &+ changes.deletions)
            last.putKeys += changes.putKeys.prefix(max(ListedRevision.keysMax - last.putKeys.count, 0))
            last.deletedKeys += changes.deletedKeys.prefix(max(ListedRevision.keysMax - last.deletedKeys.count, 0))
            rows[rows.count - 1].changes = last
        }
        request.from = page.next
        return page.compacted
    }

    private func row(_ version: ListedVersion) -> Row {
        var changes = ListedRevision()
        (changes.revision, changes.unixSeconds) = (version.revision, version.unixSeconds)
        guard version.version > 0 else {
            (changes.deletions, changes.deletedKeys) = (1, [key])
            return Row(changes: changes)
        }
        (changes.puts, changes.putKeys) = (1, [key])
        return Row(changes: changes, version: version)
    }

    private func lines(_ row: Row, _ context: CommandContext) -> Lines {
        let changes = row.changes
        let moment = Timestamp(millisecondsSince1970: Int64(clamping: min(changes.unixSeconds, 1 << 40) * 1_000))
        let time = changes.unixSeconds == 0 ? nil : String(moment.text.dropLast(".000Z".count)) + "Z"
        var lines = Lines()
        guard context.options.format != .json else {
            let object = JSONValue.members([
                "revision": .number(changes.revision), "time": time.map { .text($0) }, "puts": .unsigned(changes.puts),
                "deletions": .unsigned(changes.deletions), "put_keys": .array(changes.putKeys.map { .bytes($0) }),
                "deleted_keys": .array(changes.deletedKeys.map { .bytes($0) }),
                "value_start": row.version.map { .bytes($0.valueStart) },
                "value_bytes": row.version.map { .unsigned($0.valueBytes) },
            ])
            lines.add(object.encoded)
            return lines
        }
        let notation = context.notation == .text ? .visible : context.notation
        let value = row.version.map {
            "  \(Escapes.quoted($0.valueStart))\($0.valueBytes > $0.valueStart.count ? "…" : "")"
        }
        let parts = [("deleted", changes.deletions, changes.deletedKeys), ("put", changes.puts, changes.putKeys)]
        for (action, count, keys) in parts where count > 0 {
            let names = keys.map { notation.text(key: $0) }.joined(separator: ", ") + (count > keys.count ? ", …" : "")
            lines.add(
                "\((time ?? "unknown time").padded(to: 20))  revision \(changes.revision)  \(action) "
                    + (count == 1 ? names : "\(count) keys: \(names)") + (value ?? ""))
        }
        return lines
    }
}
