/// TLS settings of one side: its certificate, and how it verifies the peer's certificate.
public struct TLSOptions: Hashable, Sendable {
    public enum Role: Hashable, Sendable {
        /// Accepts connections. Clients need a certificate if ``trustedCAFile`` or ``requiresPeerCertificate`` is set.
        case server
        /// Connects to servers and verifies their certificates.
        case client
    }

    public enum Version: Int, Hashable, Sendable, Comparable, CaseIterable {
        case tls12 = 0x0303
        case tls13 = 0x0304

        public static func < (one: Self, other: Self) -> Bool { one.rawValue < other.rawValue }
    }

    public enum AllowedNames: Hashable, Sendable {
        case any
        /// The common name must be one of these.
        case commonNames([String])
        /// The certificate must be valid for one of these host names or IP addresses.
        case hosts([String])
    }

    public var role: Role
    /// PEM file with this side's certificate, followed by intermediate certificates. Required for a server.
    public var certificateFile: String?
    public var keyFile: String?
    /// PEM file with the CA certificates that verify the peer. Without it, the system's CAs are trusted.
    public var trustedCAFile: String?
    /// Used if a server has no ``certificateFile``. Created when it is first needed.
    public var selfSigned: SelfSignedCertificate?
    /// Revoked certificates, rejected although their CA is trusted: lists in PEM, or one list in DER.
    public var revocationsFile: String?
    /// The names that a peer's certificate must have, in addition to a trusted CA.
    public var allowedNames = AllowedNames.any
    /// The certificate that a server uses when it connects to other servers; nil means ``certificateFile``.
    public var diallingCertificateFile: String?
    public var diallingKeyFile: String?
    /// Whether a server requires client certificates even without ``trustedCAFile``.
    public var requiresPeerCertificate = false
    /// Accepts any server certificate. For tests only: an attacker can read and change the traffic.
    public var skipsCertificateVerification = false
    public var versions = Version.tls12...Version.tls13
    /// IANA names; empty for OpenSSL's defaults. TLS 1.3 cipher suites cannot be configured.
    public var cipherSuites: [String] = []

    /// Whether a suite is one that Go knows, and that OpenSSL 3 leaves out.
    public static func isRetired(_ suite: String) -> Bool {
        suite.hasPrefix("TLS_") && (suite.hasSuffix("_WITH_3DES_EDE_CBC_SHA") || suite.hasSuffix("_WITH_RC4_128_SHA"))
    }

    /// Whether a client offers HTTP/2 (ALPN). Without it, servers use HTTP/1.
    public var offersHTTP2 = true

    public init(_ role: Role) { self.role = role }

    /// The client options with which a server connects to other servers that have the same options.
    public var forDialling: TLSOptions {
        var options = self
        options.role = .client
        if let diallingCertificateFile {
            (options.certificateFile, options.keyFile) = (diallingCertificateFile, diallingKeyFile)
        }
        // Self-signed certificates cannot be verified. As in etcd, TLS then protects only against passive eavesdropping.
        if selfSigned != nil { options.skipsCertificateVerification = true }
        options.selfSigned = nil
        return options
    }

    var verifiesPeer: Bool {
        role == .client ? !skipsCertificateVerification : trustedCAFile != nil || requiresPeerCertificate
    }

    /// The files to load, in order.
    var files: [String] {
        let own = selfSigned.map { [$0.certificateFile, $0.keyFile] } ?? [certificateFile, keyFile].compactMap(\.self)
        return own + [trustedCAFile, revocationsFile].compactMap(\.self)
    }
}
