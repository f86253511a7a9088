package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import Observability

/// `audit`: shows who changed keys, and chooses the keys whose writes are recorded.
package struct AuditCommand: ClientCommand {
    private static let since = Flag("since", .duration, "only records that are at most this old, such as 2h")
    private static let limit = Flag("limit", .number(in: 1...Int.max), "print only the newest N records (default: 100)")
    private static let isExact = Flag("exact", "PREFIX is a whole key")
    private static let access = Flag("access", "only changes of users, roles, certificates, quotas and members")
    private static let isJSON = Flag("json", "same as -w json")
    private static let keep = Flag("keep", .duration, "for configure: delete records at this age (default: 30d)")
    private static let size = Flag(
        "size", .number("BYTES", in: 1...Int.max),
        "for configure: beyond this size delete the oldest values, then the oldest records (default: 16777216)")
    private static let keepsValues = Flag(
        "values", "for configure: also record the new and the replaced value; --values=false ends that")

    package static let entry = CommandEntry(
        "audit", ["[configure|disable|ranges|show]", "[PREFIX]"], "show who changed keys or access, and when",
        details: """
              audit configure PREFIX   record all writes to these keys, or change the settings; "" is all keys
              audit disable PREFIX     stop recording them
              audit ranges             list the prefixes that are recorded
              audit [show] PREFIX      print the records, newest first

            A new prefix inside a recorded one inherits the settings that you do not give. Changes of users, roles, certificates, quotas and members are always recorded, and printed without a PREFIX.
            With authentication, these commands need the role root.
            """,
        flags: [since, limit, isExact, access, isJSON, keep, size, keepsValues],
        examples: [
            .init("audit configure config/ --keep 90d --values", "record the writes below config/ with their values"),
            .init("audit config/ --since 2h", "who changed the configuration"),
            .init("audit --access", "who changed users, roles or members"),
        ]
    ) { line throws(UsageError) in
        let verb = ["configure", "disable", "ranges", "show"].first { $0 == line.word(0) }
        let position = verb == nil ? 0 : 1
        guard line.words.count <= (verb == "ranges" ? 1 : position + 1) else {
            throw line.problem("too many arguments")
        }
        let prefix = line.word(position) == nil ? nil : try line.bytes(position)
        let hasSettings = [keep.name, size.name, keepsValues.name].contains { line.flags[$0] != nil }
        guard verb == "configure" || !hasSettings else {
            throw line.problem("--keep, --size and --values belong to `audit configure`")
        }
        guard try !line.has(access) || (prefix == nil && (verb ?? "show") == "show") else {
            throw line.problem("--access only selects records, and takes no PREFIX")
        }
        guard verb == "configure" || verb == "disable" else {
            return verb == "ranges" ? AuditRangesCommand() : try AuditCommand(prefix ?? [], line)
        }
        guard try !line.has(isExact) else {
            throw line.problem("--exact only selects records: a range is always a prefix")
        }
        guard let prefix else { throw line.problem("missing PREFIX; \"\" is all keys") }
        var range = AuditedRange()
        (range.prefix, range.disabled, range.values) = (prefix, verb == "disable", try line.has(keepsValues))
        (range.milliseconds, range.bytes) = (
            try line.value(of: keep).map(milliseconds) ?? 0, UInt64(try line.value(of: size) ?? 0)
        )
        return ChangeCommand {
            [range, namesValues = line.flags[keepsValues.name] != nil] client in
            var range = range
            for (bit, isKept) in [range.milliseconds == 0, range.bytes == 0, !namesValues].enumerated() where isKept {
                range.kept |= 1 << bit
            }
            let known: AuditedRanges = try await client.ask(.auditRanges, PolicyListRequest())
            let outer = known.ranges.filter { !$0.disabled && $0.prefix != prefix && prefix.starts(with: $0.prefix) }
                .max { $0.prefix.count < $1.prefix.count }
            let old = known.ranges.first { $0.prefix == prefix }
            _ = try await client.change(.auditConfigure, range)
            guard range.disabled else {
                let change = old?.disabled == true ? " again" : ""
                let age = DurationText.write(.milliseconds(range.milliseconds))
                let loss =
                    range.bytes > 0 && range.bytes < old?.usedBytes ?? 0
                    ? "; the oldest values or records are deleted to fit the size"
                    : range.milliseconds > 0 && range.milliseconds < old?.milliseconds ?? 0
                        ? "; records older than \(age) are deleted" : ""
                return "writes to \(Escapes.quoted(prefix)) are recorded\(change)\(loss)"
            }
            let inner = known.ranges.filter { !$0.disabled && $0.prefix != prefix && $0.prefix.starts(with: prefix) }
            let exceptions =
                inner.isEmpty ? "" : ", except in " + inner.map { Escapes.quoted($0.prefix) }.joined(separator: ", ")
            guard let next = outer else {
                return "writes to \(Escapes.quoted(prefix)) are no longer recorded\(exceptions)"
            }
            return
                "writes to \(Escapes.quoted(prefix)) are now recorded in \(Escapes.quoted(next.prefix))\(next.values ? ", with their values" : "")"
        }
    }

    private var request = ReadAuditRequest()
    private let count: Int
    private let isJSON: Bool

    private init(_ prefix: [UInt8], _ line: ParsedArguments) throws(UsageError) {
        (request.name, request.exact, request.access) = (prefix, try line.has(Self.isExact), try line.has(Self.access))
        request.milliseconds = try line.value(of: Self.since).map(Self.milliseconds) ?? 0
        (count, isJSON) = (try line.value(of: Self.limit) ?? 100, try line.has(Self.isJSON))
    }

    private static func milliseconds(_ duration: Duration) -> UInt64 {
        UInt64(max(min(duration / .milliseconds(1), 1e18), 1))
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        var (context, request) = (context, request)
        if isJSON { context.options.format = .json }
        var (entries, last, wasDisabled) = ([AuditEntry](), ReadAuditResponse(), false)
        try await context.withClient { client in
            repeat {
                (request.before, request.limit) = (last.next, UInt64(count - entries.count))
                last = try await client.ask(.auditRead, request)
                entries += last.entries
                wasDisabled = wasDisabled || last.wasDisabled
            } while last.next != 0 && entries.count < count
        }
        try context.show(
            Lines(entries.flatMap(Self.lines)), json: .array(entries.map(Self.json)),
            table: TextTable(
                ["time", "who", "action", "key", "revision"],
                entries.map { [Self.time($0), Self.author($0), $0.action, Self.subject($0), "\($0.revision)"] }))
        if wasDisabled {
            context.note(
                "warning: a range around these keys was disabled or configured in this time, so writes may be missing unless another range has recorded them"
            )
        }
        if last.next != 0 { context.note("there may be older records: raise --limit") }
        if last.lostThroughUnixMilliseconds > 0 { context.note(Self.loss(last.lostThroughUnixMilliseconds)) }
        if request.access, !last.audited {
            context.note("changes of access are recorded after `holdfast upgrade finish`")
        } else if entries.allSatisfy({ !$0.change.isEmpty }) || request.exact, !last.audited {
            context.note("writes to these keys are not recorded: see `holdfast help audit`")
        } else if !last.audited, !request.name.isEmpty {
            context.note("not all writes to these keys are recorded now: see `holdfast audit ranges`")
        }
        return .done
    }

    fileprivate static func loss(_ unixMilliseconds: UInt64) -> String {
        let time = Timestamp(millisecondsSince1970: Int64(clamping: unixMilliseconds)).text
        return
            "warning: records up to \(time) were deleted before their age; unless an operator has cleared them, the range is full: raise its --size"
    }

    private static func time(_ entry: AuditEntry) -> String {
        Timestamp(millisecondsSince1970: Int64(clamping: entry.unixMilliseconds)).text
    }

    private static func subject(_ entry: AuditEntry) -> String {
        entry.change.isEmpty ? Escapes.quoted(entry.key) : VisibleText.cell(entry.change)
    }

    private static func author(_ entry: AuditEntry) -> String {
        guard entry.action != "expire", entry.change.isEmpty || entry.member != 0 || !entry.user.isEmpty else {
            return "the cluster"
        }
        let details = [("from", entry.address), ("with the certificate", entry.certificate)].filter { !$0.1.isEmpty }
        return VisibleText.cell(
            ([entry.user.isEmpty ? "a client" : "user \(entry.user)"] + details.map { "\($0) \($1)" }).joined(
                separator: " "))
    }

    static func lines(_ entry: AuditEntry) -> [String] {
        let (key, lease) = (Escapes.quoted(entry.key), LeaseID(entry.lease))
        let action =
            switch entry.action {
            case "create": "created \(key)"
            case "update": "changed \(key)"
            case "delete": "deleted \(key)"
            case "revoke": "deleted \(key) by revoking lease \(lease)"
            case "expire": "deleted \(key), because lease \(lease) expired,"
            case "configure": "configured the audit of \(key)"
            case "clear": "deleted the audit records of \(key)"
            case "disable": "disabled the audit of \(key)"
            case "access": subject(entry)
            default: "\(VisibleText.cell(entry.action)) \(key)"
            }
        let request = entry.requestID.isEmpty ? "" : " (request \(VisibleText.cell(entry.requestID)))"
        return ["\(time(entry)) \(author(entry)) \(action) at revision \(entry.revision)\(request)"]
            + (entry.hasPrevious ? ["  - \(Escapes.quoted(entry.previous))"] : [])
            + (entry.hasValue ? ["  + \(Escapes.quoted(entry.value))"] : [])
    }

    private static func json(_ entry: AuditEntry) -> JSONValue {
        func text(_ text: String) -> JSONValue? { text.isEmpty ? nil : .text(text) }
        return .members([
            "time": .text(time(entry)), "cluster_milliseconds": .unsigned(entry.clusterMilliseconds),
            "action": .text(entry.action),
            "key": entry.change.isEmpty ? .bytes(entry.key) : nil, "change": text(entry.change),
            "revision": .number(entry.revision), "user": text(entry.user),
            "certificate": text(entry.certificate), "address": text(entry.address),
            "member": entry.member == 0 ? nil : .text(String(entry.member, radix: 16)),
            "request_id": text(entry.requestID),
            "lease": entry.lease == 0 ? nil : .number(entry.lease), "value_bytes": .unsigned(entry.valueBytes),
            "value": entry.hasValue ? .bytes(entry.value) : nil,
            "previous": entry.hasPrevious ? .bytes(entry.previous) : nil,
        ])
    }
}

/// `audit ranges`.
private struct AuditRangesCommand: ClientCommand {
    func run(in context: CommandContext) async throws -> ExitCode {
        let response: AuditedRanges = try await context.withClient {
            try await $0.ask(.auditRanges, PolicyListRequest())
        }
        let table = TextTable(
            ["prefix", "state", "records", "size", "kept for"],
            response.ranges.map { range in
                [
                    Escapes.quoted(range.prefix),
                    range.disabled ? "disabled" : range.values ? "with values" : "without values",
                    "\(range.records)",
                    [range.usedBytes, range.bytes].map { ByteCount.text(Int64(clamping: $0)) }.joined(
                        separator: " of "),
                    DurationText.write(.milliseconds(range.milliseconds)),
                ]
            })
        let objects: [JSONValue] = response.ranges.map { range in
            .members([
                "prefix": .bytes(range.prefix), "disabled": .flag(range.disabled), "values": .flag(range.values),
                "milliseconds": .unsigned(range.milliseconds), "bytes": .unsigned(range.bytes),
                "records": .unsigned(range.records),
                "used_bytes": .unsigned(range.usedBytes),
                "lost_through_unix_milliseconds": range.lostThroughUnixMilliseconds == 0
                    ? nil : .unsigned(range.lostThroughUnixMilliseconds),
            ])
        }
        try context.show(table.lines, json: .array(objects), table: table)
        for range in response.ranges where range.lostThroughUnixMilliseconds > 0 {
            context.note("\(Escapes.quoted(range.prefix)): \(AuditCommand.loss(range.lostThroughUnixMilliseconds))")
        }
        return .done
    }
}
