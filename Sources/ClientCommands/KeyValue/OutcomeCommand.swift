internal import Holdfast
internal import JSON

/// `outcome`: finds out what became of a write with a request ID.
struct OutcomeCommand: ClientCommand {
    static let entry = CommandEntry(
        "outcome", ["ID"], "show whether a write with --request-id was applied",
        details: """
            Prints "applied at revision N", "not applied in the last 12 hours" or "unknown"; the exit code is 0 only for the first. The cluster may have forgotten
            an older write. After "not applied" the ID can no longer be used. To make sure that a write happens, send it again with the same ID instead.
            """,
        examples: [.init("outcome order-17", "after `put --request-id order-17` was interrupted")]
    ) { line throws(UsageError) in
        guard let id = FlagValueType.requestID.read(line.words[0]) else {
            throw line.problem("ID: use \(FlagValueType.requestID.allowed)")
        }
        return OutcomeCommand(id: id)
    }

    static let flag = Flag(
        "request-id", .requestID,
        "a name for this write: for 12 hours, repeating it changes nothing and prints the first result")

    let id: RequestID

    func run(in context: CommandContext) async throws -> ExitCode {
        let outcome = try await context.withClient { try await $0.outcome(of: id) }
        let (state, revision): (String, Revision?) =
            switch outcome {
            case .applied(let revision): ("applied", revision)
            case .notApplied: ("not applied", nil)
            case .forgotten: ("unknown", nil)
            }
        // The cluster cannot tell an ID that it has forgotten from one that it never saw.
        let hours = outcome == .notApplied ? RequestID.lifetime.components.seconds / 3_600 : nil
        let text = state + (hours.map { " in the last \($0) hours" } ?? "")
        try context.show(
            Lines(text + (revision.map { " at revision \($0)" } ?? "")),
            json: .members([
                "outcome": .text(state), "revision": revision.map { .number($0.number) },
                "in_last_hours": hours.map { .number($0) },
            ]),
            table: TextTable(["outcome", "revision"], [[text, revision?.description ?? ""]]))
        return revision == nil ? .failed : .done
    }
}

extension FlagValueType where Value == RequestID {
    static let requestID = Self(placeholder: "ID", allowed: "a name of 1 to 128 bytes") { text in
        (1...128).contains(text.utf8.count) ? RequestID(text) : nil
    }
}
