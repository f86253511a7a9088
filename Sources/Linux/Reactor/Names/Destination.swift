public import LinuxSystem

/// Where to connect: known addresses, or a host name that is resolved for each attempt.
public enum Destination: Hashable, Sendable, CustomStringConvertible {
    /// At least one address. They are tried in this order.
    case addresses([SocketAddress])
    case name(String, port: UInt16)

    public init(_ address: SocketAddress) { self = .addresses([address]) }

    /// Parses `host:port`. `localhost` means both loopback addresses, without a lookup. Returns nil for any other format.
    public init?(_ text: String) {
        guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...]) else {
            return nil
        }
        let name = text[..<colon]
        if name.lowercased() == "localhost" {
            self = .addresses([.loopback(port: port), SocketAddress(.v6(high: 0, low: 1, scope: 0), port: port)])
        } else if let address = SocketAddress(text) {
            self = .addresses([address])
        } else {
            guard !name.isEmpty, !name.utf8.contains(where: { $0 == 0 || $0 == UInt8(ascii: ":") }) else { return nil }
            self = .name(String(name), port: port)
        }
    }

    public var description: String {
        switch self {
        case .addresses(let addresses): addresses.map(\.description).joined(separator: " or ")
        case .name(let name, let port): "\(name):\(port)"
        }
    }
}
