internal import Holdfast
internal import LinuxSystem

/// `snapshot save`: downloads a backup from the first member that sends one.
package struct SnapshotSaveCommand: ClientCommand {
    private static let timeout = Flag(
        "timeout", .durationOrSeconds.limited(to: .seconds(1) ... .seconds(86_400)),
        "time limit for the download from one member, 1s to 24h (default: 1h)"
    ).withAlias("command-timeout")
    private static let connectTimeout = Flag(
        "dial-timeout", .timeLimit, "time limit for connecting to one member (default: 5s)")

    package static let entry: CommandEntry = {
        var entry = CommandEntry(
            "save", ["FILE"], "download the state of one member into a backup, as etcdctl does",
            details: """
                Tries the endpoints in their order, until one member sends a backup with a correct SHA-256. Only then is an
                existing FILE replaced. Variables do not set --timeout here, and the output is the same with any --write-out.
                """,
            flags: [timeout, connectTimeout],
            examples: [.init("snapshot save backup.db --endpoints 10.0.0.1:2379", "back up one member")]
        ) { line throws(UsageError) in SnapshotSaveCommand(file: try SnapshotPath.read(line.given)) }
        // A time limit that was set for requests is much too short for a backup.
        let variables = (unusedFlags + [ClientOptions.timeout]).flatMap { [$0.variable, $0.etcdctlVariable] }
        entry.ignoredVariables = Set(variables.compactMap(\.self) + ["ETCDCTL_API"])
        entry.adjust = adjust
        return entry
    }()

    /// Common flags that are accepted with any value, and have no effect.
    private static let unusedFlags: [any FlagDescription] = [
        ClientOptions.format, ClientOptions.hex, ClientOptions.printsHex, ClientOptions.base64,
    ]

    /// Sets the defaults of this command. Scripts may rely on its tolerance: times without a unit are seconds, and it ignores flags that do not
    /// apply, invalid times for connections, and invalid endpoints beside valid ones.
    @Sendable private static func adjust(_ given: inout GivenArguments) throws(UsageError) {
        for flag in unusedFlags { given.flags[flag.name] = nil }
        if (try? given.value(of: ClientOptions.isVerbose)) == nil { given.flags[ClientOptions.isVerbose.name] = nil }
        let time = try given.value(of: timeout) ?? .seconds(3_600)
        given.flags[timeout.name] = .init(text: DurationText.go(time), origin: "--\(timeout.name)")
        // A member that pauses has the whole time limit to continue.
        let defaults: [(flag: Flag<Duration>, time: Duration?)] = [
            (connectTimeout, .seconds(5)), (ClientOptions.keepAliveInterval, nil),
            (ClientOptions.keepAliveTimeout, time),
        ]
        for (flag, usual) in defaults {
            let value = given.flags[flag.name]
            let chosen = value.flatMap { FlagValueType.durationOrSeconds.read($0.text) } ?? usual
            given.flags[flag.name] = chosen.map {
                .init(text: DurationText.go($0), origin: value?.origin ?? "--\(flag.name)")
            }
        }
        if !given.contains(ClientOptions.user) { given.flags[ClientOptions.password.name] = nil }
        if !given.contains(MemberDiscovery.domain) { given.flags[MemberDiscovery.service.name] = nil }
        let endpoints = given.flags[ClientOptions.endpoints.name]?.text.filter { $0 != " " }.split(separator: ",") ?? []
        let valid = endpoints.filter { (try? HoldfastClient.Configuration(endpoints: [String($0)])) != nil }
        if !valid.isEmpty { given.flags[ClientOptions.endpoints.name]?.text = valid.joined(separator: ",") }
    }

    let file: String

    func run(in context: CommandContext) async throws -> ExitCode {
        let all = try context.options.configuration
        var failures: [String] = []
        for endpoint in all.endpoints {
            let addresses: [String]
            let socket = HoldfastClient.Configuration.socketPath(of: endpoint)
            switch socket.map({ .success([$0]) }) ?? SocketAddress.resolve(endpoint).map({ $0.map { "\($0)" } }) {
            case .success(let found): addresses = found
            case .failure(let failure):
                failures.append("\(failure)")
                continue
            }
            let scheme = (socket == nil ? "http" : "unix") + (all.isSecure(endpoint) ? "s" : "")
            // A name may resolve to several members, of which some are down.
            for address in addresses {
                var options = context.options
                options.endpoints = ["\(scheme)://\(address)"]
                options.security.serverName = all.certificateName(of: endpoint)
                if !all.isSecure(endpoint) { options.security = .init() }
                do {
                    try await save(with: options)
                    try context.write(Lines("Snapshot saved at \(file)"))
                    return .done
                } catch let error as HoldfastError {
                    let place = error.message.contains(address) ? "" : "\(address): "
                    failures.append(place + error.message)
                }
            }
        }
        throw CommandError(failures.joined(separator: "; "))
    }

    /// Downloads from one address. Throws a ``HoldfastError`` if another member may succeed.
    private func save(with options: ClientOptions) async throws {
        var configuration = try options.configuration
        configuration.retries = false
        try await HoldfastClient.connected(with: configuration) { client in
            try await withThrowingTaskGroup(of: Void.self) { race in
                race.addTask { try await BackupOutput.write(to: file) { try await client.downloadSnapshot($0) } }
                race.addTask {
                    try await Task.sleep(for: options.timeout)
                    throw HoldfastError(
                        .timedOut, .notApplied, "no complete backup within \(DurationText.exact(options.timeout))")
                }
                defer { race.cancelAll() }
                try await race.next()
            }
        }
    }
}

/// The argument of the commands of `snapshot`: a file or a directory.
package enum SnapshotPath {
    package static func read(_ given: GivenArguments) throws(UsageError) -> String {
        let path = given.words[0]
        guard !path.isEmpty, !path.utf8.contains(0) else {
            throw given.problem("\(UsageError.quoted(path)) is not a valid path")
        }
        return path
    }
}
