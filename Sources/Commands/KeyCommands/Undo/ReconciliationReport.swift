internal import CommandCore
internal import Holdfast
internal import JSON
internal import LinuxSystem

/// The output of a ``Reconciliation``: a line for each key, the progress, and a summary.
struct ReconciliationReport {
    enum Kind: String, CaseIterable {
        // What differs.
        case missing, changed, extra, leased
        // What has become of it.
        case put, deleted, already, newer
        case tooLarge = "too-large"

        init(_ result: ConditionalWriter.Result, of difference: RangeDifference) {
            self =
                switch result {
                case .written: difference.expected == nil ? .deleted : .put
                case .already: .already
                case .newer: .newer
                case .tooLarge: .tooLarge
                }
        }
    }

    /// For each kind. A few changed keys must not scroll away behind many missing ones.
    private static let terminalLinesMax = 20
    private static let valueBytesShown = 40

    var compared = RangeComparison.Counts()
    private var counts: [Kind: Int] = [:]
    private let context: CommandContext
    private let writes: Bool
    private let deletesExtra: Bool
    private let linesMax: Int

    init(_ context: CommandContext, writes: Bool, deletesExtra: Bool) {
        (self.context, self.writes, self.deletesExtra) = (context, writes, deletesExtra)
        linesMax = context.options.format != .json && context.console.isTerminal(.output) ? Self.terminalLinesMax : .max
    }

    var written: Int { self[.put] + self[.deleted] }

    var hasFailures: Bool { self[.tooLarge] > 0 }

    private subscript(kind: Kind) -> Int { counts[kind] ?? 0 }

    mutating func add(_ differences: [(RangeDifference, Kind)]) throws(OutputClosed) {
        var lines = Lines()
        for (difference, kind) in differences {
            counts[kind, default: 0] += 1
            guard kind != .already, self[kind] <= linesMax else { continue }
            lines.add(context.options.format == .json ? difference.json(kind.rawValue).encoded : line(difference, kind))
        }
        if !lines.bytes.isEmpty {
            context.showProgress("")
            try context.write(lines)
        }
        context.showProgress("\(compared.keys) keys compared" + (writes ? ", \(written) written" : ""))
    }

    private func line(_ difference: RangeDifference, _ kind: Kind) -> [UInt8] {
        let line = difference.line(kind.rawValue, in: context.notation)
        guard case .changed(let expected, let actual) = difference, kind == .changed || kind == .put else {
            return line
        }
        return line + "  \(Self.start(of: actual.value)) -> \(Self.start(of: expected.value))".utf8
    }

    private static func start(of value: [UInt8]) -> String {
        Escapes.quoted(Array(value.prefix(valueBytesShown))) + (value.count > valueBytesShown ? "…" : "")
    }

    /// - Parameter flags: those with which a later run makes the writes that this one has shown.
    func finish(comparing seen: Revision, with source: String, flags: String) throws(OutputClosed) {
        context.showProgress("")
        let kinds: [Kind] =
            writes
            ? [.put, .deleted, .already, .newer, .extra, .leased, .tooLarge] : [.missing, .changed, .extra, .leased]
        var lines = Lines()
        if context.options.format == .json {
            let numbers: [(name: String, value: JSONValue)] =
                kinds.map { ($0 == .tooLarge ? "too_large" : $0.rawValue, .number(self[$0])) }
                + [("same", .number(compared.same)), ("seen_revision", .number(seen.number))]
            lines.add(JSONValue.object(numbers).encoded)
        } else {
            let parts = kinds.filter { self[$0] > 0 }.map { "\(self[$0]) \($0.rawValue)" } + ["\(compared.same) same"]
            lines.add("revision \(seen) compared with \(source): \(parts.joined(separator: ", "))")
        }
        try context.write(lines)
        for note in notes(flags: flags) { context.note(note) }
    }

    private func notes(flags: String) -> [String] {
        let planned = self[.missing] + self[.changed] + (deletesExtra ? self[.extra] : 0)
        let notes: [(isDue: Bool, text: String)] = [
            (
                counts.contains { $0.key != .already && $0.value > linesMax },
                "Only \(linesMax) keys of each kind are shown. A pipe gets all."
            ),
            (self[.extra] > 0 && !deletesExtra, "Extra keys stay without --delete-extra."),
            (self[.leased] > 0, "Keys with a lease stay as they are."),
            (self[.newer] > 0, "Newer keys were written after the seen revision, and stay. A new preview shows them."),
            (hasFailures, "Keys that are too large were not written: raise --max-request-bytes of the members."),
            (!writes && planned > 0, "Nothing was changed. To write this, repeat the command with \(flags)"),
        ]
        return notes.filter(\.isDue).map(\.text)
    }
}
