internal import LinuxSystem

/// The members of a cluster on this machine, and their ports.
///
/// Member `i` has the name `m<i>`, counted from 1. Its ports are the client base plus `i` and the peer base plus `i`, or are
/// listed individually. In every default layout the client port of `m1` is 2379, the default port of etcd's clients.
public struct ClusterLayout: Hashable, Sendable {
    /// More than seven members only make a cluster slower. Nine is enough for any failure test.
    public static let membersMax = 9
    public static let defaultMemberCount = 3
    public static let defaultClientPortBase = 2378
    /// The default distance from the client port base to the peer port base.
    public static let peerPortDistance = 100

    /// In the order of their numbers.
    public let members: [MemberSpec]
    /// Whether members were added or removed since the cluster was created. The numbers may have gaps then.
    let hasChanged: Bool

    /// - Parameters:
    ///   - peerPortBase: nil for the client base plus ``peerPortDistance``.
    ///   - hasProxies: whether the members are reached through proxies. With d = peer base − client base, the proxy for peers listens at the
    ///     peer port + d, and the proxy for clients at the peer port + 2d.
    ///   - hosts: the addresses of each member, by its number; nil for loopback.
    public init(
        memberCount: Int = defaultMemberCount, clientPortBase: Int = defaultClientPortBase, peerPortBase: Int? = nil,
        hasProxies: Bool = false, hosts: ((Int) -> MemberHosts)? = nil
    ) throws(LayoutError) {
        guard (1...Self.membersMax).contains(memberCount) else {
            throw LayoutError("--members \(memberCount): use a number from 1 to \(Self.membersMax)")
        }
        let basesMax = Int(UInt16.max) - memberCount
        guard (0...basesMax).contains(clientPortBase) else {
            throw LayoutError("--client-port \(clientPortBase): use a number from 0 to \(basesMax)")
        }
        // Above the client ports if there is room, otherwise below them.
        let peerBase =
            peerPortBase
            ?? (clientPortBase + Self.peerPortDistance <= basesMax
                ? clientPortBase + Self.peerPortDistance : clientPortBase - Self.peerPortDistance)
        guard (0...basesMax).contains(peerBase) else {
            throw LayoutError("--peer-port \(peerBase): use a number from 0 to \(basesMax)")
        }
        guard abs(clientPortBase - peerBase) >= memberCount else {
            throw LayoutError(
                "--client-port \(clientPortBase) and --peer-port \(peerBase) use the same ports: they must be at least"
                    + " \(memberCount) apart")
        }
        hasChanged = false
        members = (1...memberCount).map { number in
            MemberSpec(
                number: number, clientPort: UInt16(clamping: clientPortBase + number),
                peerPort: UInt16(clamping: peerBase + number),
                proxyPort: hasProxies ? UInt16(clamping: 2 * peerBase - clientPortBase + number) : nil,
                clientProxyPort: hasProxies ? UInt16(clamping: 3 * peerBase - 2 * clientPortBase + number) : nil,
                hosts: hosts?(number) ?? .loopback)
        }
    }

    public var memberCount: Int { members.count }

    /// The member with this name; nil if there is none.
    public func member(named name: String) -> MemberSpec? { members.first { $0.name == name } }

    func member(atPeerURLs urls: [String]) -> MemberSpec? { members.first { urls.contains($0.proxyURL) } }

    /// The value of `--initial-cluster`.
    public var initialCluster: String { members.map { "\($0.name)=\($0.proxyURL)" }.joined(separator: ",") }

    /// The value of etcdctl's `--endpoints`.
    public var clientEndpoints: String { members.map(\.clientAddress.description).joined(separator: ",") }
}

extension ClusterLayout {
    /// The flags for a member of this layout. They have the names of etcd's flags.
    ///
    /// Members also inherit the environment, which can set the same options. So every option that must differ between members, or be
    /// equal, is set here: flags take precedence.
    public func flags(for member: MemberSpec, dataDirectory: String, timing: MemberTiming) -> [String] {
        var flags = [
            "--name=\(member.name)",
            "--data-dir=\(dataDirectory)",
            "--listen-client-urls=\(member.clientURLs)",
            "--advertise-client-urls=\(member.clientURL)",
            "--listen-peer-urls=\(member.peerURL)",
            "--initial-advertise-peer-urls=\(member.proxyURL)",
            "--initial-cluster=\(initialCluster)",
            "--initial-cluster-state=\(hasChanged ? "existing" : "new")",
            "--initial-cluster-token=holdfast-local",
        ]
        if let milliseconds = timing.heartbeatInterval { flags.append("--heartbeat-interval=\(milliseconds)") }
        if let milliseconds = timing.electionTimeout { flags.append("--election-timeout=\(milliseconds)") }
        return flags
    }

    /// The flags for a copy of a member that runs beside it. Append them to the member's flags: of duplicates the last counts.
    public func copyFlags(for member: MemberSpec, dataDirectory: String) -> [String] {
        [
            "--data-dir=\(dataDirectory)", "--listen-client-urls=http://\(member.copyClientAddress)",
            "--listen-peer-urls=http://\(member.copyPeerAddress)",
        ]
    }
}
