public import LinuxSystem

extension SocketAddress {
    /// The host under which a client is counted. For IPv6 that is the /64 network, because a client usually has all its
    /// addresses.
    public var origin: Host {
        switch host {
        case .v4, .path: host
        case .v6(let high, _, let scope): .v6(high: high, low: 0, scope: scope)
        }
    }
}
