internal import Age
internal import Bytes
package import CommandCore
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem

/// `snapshot save`: downloads a backup from the first member that proves to be current.
package struct SnapshotSaveCommand: ClientCommand {
    private static let timeout = Flag(
        "timeout", .durationOrSeconds.limited(to: .seconds(1) ... .seconds(86_400)),
        "time limit for the download from one member, 1s to 24h (default: 1h)"
    ).withAlias("command-timeout")
    private static let connectTimeout = Flag(
        "dial-timeout", .timeLimit, "time limit for connecting to one member (default: 5s)")

    private static let ignoresAlarm = Flag("ignore-alarm", "also accept the data of a member that has a CORRUPT alarm")
    private static let rescue = Flag(
        "rescue", "without a quorum, save the newest state that a member has; FILE must not exist")
    package static let recipient = Flag(
        "recipient", .text("KEY,…"),
        "encrypt the backup to these public keys of age; none for a plain backup (default: the member's --backup-recipient)"
    ).repeatable

    package static let entry: CommandEntry = {
        var entry = CommandEntry(
            "save", ["FILE"], "download the state of one member into a backup, as etcdctl does",
            details: """
                Downloads from the first endpoint whose member proves, by a linearizable read, that it has every acknowledged write. Without a quorum no member can, and the command fails.

                An existing FILE is replaced only if it is an earlier, unencrypted backup of this cluster, and only after the new backup is verified.
                Variables do not set --timeout here, and --write-out has no effect.
                """,
            flags: [timeout, connectTimeout, ignoresAlarm, rescue, recipient],
            examples: [.init("snapshot save backup.db --endpoints 10.0.0.1:2379", "back up one member")]
        ) { line throws(UsageError) in
            let (file, recipients) = (try SnapshotPath.read(line.given), try recipients(in: line.given))
            guard file != "-" else {
                throw line.problem("a backup cannot go to standard output: name a file, or ./- for one called -")
            }
            guard !file.lowercased().hasSuffix(".age") || recipients?.isEmpty != true else {
                throw line.problem(notEncrypted(file))
            }
            return SnapshotSaveCommand(
                file: file, ignoresAlarm: try line.has(Self.ignoresAlarm), isRescue: try line.has(rescue),
                recipients: recipients)
        }
        // A time limit that was set for requests is much too short for a backup.
        let variables = (unusedFlags + [ClientOptions.timeout]).flatMap { [$0.variable, $0.etcdctlVariable] }
        entry.ignoredVariables = Set(variables.compactMap(\.self) + ["ETCDCTL_API"])
        entry.adjust = adjust
        return entry
    }()

    private static func notEncrypted(_ file: String) -> String {
        "\(UsageError.quoted(file)) would not be encrypted: give keys with --recipient, or use a name without .age"
    }

    private static func recipients(in given: GivenArguments) throws(UsageError) -> [AgeRecipient]? {
        guard let text = try given.value(of: recipient) else { return nil }
        guard text != "none" else { return [] }
        guard !text.hasPrefix(","), !text.hasSuffix(","), !text.contains(",,") else {
            throw given.problem("--recipient: one of the keys is empty")
        }
        do throws(AgeError) { return try AgeRecipient.list(text) } catch {
            throw given.problem("--recipient: \(error)")
        }
    }

    /// Common flags that are accepted with any value, and have no effect.
    private static let unusedFlags: [any FlagDescription] = [
        ClientOptions.format, ClientOptions.hex, ClientOptions.printsHex, ClientOptions.base64,
    ]

    /// Sets the defaults of this command. Times without a unit are seconds, and it ignores flags that do not apply.
    @Sendable private static func adjust(_ given: inout GivenArguments) throws(UsageError) {
        for flag in unusedFlags { given.flags[flag.name] = nil }
        let time = try given.value(of: timeout) ?? .seconds(3_600)
        given.flags[timeout.name] = .init(text: DurationText.go(time), origin: "--\(timeout.name)")
        // A member that pauses has the whole time limit to continue.
        let defaults: [(flag: Flag<Duration>, time: Duration?)] = [
            (connectTimeout, .seconds(5)), (ClientOptions.keepAliveInterval, nil),
            (ClientOptions.keepAliveTimeout, time),
        ]
        for (flag, usual) in defaults {
            let value = given.flags[flag.name]
            // The common flag reports an invalid time.
            guard let chosen = value.map({ FlagValueType.durationOrSeconds.read($0.text) }) ?? usual else { continue }
            given.flags[flag.name] = .init(text: DurationText.go(chosen), origin: value?.origin ?? "--\(flag.name)")
        }
        if !given.contains(ClientOptions.user) { given.flags[ClientOptions.password.name] = nil }
        if !given.contains(MemberDiscovery.domain) { given.flags[MemberDiscovery.service.name] = nil }
    }

    let file: String
    let ignoresAlarm: Bool
    let isRescue: Bool
    /// Nil for those of the member.
    let recipients: [AgeRecipient]?

    package func run(in context: CommandContext) async throws -> ExitCode {
        // Nothing shows that a rescue is newer than another backup: changes of users take no revision.
        guard !isRescue || (try? FileStamp(of: file)) == nil else {
            throw CommandError("\(file.printable) exists, and a rescue replaces no file. Name a new one.")
        }
        var brief = context
        brief.options.timeout = try BackupSource.requestTimeout(of: context.options)
        let cluster = try await EndpointSurvey(context: brief).clusterOfMajority()
        var search = try BackupSearch(context.options, ignoresAlarm: ignoresAlarm, of: cluster)
        while true {
            let current = try await search.nextCurrent()
            let newest = search.unproved.max { $0.status.appliedIndex < $1.status.appliedIndex }
            guard let source = current ?? (isRescue ? newest?.source : nil) else {
                let reasons = search.failures + (newest == nil ? [] : [Self.noProof])
                throw CommandError(reasons.joined(separator: "; "))
            }
            do {
                // After a signal the temporary file is removed.
                let standing = try await context.interruption.cancelling {
                    try await download(from: source, of: cluster, unproved: current == nil ? newest?.status : nil)
                }
                return try report(standing, of: source, context)
            } catch let error as HoldfastError {
                search.drop(source, after: error)
            }
        }
    }

    private static let noProof =
        "no member can prove that it has every acknowledged write, so nothing was saved. If the quorum is lost permanently, save the newest state of a member to a new file with --rescue"

    private func report(_ standing: BackupSource.Standing, of source: BackupSource, _ context: CommandContext) throws
        -> ExitCode
    {
        if case .unproved(let status) = standing {
            context.note(
                "rescued the state of \(source.address), at revision \(status.revision) or later. It may lack acknowledged writes."
            )
        }
        try context.write(Lines("Snapshot saved at \(file)"))
        return .done
    }

    /// Downloads from one address. Throws a ``HoldfastError`` if another member may succeed.
    ///
    /// - Parameter newest: the best that the search has found there, if no member has proved to be current.
    private func download(from source: BackupSource, of cluster: ClusterIdentity?, unproved newest: MemberStatus?)
        async throws
        -> BackupSource.Standing
    {
        var failure = HoldfastError(.unavailable, .notApplied, "it no longer proves to be current")
        for attempt in 1...BackupSource.connectionsMax {
            let saved = try await source.connected { client -> BackupSource.Standing? in
                let standing: BackupSource.Standing
                do {
                    standing = try await source.probe(
                        client, ignoresAlarm: ignoresAlarm, of: cluster,
                        within: newest == nil ? nil : .milliseconds(100))
                } catch let error as HoldfastError {
                    failure = error
                    return nil
                }
                var isUnproved = false
                if case .unproved(let status) = standing {
                    isUnproved = true
                    // Behind a balancer, the next connection may reach a newer member.
                    guard let newest,
                        status.appliedIndex >= newest.appliedIndex || attempt == BackupSource.connectionsMax
                    else { return nil }
                }
                try await download(with: client, source.options, isUnproved: isUnproved)
                return standing
            }
            if let saved { return saved }
        }
        throw failure
    }

    /// A member that encrypts its own backups gets no plain one by default. etcd names no keys.
    private func recipients(of client: HoldfastClient) async throws -> [AgeRecipient] {
        if let recipients { return recipients }
        var keys: [String] = []
        do throws(HoldfastError) {
            keys = try await client.ask(.inspectCluster, InspectRequest()).backupRecipients
        } catch {
            guard error.code == .unsupported else { throw error }
        }
        guard !keys.isEmpty else {
            guard file.lowercased().hasSuffix(".age") else { return [] }
            throw CommandError("\(Self.notEncrypted(file)).\nNothing was changed.")
        }
        do throws(AgeError) { return try AgeRecipient.list(keys.joined(separator: ",")) } catch {
            throw CommandError(
                "cannot encrypt to the member's --backup-recipient: \(error). For a plain backup, add --recipient none.\nNothing was changed."
            )
        }
    }

    private func download(with client: HoldfastClient, _ options: ClientOptions, isUnproved: Bool) async throws {
        let recipients = try await recipients(of: client)
        try await withThrowingTaskGroup(of: Void.self) { race in
            race.addTask {
                try await BackupOutput.write(to: file, for: recipients) {
                    try await client.downloadSnapshot(
                        ignoresAlarm: ignoresAlarm, isRescue: isUnproved, within: options.timeout, $0)
                }
            }
            race.addTask {
                try await HoldfastClock().sleep(for: options.timeout)
                throw HoldfastError(
                    .timedOut, .notApplied, "no complete backup within \(DurationText.exact(options.timeout))")
            }
            defer { race.cancelAll() }
            try await race.next()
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
