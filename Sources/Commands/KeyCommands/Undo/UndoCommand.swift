internal import Bytes
package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem
package import MVCC
internal import Observability

/// `undo`: puts the keys of a prefix back as they were at an earlier moment.
package struct UndoCommand: CheckingCommand {
    package enum Moment: Hashable, Sendable {
        case revision(Int64)
        /// In milliseconds since 1970.
        case time(Int64)
    }

    /// Reads a backup or a backup directory. Returns its keys, and the revision of the moment; nil if that is not known.
    package typealias BackupReader =
        @Sendable (_ path: String, Moment?) throws -> (keys: StoreView, revision: MVCC.Revision?)

    private static let revision = Flag<Int64>(
        "to-revision", .number(in: 1...Int64.max), "go back to the moment directly after the write with revision N")
    private static let time = Flag(
        "to-time",
        FlagValueType(
            placeholder: "MOMENT",
            allowed: "a date, a time and a zone, such as 2026-03-01T12:00:00Z or 2026-03-01T13:00:00+01:00"
        ) { Timestamp($0)?.millisecondsSince1970 },
        "go back to this moment by the leader's clock, such as 2026-03-01T12:00:00Z")
    private static let backup = Flag(
        "from", .text("PATH"), "read that moment from a backup or a --backup-directory, not from the history")

    /// A later time is a mistake, such as a wrong zone, and not a difference between clocks.
    private static let futureMillisecondsMax: Int64 = 60_000

    /// - Parameters:
    ///   - identity: the flag for private keys.
    ///   - reader: reading backups needs the server's code, which this module lacks.
    package static func entry(
        identity: any FlagDescription, reader: @escaping @Sendable (GivenArguments) throws(UsageError) -> BackupReader
    ) -> CommandEntry {
        var entry = CommandEntry(
            "undo", ["PREFIX"], "put keys back as they were at an earlier moment",
            details: """
                Shows how the keys differ from that moment, and with --yes writes them back. "" is all keys. `holdfast history` finds the moment. With a backup file in --from, the moment is that of the backup.
                \(Reconciliation.details)
                """,
            flags: [revision, time, backup, identity] + Reconciliation.flags,
            examples: [
                .init("undo config/ --to-revision 41", "show what has changed since revision 41"),
                .init("undo config/ --to-revision 41 --seen-revision 57 --yes", "write what that preview has shown"),
                .init(
                    "undo config/ --to-time 2026-03-01T12:00:00Z --from /backup/holdfast",
                    "if the history is compacted"),
            ]
        ) { line throws(UsageError) in try UndoCommand(line, reader(line.given)) }
        entry.isAboutUndo = true
        return entry
    }

    private let scope: PrefixScope
    private let moment: Moment?
    private let backup: String?
    private let readBackup: BackupReader
    private let reconciliation: Reconciliation

    private init(_ line: ParsedArguments, _ readBackup: @escaping BackupReader) throws(UsageError) {
        try line.reject([Self.revision, Self.time])
        let (revision, time) = (try line.value(of: Self.revision), try line.value(of: Self.time))
        moment = revision.map { .revision($0) } ?? time.map { .time($0) }
        backup = try line.value(of: Self.backup)
        guard moment != nil || backup != nil else {
            throw line.problem("missing --to-revision or --to-time; `holdfast history` shows what changed, and when")
        }
        (scope, reconciliation, self.readBackup) = (try PrefixScope(line), try Reconciliation(line), readBackup)
    }

    package var changesData: Bool { reconciliation.writes }

    package var formats: [OutputFormat] { [.simple, .json] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        if case .time(let time) = moment, time > Int64(Clocks.realtime() / 1_000_000) + Self.futureMillisecondsMax {
            throw CommandError("\(Timestamp(millisecondsSince1970: time).text) is in the future. Nothing was changed.")
        }
        let stored = try backup.map { try source(inBackup: $0, context) }
        return try await context.withClient { client in
            let source = if let stored { stored } else { try await source(inHistoryOf: client) }
            return try await reconciliation.run(scope, from: source, client, in: context)
        }
    }

    private func source(inHistoryOf client: HoldfastClient) async throws -> Reconciliation.Source {
        var (revision, flags) = (Holdfast.Revision(0), String?.none)
        switch moment {
        case .revision(let number): revision = Holdfast.Revision(number)
        case .time(let time):
            revision = try await Self.revision(at: time, client)
            // The cluster's record of times gets coarser with their age.
            flags = "--to-revision \(revision) in place of --to-time"
        case nil: break
        }
        return Reconciliation.Source(
            keys: ClusterRange(scope.ranges, at: revision, of: client), name: "revision \(revision)",
            revision: revision, flags: flags)
    }

    private static func revision(at time: Int64, _ client: HoldfastClient) async throws -> Holdfast.Revision {
        var request = InspectRequest()
        (request.unixMilliseconds, request.linearizable) = (UInt64(clamping: time), true)
        var found = RevisionAtTime()
        do throws(HoldfastError) {
            found = try await client.ask(.inspectRevision, request)
        } catch {
            // etcd has no times.
            guard error.code == .unsupported else { throw error }
        }
        guard found.revision > 0 else {
            throw CommandError(
                "the cluster has no record of its revision at \(Timestamp(millisecondsSince1970: time).text). Use --to-revision, or --from with a backup directory. Nothing was changed."
            )
        }
        return Holdfast.Revision(found.revision)
    }

    private func source(inBackup path: String, _ context: CommandContext) throws -> Reconciliation.Source {
        context.showProgress("reading \(path.printable)")
        defer { context.showProgress("") }
        let (view, revision) = try readBackup(path, moment)
        guard let revision, let keys = BackupRange(scope, at: revision, in: view) else {
            throw CommandError(
                "\(path.printable) does not have this moment. It has the revisions \(max(view.compacted.number, 1)) to \(view.revision.number): use --to-revision, or no moment for the last one. Nothing was changed."
            )
        }
        return Reconciliation.Source(keys: keys, name: "revision \(revision.number) of \(path.printable)")
    }
}

/// The keys of a prefix in a backup that was read into memory.
private struct BackupRange: RangeSource {
    private let scope: PrefixScope
    private var cursor: RangeCursor
    private var isAtEnd = false

    /// Nil if the backup does not have the revision.
    init?(_ scope: PrefixScope, at revision: MVCC.Revision, in view: StoreView) {
        var query = RangeQuery(.prefix(scope.prefix))
        query.revision = revision
        guard let cursor = try? RangeCursor(query, on: view) else { return nil }
        (self.scope, self.cursor) = (scope, cursor)
    }

    mutating func nextPage() -> [RangeEntry]? {
        guard !isAtEnd else { return nil }
        let last = cursor.advance(keysMax: 4_096, bytesMax: 1 << 20)
        isAtEnd = last != nil
        return (last?.keyValues ?? cursor.takeKeyValues()).filter { scope.contains($0.key) }.map {
            RangeEntry(key: $0.key, value: $0.value, modified: $0.modified.number, lease: $0.lease.rawValue)
        }
    }
}
