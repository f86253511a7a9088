internal import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import LinuxSystem

/// One address from which `snapshot save` can download a backup.
struct BackupSource {
    enum Standing {
        /// The member has every write that was acknowledged before the probe.
        case current
        /// It has data, but no leader has confirmed that it is the newest.
        case unproved(MemberStatus)
    }

    /// Behind a gateway or a load balancer each connection may reach another member, so an address is tried this often.
    static let connectionsMax = 3
    /// Long enough for a Raft election.
    private static let proofTimeout = Duration.seconds(5)

    private static let corrupt = HoldfastError(
        .failed, .notApplied,
        "this member has a CORRUPT alarm, so its data may be wrong; use another member, or --ignore-alarm")

    let address: String
    /// The options of the command, with only this address.
    let options: ClientOptions

    /// The addresses of all endpoints, in their order. A name may resolve to several members, of which some are down.
    static func all(of options: ClientOptions, failures: inout [String]) throws -> [BackupSource] {
        let all = try options.configuration
        var sources: [BackupSource] = []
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
            for address in addresses {
                var own = options
                own.endpoints = ["\(scheme)://\(address)"]
                own.security.serverName = all.certificateName(of: endpoint)
                if !all.isSecure(endpoint) { own.security = .init() }
                sources.append(BackupSource(address: address, options: own))
            }
        }
        return sources.count == 1 ? Array(repeating: sources[0], count: connectionsMax) : sources
    }

    func describe(_ error: HoldfastError) -> String {
        (error.message.contains(address) ? "" : "\(address): ") + error.message
    }

    /// A member that accepts the connection and then hangs must not use up the hour that a download may take.
    static func requestTimeout(of options: ClientOptions) throws -> Duration {
        min(options.timeout, try options.configuration.connectTimeout + proofTimeout)
    }

    /// Runs `body` on one connection. What a probe has found holds only there.
    func connected<Success>(_ body: (HoldfastClient) async throws -> Success) async throws -> Success {
        var configuration = try options.configuration
        (configuration.retries, configuration.requestTimeout) = (false, try Self.requestTimeout(of: options))
        return try await HoldfastClient.connected(with: configuration, body)
    }

    /// Throws if the member's data must not be saved, or if it does not respond.
    ///
    /// Members of etcd send any state that they have, so the command checks for itself.
    ///
    /// - Parameter time: how long the member has for its proof.
    func probe(
        _ client: HoldfastClient, ignoresAlarm: Bool, of cluster: ClusterIdentity?, within time: Duration? = nil
    ) async throws -> Standing {
        let status = try await client.status()
        try await client.requireMember(of: cluster)
        let limit = min(options.timeout, time ?? Self.proofTimeout)
        let ownAlarm = "memberID:\(status.id.number) alarm:CORRUPT"
        var (isCorrupt, standing) = (status.errors.contains { $0.hasPrefix(ownAlarm) }, Standing.current)
        do throws(HoldfastError) {
            if status.isLearner {
                try await client.catchUpAtLearner(within: limit)
            } else {
                // The list of alarms is a linearizable read, and is served in spite of any alarm.
                isCorrupt = try await client.alarms(within: limit).contains(Alarm(.corrupt, of: status.id))
            }
        } catch {
            guard status.appliedIndex > 0 else {
                throw HoldfastError(
                    .unavailable, .notApplied, "this member has not received the cluster's data yet")
            }
            standing = .unproved(status)
        }
        guard ignoresAlarm || !isCorrupt else { throw Self.corrupt }
        return standing
    }
}
