public import LinuxSystem

/// One member of a cluster on this machine: its name, its ports, and its addresses, which are loopback unless it has its own network.
public struct MemberSpec: Hashable, Sendable {
    /// Counted from 1.
    public let number: Int
    public let clientPort: UInt16
    public let peerPort: UInt16
    /// The advertised peer port: the port of a proxy if there is one, otherwise `peerPort`.
    public let proxyPort: UInt16
    /// The same for clients: the port of a proxy, or `clientPort`.
    public let clientProxyPort: UInt16
    private let hosts: MemberHosts
    /// The distance from the member's ports to those of its copy. Larger than the number of members, so that the ports do not overlap.
    private static let copyPortDistance: UInt16 = 50

    init(
        number: Int, clientPort: UInt16, peerPort: UInt16, proxyPort: UInt16? = nil, clientProxyPort: UInt16? = nil,
        hosts: MemberHosts = .loopback
    ) {
        self.hosts = hosts
        self.proxyPort = proxyPort ?? peerPort
        self.clientProxyPort = clientProxyPort ?? clientPort
        self.number = number
        self.clientPort = clientPort
        self.peerPort = peerPort
    }

    /// `m1`, `m2`, …; also the name of the data directory.
    public var name: String { "m\(number)" }
    /// The log file, in the same directory as the data directory.
    public var logName: String { "\(name).log" }

    public var clientAddress: SocketAddress { SocketAddress(hosts.side, port: clientPort) }
    public var peerAddress: SocketAddress { SocketAddress(hosts.front, port: peerPort) }
    public var proxyAddress: SocketAddress { SocketAddress(hosts.front, port: proxyPort) }
    public var clientProxyAddress: SocketAddress { SocketAddress(hosts.front, port: clientProxyPort) }
    /// The client address of a copy of the member that runs beside it.
    public var copyClientAddress: SocketAddress {
        SocketAddress(hosts.side, port: clientPort &+ Self.copyPortDistance)
    }
    public var copyPeerAddress: SocketAddress { SocketAddress(hosts.front, port: peerPort &+ Self.copyPortDistance) }
    public var clientURL: String { "http://\(clientAddress)" }
    /// The URLs at which the member itself listens for clients.
    var clientURLs: String { hosts.side == hosts.front ? clientURL : "\(clientURL),http://\(clientProxyAddress)" }
    public var peerURL: String { "http://\(peerAddress)" }
    public var proxyURL: String { "http://\(proxyAddress)" }
}
