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
        try settings.readAddresses(values, &notes)
        try settings.readCluster(values, &notes)
        try settings.readTimes(values)
        try settings.readSizes(values, &notes)
        try settings.readQuota(values)
        try settings.readWeb(values)
        settings.backups = try BackupSettings.read(values)
        try settings.readTLS(values, &notes)
        if settings.clientTLS == nil, let secure = settings.listenClientFiles.first(where: \.isSecure) {
            throw SettingsError(
                values.subject(.listenClientURLs),
                "\(secure) requires TLS: set --cert-file and --key-file, or use unix://")
        }
        try settings.readUsers(values)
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

    private mutating func readTimes(_ values: FlagValues) throws(SettingsError) {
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
        watchProgressMilliseconds = try values.milliseconds(
            .watchProgressInterval, in: SettingsLimits.watchProgressMilliseconds, else: watchProgressMilliseconds)
        if values.text(.leaseMinimum) != nil {
            leaseMinMilliseconds = try values.milliseconds(
                .leaseMinimum, in: SettingsLimits.leaseMinMilliseconds, else: 0)
        }
    }

    private mutating func readSizes(_ values: FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        snapshotCount = try values.integer(
            .snapshotCount, in: SettingsLimits.snapshotCount, unit: " entries", else: snapshotCount)
        logVerifyMilliseconds = try values.milliseconds(
            .logVerifyInterval, in: SettingsLimits.logVerifyMilliseconds, else: logVerifyMilliseconds)
        requestBytesMax = try values.integer(
            .maxRequestBytes, in: SettingsLimits.requestBytes, unit: " bytes", else: requestBytesMax)
        transactionOperationsMax = try values.integer(
            .maxTransactionOperations, in: SettingsLimits.transactionOperations, unit: " operations",
            else: transactionOperationsMax)
        streamsMax = try values.integer(
            .maxConcurrentStreams, in: SettingsLimits.streams, unit: " streams", else: streamsMax)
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

    private mutating func readQuota(_ values: FlagValues) throws(SettingsError) {
        let bytes = try values.integer(
            .quotaBytes, in: SettingsLimits.quotaBytes,
            unit: " bytes; 0 selects the default, a negative number removes the limit", else: 0)
        quotaBytes = bytes < 0 ? nil : bytes == 0 ? Self.quotaDefault : bytes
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
        guard ["periodic", "revision"].contains(mode) else {
            throw SettingsError(
                values.subject(.autoCompactionMode), "must be periodic or revision, not \(SettingsText.quoted(mode))")
        }
        let retention = values.text(.autoCompactionRetention) ?? "0"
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
        guard let text = values.text(.listenMetricsURLs), !text.isEmpty else { return }
        listenMetricsURLs = try values.endpoints(.listenMetricsURLs, hosts: .numeric) ?? []
        for endpoint in listenMetricsURLs
        where (listenClientURLs + listenPeerURLs).contains(where: { $0.collides(with: endpoint) }) {
            throw SettingsError(
                values.subject(.listenMetricsURLs),
                "\(endpoint) is taken by clients or peers; metrics need a port of their own")
        }
    }

    private mutating func readUsers(_ values: FlagValues) throws(SettingsError) {
        let seconds = try values.integer(
            .authTokenTTL, in: SettingsLimits.tokenSeconds, unit: " seconds", else: TokenSettings.simpleSeconds)
        tokens = try TokenSettings.read(
            values.text(.authToken) ?? "simple", simpleSeconds: seconds, subject: values.subject(.authToken))
        bcryptCost = try values.integer(.bcryptCost, in: SettingsLimits.bcryptCost, unit: "", else: bcryptCost)
    }

    private mutating func readLogging(_ values: FlagValues, _ notes: inout [SettingsNote]) throws(SettingsError) {
        if let text = values.text(.logLevel) {
            if let level = Logger.Level(name: text) {
                logLevel = level
            } else if text == "panic" || text == "fatal" {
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
            guard let format = Logger.Format(rawValue: text) else {
                throw SettingsError(
                    values.subject(.logFormat), "must be text or json, not \(SettingsText.quoted(text))")
            }
            logFormat = format
        }
    }

    private func warnAboutReach(_ notes: inout [SettingsNote]) {
        for (flag, endpoints) in [
            (SupportedFlag.listenClientURLs, listenClientURLs), (SupportedFlag.listenPeerURLs, listenPeerURLs),
            (SupportedFlag.listenMetricsURLs, listenMetricsURLs),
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
