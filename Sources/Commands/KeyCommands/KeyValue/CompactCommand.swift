package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON

/// `compaction`: deletes old revisions, and with `--physical` the other copies of deleted data.
package struct CompactCommand: ResponseCommand {
    private static let isPhysical = Flag(
        "physical", "also erase the copies of deleted keys and released names, and wait until that is complete")
    private static let erasesAudit = Flag("audit", "with --physical: erase them from the audit log too")

    package static let entry = CommandEntry(
        "compaction", ["REVISION"], "delete old revisions of all keys, up to a given revision",
        details: """
            Reads and watches of older revisions fail from then on. Current values do not change, and you can still read the keys as they were at REVISION.

            --physical erases deleted data, so that new backups have none of it. It also works for a REVISION that is compacted already. If REVISION itself has
            deleted keys, it contains their names, so it is erased too. To remove the data from the members' files, run `holdfast defrag --cluster` afterwards.
            """,
        flags: [isPhysical, erasesAudit],
        examples: [
            .init("compaction 4711", "keep the history since revision 4711"),
            .init("compaction --physical --audit 4711", "erase what was deleted up to revision 4711"),
        ]
    ) { line throws(UsageError) in
        guard let revision = Int64(line.words[0]) else {
            throw line.problem("\(UsageError.quoted(line.words[0])): use a revision, such as `get -w json` prints")
        }
        let request = CompactionRequest(revision: revision, physical: try line.has(isPhysical))
        let withAudit = try line.has(erasesAudit)
        guard request.physical || !withAudit else { throw line.problem("--audit requires --physical") }
        return CompactCommand(request: request, erasesAudit: withAudit)
    }

    let request: CompactionRequest
    let erasesAudit: Bool

    package var changesData: Bool { true }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let erased = request.physical ? try await context.withClient { try await erase($0, context) } : nil
        let response: CompactionResponse
        if let erased {
            response = CompactionResponse(header: erased.header)
        } else {
            response = try await context.withClient { try await $0.change(.kvCompact, request) }
            if request.physical, context.dialect == .holdfast {
                context.note("Only old revisions were deleted: erasing needs a Holdfast cluster.")
            }
        }
        let text = "compacted revision \(request.revision)"
        if try context.showAsEtcdctl(text) { return .done }
        try context.show(
            response, Lines(text),
            adding: erased.map { [("audit_records_left", .number(Int64(clamping: $0.auditRecordsLeft)))] } ?? [],
            table: TextTable(["compacted revision"], [["\(request.revision)"]]))
        return .done
    }

    /// Nil if the cluster cannot erase, and nothing has changed.
    private func erase(_ client: HoldfastClient, _ context: CommandContext) async throws -> ErasureStatus? {
        var (erasure, status) = (EraseRequest(), ErasureStatus())
        (erasure.revision, erasure.audit) = (request.revision, erasesAudit)
        do throws(HoldfastError) { status = try await client.change(.erasureErase, erasure) } catch {
            guard error.isFromEtcd, !erasesAudit else { throw error }
            return nil
        }
        let feeds: [FeedStatus]
        do throws(HoldfastError) {
            defer { context.showProgress("") }
            var seconds = 0
            while !status.complete {
                context.showProgress("erasing, for \(seconds) s")
                status = try await client.ask(.erasureWait, WaitForErasureRequest())
                seconds += 1
            }
            feeds = try await client.changeFeeds()
        } catch {
            throw HoldfastError(
                .applied, .unknown,
                "the erasure has begun, and the cluster completes it. Run the command again to wait for that: \(error.message)"
            )
        }
        for feed in feeds where !feed.isOfOtherHistory && feed.position.number + 1 < status.compacted {
            context.note(
                "Feed \(feed.name) has committed revision \(feed.position): it starts again with a snapshot, unless it is running and has caught up."
            )
        }
        if status.auditRecordsLeft > 0 {
            let records = CountText.text(Int(clamping: status.auditRecordsLeft), "record")
            context.note("The audit log keeps deleted keys or values in \(records). To erase them too, add --audit.")
        }
        return status
    }
}
