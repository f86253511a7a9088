internal import Age
internal import Bytes
internal import LinuxSystem
internal import TLS

/// The output of `holdfast cert show`. It never has a private key.
package enum CredentialReport {
    private static let otherKinds = [
        ("PRIVATE KEY-----", "a private key, which does not expire"), ("PUBLIC KEY-----", "a public key"),
        ("CERTIFICATE REQUEST-----", "a request for a certificate"),
        ("X509 CRL-----", "a list of revoked certificates"),
    ]

    package static func text(of path: String) throws -> String {
        guard let bytes = try File.contents(of: path, bytesMax: CredentialText.bytesMax) else {
            throw SetupError("\(path) is too long for a certificate or a key")
        }
        guard !AgeReader.isEncrypted(bytes) else { return "a file that is encrypted with age\n" }
        let lines = CredentialText.cleaned(bytes).split(separator: 10).map { String(decoding: $0, as: UTF8.self) }
        var parts = otherKinds.filter { kind in lines.contains { $0.hasSuffix(kind.0) } }.map { [$0.1] }
        if lines.contains(where: { $0.hasPrefix("AGE-SECRET-KEY-") }) {
            parts += try AgeIdentity.list(bytes).map {
                ["a private key of age, which decrypts backups", "  public key: \($0.recipient)"]
            }
        }
        if parts.isEmpty || lines.contains(where: { $0.hasSuffix("CERTIFICATE-----") }) {
            parts =
                try CertificateFields.all(in: CredentialText(bytes, path: path, .certificates)).map(describe) + parts
        }
        return parts.map { $0.map { $0.printable + "\n" }.joined() }.joined(separator: "\n")
    }

    private static func describe(_ certificate: CertificateFields) -> [String] {
        let kind =
            switch (certificate.isAuthority, certificate.isForServers, certificate.isForClients) {
            case (true, _, _): "the certificate of a CA"
            case (_, true, true): "a certificate for a server and a client, as peers need it"
            case (_, true, false): "a certificate for a server"
            case (_, false, true): "a certificate for a client; its user is the common name (CN)"
            case (_, false, false): "a certificate that is not valid for TLS"
            }
        var lines = [kind, "  subject: \(certificate.subject)", "  issuer:  \(certificate.issuer)"]
        if !certificate.hosts.isEmpty { lines.append("  hosts:   \(certificate.hosts)") }
        if certificate.begins > SetupTime.now {
            lines.append("  begins:  \(SetupTime.text(certificate.begins)), so it is not valid yet")
        }
        let (left, time) = (certificate.ends - SetupTime.now, SetupTime.text(certificate.ends))
        let distance = abs(left) < 2 * 86_400 ? "less than 2 days" : "\((abs(left) + 43_200) / 86_400) days"
        return lines + [left > 0 ? "  expires: \(time), in \(distance)" : "  EXPIRED: \(time), \(distance) ago"]
    }
}
