internal import LinuxSystem

/// Counts client connections, in total and for each address.
struct ClientConnections {
    /// Maximum number of connections. Further ones are closed at once. Each takes a descriptor, and some memory before it has sent anything.
    static let totalMax = 16_384
    /// Maximum number for one address, so that one faulty machine does not lock out the others.
    static let perAddressMax = 8_192

    private var total = 0
    /// What the member's memory allows, if that is less than ``totalMax`` and ``perAddressMax``.
    var totalAllowed = Int.max
    var perAddressAllowed = Int.max

    var count: Int { total }
    private var byAddress: [SocketAddress.Host: Int] = [:]

    /// Counts a new connection. Returns false if there is no room for it.
    mutating func admit(_ peer: SocketAddress) -> Bool {
        let own = byAddress[peer.host, default: 0]
        guard total < min(Self.totalMax, totalAllowed),
            own < min(Self.perAddressMax, perAddressAllowed)
        else {
            return false
        }
        total += 1
        byAddress[peer.host] = own + 1
        return true
    }

    mutating func ended(_ peer: SocketAddress) {
        guard let own = byAddress[peer.host] else { return }
        total -= 1
        byAddress[peer.host] = own > 1 ? own - 1 : nil
    }
}
