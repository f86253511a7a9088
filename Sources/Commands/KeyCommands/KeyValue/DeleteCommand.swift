package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `del`: deletes keys.
package struct DeleteCommand: ResponseCommand {
    private static let isRange = Flag("range", "accepted for etcdctl, without effect: END alone selects a range")

    package static let entry = CommandEntry(
        "del", KeySelection.words, "delete keys",
        details:
            "With END, deletes all keys from KEY up to, but not including, END. Prints the number of deleted keys.",
        flags: [KeySelection.prefix, KeySelection.fromKey, PutCommand.previous, isRange, WriteFlags.requestID],
        examples: [
            .init("del config/region", "one key"),
            .init("del workers/ --prefix --prev-kv", "all keys that begin with workers/, and print them"),
        ]
    ) { line throws(UsageError) in try DeleteCommand(line) }

    let request: DeleteRangeRequest
    let requestID: RequestID?

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        requestID = try line.value(of: WriteFlags.requestID)
        let (key, end) = try KeySelection(line).bounds
        request = DeleteRangeRequest(key: key, rangeEnd: end, prevKV: try line.has(PutCommand.previous))
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let response: DeleteRangeResponse = try await context.withClient {
            try await $0.change(.kvDeleteRange, request, id: requestID)
        }
        let notation = context.notation
        try context.show(
            response, Self.lines(response, notation), adding: [("deleted", .number(response.deleted))],
            table: request.prevKV
                ? notation.table(response.prevKVs)
                : TextTable(["deleted", "revision"], [["\(response.deleted)", "\(response.revision)"]]))
        return .done
    }

    static func lines(_ response: DeleteRangeResponse, _ notation: ByteNotation) -> Lines {
        var lines = Lines("\(response.deleted)")
        lines.add(notation.lines(response.prevKVs))
        return lines
    }
}
