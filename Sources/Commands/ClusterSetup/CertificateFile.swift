internal import TLS

/// What commands need to know of a certificate.
package struct CertificateFile: Sendable {
    package let user: String
    package let subjectSerial: String
    package let issuer: String
    package let keyHash: [UInt8]
    /// The validity, in seconds since 1970.
    package let begins: Int64
    package let ends: Int64
    package let isAuthority: Bool
    package let isForServers: Bool

    init(_ fields: CertificateFields) {
        (user, issuer, keyHash) = (fields.commonName, fields.issuer, fields.keyHash)
        subjectSerial = fields.subjectSerial
        (begins, ends, isAuthority, isForServers) = (
            fields.begins, fields.ends, fields.isAuthority, fields.isForServers
        )
    }

    /// The first one of a file.
    package init(_ path: String) throws {
        self.init(try CertificateFields.all(in: CredentialText(path, .certificates))[0])
    }
}

extension CertificateFields {
    static let backdatedSecondsMax = CertificateRequest("", .client).backdatedSeconds

    /// When `setup` has made it. From then on it lasts whole days.
    var issued: Int64 { begins + min((ends - begins) % 86_400, Self.backdatedSecondsMax) }
}
