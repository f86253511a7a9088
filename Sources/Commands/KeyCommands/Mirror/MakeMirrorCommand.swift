package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import Synchronization

/// `make-mirror`: copies keys to another cluster, and then all further changes.
package struct MakeMirrorCommand: TwoClusterCommand {
    private static let prefix = Flag("prefix", .text("PREFIX"), "copy only keys with this prefix (default: all keys)")
    private static let revision = Flag<MakeMirrorCopy.Start>(
        "rev",
        FlagValueType(placeholder: "N", allowed: "a revision") { text in
            // Release 0.3.0 has printed REVISION:HISTORY:HISTORY:CURSOR:CURSOR, the source's first.
            let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
            let histories = parts.dropFirst().prefix(2).compactMap { UInt64($0, radix: 16) }
            guard let number = FlagValueType<Int>.number(in: 0...Int.max).read(parts[0]),
                parts.count == 1 || (parts.count <= 5 && histories.count == 2)
            else { return nil }
            let cursors = histories.enumerated().map { index, history in
                parts.dropFirst(3 + index).first.flatMap { $0.isEmpty ? nil : $0 }
                    ?? ReaderCursor(history: history).text
            }
            return MakeMirrorCopy.Start(
                revision: Int64(number), cursor: cursors.first ?? "", destinationCursor: cursors.last ?? "")
        },
        "without a stored position, begin with the changes of this revision (default: all keys, then their changes)")
    private static let reset = Flag(
        "reset", "copy nothing; make the next run copy all keys again. It keeps the other keys of the destination")
    private static let name = Flag(
        "name", .text("NAME"),
        "name of this copy, needed if several clusters are copied with the same prefixes (default: none)")
    private static let operationsMax = Flag(
        "max-txn-ops", .number(in: 1...10_000), "maximum number of keys in a transaction (default: 128)")
    private static let newPrefix = Flag(
        "dest-prefix", .text("PREFIX"), "prefix in the destination instead of --prefix")
    private static let hasNoPrefix = Flag(
        "no-dest-prefix", "remove --prefix from the keys in the destination; a key that equals it is left out")
    private static let allowsNoAuthentication = Flag(
        "allow-no-auth", "copy from a cluster with authentication to one without, where every client can read the keys")

    package static let entry = CommandEntry(
        "make-mirror", ["DESTINATION"], "copy keys to another cluster, and follow their changes",
        details: """
            DESTINATION is the endpoint of the other cluster, or several, separated by commas. Keys that exist only in the destination are kept. Leases are not copied: a key that
            expires is deleted in both. The position is stored in the destination, so the same command continues after a restart. It waits through outages, and prints the
            number of copied changes every 30 seconds. If the source is restored, or has compacted the next change, the command fails until you run it with --reset.
            """,
        flags: [prefix, revision, reset, name, operationsMax, newPrefix, hasNoPrefix, allowsNoAuthentication]
            + DestinationCluster.flags,
        examples: [
            .init("make-mirror 10.1.0.1:2379", "copy all keys to a second cluster"),
            .init(
                "make-mirror --prefix config/ --dest-prefix eu/config/ 10.1.0.1:2379",
                "copy some keys, with another prefix"),
        ]
    ) { line throws(UsageError) in try MakeMirrorCommand(line) }

    private let prefix: Key
    private let start: MakeMirrorCopy.Start?
    private let resets: Bool
    private let name: String
    private let operationsMax: Int
    private let destination: DestinationCluster
    /// The prefix that replaces the source's prefix.
    private let newPrefix: Key
    private let allowsNoAuthentication: Bool

    init(_ line: ParsedArguments) throws(UsageError) {
        let prefix = Key(try line.bytes(of: Self.prefix) ?? [])
        self.prefix = prefix
        try line.reject([Self.revision, Self.reset])
        // As in etcdctl, the first revision stands for all keys.
        start = try line.value(of: Self.revision).flatMap { $0.revision > 1 ? $0 : nil }
        (resets, name) = (try line.has(Self.reset), try line.value(of: Self.name) ?? "")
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

    package var formats: [OutputFormat] { [.simple] }
    package var changesData: Bool { resets }

    package func run(in context: CommandContext) async throws -> ExitCode {
        var (source, target) = (context, context)
        target.options = try await destination.options(context)
        (source.options.clusterRole, target.options.clusterRole) = ("the source", "the destination")
        do {
            try await copy(from: source, to: target)
        } catch let error as HoldfastError where error.code == .permissionDenied {
            throw CommandError(
                """
                \(error.codeAndMessage) (at \(error.clusterRole ?? "the source"))
                The users need to read the keys in the source, and to read and write them in the destination. For the positions of copies, grant
                  in the source:       holdfast role grant-permission ROLE read holdfast/mirrors/ --prefix
                  in the destination:  holdfast role grant-permission ROLE readwrite holdfast/mirrors/ --prefix
                """)
        }
        return .done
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

    private func copy(from context: CommandContext, to other: CommandContext) async throws {
        try await HoldfastClient.connected(with: try other.loggingConfiguration()) { target in
            try await context.withClient { source in
                try await context.interruption.cancelling {
                    try await target.withoutTokens(of: source) { try await copy(from: source, to: target, context) }
                }
            }
        }
    }

    private func copy(from source: HoldfastClient, to target: HoldfastClient, _ context: CommandContext) async throws {
        try await check(source, target)
        let copy = MakeMirrorCopy(
            source: source, target: target, prefix: prefix, newPrefix: newPrefix, name: name,
            operationsMax: operationsMax)
        guard !resets else {
            try await copy.reset()
            return try context.write(Lines("The next run copies all keys"))
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                while true {
                    try await source.clock.sleep(for: .seconds(30))
                    try context.write(Lines("\(copy.copied.load(ordering: .relaxed))"))
                }
            }
            group.addTask { try await copy.run(from: start) }
            defer { group.cancelAll() }
            // Both tasks run until an error occurs, which this line throws.
            try await group.next()
        }
    }
}
