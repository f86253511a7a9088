internal import LinuxSystem
internal import TLS

/// The endpoints, timeouts and credentials of a client.
public struct ClientConfiguration: Sendable {
    /// The members' addresses for clients, as `host:port` or `unix://path`.
    public let endpoints: [String]
    /// For each endpoint that was given with a scheme: whether it is `https://`.
    private let schemes: [String: Bool]
    /// Time limit for a request, including connecting, leader changes and retries.
    public var requestTimeout: Duration = .seconds(10)
    /// Whether writes carry a request ID, which makes a retried write execute only once.
    /// Without it, a write whose response is lost has an unknown outcome, as always on an etcd cluster.
    /// Requests for a lock or for membership of a group have an ID in any case.
    public var usesIdempotentWrites = true

    /// How long a connection can be idle before the client checks that the member still responds.
    /// etcd closes a connection that is checked more often than every five seconds.
    public var keepAliveInterval: Duration = .seconds(10)
    /// How long the member has to respond to this check. Then the client closes the connection.
    public var keepAliveTimeout: Duration = .seconds(5)
    /// Time limit for one attempt to connect to a member. The first attempts get one second, and later ones up to this.
    public var connectTimeout: Duration = .seconds(3)

    /// The clock that measures the TTL of sessions.
    package let time = SessionTime.current
    package let instruments = Instruments.current

    /// The user to log in as, if authentication is enabled.
    public var user: User?

    /// Tokens that all writes of the client carry, as with ``withFencingTokens(_:isolation:_:)``.
    ///
    /// The default is the tokens in `HOLDFAST_FENCE`, so a program that runs under `holdfast lock` is fenced. Only
    /// the cluster that has issued a token accepts it: assign `[]` for a client of another cluster.
    public var fencingTokens: [FencingToken]

    public var tls = TLSSettings()
    public var hooks = ClientHooks()
    /// Whether a watch or a cache that starts while no member is reachable waits for one. Commands turn this off,
    /// and fail after the timeout.
    package var waitsForMembers = true
    /// In a command with two clusters: how error messages name this one, such as `the destination`.
    package var clusterRole: String?
    /// If false, a call is sent only once, and fails when an attempt to connect fails. For callers that try the members in their own order.
    package var retries = true

    public struct User: Hashable, Sendable, CustomReflectable {
        public var name: String
        public var password: String

        public init(_ name: String, password: String) {
            self.name = name
            self.password = password
        }

        /// Omits the password, so that a configuration can be logged.
        public var customMirror: Mirror { Mirror(self, children: ["name": name], displayStyle: .struct) }
    }

    /// - Parameter endpoints: `host:port`, with or without `http://` or `https://`; or a Unix socket, as `unix://path`, with TLS `unixs://path`.
    /// - Throws: ``HoldfastError`` if an endpoint or `HOLDFAST_FENCE` is not valid.
    public init(endpoints: [String]) throws(HoldfastError) {
        try self.init(endpoints: endpoints, fencingTokens: FencingToken.all(inEnvironment: Self.environment))
    }

    /// Reads no environment variable.
    package init(endpoints: [String], fencingTokens: [FencingToken]) throws(HoldfastError) {
        guard !endpoints.isEmpty else {
            throw Self.problem("missing endpoint: use host:port, such as 127.0.0.1:2379")
        }
        var known: [String] = []
        var schemes: [String: Bool] = [:]
        for text in endpoints {
            // gRPC also allows a path directly after the colon.
            if let scheme = ["unix://", "unixs://", "unix:", "unixs:"].first(where: text.hasPrefix),
                scheme.hasSuffix("/") || UInt16(text.dropFirst(scheme.count)) == nil
            {
                let path = String(text.dropFirst(scheme.count))
                guard SocketAddress(path: path) != nil else {
                    throw Self.problem(
                        "invalid endpoint \(text): a path has 1 to \(SocketAddress.pathBytesMax) bytes")
                }
                if !known.contains(Self.socketScheme + path) { known.append(Self.socketScheme + path) }
                // As in etcd, `unix` has TLS if the other settings ask for it.
                if scheme.hasPrefix("unixs") { schemes[Self.socketScheme + path] = true }
                continue
            }
            let scheme = ["http://", "https://"].first(where: text.hasPrefix)
            var endpoint = String(text.dropFirst(scheme?.count ?? 0))
            if endpoint.hasSuffix("/") { endpoint.removeLast() }
            guard let colon = endpoint.lastIndex(of: ":"), UInt16(endpoint[endpoint.index(after: colon)...]) != nil
            else {
                throw Self.problem("invalid endpoint \(text): use host:port, such as 127.0.0.1:2379")
            }
            if !known.contains(endpoint) { known.append(endpoint) }
            if let scheme { schemes[endpoint] = scheme == "https://" }
        }
        self.endpoints = known
        self.schemes = schemes
        self.fencingTokens = fencingTokens
    }

    /// Whether to use TLS for this endpoint. If another one has `https`, an endpoint without a scheme uses TLS too:
    /// a password must not be sent to it in plain text.
    package func isSecure(_ endpoint: String) -> Bool {
        schemes[endpoint] ?? (tls != TLSSettings() || schemes.values.contains(true))
    }

    /// The name or address that the certificate of this endpoint must have.
    package func certificateName(of endpoint: String) -> String {
        // As in etcd, the name of a socket's file stands for the host.
        let place = Self.socketPath(of: endpoint).map { $0.split(separator: "/").last ?? "" } ?? endpoint[...]
        return tls.serverName
            ?? place[..<(place.lastIndex(of: ":") ?? place.endIndex)].filter { !"[]".contains($0) }
    }

    /// Shorter than a request, so that the request fails with the error about the files.
    var renewalTimeout: Duration { min(TLSContext.renewalTimeout, requestTimeout / 2) }

    private static let socketScheme = "unix://"

    package static func socketPath(of endpoint: String) -> String? {
        endpoint.hasPrefix(socketScheme) ? String(endpoint.dropFirst(socketScheme.count)) : nil
    }

    static func problem(_ text: String) -> HoldfastError {
        HoldfastError(.invalidArgument, .notApplied, text)
    }
}

extension ClientConfiguration {
    /// TLS certificates and their verification.
    ///
    /// The client uses TLS for endpoints that begin with `https://`. It also uses TLS for endpoints without a scheme,
    /// if another endpoint has `https://` or any of these settings is changed.
    public struct TLSSettings: Hashable, Sendable {
        /// PEM file with the CA certificates that verify the members' certificates; nil for the system's CAs.
        public var trustedCAFile: String?
        /// PEM file with the client's certificate, for clusters that require one.
        public var certificateFile: String?
        /// PEM file with the private key for ``certificateFile``.
        public var keyFile: String?
        /// The name that the members' certificates must have; nil for the host of each endpoint.
        public var serverName: String?
        /// Accepts any server certificate. For tests only: an attacker can read and change the traffic.
        public var skipsCertificateVerification = false

        public init() {}

        var options: TLSOptions {
            var options = TLSOptions(.client)
            options.trustedCAFile = trustedCAFile
            options.certificateFile = certificateFile
            options.keyFile = keyFile
            options.skipsCertificateVerification = skipsCertificateVerification
            return options
        }
    }
}
