package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import LiveMigration

/// `migrate`: moves a running etcd into a new cluster.
package struct MigrateCommand: TwoClusterCommand {
    private static let from = Flag("from", .endpoints, "client addresses of the etcd (default: --endpoints)")
    private static let to = Flag("to", .endpoints, "client addresses of the new Holdfast cluster")
    private static let followsOnly = Flag("follow-only", "copy and follow until Ctrl-C, and do not switch over")
    private static let aborts = Flag("abort", "drop the copy of an unfinished migration; etcd stays in use")
    private static let leaseGrace = Flag(
        "lease-grace", .timeLimit,
        "let the leases of etcd expire after this extra time; you must stop etcd within it (default: they wait for `recovery finish`)"
    )
    private static let dropsRegistries = Flag(
        "drop-registries",
        "if etcd was restored from a backup of Holdfast: leave out the topics, unique names and other data of that backup that etcd does not serve"
    )

    package static let entry = CommandEntry(
        "migrate", [], "move a running etcd into a new Holdfast cluster",
        details: """
            Copies the data of etcd, and follows its changes with the same revisions. Then it stops the writes of etcd with a CORRUPT alarm, compares all keys, and opens the new
            cluster to clients. etcd keeps the alarm; if a step fails, the command clears it. An interrupted migration continues when you run the command again.

            etcd renews leases for as long as it runs. So stop it afterwards, and then run `holdfast recovery finish`, which lets its leases expire in the new cluster.

            The flags for TLS and users apply to etcd; those that begin with --dest- apply to the new cluster. With authentication, both users need the role root.
            """,
        flags: [from, to, followsOnly, aborts, leaseGrace, dropsRegistries] + DestinationCluster.flags,
        examples: [
            .init("migrate --from 10.0.0.1:2379 --to 10.0.1.1:2379 --follow-only", "copy in advance"),
            .init("migrate --from 10.0.0.1:2379 --to 10.0.1.1:2379", "copy what is missing, and switch over"),
        ]
    ) { line throws(UsageError) in try MigrateCommand(line) }

    private enum Goal {
        case move(leaseGrace: Duration?)
        case follow
        case abort
    }

    private let sourceEndpoints: [String]?
    private let destination: DestinationCluster
    private let goal: Goal
    private let dropsRegistries: Bool

    init(_ line: ParsedArguments) throws(UsageError) {
        try line.reject([Self.followsOnly, Self.aborts, Self.leaseGrace])
        guard let endpoints = try line.value(of: Self.to) else {
            throw line.problem("missing --to: the client addresses of the new cluster")
        }
        destination = try DestinationCluster(endpoints, line)
        let isSecure = try line.value(of: ClientOptions.isPlain) == false
        sourceEndpoints = try line.value(of: Self.from)?.map { isSecure && !$0.contains("://") ? "https://\($0)" : $0 }
        dropsRegistries = try line.has(Self.dropsRegistries)
        let grace = try line.value(of: Self.leaseGrace)
        goal = try line.has(Self.aborts) ? .abort : line.has(Self.followsOnly) ? .follow : .move(leaseGrace: grace)
    }

    package var formats: [OutputFormat] { [.simple] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        var other = context
        other.options = try await destination.options(context)
        let grace: Duration? = if case .move(let grace) = goal { grace } else { nil }
        let progress = MigrationProgress(context, leaseGrace: grace)
        do {
            try await context.withClient(of: sourceEndpoints) { source in
                try await other.withClient { target in
                    let isStandIn = CommandInstruments.current.standsInForEtcd
                    let etcd = EtcdSource(
                        source, timeout: context.options.timeout, alarm: isStandIn ? .noSpace : .corrupt)
                    let migrator = Migrator(
                        from: etcd, to: HoldfastTarget(target), dropsRegistries: dropsRegistries,
                        report: progress.report)
                    // The clients outlive the cancellation, so that the source can be opened again.
                    try await context.interruption.cancelling {
                        if !isStandIn { try await etcd.checkIsEtcd() }
                        if try await HoldfastTarget(target).hasOwnAuthentication() {
                            context.note(
                                "the new cluster keeps its authentication; it takes the users of etcd only if etcd has it enabled too"
                            )
                        }
                        try await run(migrator, context)
                    }
                }
            }
        } catch let error as MigrationError {
            throw CommandError("\(error.text)\n\(progress.situation)")
        } catch let error as ClusterFailure {
            throw CommandError("\(error.text)\n\(progress.situation)")
        } catch let error as CommandError {
            throw CommandError("\(error.text)\n\(progress.situation)")
        } catch let interruption as Interrupted {
            context.note(progress.situation)
            throw interruption
        }
        return .done
    }

    private func run(_ migrator: Migrator, _ context: CommandContext) async throws {
        switch goal {
        case .move(let grace):
            try await migrator.move(leaseGraceMilliseconds: grace.map { UInt64($0 / .milliseconds(1)) })
        case .follow: try await migrator.follow(every: .milliseconds(100))
        case .abort:
            try await migrator.abort()
            try context.write(Lines("No migration is in progress, and the new cluster holds no copy."))
        }
    }
}

extension ClusterFailure {
    fileprivate var text: String {
        switch self {
        case .unusable(let text): return text
        case .source(let error): return "etcd: \(ErrorText(error, changesData: false))"
        case .target(let error):
            if error.code == .unsupported { return "--to is etcd, or needs an upgrade to this release" }
            let remedy = error.isTooLarge ? "\nGive it the --max-request-bytes that etcd has." : ""
            return "the new cluster: \(ErrorText(error, changesData: false))\(remedy)"
        }
    }
}
