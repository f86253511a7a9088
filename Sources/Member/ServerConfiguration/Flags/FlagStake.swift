/// What a user loses if a member does not follow a flag. That decides between an error and a line in the log.
enum FlagStake {
    /// Speed, limits or the log, which the user can correct later.
    case tuning
    /// Where the data is kept, where the member listens, or to which cluster it belongs.
    case place
    /// Who can read or change the data, or whether it can be recovered.
    case protection
}

extension SupportedFlag {
    var stake: FlagStake {
        switch self {
        case .certificateFile, .keyFile, .trustedAuthorities, .clientCertificates, .clientRevocations,
            .clientAllowedHosts, .autoTLS, .peerCertificateFile, .peerKeyFile, .peerTrustedAuthorities,
            .peerCertificates, .peerRevocations, .peerAllowedHosts, .peerAllowedNames, .peerClientCertificateFile,
            .peerClientKeyFile, .peerAutoTLS, .selfSignedValidity, .cipherSuites, .lowestTLS, .highestTLS, .authToken,
            .authTokenTTL, .bcryptCost, .crossOrigins, .hostWhitelist, .enableGateway, .webPage, .backupDirectory,
            .backupInterval, .backupKeep, .backupCommand, .backupRecipient, .backupLogInterval, .forceNewCluster:
            .protection
        case .configFile, .dataDirectory, .listenClientURLs, .listenPeerURLs, .listenHTTPURLs, .listenMetricsURLs,
            .initialCluster, .initialClusterState, .initialClusterToken, .discoveryDomain:
            .place
        case .name, .advertiseClientURLs, .initialAdvertisePeerURLs, .discoveryService, .discoveryURL,
            .discoveryEndpoints, .ignoresAlarm, .heartbeatInterval, .electionTimeout, .autoFinishUpgrade,
            .leaderLeaseReads, .leaderPriority, .snapshotCount, .logVerifyInterval, .maxRequestBytes,
            .maxTransactionOperations, .connectionThreads, .maxConcurrentStreams, .watchProgressInterval,
            .leaseMinimum, .stuckAfter, .quotaBytes, .compactsNearQuota, .memoryLimit, .autoCompactionMode,
            .autoCompactionRetention, .logLevel, .logFormat, .logOutputs, .debug, .learnersMax, .etcdLogDirectory:
            .tuning
        }
    }
}

extension FlagRule {
    var stake: FlagStake { if case .supported(let flag) = treatment { flag.stake } else { .tuning } }

    private static let defaults = Dictionary(
        FlagTable.descriptions(for: .holdfast).flatMap(\.flags).compactMap { description in
            if case .value(let value) = description.fallback { (description.flag.rawValue, value) } else { nil }
        }, uniquingKeysWith: { first, _ in first })

    /// Whether the value asks for anything. Templates list settings with their defaults, and `*` restricts nothing.
    func isRequest(_ value: String) -> Bool {
        let usual = Self.defaults[setting] ?? (shape == .boolean ? "false" : "")
        return !value.isEmpty && value != "*" && !areEqual(value, usual)
    }
}
