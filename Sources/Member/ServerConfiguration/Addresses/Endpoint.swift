internal import LinuxSystem
public import Reactor

/// Where a member listens or can be reached: HTTP on a host and a port, with TLS or without.
///
/// Two spellings of one numeric address are equal, because member IDs are derived from peer endpoints.
public struct Endpoint: Hashable, Sendable, CustomStringConvertible {
    public enum Host: Hashable, Sendable {
        case localhost
        /// An IPv4 address as a number, first octet highest.
        case ipv4(UInt32)
        /// An IPv6 address as two numbers, first group highest.
        case ipv6(high: UInt64, low: UInt64)
        /// A host name in lower case, which is resolved for each connection.
        case name(String)
    }

    public var host: Host
    public var port: UInt16
    /// Whether it is https.
    public var isSecure: Bool

    public init(host: Host, port: UInt16, isSecure: Bool = false) {
        self.host = host
        self.port = port
        self.isSecure = isSecure
    }

    /// Whether only processes on this machine can reach it.
    public var isLoopback: Bool {
        switch host {
        case .localhost: true
        case .ipv4(let address): address >> 24 == 127
        case .ipv6(let high, let low): high == 0 && low == 1
        case .name: false
        }
    }

    /// Whether it means every address of this machine, IPv4 and IPv6. It can be used to listen, but not to connect.
    public var isUnspecified: Bool {
        switch host {
        case .ipv4(let address): address == 0
        case .ipv6(let high, let low): high == 0 && low == 0
        case .localhost, .name: false
        }
    }

    /// Whether no client or peer can connect to this URL, because its address is unspecified (0.0.0.0) or its port is 0.
    public var isUnreachable: Bool { isUnspecified || port == 0 }

    /// Whether only one of the two can be used to listen. Port 0 is a different port each time.
    func collides(with other: Endpoint) -> Bool {
        port != 0 && port == other.port && (isUnspecified || other.isUnspecified || destination == other.destination)
    }

    /// Whether a listener on this URL gets all connections to the other one.
    func serves(_ other: Endpoint) -> Bool {
        isSecure == other.isSecure && collides(with: other) && (isUnspecified || !other.isUnspecified)
    }

    /// The URL in its one canonical spelling, for example `http://[::1]:2380`.
    public var description: String { "\(isSecure ? "https" : "http")://\(place)" }

    /// Host and port, in the form for the system's resolver.
    public var place: String { "\(hostText):\(port)" }

    /// Where to connect. `localhost` is 127.0.0.1, where a member with that URL listens.
    public var destination: Destination {
        switch host {
        case .localhost: Destination(.loopback(port: port))
        case .ipv4(let address): Destination(SocketAddress(.v4(address), port: port))
        case .ipv6(let high, let low): Destination(SocketAddress(.v6(high: high, low: low, scope: 0), port: port))
        case .name(let name): .name(name, port: port)
        }
    }

    /// The host alone, without the brackets of a URL.
    public var address: String {
        switch host {
        case .localhost: "localhost"
        case .ipv4(let address): IPAddressText.write(ipv4: address)
        case .ipv6(let high, let low): IPAddressText.write(ipv6High: high, low: low)
        case .name(let name): name
        }
    }

    private var hostText: String {
        if case .ipv6 = host { return "[\(address)]" }
        return address
    }
}
