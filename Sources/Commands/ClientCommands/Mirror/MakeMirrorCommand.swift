internal import EtcdAPI
internal import Holdfast

/// `make-mirror`: copies keys to another cluster, and then all further changes.
struct MakeMirrorCommand: TwoClusterCommand {
    private static let prefix = Flag("prefix", .text("PREFIX"), "copy only keys with this prefix (default: all keys)")
    private static let revision = Flag<MakeMirrorCopy.Start>(
        "rev",
        FlagValueType(placeholder: "N", allowed: "a revision, or the value that an earlier run has printed") { text in
            let parts = text.split(separator: ":", omittingEmptySubsequences: false)
            let histories = parts.dropFirst().prefix(2).compactMap { UInt32($0, radix: 16) }
            guard let number = FlagValueType<Int>.number(in: 0...Int.max).read(String(parts[0])),
                parts.count == 1 || (parts.count <= 5 && histories.count == 2)
            else { return nil }
            return MakeMirrorCopy.Start(
                revision: Int64(number), histories: histories, bookmark: parts.dropFirst(3).prefix(1).joined(),
                destinationBookmark: parts.dropFirst(4).joined())
        },
        "copy only the changes since this revision (default: all keys, then their changes)")
    private static let operationsMax = Flag(
        "max-txn-ops", .number(in: 1...10_000), "maximum number of keys in a transaction (default: 128)")
    private static let newPrefix = Flag(
        "dest-prefix", .text("PREFIX"), "prefix in the destination instead of --prefix")
    private static let hasNoPrefix = Flag(
        "no-dest-prefix", "remove --prefix from the keys in the destination; a key that equals it is left out")
    private static let allowsNoAuthentication = Flag(
        "allow-no-auth", "copy from a cluster with authentication to one without, where every client can read the keys")

    static let entry = CommandEntry(
        "make-mirror", ["DESTINATION"], "copy keys to another cluster, and follow their changes",
        details: """
            DESTINATION is the endpoint of the other cluster, or several, separated by commas. Keys that exist only in the destination are kept. Leases are not copied: a key that
            expires is deleted in both. It prints the number of copied changes every 30 seconds, and runs until Ctrl-C or an error; the message then names the revision from which to continue.
            """,
        flags: [prefix, revision, operationsMax, newPrefix, hasNoPrefix, allowsNoAuthentication]
            + DestinationCluster.flags,
        examples: [
            .init("make-mirror 10.1.0.1:2379", "copy all keys to a second cluster"),
            .init(
                "make-mirror --prefix config/ --dest-prefix eu/config/ 10.1.0.1:2379",
                "copy some keys, with another prefix"),
        ]
    ) { line throws(UsageError) in try MakeMirrorCommand(line) }

    private let prefix: Key
    private let start: MakeMirrorCopy.Start
    private let operationsMax: Int
    private let destination: DestinationCluster
    /// The prefix that replaces the source's prefix.
    private let newPrefix: Key
    private let allowsNoAuthentication: Bool

    init(_ line: ParsedArguments) throws(UsageError) {
        let prefix = Key(try line.bytes(of: Self.prefix) ?? [])
        self.prefix = prefix
        start = try line.value(of: Self.revision) ?? MakeMirrorCopy.Start(revision: 0)
        operationsMax = try line.value(of: Self.operationsMax) ?? 128
        allowsNoAuthentication = try line.has(Self.allowsNoAuthentication)
        try line.reject([Self.newPrefix, Self.hasNoPrefix])
        let isRemoved = try line.has(Self.hasNoPrefix)
        newPrefix = isRemoved ? Key("") : try line.bytes(of: Self.newPrefix).map { Key($0) } ?? prefix
        guard let endpoints = ClientOptions.endpoints.kind.read(line.words[0]) else {
            throw line.problem("\(UsageError.quoted(line.words[0])): use \(ClientOptions.endpoints.kind.allowed)")
        }
        destination = try DestinationCluster(endpoints, line)
    }

    var formats: [OutputFormat] { [.simple] }

    func run(in context: CommandContext) async throws -> ExitCode {
        var (source, target) = (context, context)
        target.options = try await destination.options(context)
        (source.options.clusterRole, target.options.clusterRole) = ("the source", "the destination")
        return try await copy(from: source, to: target)
    }

    /// Two clusters can have the same ID, but only one has a new lease.
    private func isOneCluster(_ source: HoldfastClient, _ target: HoldfastClient) async throws -> Bool {
        let id = try await source.ask(.memberList, MemberListRequest()).header?.clusterID
        guard try await target.ask(.memberList, MemberListRequest()).header?.clusterID == id else { return false }
        return try await target.withSession(timeToLive: .seconds(10)) { session in
            try await source.ask(.leaseTimeToLive, LeaseTimeToLiveRequest(id: session.lease.number)).ttl > 0
        }
    }

    private func check(_ source: HoldfastClient, _ target: HoldfastClient) async throws {
        for client in [source, target] { try await client.requireCurrentCluster() }
        let overlaps = newPrefix.bytes.starts(with: prefix.bytes) || prefix.bytes.starts(with: newPrefix.bytes)
        if overlaps, try await isOneCluster(source, target) {
            throw CommandError(
                "the destination is the same cluster, so copies could replace the source's keys and be copied again: use a --dest-prefix that does not overlap --prefix"
            )
        }
        guard !allowsNoAuthentication, try await requiresLogin(source), try await !requiresLogin(target) else { return }
        throw CommandError(
            "the source has authentication, and the destination has none, so every client there could read the copied keys. Nothing was copied. Enable authentication in the destination, or use --allow-no-auth"
        )
    }

    /// etcd 3.4 has no call for the status, but its error for a login shows it. Only a cluster with authentication denies a call.
    private func requiresLogin(_ client: HoldfastClient) async throws -> Bool {
        do throws(HoldfastError) { return try await client.users.status().mustLogIn } catch {
            if error.code == .permissionDenied { return true }
            guard error.code == .unsupported else { throw error }
        }
        let user = client.configuration.user
        do throws(HoldfastError) {
            _ = try await client.ask(
                .authenticate, AuthenticateRequest(name: user?.name ?? "", password: user?.password ?? ""))
            return true
        } catch {
            guard !error.isPassing else { throw error }
            return error.isWrongPassword
        }
    }

    private func copy(from context: CommandContext, to other: CommandContext) async throws -> ExitCode {
        try await context.withClient { source in
            try await other.withClient { target in
                // The clients outlive the cancellation, so that the run can delete its fence.
                try await context.interruption.cancelling {
                    try await target.withoutTokens(of: source) { try await copy(from: source, to: target, context) }
                }
            }
        }
    }

    private func copy(from source: HoldfastClient, to target: HoldfastClient, _ context: CommandContext) async throws
        -> ExitCode
    {
        let destination = MakeMirrorDestination(target, since: start.destinationBookmark)
        let copy = MakeMirrorCopy(
            source: source, target: target, destination, prefix: prefix, newPrefix: newPrefix,
            operationsMax: operationsMax
        ) { context.note($0) }
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                while true {
                    try await source.clock.sleep(for: .seconds(30))
                    try context.write(Lines("\(copy.count)"))
                }
            }
            group.addTask { try await destination.watch() }
            group.addTask {
                try await copy.run(from: start) {
                    try await check(source, target)
                }
            }
            defer { group.cancelAll() }
            // All tasks run until an error occurs, which this line throws.
            try await group.next()
            return .done
        }
    }
}
