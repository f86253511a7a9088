internal import Holdfast
internal import JSON

/// `outcome`: finds out what became of a write with a request ID.
struct OutcomeCommand: ClientCommand {
    static let entry = CommandEntry(
        "outcome", ["ID"], "show whether a write with --request-id was applied",
        details: """
            Prints "applied at revision N", "not applied" or "unknown"; the exit code is 0 only for the first. A write that was rejected, or changed nothing because
            a comparison failed, is "not applied", with the reason. After "not applied in the last 12 hours" the ID can no longer be used; the cluster may have forgotten
            an older write. To make sure that a write happens, send it again with the same ID instead. An ID belongs to the user who sent it.
            It may also have a form that errors and the audit log print: u/NAME or c/CLIENT/SEQUENCE.
            """,
        examples: [.init("outcome order-17", "after `put --request-id order-17` was interrupted")]
    ) { line throws(UsageError) in
        guard let id = FlagValueType.requestID.read(line.words[0]) else {
            throw line.problem("ID: use \(FlagValueType.requestID.allowed)")
        }
        return OutcomeCommand(id: id, printed: RequestID(description: line.words[0]))
    }

    static let flag = Flag(
        "request-id", .requestID,
        "a name for this write: for 12 hours, repeating it changes nothing and prints the first result")

    let id: RequestID
    /// The same argument as an ID that an error or the audit log has printed, such as `c/7/1`.
    let printed: RequestID?

    func run(in context: CommandContext) async throws -> ExitCode {
        let report = try await context.withClient { client in
            let report = try await client.report(on: id)
            guard let printed, report.outcome == .notApplied, report.rejection == nil, report.failedAt == nil else {
                return report
            }
            do throws(HoldfastError) {
                return try await client.report(on: printed)
            } catch {
                guard error.kind == .invalid else { throw error }
                return report
            }
        }
        let (state, revision): (String, Revision?) =
            switch report.outcome {
            case .applied(let revision): ("applied", revision)
            case .notApplied: ("not applied", nil)
            case .forgotten: ("unknown", nil)
            }
        let reason =
            report.rejection
            ?? report.failedAt.map {
                revision == nil
                    ? "a comparison failed at revision \($0)"
                    : "a comparison failed, and the second branch was executed"
            }
        // The cluster cannot tell an ID that it has forgotten from one that it never saw.
        let hours = report.outcome == .notApplied && reason == nil ? RequestID.lifetime.components.seconds / 3_600 : nil
        let text = state + (hours.map { " in the last \($0) hours" } ?? "")
        let explanation = reason.map { ": \($0)" } ?? ""
        try context.show(
            Lines(text + (revision.map { " at revision \($0)" } ?? "") + explanation),
            json: .members([
                "outcome": .text(state), "revision": revision.map { .number($0.number) },
                "in_last_hours": hours.map { .number($0) }, "reason": reason.map { .text($0) },
                "succeeded": report.failedAt.map { _ in .flag(false) },
            ]),
            table: TextTable(["outcome", "revision"], [[text + explanation, revision?.description ?? ""]]))
        return revision == nil ? .failed : .done
    }
}

extension FlagValueType where Value == RequestID {
    static let requestID = Self(placeholder: "ID", allowed: "a name of 1 to 128 bytes") { text in
        (1...128).contains(text.utf8.count) ? RequestID(text) : nil
    }
}
