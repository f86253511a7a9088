extension FlagTable {
    /// All supported flags, for the help and the manual.
    /// Limits come from ``SettingsLimits``; a test compares the defaults with those of ``ServerSettings``.
    static func descriptions(for dialect: ServeDialect) -> [FlagDescription.Group] {
        [
            .init(title: "Member", flags: member(dialect)), .init(title: "Clients", flags: clients),
            .init(title: "Cluster", flags: members), .init(title: "TLS, for URLs that begin with https", flags: tls),
            .init(title: "Users", flags: users), .init(title: "Backups", flags: backups),
            .init(title: "Log", flags: log),
        ]
    }

    private static func member(_ dialect: ServeDialect) -> [FlagDescription] {
        [
            .init(
                .name, "NAME", "name of this member, up to \(SettingsLimits.nameBytesMax) bytes",
                default: .value("default")),
            .init(
                .dataDirectory, "DIR", "directory for the Raft log and snapshots",
                default: .text("NAME\(dialect.directorySuffix)")),
            .init(
                .etcdLogDirectory, "DIR",
                "directory of etcd's log, when this member imports etcd's data; its own log is always in --data-dir"),
            .init(.configFile, "FILE", "YAML or JSON file with settings; it overrides flags and variables"),
            .init(
                .snapshotCount, "N", "minimum number of applied entries between two snapshots, 1 or more",
                default: .value("10000")),
            .init(
                .logVerifyInterval, "TIME",
                "how often to scan all log and snapshot files and repair damage; 0 disables", default: .value("24h")),
        ]
    }

    private static let backups: [FlagDescription] = [
        .init(
            .backupDirectory, "DIR",
            "directory for scheduled backups and the log between them; without it the member makes no backups"),
        .init(.backupInterval, "TIME", "time between two backups of this member, 1s or more", default: .value("1h")),
        .init(.backupKeep, "N", "number of backups to keep, 1 to 10000", default: .value("48")),
        .init(
            .backupCommand, "PROGRAM",
            "program that is run with the path of each verified backup and closed log file, to store it elsewhere; requires --backup-log-interval or --backup-recipient"
        ),
        .init(.backupRecipient, "KEY,…", "public keys of age, to which backups and their log are encrypted"),
        .init(
            .backupLogInterval, "TIME",
            "begin a new file of the log between the backups after this time, 1s to 1h; 10s with --backup-recipient"
        ),
    ]

    private static let clients: [FlagDescription] = [
        .init(
            .listenClientURLs, "URLS", "URLs to listen on for clients (gRPC and HTTP)",
            default: .value("http://localhost:2379")),
        .init(
            .advertiseClientURLs, "URLS", "URLs at which clients reach this member",
            default: .text("--listen-client-urls")),
        .init(
            .maxRequestBytes, "N",
            "maximum size of a request in bytes, up to \(SettingsLimits.requestBytes.upperBound)",
            default: .value("1572864")),
        .init(
            .maxTransactionOperations, "N",
            "maximum number of operations in a branch of a transaction, up to \(SettingsLimits.transactionOperations.upperBound)",
            default: .value("128")),
        .init(
            .maxConcurrentStreams, "N",
            "maximum number of open streams per client connection, and of all JSON clients together; 0 removes the limit",
            default: .value("0")),
        .init(
            .connectionThreads, "N",
            "threads for the sockets, TLS and HTTP/2 of clients, up to \(SettingsLimits.connectionThreads.upperBound); with 0 the member's event loop does that; auto is 0 on one or two cores, else half of the cores, at most \(SettingsLimits.automaticConnectionThreadsMax)",
            default: .value("auto")),
        .init(
            .watchProgressInterval, "TIME",
            "how often idle watches report their progress, \(times(SettingsLimits.watchProgressMilliseconds))",
            default: .value("10m")),
        .init(
            .leaseMinimum, "TIME",
            "minimum TTL of a lease; a shorter request gets this TTL; \(times(SettingsLimits.leaseMinMilliseconds))",
            default: .text("1.5 election timeouts, in whole seconds")),
        .init(
            .stuckAfter, "TIME",
            "report stuck work: a partition's move, a consumer or a lock holder without progress for this long; 0 disables",
            default: .value("1m")),
        .init(
            .quotaBytes, "N",
            "maximum store size in bytes, old revisions included; when it is reached, writes fail (alarm NOSPACE); -1 removes the limit",
            default: .value("2147483648")),
        .init(
            .compactsNearQuota, "BOOL",
            "delete old revisions when the store needs their room; with false, only a configured retention deletes them",
            default: .value("true")),
        .init(
            .memoryLimit, "SIZE",
            "maximum memory of the process, in bytes or like 2GiB; at least 128MiB; -1 removes the limit",
            default: .text("nine tenths of the cgroup's limit or of the machine's memory")),
        .init(
            .autoCompactionMode, "MODE",
            "unit of --auto-compaction-retention: periodic (time) or revision (number of revisions)",
            default: .value("periodic")),
        .init(
            .autoCompactionRetention, "N",
            "history to keep: with periodic, hours or a time such as 30m; with revision, a number of revisions; 0 keeps all that fits",
            default: .text("a day, and at most a quarter of the quota")),
        .init(.enableGateway, "BOOL", "accept calls as JSON under /v3/", default: .value("true")),
        .init(.webPage, "BOOL", "serve the web page that shows the cluster and its data", default: .value("true")),
        .init(
            .crossOrigins, "ORIGINS", "origins of other web pages that may make calls, separated by commas, or *",
            default: .text("none")),
        .init(
            .hostWhitelist, "HOSTS",
            "the only host names that HTTP requests may use, separated by commas, or *",
            default: .text("any for programs, the member's own for browsers")),
        .init(
            .listenHTTPURLs, "URLS", "additional URLs to listen on that serve everything but gRPC",
            default: .text("none")),
        .init(
            .listenMetricsURLs, "URLS",
            "additional URLs to listen on that serve only /metrics, /health, /livez, /readyz and /version",
            default: .text("none")),
    ]

    private static let members: [FlagDescription] = [
        .init(.listenPeerURLs, "URLS", "URLs to listen on for other members", default: .value("http://localhost:2380")),
        .init(
            .initialAdvertisePeerURLs, "URLS", "URLs at which other members reach this one",
            default: .text("--listen-peer-urls")),
        .init(
            .initialCluster, "LIST", "names and peer URLs of all members, this one included: NAME=URL,NAME=URL",
            default: .text("this member alone")),
        .init(
            .initialClusterState, "STATE", "new, or existing to join a cluster after \"member add\"",
            default: .value("new")),
        .init(
            .discoveryDomain, "DOMAIN",
            "find all members by the SRV records _etcd-server-ssl._tcp.DOMAIN (https) and _etcd-server._tcp.DOMAIN (http), instead of --initial-cluster"
        ),
        .init(.discoveryURL, "URL", "not supported: rejected at a first start, and ignored later"),
        .init(.discoveryEndpoints, "LIST", "not supported, like --discovery"),
        .init(
            .discoveryService, "NAME",
            "with --discovery-srv: use the records _etcd-server-ssl-NAME and _etcd-server-NAME"),
        .init(
            .initialClusterToken, "TEXT", "distinguishes clusters that use the same URLs",
            default: .value("etcd-cluster")),
        .init(
            .forceNewCluster, "",
            "start a new cluster with only this member and its data; only if the other members are lost permanently"),
        .init(.ignoresAlarm, "", "with --force-new-cluster: use this member's data although it has a CORRUPT alarm"),
        .init(
            .learnersMax, "N", "maximum number of learners; the cluster uses the leader's setting", default: .value("1")
        ),
        .init(
            .heartbeatInterval, "MS",
            "milliseconds between two heartbeats of the leader, \(range(SettingsLimits.heartbeatMilliseconds))",
            default: .value("100")),
        .init(
            .electionTimeout, "MS",
            "milliseconds without a heartbeat before a follower starts a Raft election, \(SettingsLimits.heartbeatsPerElectionMin) heartbeats to \(SettingsLimits.electionMillisecondsMax)",
            default: .value("1000")),
        .init(
            .autoFinishUpgrade, "BOOL",
            "finish an upgrade as soon as every member runs the new release; a downgrade is not possible afterwards",
            default: .value("false")),
        .init(
            .leaderPriority, "N",
            "priority for becoming the leader, \(range(SettingsLimits.leaderPriority)); the healthy member with the highest leads, and one with 0 only as a last resort",
            default: .value("1")),
        .init(
            .leaderLeaseReads, "BOOL",
            "answer reads from the leader lease, without a round trip; needs true on all members and clock drift below 5 %",
            default: .value("false")),
    ]

    private static let tls: [FlagDescription] = [
        .init(.certificateFile, "FILE", "PEM file with this member's server certificate, and its chain"),
        .init(.keyFile, "FILE", "PEM file with the private key for --cert-file"),
        .init(
            .trustedAuthorities, "FILE", "PEM file with the CAs that verify clients; clients then need a certificate"),
        .init(
            .clientCertificates, "",
            "like --trusted-ca-file, require a certificate from clients; also use its common name as the user name"),
        .init(.clientRevocations, "FILE", "PEM or DER file with revoked client certificates"),
        .init(
            .clientAllowedHosts, "LIST", "accept only client certificates for these host names", default: .text("any")),
        .init(
            .autoTLS, "", "without --cert-file: create a self-signed certificate; clients cannot verify it with a CA"),
        .init(
            .peerCertificateFile, "FILE",
            "PEM file with this member's certificate for connections with other members, as server and client"),
        .init(.peerKeyFile, "FILE", "PEM file with the private key for --peer-cert-file"),
        .init(.peerTrustedAuthorities, "FILE", "PEM file with the CAs that verify other members"),
        .init(.peerCertificates, "", "require a certificate from other members"),
        .init(.peerRevocations, "FILE", "PEM or DER file with revoked certificates of members"),
        .init(
            .peerAllowedHosts, "LIST", "accept only members' certificates for these host names", default: .text("any")),
        .init(
            .peerAllowedNames, "LIST", "accept only members' certificates with these common names",
            default: .text("any")),
        .init(
            .peerClientCertificateFile, "FILE", "certificate to use as a client of other members",
            default: .text("--peer-cert-file")),
        .init(.peerClientKeyFile, "FILE", "private key for --peer-client-cert-file"),
        .init(
            .peerAutoTLS, "",
            "without --peer-cert-file: create a self-signed certificate; members then do not verify each other"),
        .init(
            .selfSignedValidity, "YEARS", "validity of self-signed certificates in years, 1 to 100",
            default: .value("1")),
        .init(
            .cipherSuites, "LIST", "cipher suites of TLS 1.2 by their IANA names", default: .text("OpenSSL's choice")),
        .init(.lowestTLS, "VERSION", "lowest version of TLS: TLS1.2 or TLS1.3", default: .value("TLS1.2")),
        .init(.highestTLS, "VERSION", "highest version of TLS: TLS1.2 or TLS1.3", default: .value("TLS1.3")),
    ]

    private static let users: [FlagDescription] = [
        .init(
            .authToken, "KIND",
            "kind of auth tokens: simple, or jwt,sign-method=METHOD,priv-key=FILE,ttl=TIME; METHOD, such as RS256, is HS, RS, PS or ES with 256, 384 or 512, or EdDSA",
            default: .value("simple")),
        .init(
            .authTokenTTL, "SECONDS",
            "lifetime of an unused simple auth token in seconds, up to \(SettingsLimits.tokenSeconds.upperBound)",
            default: .value("300")),
        .init(
            .bcryptCost, "N",
            "bcrypt cost for new passwords, \(range(SettingsLimits.bcryptCost)); each step doubles the CPU time of a login",
            default: .value("10")),
    ]

    private static let log: [FlagDescription] = [
        .init(.logLevel, "LEVEL", "debug, info, warn or error", default: .value("info")),
        .init(.logFormat, "FORMAT", "text or json", default: .value("text")),
        .init(.debug, "", "the same as --log-level debug"),
        .init(.logOutputs, "LIST", "stderr, stdout, or files to append to", default: .value("stderr")),
    ]

    private static func times(_ milliseconds: ClosedRange<Int64>) -> String {
        func text(_ time: Int64) -> String { time % 3_600_000 == 0 ? "\(time / 3_600_000)h" : "\(time)ms" }
        return "\(text(milliseconds.lowerBound)) to \(text(milliseconds.upperBound))"
    }

    private static func range(_ limits: ClosedRange<Int64>) -> String { "\(limits.lowerBound) to \(limits.upperBound)" }
}

/// The description of a flag in the help and the manual.
struct FlagDescription {
    /// What happens if the flag is not given.
    enum Default: Hashable {
        /// The flag then has this value.
        case value(String)
        /// A description, such as the value of another flag.
        case text(String)
        /// None: the flag turns something on.
        case off

        var text: String? {
            switch self {
            case .value(let text), .text(let text): text
            case .off: nil
            }
        }
    }

    var flag: SupportedFlag
    /// The placeholder for the value, such as `FILE`; empty if the flag needs none.
    var value: String
    /// What the value is, with its unit and limits.
    var text: String
    var fallback: Default

    init(_ flag: SupportedFlag, _ value: String, _ text: String, default fallback: Default = .off) {
        self.flag = flag
        self.value = value
        self.text = text
        self.fallback = fallback
    }

    /// The flag as it is typed, such as `--cert-file FILE`.
    var usage: String { "--\(flag.rawValue)" + (value.isEmpty ? "" : " \(value)") }

    /// The text in the help.
    var textWithDefault: String { text + (fallback.text.map { " (default: \($0))" } ?? "") }

    struct Group {
        var title: String
        var flags: [FlagDescription]
    }
}
