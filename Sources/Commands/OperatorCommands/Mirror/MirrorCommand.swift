internal import ClusterSetup
package import CommandCore
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import KeyCommands
internal import LockCommands
internal import Mirroring

/// `mirror`: keeps a second site up to date, and makes it take over.
package struct MirrorCommand: TwoClusterCommand {
    private static let from = Flag("from", .endpoints, "client addresses of the first site")
    private static let to = Flag("to", .endpoints, "client addresses of the second site")
    private static let prefix = Flag(
        "prefix", .text("PREFIX"),
        "mirror only the keys with this prefix (default: all keys, and topics, unique names and partitions)")
    private static let allowsNoAuthentication = Flag(
        "allow-no-auth",
        "go on although users, roles and quotas cannot be mirrored; the second site then has its own authentication, or none"
    )
    private static let isForced = Flag("force", "take over without checking that the first site is down")

    package static let group = CommandEntry(
        group: "mirror", "keep a second site up to date, and take over there",
        details: """
            The second site is a new cluster, which serves no clients until the takeover. The flags for TLS and users apply to the first site; those that begin with
            --dest- apply to the second. If the second site has no authentication, it gets the users of the first site when the mirror starts, and --user then applies to both sites. Quotas and audited ranges take effect at the takeover. To copy keys into a cluster that is in use, see `make-mirror`.
            """,
        [
            entry(
                "start", "copy the first site to the second, and follow it until Ctrl-C",
                [from, prefix, allowsNoAuthentication],
                "It waits through outages of both sites. A later run continues where this one ended.",
                .init("mirror start --from 10.0.0.1:2379 --to 10.1.0.1:2379", "run it as a service at the second site")
            ) { line throws(UsageError) in
                var options = MirrorOptions()
                options.prefix = try line.bytes(of: prefix) ?? []
                options.allowsNoAuthentication = try line.has(allowsNoAuthentication)
                options.stepBytes = CommandInstruments.current.mirrorStepBytes ?? options.stepBytes
                return .start(options)
            },
            entry(
                "status", "show how far the second site is behind", [], "",
                .init("mirror status --to 10.1.0.1:2379", "needs only the second site")
            ) { _ throws(UsageError) in .status },
            entry(
                "verify", "compare the second site with the first", [from],
                """
                It prints each key that is missing, extra or changed at the second site. The mirror and the clients may run meanwhile: each key is compared at the revision that the mirror has reached.
                \(Verification.exitCodes)
                """, .init("mirror verify --from 10.0.0.1:2379 --to 10.1.0.1:2379", "for monitoring")
            ) { _ throws(UsageError) in .verify },
            entry(
                "takeover", "open the second site to clients", [from, isForced],
                """
                As after a restore, revisions are raised, so that old fencing tokens are lower than new ones, the leases of clients end, and locks wait for former holders. It prints what may be lost.
                The takeover is rejected while an address of the first site accepts connections. Make sure that the first site stays stopped: nothing else keeps its clients from writing there.
                """, .init("mirror takeover --from 10.0.0.1:2379 --to 10.1.0.1:2379", "after the first site has failed")
            ) { line throws(UsageError) in .takeOver(isForced: try line.has(isForced)) },
            entry(
                "drop", "delete the copy; the second site is empty and serves clients again", [], "",
                .init("mirror drop --to 10.1.0.1:2379", "to mirror other keys, or another cluster")
            ) { _ throws(UsageError) in .drop },
        ])

    private static func entry(
        _ name: String, _ summary: String, _ flags: [any FlagDescription], _ details: String,
        _ example: CommandEntry.Example,
        _ goal: @escaping @Sendable (ParsedArguments) throws(UsageError) -> Goal
    ) -> CommandEntry {
        CommandEntry(
            name, [], summary, details: details, flags: [to] + flags + DestinationCluster.flags, examples: [example]
        ) {
            line throws(UsageError) in
            let command = try MirrorCommand(try goal(line), line)
            if case .verify = command.goal { return Checking(command: command) }
            return command
        }
    }

    private enum Goal {
        case start(MirrorOptions)
        case status
        case verify
        case takeOver(isForced: Bool)
        case drop
    }

    /// `mirror verify`, whose exit code is a result.
    private struct Checking: TwoClusterCommand, CheckingCommand {
        let command: MirrorCommand

        var formats: [OutputFormat] { [.simple, .json] }

        func run(in context: CommandContext) async throws -> ExitCode { try await command.run(in: context) }
    }

    private let goal: Goal
    private let sourceEndpoints: [String]?
    private let destination: DestinationCluster

    private init(_ goal: Goal, _ line: ParsedArguments) throws(UsageError) {
        guard let endpoints = try line.value(of: Self.to) else {
            throw line.problem("missing --to: the client addresses of the second site")
        }
        (self.goal, destination) = (goal, try DestinationCluster(endpoints, line))
        sourceEndpoints = try line.sourceEndpoints(Self.from)
        switch goal {
        // No default: a wrong address would look like a first site that has failed.
        case .start, .verify, .takeOver(isForced: false):
            if sourceEndpoints == nil { throw line.problem("missing --from: the client addresses of the first site") }
        case .status, .takeOver, .drop: break
        }
    }

    package var changesData: Bool { if case .takeOver = goal { true } else { false } }

    private var logsIn: Bool { if case .status = goal { false } else { true } }

    package func run(in context: CommandContext) async throws -> ExitCode {
        var (first, second) = (context, context)
        second.options = try await destination.options(context)
        if logsIn, second.options.user == nil, second.options.security.certificateFile == nil {
            second.options.user = context.options.user
        }
        let certificates = [first, second].map { site in
            site.options.security.certificateFile.flatMap { try? CertificateFile($0) }
        }
        let userOfSecondSite = second.options.user?.name ?? certificates[1]?.user
        (first.options.clusterRole, second.options.clusterRole) = ("the first site", "the second site")
        return try await second.withClient { [context = first] target in
            let site = SecondSite(target)
            switch goal {
            case .start(var options):
                options.userOfSecondSite = userOfSecondSite
                if let own = certificates[0], own.issuer != certificates[1]?.issuer { context.note(Self.otherCA) }
                let observer = MirrorObserver(note: { context.note($0) }, showProgress: { context.showProgress($0) })
                try await context.withClient(of: sourceEndpoints) { source in
                    try await context.interruption.cancelling { [options] in
                        do { try await site.follow(source, options, observer) } catch {
                            if (error as? HoldfastError)?.isWrongPassword == true { context.note(Self.newPassword) }
                            if !Task.isCancelled { await copyOwnRevocation(to: target, context) }
                            throw error
                        }
                    }
                }
            case .verify:
                return try await context.withClient(of: sourceEndpoints) { source in
                    var verification = MirrorVerification(of: try await CopyReader(of: target, from: source), context)
                    return try await verification.run()
                }
            case .status: try show(try await site.status(), context)
            case .takeOver(let isForced) where sourceEndpoints == nil:
                try show(try await site.takeOver(from: nil, isForced: isForced), context)
            case .takeOver(let isForced):
                try await context.withClient(of: sourceEndpoints) { source in
                    try show(
                        try await site.takeOver(from: source, isForced: isForced, note: { context.note($0) }), context)
                }
            case .drop:
                try await site.drop()
                try context.write(Lines("The copy is deleted, and the second site serves clients."))
            }
            return .done
        }
    }

    /// The first site rejects this command before it can read that its own certificate is revoked. So the error itself is copied.
    private func copyOwnRevocation(to target: HoldfastClient, _ context: CommandContext) async {
        guard let path = context.options.security.certificateFile, let own = try? CertificateFile(path) else { return }
        do {
            // A new connection, because an earlier one may have had another certificate.
            try await context.withClient(of: sourceEndpoints) { _ = try await $0.status() }
            return
        } catch {
            guard (error as? HoldfastError)?.isRevokedCertificate == true,
                (try? CertificateFile(path))?.keyHash == own.keyHash
            else { return }
        }
        do throws(HoldfastError) { try await target.revoke([own]) } catch {
            // The revocation ends the connection that asks for it, if that has the same certificate.
            guard error.isRevokedCertificate else {
                return context.note(
                    "the first site has revoked \(path), and it may still work at the second site: \(error.message). Run `holdfast cert revoke` there."
                )
            }
        }
        context.note("the first site has revoked \(path), so it is now revoked at the second site too")
    }

    private static let newPassword =
        "A new password of this command's user is not copied, so the second site still accepts the old one. If it has changed, set it there too with `holdfast user passwd`. If the user was deleted, start the mirror as another user."

    private static let otherCA =
        "this command has no certificate of the first site's CA for the second site. Unless that trusts the CA, a takeover locks out the clients with certificates: see `holdfast setup --site`"

    private static let copiesAgain = "A new copy is not complete yet. Until it is, a takeover uses the old one."

    private static func scope(_ prefix: [UInt8]) -> [String] {
        prefix.isEmpty ? [] : ["The copy has only the keys that begin with \(Escapes.quoted(prefix))."]
    }

    private func show(_ status: MigrationResponse, _ context: CommandContext) throws(OutputClosed) {
        let (behind, lag) = (
            max(0, status.sourceRevision - status.revision), DurationText.go(.milliseconds(status.lagMilliseconds))
        )
        let text =
            status.revision == 0
            ? "The first copy is not complete: no takeover is possible yet."
            : "At revision \(status.revision) of the first site, \(behind) behind when last seen. It has every write that is older than \(lag)."
        try context.show(
            Lines([text] + (status.copiesAgain ? [Self.copiesAgain] : []) + Self.scope(status.prefix)),
            json: .members([
                "source": .text(String(status.source, radix: 16)), "prefix": .bytes(status.prefix),
                "revision": .number(status.revision),
                "source_revision": .number(status.sourceRevision),
                "lag_milliseconds": .unsigned(status.lagMilliseconds), "copies_again": .flag(status.copiesAgain),
            ]), table: TextTable(["revision", "behind", "lag"], [["\(status.revision)", "\(behind)", lag]]))
    }

    private func show(_ done: SecondSite.Takeover, _ context: CommandContext) throws(OutputClosed) {
        let (lost, lag) = (done.knownLostRevisions, DurationText.go(.milliseconds(done.lagMilliseconds)))
        var lines = Lines(
            done.hasAlarm
                ? "The second site has taken over at revision \(done.revision), but an alarm rejects requests: run `holdfast check`. The leases of clients have ended."
                : "The second site serves clients, from revision \(done.revision) on. The leases of clients have ended.",
            "Kept: every write up to revision \(done.keptThrough) of the first site, which includes all that are older than \(lag).",
            "Lost: every write after that revision. The first site was last seen \(lost) revisions ahead, and may have gone on."
        )
        lines.add("Sequences and the offsets of topics jump to higher numbers, so that none is used twice.")
        lines.add(
            done.authenticates ? "Authentication is enabled: clients log in again." : "Authentication is not enabled.")
        switch done.recoveryMilliseconds {
        case nil: lines.add("Clients of the first site may still work. `holdfast check` shows if locks wait for them.")
        case 0?:
            lines.add(
                "Clients of the first site use their locks until their TTL ends: stop them, or wait that long, before others connect."
            )
        case let wait?: lines.add("Its \(RecoveryCommands.waiting(for: wait))")
        }
        for line in Self.scope(done.prefix) { lines.add("\(line)") }
        if done.doesFirstSiteRespond { lines.add("The first site still responds: stop it now.") }
        try context.show(
            lines,
            json: .members([
                "revision": .number(done.revision), "kept_through": .number(done.keptThrough),
                "known_lost_revisions": .number(lost), "lag_milliseconds": .unsigned(done.lagMilliseconds),
                "authenticates": .flag(done.authenticates), "has_alarm": .flag(done.hasAlarm),
                "recovery_ms": done.recoveryMilliseconds.map { .unsigned($0) },
            ]),
            table: TextTable(
                ["revision", "kept through", "known lost", "lag"],
                [["\(done.revision)", "\(done.keptThrough)", "\(lost)", lag]]))
    }
}

extension HoldfastError {
    fileprivate var isRevokedCertificate: Bool {
        code == .permissionDenied && message.contains(Advice.revokedCertificate)
    }
}
