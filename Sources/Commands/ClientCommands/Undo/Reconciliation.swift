#if Mutations
    internal import Mutations
#endif

internal import Holdfast

/// What `undo` and `import` share: shows how the keys of a prefix differ from those of a source, and with `--yes` writes the source's.
///
/// The cluster's side is read at one revision, the *seen* one, and each write requires that its key has not changed since. So runs with the same
/// seen revision have the same plan: a preview, the run that writes, and the one that continues it.
struct Reconciliation: Sendable {
    private static let writes = Flag("yes", "write the keys; without it the command only shows the differences")
    private static let deletesExtra = Flag("delete-extra", "also delete the extra keys")
    private static let seen = Flag<Int64>(
        "seen-revision", .number(in: 1...Int64.max),
        "the revision of the preview: keys that were written after it stay as they are (default: the current revision)")

    static let flags: [any FlagDescription] = [writes, seen, deletesExtra]
    static let details = """
        Each key that differs gets a line: missing, changed, extra, or leased. A key with a lease is never written or deleted. A terminal shows 20 keys of each kind, and a pipe gets all.
        The preview prints the flags that write exactly what it has shown. They also continue an interrupted run. A key that was written in the meantime stays, and is printed as newer.
        Keys below holdfast/ are left out, unless the prefix begins with that.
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
        let seen = try await seenRevision(of: scope, client)
        if let revision = source.revision, revision > seen {
            throw CommandError("revision \(revision) is later than revision \(seen), with which it is compared")
        }
        let flags = (source.flags.map { "\($0), and " } ?? "") + "--seen-revision \(seen)"
        let continuation = "repeat the command with \(flags)"
        if writes, self.seen == nil { context.note("If this run is interrupted, \(continuation)") }
        var report = ReconciliationReport(context, writes: writes, deletesExtra: deletesExtra)
        do {
            try await HoldfastClient.$waitsForRate.withValue(true) {
                try await compare(source.keys, ClusterRange(scope.ranges, at: seen, of: client), client, &report)
            }
        } catch let error as HoldfastError {
            context.showProgress("")
            let advice =
                error.code != .compacted
                ? "To continue, \(continuation)."
                : source.revision == nil
                    ? "The history no longer has revision \(seen). Begin again with a new preview."
                    : "The history no longer has \(source.name). Add --from with a backup, or a backup directory."
            guard report.written == 0, error.outcome == .notApplied || !writes else {
                throw CommandError(error, after: "\(report.written) keys were written", advice)
            }
            guard error.code == .compacted else { throw error }
            throw CommandError("\(advice)\nNothing was changed.", cause: error)
        }
        try report.finish(comparing: seen, with: source.name, flags: flags)
        return report.hasFailures ? .failed : .done
    }

    private func seenRevision(of scope: PrefixScope, _ client: HoldfastClient) async throws -> Revision {
        let current = try await client.currentRevision(readableIn: scope.range)
        #if Mutations
            if seen != nil, seen != current, hasMutation(.undoIgnoresSeenRevision) { return current }
        #endif
        return seen ?? current
    }

    private func compare(
        _ expected: any RangeSource, _ actual: any RangeSource, _ client: HoldfastClient,
        _ report: inout ReconciliationReport
    ) async throws {
        try await RangeComparison().run(expected: expected, actual: actual) { differences, counts in
            var planned: [RangeDifference] = []
            var shown: [(RangeDifference, ReconciliationReport.Kind)] = []
            for difference in differences {
                let kind = Self.kind(of: difference)
                if writes, isPlanned(kind) { planned.append(difference) } else { shown.append((difference, kind)) }
            }
            report.compared = counts
            try report.add(shown)
            try await ConditionalWriter(client: client).write(planned) { differences, result in
                try report.add(differences.map { ($0, ReconciliationReport.Kind(result, of: $0)) })
            }
        }
    }

    private func isPlanned(_ kind: ReconciliationReport.Kind) -> Bool {
        #if Mutations
            if kind == .extra, !deletesExtra, hasMutation(.undoDeletesUnasked) { return true }
        #endif
        return kind == .extra ? deletesExtra : kind != .leased
    }

    /// The holder of a lease decides about its keys. Put back without the lease, such a key would never expire.
    private static func kind(of difference: RangeDifference) -> ReconciliationReport.Kind {
        #if Mutations
            if case .missing(let entry) = difference, entry.lease != 0, hasMutation(.undoRevivesLeasedKeys) {
                return .missing
            }
        #endif
        guard difference.expected?.lease ?? 0 == 0, difference.actual?.lease ?? 0 == 0 else { return .leased }
        return difference.actual == nil ? .missing : difference.expected == nil ? .extra : .changed
    }
}
