package import CommandCore
internal import Holdfast
internal import JSON

/// `unique import`: claims the names of a CSV file.
package struct UniqueImportCommand: CheckingCommand {
    private static let columns = Flag(
        "columns", .list("NAME,OWNER"), "titles of the two columns, or their numbers from 1")
    private static let header = Flag(
        "header", .number(in: 0...Int.max), "line of the header; 0 if the file has none (default: found by its titles)")
    private static let encoding = Flag(
        "encoding", .text("NAME"), "encoding of a file without a byte order mark, such as windows-1252 (default: utf-8)"
    )
    private static let separator = Flag<Unicode.Scalar>(
        "separator",
        FlagValueType(placeholder: "CHARACTER", allowed: "one character such as ; or the word tab") {
            $0 == "tab" ? "\t" : $0.utf8.count == 1 ? $0.unicodeScalars.first : nil
        }, "what separates the fields (default: found in the first rows)")
    private static let lacksQuotes = Flag("no-quotes", "quotes are ordinary text, as in the output of mysql --batch")
    private static let isDryRun = Flag(
        "dry-run", "change nothing; print the columns, the first rows, and those that would not be claimed")
    private static let isVerbatim = Flag(
        "verbatim", "also claim values that look mangled by an exporter, such as NULL or 1-Mar")
    private static let keepsRules = Flag(
        "keep-rules", "import an export into a namespace that has other rules, and apply that namespace's rules")
    private static let fileBytesMax = 1 << 30
    private static let rowsShown = 5

    static let entry = CommandEntry(
        "import", ["NAMESPACE", "FILE"], "claim the names of a CSV file for their owners",
        details: """
            FILE has a name and an owner in each row, and up to 1 GiB; - reads standard input. Fields are separated by commas, semicolons, tabs or |. With a header that has
            titles such as name and owner, or username and id, it may have further columns. If it is not certain which column is which, the file is rejected.
            A file of `holdfast unique export` also creates the namespace, if that does not exist. Of two names that collide, the first in the file is claimed.
            Rows that cannot be claimed are printed with their line, and the exit code is 1. A name that its owner has already stays as it is, so you can run the command again.
            """,
        flags: [columns, header, separator, encoding, lacksQuotes, isDryRun, isVerbatim, keepsRules],
        examples: [
            .init("unique import users users.csv --dry-run", "see how the file is understood"),
            .init("unique import users users.csv", "name and owner in each row"),
            .init("unique import users export.csv --columns nickname,customer_no", "two columns of a wider table"),
            .init("unique import users rows.csv --columns 2,1 --header 0", "owner and name, without a header"),
        ]
    ) { line throws(UsageError) in
        let columns = try line.value(of: columns)
        guard columns.map({ $0.count == 2 && $0[0] != $0[1] }) ?? true else {
            throw line.problem("--columns: use two different columns, such as name,owner or 2,1")
        }
        let encoding = try line.value(of: encoding) ?? "UTF-8"
        // For iconv an empty name is that of the locale, and text after a slash can make it drop characters.
        guard !encoding.isEmpty, !encoding.contains("/") else {
            throw line.problem("--encoding: use a name such as windows-1252")
        }
        return UniqueImportCommand(
            namespace: line.words[0], path: line.words[1], columns: columns, headerLine: try line.value(of: header),
            separator: try line.value(of: separator), encoding: encoding,
            hasQuotes: try !line.has(lacksQuotes), isDryRun: try line.has(isDryRun),
            isVerbatim: try line.has(isVerbatim), keepsRules: try line.has(keepsRules))
    }

    let namespace: String
    let path: String
    let columns: [String]?
    let headerLine: Int?
    let separator: Unicode.Scalar?
    let encoding: String
    let hasQuotes: Bool
    let isDryRun: Bool
    let isVerbatim: Bool
    let keepsRules: Bool

    package func run(in context: CommandContext) async throws -> ExitCode {
        var table = try read(in: context)
        context.note("\(table.count) rows: \(table.description)")
        let first = isDryRun ? try firstEntries(of: table) : []
        let result = try await context.withClient { client -> NameImport? in
            let names = client.uniqueNames(in: namespace)
            guard let restores = try await prepare(names, &table, in: context) else { return nil }
            var job = NameImport(names, restores: restores, isDryRun: isDryRun)
            defer { context.showProgress("") }
            do {
                while try await job.advance(&table) { context.showProgress("\(job.done) of \(table.count) rows") }
            } catch let error as HoldfastError
                where job.hasWritten && (job.claimed > 0 || error.kind != .permissionDenied)
            {
                var stop = CommandError(
                    "\(error.message)\n\(job.done) of \(table.count) rows are done, and more may be. Run the command again to continue."
                )
                stop.cause = error
                throw stop
            }
            return job
        }
        var summary = Summary(first: first)
        if let result {
            summary.add(result)
        } else {
            while let entry = try table.next() { summary.add(unchecked: entry) }
        }
        try show(summary, in: context)
        if summary.problems.contains(where: \.entry.isDoubtful) {
            context.note("if the values that look mangled or misplaced are right, add --verbatim to claim them")
        }
        return summary.problems.isEmpty ? .done : .failed
    }

    private struct Summary {
        var first: [NameTable.Entry]
        var claimed = 0
        var known = 0
        var blocks = 0
        var expired = 0
        var problems: [(entry: NameTable.Entry, reason: String)] = []

        mutating func add(_ job: NameImport) {
            (claimed, known, blocks, expired) = (job.claimed, job.known, job.blocks, job.expired)
            problems = job.problems.sorted { $0.entry.line < $1.entry.line }
        }

        mutating func add(unchecked entry: NameTable.Entry) {
            if let defect = entry.defect { return problems.append((entry, defect)) }
            if entry.kind == .claim { claimed += 1 } else { blocks += 1 }
        }
    }

    private func firstEntries(of table: NameTable) throws -> [NameTable.Entry] {
        var (table, entries) = (table, [NameTable.Entry]())
        while entries.count < Self.rowsShown, let entry = try table.next() { entries.append(entry) }
        return entries
    }

    /// Creates the namespace of an export. Returns whether the file restores it, whatever its rules; nil if a dry run cannot compare with it.
    private func prepare(_ names: UniqueNames, _ table: inout NameTable, in context: CommandContext) async throws
        -> Bool?
    {
        guard let policy = table.policy else {
            do throws(HoldfastError) {
                // Also an empty file needs its namespace.
                _ = try await names.check([])
                let steps = try await steps(of: names)
                table.ignoresPadding = steps.contains("trim") || steps.contains("unicode")
                return false
            } catch {
                guard isDryRun, error.code == .notFound else { throw error }
                context.note("namespace \(namespace) does not exist yet, so only the file is checked")
                return nil
            }
        }
        if let known = try await names.definition() {
            let isSame = known.policy.meansSame(as: policy)
            guard isSame || keepsRules else {
                throw CommandError(
                    "namespace \(namespace) has other rules than the file. Import into a new namespace, or add --keep-rules to claim the names by the present rules.\nNothing was changed."
                )
            }
            guard isSame, known.claims > 0 else { return isSame }
            // An import that was interrupted has left only names of this file.
            var (trial, rows) = (NameImport(names, restores: true, isDryRun: true), table)
            while try await trial.advance(&rows) {}
            return trial.known >= known.claims
        }
        if !isDryRun { try await names.define(policy, isExported: true) }
        context.note("namespace \(namespace) \(isDryRun ? "would be" : "was") created with the rules in the file")
        return isDryRun ? nil : true
    }

    /// None for a user that may claim names but not read the rules. Names with spaces around them are then reported.
    private func steps(of names: UniqueNames) async throws(HoldfastError) -> [String] {
        do { return try await names.definition()?.policy.steps ?? [] } catch {
            guard error.kind == .permissionDenied else { throw error }
            return []
        }
    }

    private func read(in context: CommandContext) throws -> NameTable {
        let bytes = try context.console.read(path == "-" ? nil : path, bytesMax: Self.fileBytesMax)
        do throws(CommandError) {
            return try NameTable(
                CSVReader(bytes, encoding: encoding, separator: separator, hasQuotes: hasQuotes), columns: columns,
                headerLine: headerLine, isVerbatim: isVerbatim)
        } catch {
            throw CommandError("\(path): \(error.text).\nNothing was changed.")
        }
    }

    private func show(_ result: Summary, in context: CommandContext) throws {
        let (problems, verb) = (result.problems, isDryRun ? "would be claimed" : "claimed")
        var lines = Lines(result.first.map { VisibleText.cell("line \($0.line): name \($0.name), owner \($0.owner)") })
        lines.add(Lines(problems.map { "line \($0.entry.line): \(VisibleText.cell($0.entry.name)): \($0.reason)" }))
        lines.add(
            "\(result.claimed) \(verb), \(result.known) claimed before, \(problems.count) not claimed"
                + (result.blocks > 0 ? "; blocks and quarantines: \(result.blocks)" : "")
                + (result.expired > 0 ? "; ended since the export: \(result.expired)" : ""))
        try context.show(
            lines,
            json: .members([
                "claimed": .number(result.claimed), "claimed_before": .number(result.known),
                "blocks": result.blocks > 0 ? .number(result.blocks) : nil,
                "expired": result.expired > 0 ? .number(result.expired) : nil,
                "first_rows": isDryRun
                    ? .array(
                        result.first.map {
                            .members(["line": .number($0.line), "name": .text($0.name), "owner": .text($0.owner)])
                        }) : nil,
                "not_claimed": .array(
                    problems.map {
                        .members([
                            "line": .number($0.entry.line), "name": .text($0.entry.name),
                            "owner": .text($0.entry.owner),
                            "reason": .text($0.reason),
                        ])
                    }),
            ]),
            table: TextTable(
                ["line", "name", "owner", "reason"],
                result.first.map { ["\($0.line)", $0.name, $0.owner, ""] }
                    + problems.map { ["\($0.entry.line)", $0.entry.name, $0.entry.owner, $0.reason] }))
    }
}
