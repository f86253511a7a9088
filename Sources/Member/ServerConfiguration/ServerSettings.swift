public import Observability
public import Identifiers
public import TLS

/// All settings of a member.
public struct ServerSettings: Hashable, Sendable {
    /// The member's name, which ``initialCluster`` contains.
    public var name: String
    /// The directory for log and snapshots, relative to the working directory unless it starts with a slash.
    public var dataDirectory: String
    /// etcd's `--wal-dir`. Only an import of etcd's files reads it.
    public var etcdLogDirectory: String?
    public var listenClientURLs: [Endpoint]
    /// The client URLs in the member list. They may contain names, which clients resolve.
    public var advertiseClientURLs: [Endpoint]
    /// Unix sockets for clients, in addition to ``listenClientURLs``.
    public var listenClientFiles: [SocketFile]
    /// Unix sockets in the member list, in addition to ``advertiseClientURLs``.
    public var advertiseClientFiles: [SocketFile]
    public var listenPeerURLs: [Endpoint]
    public var initialCluster: InitialCluster
    /// Whether the members of ``initialCluster`` start a new cluster, or have one to which this member was added.
    public var clusterState: ClusterState
    /// Why ``initialCluster`` does not have the list that was given. Only a member without data then fails to start.
    public var firstStartError: SettingsError?
    /// The peer URLs that the flags give this member; nil if they give none. Their hosts may be written differently in ``initialCluster``.
    public var statedPeerURLs: [Endpoint]?
    /// Where to find the members of a new cluster; nil if ``initialCluster`` lists them.
    public var discovery: ServiceDiscovery?
    /// Whether this member starts a new cluster alone, because its cluster is lost. See ``ForceNewCluster``.
    public var forcesNewCluster: Bool
    /// Whether it does so even with a CORRUPT alarm.
    public var ignoresAlarm = false
    /// How many learners this member allows while it is the leader.
    public var learnersMax = 1
    /// Among healthy voters, the one with the highest priority leads.
    public var leaderPriority = 1
    /// The time between two heartbeats of a leader, in milliseconds.
    public var heartbeatMilliseconds: Int
    /// The time without a leader after which a member may start an election, in milliseconds.
    public var electionMilliseconds: Int
    /// Whether this member keeps its vote for an election timeout. Once all voters do, leaders can serve reads without a round trip.
    public var leaderLeaseReads: Bool
    /// Whether the feature level rises without `holdfast upgrade finish`.
    public var finishesUpgrades = false
    /// The minimum number of applied entries between two snapshots.
    public var snapshotCount: Int
    /// How often all files of the data directory are scrubbed and repaired, in milliseconds; 0 for never.
    public var logVerifyMilliseconds: Int
    /// After how long work that does not advance is reported; 0 for never.
    public var stuckAfterMilliseconds = 60_000
    public var requestBytesMax: Int
    /// Maximum number of operations in a branch of a transaction.
    public var transactionOperationsMax: Int
    /// Maximum number of calls and streams that a client may have open on one connection; 0 for no limit. Memory limits them in any case.
    public var streamsMax: Int
    /// The number of threads for client connections; 0 if the member's loop serves them. Nil chooses it by the number of cores.
    public var connectionThreads: Int?
    /// How often idle watchers that request it get progress notifications, in milliseconds.
    public var watchProgressMilliseconds: Int
    /// The shortest TTL of a lease, in milliseconds; nil for etcd's rule: one and a half election timeouts in whole seconds.
    public var leaseMinMilliseconds: Int?
    /// Maximum size of the store in bytes: keys, values and old revisions; nil for no limit.
    public var quotaBytes: Int?
    /// Whether old revisions are compacted when the store needs their room.
    public var compactsNearQuota: Bool
    public var memoryLimit = MemoryLimit.automatic
    public var autoCompaction: AutoCompactionMode
    public var origins: AllowedOrigins
    public var hosts: AllowedHosts
    /// Whether calls are also accepted as JSON.
    public var servesGateway: Bool
    /// Nil if this member makes no scheduled backups.
    public var backups: BackupSettings?
    /// Whether the client port serves the web page.
    public var servesWebPage = true
    /// Additional addresses that serve everything but gRPC.
    public var listenHTTPURLs: [Endpoint] = []
    /// Additional addresses that serve only health and metrics.
    public var listenMetricsURLs: [Endpoint]
    /// TLS for clients: the member's certificate, and the CAs that verify theirs; nil if no certificate is given.
    public var clientTLS: TLSOptions?
    /// The same for the other members. This member also uses its certificate when it dials them.
    public var peerTLS: TLSOptions?
    /// Whether a client without a token is the user in its certificate's common name.
    public var authenticatesByCertificate: Bool
    /// The kind of auth tokens that users get.
    public var tokens: TokenSettings
    /// The bcrypt cost: hashing or checking a password takes 2 to the power of this many steps.
    public var bcryptCost: Int
    /// The service manager that has started this process, if it requests reports.
    public var serviceManager: ServiceManager?
    public var logLevel: Logger.Level
    public var logFormat: Logger.Format
    public var logOutputs = [LogOutput.standardError]

    /// The settings of a member named `name` that forms the cluster alone, on this machine.
    public init(name: String = "default", dataDirectory: String? = nil) {
        let client = Endpoint(host: .localhost, port: 2379)
        let peer = Endpoint(host: .localhost, port: 2380)
        self.name = name
        self.dataDirectory = dataDirectory ?? name + ServeDialect.holdfast.directorySuffix
        listenClientURLs = [client]
        advertiseClientURLs = [client]
        listenClientFiles = []
        advertiseClientFiles = []
        listenPeerURLs = [peer]
        initialCluster = InitialCluster(token: Self.tokenDefault, members: [.init(name: name, peerURLs: [peer])])
        clusterState = .new
        forcesNewCluster = false
        heartbeatMilliseconds = 100
        electionMilliseconds = 1_000
        leaderLeaseReads = false
        snapshotCount = 10_000
        logVerifyMilliseconds = 86_400_000
        requestBytesMax = 1_572_864
        transactionOperationsMax = 128
        streamsMax = 0
        watchProgressMilliseconds = 600_000
        quotaBytes = Self.quotaDefault
        compactsNearQuota = true
        autoCompaction = .standard
        origins = .only([])
        hosts = .own
        servesGateway = true
        listenMetricsURLs = []
        authenticatesByCertificate = false
        tokens = .simple(seconds: TokenSettings.simpleSeconds)
        bcryptCost = 10
        logLevel = .info
        logFormat = .text
    }

    static let quotaDefault = 2 << 30
    /// Whether a member with an empty directory starts a cluster or joins one.
    public enum ClusterState: String, Hashable, Sendable {
        case new
        case existing
    }

    static let tokenDefault = "etcd-cluster"

    /// The peer endpoints of this member, as the cluster has them.
    public var advertisePeerURLs: [Endpoint] { initialCluster.member(named: name)?.peerURLs ?? [] }

    /// Whether the operator has chosen a peer URL for this member, at which other members can reach it.
    public var hasChosenPeerURL: Bool {
        advertisePeerURLs != ServerSettings().advertisePeerURLs && !advertisePeerURLs.allSatisfy(\.isUnreachable)
    }

    /// Whether other machines can reach one of the ports for clients.
    public var servesOtherMachines: Bool { !(listenClientURLs + listenHTTPURLs).allSatisfy(\.isLoopback) }

    /// This member's ID in a new cluster; nil if ``initialCluster`` does not contain its name. In parsed settings it always does.
    public var memberID: MemberID? { initialCluster.member(named: name).map { initialCluster.id(of: $0) } }
}

extension ServerSettings {
    /// The result of parsing arguments and environment.
    public enum Parsed: Hashable, Sendable {
        /// Start a member with these settings, and log the notes.
        case run(ServerSettings, notes: [SettingsNote])
        /// Print ``ServerSettings/usage(of:)`` and exit with 0.
        case usage
        /// Print the version and exit with 0.
        case version
        /// Print the error on one line and exit with 2.
        case rejected(SettingsError)
    }

    /// Parses the arguments after `serve`, and the variables that begin with `HOLDFAST_` or `ETCD_`.
    /// A flag has precedence over its variables, and `HOLDFAST_` over `ETCD_`.
    ///
    /// This function is pure and total: the result depends on nothing else, and any text gives one of the four results.
    /// Therefore it rejects a configuration file, which ``ServeProgram`` reads.
    /// The settings are checked as for a first start; with a data directory that has data, a member accepts more.
    public static func parse(arguments: [String], environment: [String: String] = [:]) -> Parsed {
        switch SettingsRequest.read(arguments: arguments, environment: environment) {
        case .usage: return .usage
        case .version: return .version
        case .rejected(let error): return .rejected(error)
        case .request(let request):
            do throws(SettingsError) {
                if let file = request.configurationFile {
                    throw SettingsError(file.subject, "only holdfast serve reads a configuration file")
                }
                let (settings, notes) = try request.settings()
                if let rejectionReason = settings.firstStartError { throw rejectionReason }
                return .run(settings, notes: notes)
            } catch {
                return .rejected(error)
            }
        }
    }
}

extension ServerSettings {
    /// The number of connection threads on a machine with this many cores. With few cores, hand-overs between threads cost more than they gain.
    public func connectionThreadCount(cores: Int) -> Int {
        connectionThreads ?? (cores <= 2 ? 0 : min(cores / 2, SettingsLimits.automaticConnectionThreadsMax))
    }
}
