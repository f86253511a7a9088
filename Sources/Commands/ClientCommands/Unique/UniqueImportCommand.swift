internal import Holdfast
internal import JSON
internal import LinuxSystem

/// `unique import`: claims the names of a CSV file.
struct UniqueImportCommand: ClientCommand {
    private static let columns = Flag(
        "columns", .list("NAME,OWNER"), "titles of the two columns, or their numbers from 1 if there is no header")
    private static let encoding = Flag<CSVReader.Encoding>(
        "encoding", .anyCase(), "encoding of a file without a byte order mark (default: utf-8)")
    private static let separator = Flag<UInt8>(
        "separator",
        FlagValueType(placeholder: "CHARACTER", allowed: "one character such as ; or the word tab") {
            $0 == "tab" ? UInt8(ascii: "\t") : $0.utf8.count == 1 ? $0.utf8.first : nil
        }, "what separates the fields (default: found in the first rows)")
    private static let fileBytesMax = 1 << 30

    static let entry = CommandEntry(
        "import", ["NAMESPACE", "FILE"], "claim the names of a CSV file for their owners",
        details: """
            FILE has a name and an owner in each row, and up to 1 GiB; - reads standard input. Fields are separated by commas, semicolons, tabs or |. With a header that has
            titles such as name and owner, or username and id, it may have further columns. Of two names that collide, the first in the file is claimed.
            Rows that cannot be claimed are printed with their line, and the exit code is 1. Names that their owners have already stay as they are, so the command can be run again.
            """,
        flags: [columns, separator, encoding],
        examples: [
            .init("unique import users users.csv", "name and owner in each row"),
            .init("unique import users export.csv --columns nickname,customer_no", "two columns of a wider table"),
        ]
    ) { line throws(UsageError) in
        let columns = try line.value(of: columns)
        guard columns.map({ $0.count == 2 && $0[0] != $0[1] }) ?? true else {
            throw line.problem("--columns: use two different columns, such as name,owner or 2,1")
        }
        return UniqueImportCommand(
            namespace: line.words[0], path: line.words[1], columns: columns,
            separator: try line.value(of: separator), encoding: try line.value(of: encoding) ?? .utf8)
    }

    let namespace: String
    let path: String
    let columns: [String]?
    let separator: UInt8?
    let encoding: CSVReader.Encoding

    func run(in context: CommandContext) async throws -> ExitCode {
        var table = try read(in: context)
        context.note("\(table.count) rows: \(table.description)")
        let result = try await context.withClient { client in
            var job = NameImport(client.uniqueNames(in: namespace))
            defer { context.showProgress("") }
            do {
                // Also an empty file needs its namespace.
                _ = try await client.uniqueNames(in: namespace).check([])
                while try await job.advance(&table) { context.showProgress("\(job.done) of \(table.count) rows") }
            } catch let error as HoldfastError
                where job.claimed > 0 || job.hasWritten && error.kind != .permissionDenied
            {
                throw CommandError(
                    "\(error.message)\n\(job.done) of \(table.count) rows are done, and more may be. Run the command again to continue."
                )
            }
            return job
        }
        try show(result, in: context)
        return result.problems.isEmpty ? .done : .failed
    }

    private func read(in context: CommandContext) throws -> NameTable {
        let bytes: [UInt8]?
        do {
            bytes =
                path == "-" ? try context.console.readInput() : try File.contents(of: path, bytesMax: Self.fileBytesMax)
        } catch {
            throw CommandError("cannot read \(path): \(error)")
        }
        guard let bytes, bytes.count <= Self.fileBytesMax else {
            throw CommandError("\(path) has more than 1 GiB: divide it")
        }
        do throws(CommandError) {
            return try NameTable(CSVReader(bytes, encoding: encoding, separator: separator), columns: columns)
        } catch {
            throw CommandError("\(path): \(error.text).\nNothing was changed.")
        }
    }

    private func show(_ result: NameImport, in context: CommandContext) throws {
        let problems = result.problems.sorted { $0.entry.line < $1.entry.line }
        var lines = Lines(problems.map { "line \($0.entry.line): \(VisibleText.cell($0.entry.name)): \($0.reason)" })
        lines.add("\(result.claimed) claimed, \(result.known) claimed before, \(problems.count) not claimed")
        try context.show(
            lines,
            json: .members([
                "claimed": .number(result.claimed), "claimed_before": .number(result.known),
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
                problems.map { ["\($0.entry.line)", $0.entry.name, $0.entry.owner, $0.reason] }))
    }
}
