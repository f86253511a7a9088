internal import Bytes
internal import CommandCore
internal import Holdfast
internal import LinuxSystem

/// What `undo` and `import` share: shows how the keys of a prefix differ from those of a source, and with `--yes` writes the source's.
///
/// The cluster's side is read at one revision, the *seen* one, and each write requires that its key has not changed since. So runs with the same
/// seen revision have the same plan: a preview, the run that writes, and the one that continues it. A run reads all of both sides into a
/// ``PlanFile`` before its first write.
package struct Reconciliation: Sendable {
    private static let writes = Flag("yes", "write the keys; without it the command only shows the differences")
    private static let deletesExtra = Flag("delete-extra", "also delete the keys that the preview shows as extra")
    private static let seen = Flag<Int64>(
        "seen-revision", .number(in: 1...Int64.max),
        "the revision of the preview: keys that were written after it stay as they are (default: the current revision)")

    static let flags: [any FlagDescription] = [writes, seen, deletesExtra]
    static let details = """

        Each key that differs gets a line: missing, changed, extra, or leased. A key with a lease is never written or deleted. A terminal shows 20 keys of each kind, and a pipe gets all.
        The preview prints the flags that write exactly what it has shown. A key that was written after the preview stays, and is printed as newer.

        The planned writes are kept in a file in TMPDIR or /var/tmp until all are made. `holdfast import` of that file continues an interrupted run.
        Keys below holdfast/ are left out, unless the prefix begins with holdfast/.
        """

    let writes: Bool
    private let deletesExtra: Bool
    private let seen: Revision?

    init(_ line: ParsedArguments) throws(UsageError) {
        (writes, deletesExtra) = (try line.has(Self.writes), try line.has(Self.deletesExtra))
        seen = try line.value(of: Self.seen).map { Revision($0) }
    }

    /// The keys as they should be.
    struct Source {
        var keys: any RangeSource
        /// Such as `revision 12`.
        var name: String
        /// The revision, if the keys are from the cluster's history.
        var revision: Revision?
        /// What else a later run must change to have the same keys, such as `--to-revision 12 in place of --to-time`.
        var flags: String?
    }

    func run(_ scope: PrefixScope, from source: Source, _ client: HoldfastClient, in context: CommandContext)
        async throws -> ExitCode
    {
        // The plan is right only for the history that it was compared with.
        let cursor = ReaderCursor()
        let client = client.reading(cursor)
        let seen = try await seenRevision(of: scope, client)
        if let revision = source.revision, revision > seen {
            throw CommandError("revision \(revision) is later than revision \(seen), with which it is compared")
        }
        let flags = (source.flags.map { "\($0), and " } ?? "") + "--seen-revision \(seen)"
        var report = ReconciliationReport(context, writes: writes, deletesExtra: deletesExtra)
        let job = "\(client.configuration.endpoints) \(source.name)"
        let plan = PlanFile(for: job, scope, seen: seen, cursor: cursor.text, environment: context.environment)
        let planned: ExportedKeys.OpenFile?
        do {
            let actual = ClusterRange(scope.ranges, at: seen, of: client)
            let comparison = RangeComparison { expected, actual in
                return expected.value == actual.value && expected.lease == actual.lease
            }
            try await comparison.run(expected: source.keys, actual: actual) { differences, counts in
                let kinds = differences.map { ($0, Self.kind(of: $0)) }
                report.compared = counts
                try report.add(kinds.filter { !writes || !isPlanned($1) })
                if writes { try plan.add(kinds.filter { isPlanned($1) }.map(\.0)) }
            }
            planned = try plan.finish()
        } catch {
            plan.delete()
            context.showProgress("")
            guard let error = error as? HoldfastError, error.code == .compacted else { throw error }
            let advice =
                source.revision == nil
                ? "The history no longer has revision \(seen). Begin again with a new preview."
                : "The history no longer has \(source.name). Add --from with a backup, or a backup directory."
            throw CommandError(
                "\(advice) If a run was interrupted, import its plan.\nNothing was changed.", cause: error)
        }
        if let planned { try await write(planned, client, &report, in: context) }
        if writes, !report.hasFailures { plan.deleteAll() }
        try report.finish(comparing: seen, with: source.name, flags: "\(flags) --yes")
        return report.hasFailures ? .failed : .done
    }

    /// Shows the plan of an earlier run, or makes its writes and deletes it.
    func resume(
        _ plan: ExportedKeys.OpenFile, _ scope: PrefixScope, seen: Revision, cursor: String?, _ client: HoldfastClient,
        in context: CommandContext
    ) async throws -> ExitCode {
        guard self.seen == nil, !deletesExtra else {
            throw CommandError("a plan has its own seen revision and deletions: give only --yes. Nothing was changed.")
        }
        var report = ReconciliationReport(context, writes: writes, deletesExtra: true)
        if writes {
            guard let client = try await client.continuing(cursor, in: scope) else {
                throw CommandError(
                    "\(plan.file.path.printable) is a plan for another cluster, or for this one before it was restored or set back. Give the --endpoints of the interrupted run, or begin again with a new preview. Nothing was changed."
                )
            }
            try await write(plan, client, &report, in: context)
            if !report.hasFailures { PlanFile.delete(at: plan.file.path) }
        } else {
            try await read(plan) { try report.add($0.map { ($0, Self.kind(of: $0)) }) }
        }
        try report.finish(comparing: seen, with: "the plan", flags: "--yes")
        return report.hasFailures ? .failed : .done
    }

    private func read(_ plan: ExportedKeys.OpenFile, _ body: ([RangeDifference]) async throws -> Void) async throws {
        let sides = [RangeComparison.Side.expected, .actual].map {
            ExportedKeys(plan, side: $0, advice: "The plan was changed during the run.")
        }
        try await RangeComparison().run(expected: sides[0], actual: sides[1]) { found, _ in try await body(found) }
    }

    private func write(
        _ plan: ExportedKeys.OpenFile, _ client: HoldfastClient, _ report: inout ReconciliationReport,
        in context: CommandContext
    ) async throws {
        let continuation = "holdfast import \(plan.file.path.printable) --yes"
        context.showProgress("")
        context.note("If this run is interrupted, continue it at the same endpoints with: \(continuation)")
        do {
            try await HoldfastClient.$waitsForRate.withValue(true) {
                try await read(plan) { planned in
                    try await ConditionalWriter(client: client).write(planned) { differences, result in
                        try report.add(differences.map { ($0, ReconciliationReport.Kind(result, of: $0)) })
                    }
                }
            }
        } catch let error as HoldfastError {
            context.showProgress("")
            throw CommandError(
                error, after: "\(report.written) keys were written",
                "To continue, run at the same endpoints: \(continuation)")
        }
    }

    private func seenRevision(of scope: PrefixScope, _ client: HoldfastClient) async throws -> Revision {
        let current = try await client.currentRevision(readableIn: scope.range)
        return seen ?? current
    }

    private func isPlanned(_ kind: ReconciliationReport.Kind) -> Bool {
        return kind == .extra ? deletesExtra : kind != .leased
    }

    /// The holder of a lease decides about its keys. Put back without the lease, such a key would never expire.
    private static func kind(of difference: RangeDifference) -> ReconciliationReport.Kind {
        guard difference.expected?.lease ?? 0 == 0, difference.actual?.lease ?? 0 == 0 else { return .leased }
        return difference.actual == nil ? .missing : difference.expected == nil ? .extra : .changed
    }
}
