internal import Arguments
internal import Observability

extension ServerSettings {
    /// Creates settings from the flags that were given, or throws an error for one that is invalid.
    static func build(
        _ values: FlagValues, _ dialect: ServeDialect, _ notes: inout [SettingsNote]
    ) throws(SettingsError) -> ServerSettings {
        let name = try readName(values)
        var settings = ServerSettings(name: name, dataDirectory: name + dialect.directorySuffix)
        if let directory = try values.line(.dataDirectory, bytesMax: SettingsLimits.pathBytesMax) {
            settings.dataDirectory = directory
        } else {
            notes.append(
                SettingsNote(.information, "--data-dir is not given; the data is kept in \(settings.dataDirectory)"))
        }
        settings.etcdLogDirectory = values.text(.etcdLogDirectory)
        if settings.etcdLogDirectory != nil {
            notes.append(
                SettingsNote(
                    .warning, "\(values.subject(.etcdLogDirectory)) has no effect: the log is always in --data-dir"))
        }
        try settings.readAddresses(values, &notes)
        try settings.readCluster(values, &notes)
        try settings.readTimes(values, &notes)
        try settings.readSizes(values, &notes)
        try settings.readQuota(values, &notes)
        try settings.readWeb(values)
        settings.backups = try BackupSettings.read(values)
        try settings.readTLS(values, &notes)
        if settings.clientTLS == nil, let secure = settings.listenClientFiles.first(where: \.isSecure) {
            throw SettingsError(
                values.subject(.listenClientURLs),
                "\(secure) requires TLS: set --cert-file and --key-file, or use unix://")
        }
        try settings.settlePorts(values)
        try settings.readUsers(values, &notes)
        try settings.readLogging(values, &notes)
        settings.warnAboutReach(&notes)
        return settings
    }

    private static func readName(_ values: FlagValues) throws(SettingsError) -> String {
        guard let name = try values.line(.name, bytesMax: SettingsLimits.nameBytesMax) else { return "default" }
        // A name is also the start of a path, and part of --initial-cluster.
        guard !name.contains(where: { "=,/".contains($0) }) else {
            throw SettingsError(values.subject(.name), "must not contain '=', ',' or '/'")
        }
        return name
    }

    private mutating func readTimes(_ values: FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        heartbeatMilliseconds = try values.integer(
            .heartbeatInterval, in: SettingsLimits.heartbeatMilliseconds, unit: " milliseconds",
            else: heartbeatMilliseconds)
        let electionMin = SettingsLimits.heartbeatsPerElectionMin * Int64(heartbeatMilliseconds)
        electionMilliseconds = try values.integer(
            .electionTimeout, in: electionMin...SettingsLimits.electionMillisecondsMax,
            unit: " milliseconds (five heartbeats at least)", else: electionMilliseconds)
        guard Int64(electionMilliseconds) >= electionMin else {
            throw SettingsError(
                values.subject(.heartbeatInterval),
                "needs --election-timeout to be at least five times as long, that is \(electionMin) milliseconds, "
                    + "which is \(electionMilliseconds) by default")
        }
        finishesUpgrades = try Self.boolean(.autoFinishUpgrade, values) ?? finishesUpgrades
        leaderLeaseReads = try Self.boolean(.leaderLeaseReads, values) ?? leaderLeaseReads
        watchProgressMilliseconds = values.integer(
            .watchProgressInterval, near: SettingsLimits.watchProgressMilliseconds, else: watchProgressMilliseconds,
            &notes)
        stuckAfterMilliseconds = try values.milliseconds(
            .stuckAfter, in: SettingsLimits.stuckAfterMilliseconds, else: stuckAfterMilliseconds)
        if values.text(.leaseMinimum) != nil {
            leaseMinMilliseconds = try values.milliseconds(
                .leaseMinimum, in: SettingsLimits.leaseMinMilliseconds, else: 0)
        }
    }

    private mutating func readSizes(_ values: FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        snapshotCount = values.integer(.snapshotCount, near: SettingsLimits.snapshotCount, else: snapshotCount, &notes)
        logVerifyMilliseconds = try values.milliseconds(
            .logVerifyInterval, in: SettingsLimits.logVerifyMilliseconds, else: logVerifyMilliseconds)
        requestBytesMax = values.integer(
            .maxRequestBytes, near: SettingsLimits.requestBytes, else: requestBytesMax, &notes)
        transactionOperationsMax = values.integer(
            .maxTransactionOperations, near: SettingsLimits.transactionOperations, else: transactionOperationsMax,
            &notes)
        streamsMax = try values.integer(
            .maxConcurrentStreams, in: SettingsLimits.streams, unit: " streams", else: streamsMax)
        leaderPriority = try values.integer(
            .leaderPriority, in: SettingsLimits.leaderPriority, unit: "", else: leaderPriority)
        if let count = values.text(.learnersMax).flatMap(SettingsText.readInteger) {
            learnersMax = Int(min(max(count, 0), Int64(SettingsLimits.membersMax)))
        }
        if let text = values.text(.connectionThreads), text != "auto" {
            connectionThreads = try values.integer(
                .connectionThreads, in: SettingsLimits.connectionThreads, unit: " threads, or auto", else: 0)
        }
    }

    private static func boolean(_ flag: SupportedFlag, _ values: FlagValues) throws(SettingsError) -> Bool? {
        guard let text = values.text(flag) else { return nil }
        guard let isOn = SettingsText.readBool(text) else {
            throw SettingsError(values.subject(flag), "must be true or false")
        }
        return isOn
    }

    private mutating func readQuota(_ values: FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        let isUnlimited = values.text(.quotaBytes).flatMap(SettingsText.readInteger) ?? 0 < 0
        quotaBytes =
            isUnlimited
            ? nil : values.integer(.quotaBytes, near: SettingsLimits.quotaBytes, else: Self.quotaDefault, &notes)
        compactsNearQuota = try Self.boolean(.compactsNearQuota, values) ?? compactsNearQuota
        let size = values.text(.memoryLimit) ?? "auto"
        guard let limit = MemoryLimit(size) else {
            throw SettingsError(
                values.subject(.memoryLimit),
                "must be a size of at least 128MiB, such as 2GiB, or auto, or -1 for none, not \(SettingsText.quoted(size))"
            )
        }
        memoryLimit = limit
        let mode = values.text(.autoCompactionMode) ?? "periodic"
        if !compactsNearQuota { autoCompaction = .off }
        guard let retention = values.text(.autoCompactionRetention) else { return }
        guard ["periodic", "revision"].contains(mode) || retention == "0" else {
            throw SettingsError(
                values.subject(.autoCompactionMode), "must be periodic or revision, not \(SettingsText.quoted(mode))")
        }
        // etcd takes the nanoseconds of a duration as a number of revisions, which is never reached.
        if mode == "revision", SettingsText.readInteger(retention) == nil, DurationText.nanoseconds(retention) != nil {
            return notes.append(
                SettingsNote(
                    .warning,
                    "\(values.subject(.autoCompactionRetention)) has no effect: the mode revision needs a number"))
        }
        guard let kept = AutoCompactionMode(mode, retention: retention) else {
            throw SettingsError(
                values.subject(.autoCompactionRetention),
                "must be \(mode == "periodic" ? "hours, or a duration such as 30m" : "a number of revisions"), "
                    + "not \(SettingsText.quoted(retention))")
        }
        autoCompaction = kept
    }

    private mutating func readWeb(_ values: FlagValues) throws(SettingsError) {
        origins = try AllowedOrigins.read(values)
        hosts = try AllowedHosts.read(values)
        servesGateway = values.text(.enableGateway).flatMap { SettingsText.readBool($0) } ?? servesGateway
        servesWebPage = try Self.boolean(.webPage, values) ?? servesWebPage
        listenHTTPURLs = try values.endpoints(.listenHTTPURLs, hosts: .numeric) ?? []
        listenMetricsURLs = try values.endpoints(.listenMetricsURLs, hosts: .numeric) ?? []
    }

    private mutating func readUsers(_ values: FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        let seconds = values.integer(
            .authTokenTTL, near: SettingsLimits.tokenSeconds, else: TokenSettings.simpleSeconds, &notes)
        tokens = try TokenSettings.read(
            values.text(.authToken) ?? "simple", simpleSeconds: seconds, subject: values.subject(.authToken))
        // As in etcd, the default replaces a cost that is too low for bcrypt. A lower one than was asked for would be less safe.
        if let cost = values.text(.bcryptCost).flatMap(SettingsText.readInteger), cost < 4 {
            return notes.append(
                SettingsNote(.warning, "\(values.subject(.bcryptCost)) is below 4: using \(bcryptCost)"))
        }
        bcryptCost = try values.integer(.bcryptCost, in: SettingsLimits.bcryptCost, unit: "", else: bcryptCost)
    }

    private mutating func readLogging(_ values: FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        logOutputs = LogOutput.read(values.text(.logOutputs) ?? "")
        if try Self.boolean(.debug, values) == true {
            logLevel = .debug
        } else if let text = values.text(.logLevel)?.lowercased() {
            if let level = Logger.Level(name: text == "warning" ? "warn" : text) {
                logLevel = level
            } else if ["dpanic", "panic", "fatal"].contains(text) {
                logLevel = .error
                notes.append(
                    SettingsNote(
                        .information, "\(values.subject(.logLevel)) \(text) is treated as error, the highest level"))
            } else {
                throw SettingsError(
                    values.subject(.logLevel), "must be debug, info, warn or error, not \(SettingsText.quoted(text))")
            }
        }
        if let text = values.text(.logFormat) {
            guard let format = Logger.Format(rawValue: text == "console" ? "text" : text) else {
                throw SettingsError(
                    values.subject(.logFormat), "must be text or json, not \(SettingsText.quoted(text))")
            }
            logFormat = format
        }
    }

    private func warnAboutReach(_ notes: inout [SettingsNote]) {
        for (flag, endpoints) in [
            (SupportedFlag.listenClientURLs, listenClientURLs), (SupportedFlag.listenPeerURLs, listenPeerURLs),
            (SupportedFlag.listenMetricsURLs, listenMetricsURLs), (SupportedFlag.listenHTTPURLs, listenHTTPURLs),
        ] {
            for endpoint in endpoints where !endpoint.isLoopback && !endpoint.isSecure {
                notes.append(
                    SettingsNote(
                        .warning,
                        "--\(flag.rawValue): \(endpoint) can be reached from other machines without TLS: "
                            + "keep it inside a trusted network, or use https"))
            }
        }
    }
}
