public import LinuxSystem
public import Reactor
public import TLS

/// An address of a peer, and how the peer must authenticate there.
public struct PeerEndpoint: Equatable, CustomStringConvertible {
    /// A host name is looked up for each connection.
    public let destination: Destination
    /// Nil for a connection without TLS.
    private let tls: TLSContext?
    private let name: String

    public init(_ destination: Destination) {
        self.destination = destination
        tls = nil
        name = ""
    }

    public init(_ address: SocketAddress) { self.init(Destination(address)) }

    /// Uses TLS. The peer's certificate must be valid for this name or numeric address.
    public init(_ destination: Destination, certifiedFor name: String, by tls: TLSContext) {
        self.destination = destination
        self.tls = tls
        self.name = name
    }

    /// Creates the TLS session for a connection; nil without TLS.
    func makeSession() -> TLSSession? { tls?.connect(to: name) }

    public static func == (one: Self, other: Self) -> Bool {
        one.destination == other.destination && one.tls === other.tls && one.name == other.name
    }

    public var description: String { "\(destination)\(tls == nil ? "" : " with TLS")" }
}
