package import CommandCore
internal import Holdfast
internal import JSON

/// `outcome`: finds out what became of a write with a request ID.
package struct OutcomeCommand: CheckingCommand {
    package static let entry = CommandEntry(
        "outcome", ["ID"], "show whether a write with --request-id was applied",
        details: """
            Prints "applied at revision N", "not applied" or "unknown"; the exit code is 0 only for the first. A write that was rejected, or changed nothing because
            a comparison failed, is "not applied", with the reason.

            If the cluster has no record of the ID, the command prints "not applied in the last 12 hours", and later writes with that ID are rejected.
            So to make sure that a write happens, do not use this command: retry the write with the same --request-id.

            A request ID belongs to the user who sent it. ID may also have a form that errors and the audit log print, u/NAME or c/CLIENT/SEQUENCE. Do not pass
            these forms to --request-id, which would take them for new IDs.
            """,
        examples: [.init("outcome order-17", "after `put --request-id order-17` was interrupted")]
    ) { line throws(UsageError) in
        let text = line.words[0]
        let ids = [FlagValueType.requestID.read(text), RequestID(printed: text)].compactMap { $0 }
        guard let id = ids.first else { throw line.problem("ID: use \(FlagValueType.requestID.allowed)") }
        return OutcomeCommand(id: id, printed: ids.dropFirst().first)
    }

    let id: RequestID
    /// The same argument as an ID that an error or the audit log has printed, such as `c/7/1`.
    let printed: RequestID?

    /// A name may look like a printed ID, and counts first if the cluster has a result for it.
    private func report(from client: HoldfastClient) async throws(HoldfastError) -> RequestReport {
        guard let printed else { return try await Self.report(on: id, client) }
        var named: RequestReport?
        do throws(HoldfastError) { named = try await client.report(on: id) } catch {
            guard error.kind == .invalid else { throw error }
        }
        if let named, named.hasResult { return named }
        do throws(HoldfastError) {
            let report = try await Self.report(on: printed, client)
            if let named, named.outcome == .forgotten, !report.hasResult { return named }
            return report
        } catch {
            guard let named, error.kind == .invalid else { throw error }
            return named
        }
    }

    /// After the expiry of an ID, only a stored result counts: without one the write may have been applied.
    private static func report(on id: RequestID, _ client: HoldfastClient) async throws(HoldfastError) -> RequestReport
    {
        let report = try await client.report(on: id)
        guard report.outcome == .forgotten, let name = id.withoutExpiry else { return report }
        let later = try await client.report(on: name)
        return later.hasResult ? later : report
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let report = try await context.withClient { try await self.report(from: $0) }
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
        if hours != nil, let user = context.options.user {
            context.note(
                "This is about the IDs of user \(UsageError.quoted(user.name)). Another user's write with this ID is not shown."
            )
        }
        return revision == nil ? .failed : .done
    }
}
