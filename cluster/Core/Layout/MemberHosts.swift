public import LinuxSystem

/// The addresses of a member.
public struct MemberHosts: Hashable, Sendable {
    static let loopback = MemberHosts(front: .v4(0x7F00_0001), side: .v4(0x7F00_0001))

    /// The address for other members, and for clients that network faults should affect as well.
    public var front: SocketAddress.Host
    /// The address for clients that bypass proxies and injected network faults.
    public var side: SocketAddress.Host

    public init(front: SocketAddress.Host, side: SocketAddress.Host) { (self.front, self.side) = (front, side) }
}
