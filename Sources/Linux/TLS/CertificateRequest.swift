internal import COpenSSL
internal import LinuxSystem

/// The fields of a new certificate. Keys and certificates are texts in PEM.
package struct CertificateRequest {
    package enum Usage {
        case authority, server, client, serverAndClient

        /// The extended key usage in DER (RFC 5280 §4.2.1.12); empty for a CA.
        fileprivate var encoded: [UInt8] {
            let purpose: [UInt8] = [0x06, 8, 0x2B, 6, 1, 5, 5, 7, 3]
            return switch self {
            case .authority: []
            case .server: AlternativeNames.element(0x30, purpose + [1])
            case .client: AlternativeNames.element(0x30, purpose + [2])
            case .serverAndClient: AlternativeNames.element(0x30, purpose + [1] + purpose + [2])
            }
        }
    }

    /// The field of the subject that has the name.
    var field = "CN"
    /// See ``CertificateFields/subjectSerial``.
    package var subjectSerial = ""
    /// How long ago its validity begins, because the verifier's clock may be behind.
    package var backdatedSeconds: Int64 = 3_600
    private let name: String
    private let usage: Usage
    private let hosts: [String]

    /// Large enough for a certificate with all host names that the configuration allows.
    private static let textBytesMax = 64 << 10

    package init(_ name: String, _ usage: Usage, hosts: [String] = []) {
        (self.name, self.usage, self.hosts) = (name, usage, hosts)
    }

    /// Creates a key on the curve P-256, which every TLS library supports. Chrome and gRPC's C library lack P-521,
    /// which etcd uses.
    package static func newKey() throws(TLSError) -> String {
        try TLSError.requireLibrary()
        var text = [CChar](repeating: 0, count: textBytesMax)
        guard copenssl_new_key("P-256", &text, text.count) == 1 else {
            throw TLSError("cannot make a key: \(TLSError.last())")
        }
        return String(terminated: text)
    }

    /// A list that revokes these certificates of one issuer.
    package static func revocationList(of certificates: [String], by issuer: (certificate: String, key: String))
        throws(TLSError) -> String
    {
        try TLSError.requireLibrary()
        var text = [CChar](repeating: 0, count: textBytesMax + 64 * certificates.count)
        guard copenssl_revocation_list(certificates.joined(), issuer.certificate, issuer.key, &text, text.count) == 1
        else { throw TLSError("cannot make a revocation list: \(TLSError.last())") }
        return String(terminated: text)
    }

    /// - Parameter issuer: nil for a self-signed certificate.
    package func signed(for key: String, seconds: Int64, by issuer: (certificate: String, key: String)?)
        throws(TLSError) -> String
    {
        try TLSError.requireLibrary()
        var text = [CChar](repeating: 0, count: Self.textBytesMax)
        let (usage, names) = (usage.encoded, try AlternativeNames.encode(hosts))
        // Serial numbers must be positive.
        let serial = SystemRandom.seed() >> 1 | 1
        guard
            copenssl_issue(
                field, name, subjectSerial, usage, usage.count, names, names.count, serial, backdatedSeconds, seconds,
                key,
                issuer?.certificate,
                issuer?.key ?? key,
                &text, text.count) == 1
        else { throw TLSError("cannot make a certificate for \(name): \(TLSError.last())") }
        return String(terminated: text)
    }
}
