package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `txn`: executes several comparisons and changes atomically.
package struct TransactionCommand: ResponseCommand {
    private static let isInteractive = Flag("interactive", letter: "i", "prompt for each part of the transaction")

    package static let entry = CommandEntry(
        "txn", ["[FILE]"], "run several operations in one atomic step, if comparisons hold",
        details: """
            FILE, or standard input, has three parts, separated by empty lines: comparisons; operations to run if all comparisons hold; operations to run otherwise.

              mod("config/region") = "42"

              put config/region us
              put config/region-changed-by ann

              get config/region

            Comparisons are of value, version, create (the revision at which the key was created), mod (that of its last change) and lease, with =, !=, < and >.
            Operations are get, put and del, with their flags. A word is taken as it is, unless it begins with a quote; double quotes allow escapes such as \\n.
            Lines that begin with # are comments. With -i an empty line ends each part, and the third one runs the transaction.
            """,
        flags: [isInteractive, WriteFlags.requestID],
        examples: [
            .init("txn move.txt", "run the transaction in a file"),
            .init("txn <<< $'version(\"lock\") = 0\\n\\nput lock me\\n'", "put a key if it does not exist"),
        ]
    ) { line throws(UsageError) in try TransactionCommand(line) }

    private static let scriptBytesMax = 64 << 20
    private static let prompts = [
        "compares:", "success requests (get, put, del):", "failure requests (get, put, del):",
    ]

    /// The script file; nil for standard input.
    let path: String?
    let isInteractive: Bool
    let requestID: RequestID?

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        requestID = try line.value(of: WriteFlags.requestID)
        path = line.word(0) == "-" ? nil : line.word(0)
        isInteractive = try line.has(Self.isInteractive)
        guard !isInteractive || path == nil else { throw line.problem("FILE cannot be used with --interactive") }
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let script: TransactionScript
        do {
            // etcdctl does not run a script whose writer has ended early.
            let needsEnd = isInteractive || (context.dialect == .etcdctl && path == nil)
            script =
                needsEnd
                ? try ask(context)
                : try TransactionScript(context.console.read(path, bytesMax: Self.scriptBytesMax), context.options)
        } catch let mistake as TransactionScript.Failure {
            throw UsageError("txn", "line \(mistake.line): \(mistake.problem)\nNothing was changed.")
        }
        let result: TxnResponse = try await context.withClient {
            try await $0.change(.kvTxn, script.request, id: requestID)
        }
        let (notation, title) = (context.notation, result.succeeded ? "SUCCESS" : "FAILURE")
        var lines = Lines(title)
        for response in result.responses {
            lines.add("")
            lines.add(Self.lines(response, notation))
        }
        let members: [(name: String, value: JSONValue)] = [("succeeded", .flag(false)), ("responses", .array([]))]
        try context.show(
            result, lines, adding: members,
            table: TextTable(
                ["outcome", "answer"],
                result.responses.map {
                    [title, String(decoding: Self.lines($0, notation).bytes.dropLast(), as: UTF8.self)]
                }))
        return .done
    }

    /// Reads the script from standard input. As in etcdctl, it ends with the third empty line, also if the writer keeps its end open.
    private func ask(_ context: CommandContext) throws -> TransactionScript {
        var script = TransactionScript(context.options)
        var (requested, bytes) = (-1, 0)
        // Text that follows must not be left unread.
        while script.part != .end || context.console.hasMoreInput() {
            if isInteractive, script.part != .end, script.part.rawValue > requested {
                requested = script.part.rawValue
                try context.write(Lines(Self.prompts[requested]))
            }
            guard let line = try context.console.readLine() else { break }
            bytes += line.count + 1
            guard bytes <= Self.scriptBytesMax else { throw Console.excess(of: nil, over: Self.scriptBytesMax) }
            try script.add(line[...])
        }
        guard script.part == .end else {
            throw CommandError(
                "standard input ended before the transaction was complete\nNothing was changed.", code: .usage)
        }
        return script
    }

    private static func lines(_ response: ResponseOp, _ notation: ByteNotation) -> Lines {
        switch response.response {
        case .range(let found): notation.lines(found.kvs)
        case .put(let put): PutCommand.lines(put, notation)
        case .deleteRange(let deletion): DeleteCommand.lines(deletion, notation)
        case .txn, nil: Lines()
        }
    }
}
