package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `get`: reads keys.
package struct GetCommand: ResponseCommand {
    private static let revision = Flag("rev", .number(in: 0...Int.max), "read the keys as they were at this revision")
    private static let limit = Flag("limit", .number(in: 0...Int.max), "maximum number of keys (default: no limit)")
    private static let keysOnly = Flag("keys-only", "print keys without values")
    static let valueOnly = Flag("print-value-only", "print values without keys")
    private static let countOnly = Flag("count-only", "print only the number of keys")
    private static let consistency = Flag<ReadConsistency>(
        "consistency", .choice(),
        "l: linearizable, always current; s: serializable, from one member's data, which may be older (default: l)")
    private static let order = Flag<SortDirection>("order", .anyCase(), "sort order (default: ASCEND)")
    private static let target = Flag<SortTarget>("sort-by", .anyCase(), "sort by this property (default: KEY)")

    package static let entry = CommandEntry(
        "get", KeySelection.words, "read keys",
        details: """
            With END, reads all keys from KEY up to, but not including, END. If the key does not exist, prints nothing and exits with 0. With -w json and -w fields, count is the number of all selected keys, regardless of --limit.
            """,
        flags: [
            KeySelection.prefix, KeySelection.fromKey, limit, revision, target, order, keysOnly, valueOnly, countOnly,
            consistency,
        ],
        examples: [
            .init("get config/region --print-value-only", "the value, for a script"),
            .init("get config/ --prefix", "all keys that begin with config/"),
            .init("get config/region --rev 42", "the value at revision 42"),
            .init("get config/ --prefix --sort-by MODIFY --order DESCEND --limit 1", "the key that was changed last"),
        ]
    ) { line throws(UsageError) in try GetCommand(line) }

    /// The parts of the keys to print.
    private enum Part: Sendable { case pairs, keys, values, count }

    let request: RangeRequest
    private let part: Part

    init(_ line: ParsedArguments) throws(UsageError) {
        try line.reject([Self.keysOnly, Self.valueOnly, Self.countOnly])
        let (key, end) = try KeySelection(line).bounds
        var request = RangeRequest(key: key, rangeEnd: end)
        request.revision = Int64(try line.value(of: Self.revision) ?? 0)
        request.limit = Int64(try line.value(of: Self.limit) ?? 0)
        request.keysOnly = try line.has(Self.keysOnly)
        request.countOnly = try line.has(Self.countOnly)
        request.serializable = try line.value(of: Self.consistency) == .serializable
        request.sortTarget = try line.value(of: Self.target)?.message ?? .key
        request.sortOrder = try line.value(of: Self.order)?.message ?? .none
        // This is the default order anyway, and a member that sorts reads all keys first.
        if request.sortTarget == .key, request.sortOrder == .ascend { request.sortOrder = .none }
        self.request = request
        part = request.keysOnly ? .keys : request.countOnly ? .count : try line.has(Self.valueOnly) ? .values : .pairs
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let found: RangeResponse = try await context.withClient { try await $0.ask(.kvRange, request) }
        try context.show(
            found, lines(found, context),
            // Unlike etcdctl, `holdfast` also prints an empty list and a count of 0.
            adding: [("kvs", .array([])), ("count", .number(found.count))],
            table: part == .count
                ? TextTable(["count", "revision"], [["\(found.count)", "\(found.revision)"]])
                : context.notation.table(found.kvs))
        return .done
    }

    private func lines(_ found: RangeResponse, _ context: CommandContext) -> Lines {
        var lines = Lines()
        switch part {
        case .pairs: return context.notation.lines(found.kvs)
        // etcdctl prints an empty line for each omitted value.
        case .keys where context.dialect == .etcdctl: return context.notation.lines(found.kvs)
        case .keys: for pair in found.kvs { lines.add(context.notation.writeKey(pair.key)) }
        case .values: for pair in found.kvs { lines.add(context.notation.write(pair.value)) }
        case .count: lines.add("\(found.count)")
        }
        return lines
    }
}

/// The raw values are etcdctl's letters.
private enum ReadConsistency: String, CaseIterable, Sendable {
    case linearizable = "l"
    case serializable = "s"
}

private enum SortDirection: String, CaseIterable, Sendable {
    case ascend = "ASCEND"
    case descend = "DESCEND"

    var message: RangeRequest.SortOrder { self == .ascend ? .ascend : .descend }
}

private enum SortTarget: String, CaseIterable, Sendable {
    case key = "KEY"
    case create = "CREATE"
    case modify = "MODIFY"
    case value = "VALUE"
    case version = "VERSION"

    var message: RangeRequest.SortTarget {
        switch self {
        case .key: .key
        case .create: .create
        case .modify: .mod
        case .value: .value
        case .version: .version
        }
    }
}
