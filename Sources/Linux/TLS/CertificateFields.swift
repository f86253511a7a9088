internal import COpenSSL

/// The fields of a certificate. None of them is verified.
package struct CertificateFields: Hashable, Sendable {
    /// Such as `O=example, CN=ann`.
    package let subject: String
    package let issuer: String
    /// The user of a client's certificate; empty if it has none.
    package let commonName: String
    /// The attribute `serialNumber` of the subject; empty if it has none. It tells holders of one name apart, and a
    /// renewal keeps it.
    package let subjectSerial: String
    /// The alternative names, such as `DNS:localhost, IP Address:127.0.0.1`.
    package let hosts: String
    package let isAuthority: Bool
    package let isForServers: Bool
    package let isForClients: Bool
    /// The validity, in seconds since 1970.
    package let begins: Int64
    package let ends: Int64
    /// The SHA-256 of the public key.
    package let keyHash: [UInt8]

    /// Longer names are cut.
    private static let textBytesMax = 4 << 10

    /// The certificates of a file, in its order.
    package static func all(in file: CredentialText) throws(TLSError) -> [CertificateFields] {
        try TLSError.requireLibrary()
        var (all, start) = ([CertificateFields](), 0)
        for line in file.bytes.split(separator: 10) where line.starts(with: "-----END ".utf8) {
            defer { start = line.endIndex }
            guard String(decoding: line, as: UTF8.self).hasSuffix(" CERTIFICATE-----") else { continue }
            guard let fields = CertificateFields(String(decoding: file.bytes[start...line.endIndex], as: UTF8.self))
            else { throw TLSError("\(file.path): certificate \(all.count + 1) is damaged") }
            all.append(fields)
        }
        guard !all.isEmpty else { throw TLSError("\(file.path) holds no complete certificate") }
        let begun = file.bytes.split(separator: 10).count { $0.starts(with: "-----BEGIN CERTIFICATE".utf8) }
        guard begun <= all.count else { throw TLSError("\(file.path) has a certificate without its END line") }
        return all
    }

    package init?(_ text: String) {
        let empty = [CChar](repeating: 0, count: Self.textBytesMax)
        var (fields, subject, issuer, hosts) = (
            copenssl_certificate(), empty, empty, [UInt8](repeating: 0, count: empty.count)
        )
        guard copenssl_describe(text, &fields, &subject, &issuer, &hosts, empty.count) == 1 else { return nil }
        self.subject = String(terminated: subject)
        self.issuer = String(terminated: issuer)
        self.hosts = AlternativeNames.text(of: Array(hosts.prefix(fields.hosts_count)))
        (isForServers, isForClients) = (fields.is_for_servers == 1, fields.is_for_clients == 1)
        (isAuthority, begins, ends) = (fields.is_ca == 1, fields.begins, fields.ends)
        (keyHash, commonName, subjectSerial) = (fields.keyHash, fields.commonName, fields.subjectSerial)
    }
}
