public import LinuxSystem

extension SocketAddress {
    /// The host by which a client is counted. A client with one IPv6 address usually has the 2⁶⁴ addresses of its network.
    public var origin: Host {
        switch host {
        case .v4, .path: host
        case .v6(let high, _, let scope): .v6(high: high, low: 0, scope: scope)
        }
    }
}
