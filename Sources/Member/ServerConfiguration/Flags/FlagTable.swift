internal import Arguments

/// All flags that a member knows: its own, and those of etcd 3.4 to 3.6, so that none of these is ignored silently.
///
/// A flag that is not in the table is rejected. A flag in the table has an effect, or is accepted with a log line that explains why it has none.
/// It is rejected only if ignoring it would be less safe or less durable than what it asks for.
enum FlagTable {
    static let rules: [FlagRule] = supported + storage + network + cluster + security + operation + experimental

    private static let rulesByName = Dictionary(rules.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })

    /// The rules of the flags that have an effect.
    static let supportedRules = rules.filter { if case .supported = $0.treatment { true } else { false } }

    static func rule(named name: String) -> FlagRule? { rulesByName[name] }

    /// Flags of etcd's first releases, which it still accepts on the command line, with or without a value.
    static let retired: Set = [
        "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force", "max-result-buffer",
        "max-retry-attempts", "peer-heartbeat-interval", "peer-election-timeout", "retry-interval", "snapshot", "v",
        "vv",
    ]

    static let supported: [FlagRule] = [
        FlagRule(.configFile),
        FlagRule(.name),
        FlagRule(.dataDirectory),
        FlagRule(.listenClientURLs),
        FlagRule(.advertiseClientURLs),
        FlagRule(.listenPeerURLs),
        FlagRule(.initialAdvertisePeerURLs),
        FlagRule(.initialCluster),
        FlagRule(.initialClusterToken),
        FlagRule(.initialClusterState),
        FlagRule(.discoveryDomain),
        FlagRule(.discoveryService),
        FlagRule(.heartbeatInterval, .time(.milliseconds)),
        FlagRule(.electionTimeout, .time(.milliseconds)),
        FlagRule(.autoFinishUpgrade, .boolean),
        FlagRule(.leaderLeaseReads, .boolean),
        FlagRule(.leaderPriority, .integer),
        FlagRule(.snapshotCount, .integer),
        FlagRule(.logVerifyInterval, .duration),
        FlagRule(.maxRequestBytes, .integer),
        FlagRule(.maxTransactionOperations, .integer),
        FlagRule(.maxConcurrentStreams, .integer),
        FlagRule(.connectionThreads, .text),
        FlagRule(.watchProgressInterval, .duration),
        FlagRule("experimental-watch-progress-notify-interval", .duration, sameAs: .watchProgressInterval),
        FlagRule(.leaseMinimum, .duration),
        FlagRule(.stuckAfter, .duration),
        FlagRule(.quotaBytes, .integer),
        FlagRule(.compactsNearQuota, .boolean),
        FlagRule(.memoryLimit, .text),
        FlagRule(.autoCompactionMode),
        FlagRule(.autoCompactionRetention),
        FlagRule(.crossOrigins),
        FlagRule(.hostWhitelist),
        FlagRule(.enableGateway, .boolean),
        FlagRule(.backupDirectory),
        FlagRule(.backupInterval, .duration),
        FlagRule(.backupKeep, .integer),
        FlagRule(.backupCommand),
        FlagRule(.backupRecipient),
        FlagRule(.backupLogInterval, .duration),
        FlagRule(.webPage, .boolean),
        FlagRule(.listenMetricsURLs),
        FlagRule(.authToken),
        FlagRule(.authTokenTTL, .time(.seconds)),
        FlagRule(.bcryptCost, .integer),
        FlagRule(.logLevel),
        FlagRule(.logFormat),
        FlagRule(.logOutputs),
        FlagRule("log-output", .text, sameAs: .logOutputs),
        FlagRule(.debug, .boolean),
        FlagRule(.listenHTTPURLs),
    ]

    /// The names most similar to `name`: at most three, with the smallest edit distance, which is limited to a third of the name's length.
    static func namesNear(_ name: String, among names: [String] = rules.map(\.name)) -> [String] {
        let wanted = String(decoding: name.utf8.prefix(64), as: UTF8.self)
        let distanceMax = max(2, wanted.count / 3)
        let near = names.compactMap { name -> (distance: Int, name: String)? in
            guard abs(name.count - wanted.count) <= distanceMax else { return nil }
            let distance = Suggestion.distance(wanted, name)
            // Typing errors are rare in the first letter. Without this rule a short name would be similar to any other.
            guard distance <= distanceMax, distance < 2 || name.first == wanted.first else { return nil }
            return (distance, name)
        }
        let nearest = near.map(\.distance).min()
        return near.filter { $0.distance == nearest }.map(\.name).sorted().prefix(3).map(\.self)
    }
}

extension FlagTable {
    private static let alwaysCompared = "members compare their data all the time"
    private static let leasesInTheLog = "every member always knows when a lease expires"

    /// Experimental flags and feature gates of etcd that are in no other group.
    static let experimental: [FlagRule] = [
        FlagRule("feature-gates", .text, meaningless: "the features behind these gates are always on, or not needed"),
        FlagRule("experimental-initial-corrupt-check", .boolean, meaningless: alwaysCompared),
        FlagRule("corrupt-check-time", .duration, meaningless: alwaysCompared),
        FlagRule("experimental-corrupt-check-time", .duration, meaningless: alwaysCompared),
        FlagRule("experimental-compact-hash-check-enabled", .boolean, meaningless: alwaysCompared),
        FlagRule("compact-hash-check-time", .duration, meaningless: alwaysCompared),
        FlagRule("experimental-compact-hash-check-time", .duration, meaningless: alwaysCompared),
        FlagRule("experimental-enable-lease-checkpoint", .boolean, meaningless: leasesInTheLog),
        FlagRule("experimental-enable-lease-checkpoint-persist", .boolean, meaningless: leasesInTheLog),
    ]
}

extension FlagTable {
    /// Certificates and TLS.
    static let security: [FlagRule] =
        [
            FlagRule(.certificateFile), FlagRule(.keyFile), FlagRule(.trustedAuthorities),
            FlagRule(.clientCertificates, .boolean), FlagRule(.clientRevocations), FlagRule(.clientAllowedHosts),
            FlagRule(.peerCertificateFile), FlagRule(.peerKeyFile), FlagRule(.peerTrustedAuthorities),
            FlagRule(.peerCertificates, .boolean), FlagRule(.peerRevocations), FlagRule(.peerAllowedHosts),
            FlagRule(.peerAllowedNames), FlagRule(.peerClientCertificateFile), FlagRule(.peerClientKeyFile),
            FlagRule(.autoTLS, .boolean), FlagRule(.peerAutoTLS, .boolean), FlagRule(.selfSignedValidity, .integer),
            FlagRule(.cipherSuites), FlagRule(.lowestTLS), FlagRule(.highestTLS),
        ]
        + ["client-cert-file", "client-key-file"].map {
            FlagRule($0, .text, meaningless: "a member does not connect to its own client port")
        }
        + ["peer-skip-client-san-verification", "experimental-peer-skip-client-san-verification"].map {
            FlagRule(
                $0, .boolean, meaningless: "the address of a connecting member is not compared with its certificate")
        }
}

extension FlagTable {
    private static let fixedKeepAlive = "the keepalive times of connections are fixed"

    /// Listeners, connections and protocols.
    static let network: [FlagRule] = [
        FlagRule(
            "grpc-keepalive-min-time", .duration,
            meaningless: "pings share one limit with the other control frames of a connection"),
        FlagRule("grpc-keepalive-interval", .duration, always: "2h", because: fixedKeepAlive),
        FlagRule("grpc-keepalive-timeout", .duration, always: "20s", because: fixedKeepAlive),
        FlagRule("socket-reuse-port", .boolean, always: "false", because: "a port that is in use is never shared"),
        FlagRule(
            "socket-reuse-address", .boolean,
            meaningless: "listeners always reuse an address whose old connections are in TIME_WAIT"),
        FlagRule(
            "raft-read-timeout", .duration, meaningless: "connections between members have fixed timeouts"),
        FlagRule(
            "raft-write-timeout", .duration, meaningless: "connections between members have fixed timeouts"),
        FlagRule("enable-v2", .boolean, always: "false", because: "there is no v2 API"),
        FlagRule("experimental-enable-v2v3", .text, always: "", because: "there is no v2 API"),
        FlagRule("v2-deprecation", .text, meaningless: "there is no v2 store"),
    ]
}

extension FlagTable {
    private static let noBackend = "there is no database file: the store is in memory and its log on disk"
    private static let noBatches = "a compaction is one step in memory"
    private static let noDefragmentation = "members free disk space by themselves, and serve during `defrag`"
    private static let ownTidying = "unused snapshots and log segments are deleted automatically"
    private static let retainedBySize = "the log that is kept for followers is fixed: 16 MiB or 50,000 entries"

    /// Disk, log and old revisions.
    static let storage: [FlagRule] = [
        FlagRule(.etcdLogDirectory),
        FlagRule("max-snapshots", .integer, meaningless: ownTidying),
        FlagRule("max-wals", .integer, meaningless: ownTidying),
        FlagRule("snapshot-catchup-entries", .integer, meaningless: retainedBySize),
        FlagRule("experimental-snapshot-catchup-entries", .integer, meaningless: retainedBySize),
        FlagRule("backend-batch-interval", .duration, meaningless: noBackend),
        FlagRule("backend-batch-limit", .integer, meaningless: noBackend),
        FlagRule("backend-bbolt-freelist-type", .text, meaningless: noBackend),
        FlagRule("experimental-backend-bbolt-freelist-type", .text, meaningless: noBackend),
        FlagRule("bootstrap-defrag-threshold-megabytes", .integer, meaningless: noDefragmentation),
        FlagRule("experimental-bootstrap-defrag-threshold-megabytes", .integer, meaningless: noDefragmentation),
        FlagRule("experimental-stop-grpc-service-on-defrag", .boolean, meaningless: noDefragmentation),
        FlagRule("experimental-txn-mode-write-with-shared-buffer", .boolean, meaningless: noBackend),
        FlagRule("compaction-batch-limit", .integer, meaningless: noBatches),
        FlagRule("experimental-compaction-batch-limit", .integer, meaningless: noBatches),
        FlagRule("compaction-sleep-interval", .duration, meaningless: noBatches),
        FlagRule("experimental-compaction-sleep-interval", .duration, meaningless: noBatches),
        FlagRule("memory-mlock", .boolean, always: "false", because: "memory is not locked"),
        FlagRule("experimental-memory-mlock", .boolean, always: "false", because: "memory is not locked"),
        FlagRule(
            "unsafe-no-fsync", .boolean, always: "false",
            because: "every write is durable on a majority before it is acknowledged"),
    ]
}

extension FlagTable {
    private static let oneLog = "there is one kind of log, in the format of --log-format"
    private static let noRotation = "log files are not rotated; use logrotate with copytruncate"
    private static let noTracing = "there is no distributed tracing"
    private static let noSlowWarning = "slow requests are not logged; /metrics has their durations"

    /// Logging, metrics, tracing and profiling.
    static let operation: [FlagRule] = [
        FlagRule("logger", .text, meaningless: oneLog),
        FlagRule("log-package-levels", .text, always: "", because: "one level applies to everything; use --log-level"),
        FlagRule("enable-log-rotation", .boolean, always: "false", because: noRotation),
        FlagRule("log-rotation-config-json", .text, meaningless: noRotation),
        FlagRule("disable-log-sampling", .boolean, meaningless: "every line is logged"),
        FlagRule("metrics", .text, meaningless: "all metrics are always served"),
        FlagRule("enable-pprof", .boolean, meaningless: "pprof is for programs written in Go"),
        FlagRule("warning-apply-duration", .duration, meaningless: noSlowWarning),
        FlagRule("experimental-warning-apply-duration", .duration, meaningless: noSlowWarning),
        FlagRule("warning-unary-request-duration", .duration, meaningless: noSlowWarning),
        FlagRule("experimental-warning-unary-request-duration", .duration, meaningless: noSlowWarning),
        FlagRule("enable-distributed-tracing", .boolean, always: "false", because: noTracing),
        FlagRule("experimental-enable-distributed-tracing", .boolean, always: "false", because: noTracing),
        FlagRule("distributed-tracing-address", .text, meaningless: noTracing),
        FlagRule("experimental-distributed-tracing-address", .text, meaningless: noTracing),
        FlagRule("distributed-tracing-service-name", .text, meaningless: noTracing),
        FlagRule("experimental-distributed-tracing-service-name", .text, meaningless: noTracing),
        FlagRule("distributed-tracing-instance-id", .text, meaningless: noTracing),
        FlagRule("experimental-distributed-tracing-instance-id", .text, meaningless: noTracing),
        FlagRule("distributed-tracing-sampling-rate", .integer, meaningless: noTracing),
        FlagRule("experimental-distributed-tracing-sampling-rate", .integer, meaningless: noTracing),
    ]
}
