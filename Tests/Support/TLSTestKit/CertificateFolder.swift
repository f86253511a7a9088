internal import LinuxSystem
public import TLS

/// Writes all test certificates to a temporary directory, which is removed with this object.
public final class CertificateFolder: Sendable {
    private static let parent = "/tmp"
    private let name = "holdfast-certificates-\(String(SystemRandom.seed(), radix: 36))"

    /// Whether this system supports TLS (has OpenSSL 3).
    public static let hasTLS = (try? TLSContext(TLSOptions(.client))) != nil

    public init() throws {
        let directory = try Directory.create("\(Self.parent)/\(name)")
        for certificate in TestCertificate.allCases {
            try directory.open("\(certificate).crt", .create).write(Array(certificate.text.utf8), at: 0)
            try directory.open("\(certificate).key", .create).write(Array(certificate.keyText.utf8), at: 0)
        }
    }

    deinit { try? Directory.open(Self.parent).removeTree(DirectoryItem(name: name, kind: .directory, size: 0)) }

    /// A path for other data that should be removed with the certificates, such as a member's data directory.
    public var dataPath: String { "\(Self.parent)/\(name)/data" }

    public func certificate(_ certificate: TestCertificate) -> String { "\(Self.parent)/\(name)/\(certificate).crt" }

    public func key(_ certificate: TestCertificate) -> String { "\(Self.parent)/\(name)/\(certificate).key" }

    /// Returns options that present `certificate`, if one is given, and trust the CA `authority`.
    public func options(
        _ role: TLSOptions.Role, as certificate: TestCertificate?, trusting authority: TestCertificate? = .authority
    ) -> TLSOptions {
        var options = TLSOptions(role)
        options.certificateFile = certificate.map(self.certificate)
        options.keyFile = certificate.map(key)
        options.trustedCAFile = authority.map(self.certificate)
        return options
    }
}
