// swift-format-ignore-file
// Generated from Definitions/holdfast/certificates.proto. Change that file, and run `swift run APIGenerator`.

public import EtcdAPI
internal import Protobuf

public struct ClientCertificate: DescribedMessage {
    /// The common name.
    public var user: String = ""
    /// The SHA-256 of the bits of subjectPublicKey.
    public var keyHash: [UInt8] = []
    /// The validity, in seconds since 1970.
    public var begins: Int64 = 0
    public var ends: Int64 = 0
    /// The attribute serialNumber of the subject, by which the cluster knows a renewal; empty if there is none.
    public var subjectSerial: String = ""

    public init() {}

    public static let name = "holdfast.v1.ClientCertificate"
    public static let fields: MessageFields<Self> = [
        .string(1, "user", \.user),
        .bytes(2, "key_hash", \.keyHash),
        .int64(3, "begins", \.begins),
        .int64(4, "ends", \.ends),
        .string(5, "subject_serial", \.subjectSerial),
    ]
}

/// holdfast.v1.Certificates.
extension AnyMethod {
    /// Rejects every certificate with this key, and closes its connections.
    public static let certificatesRevoke = Method<ClientCertificate, PolicyResponse>(
        "/holdfast.v1.Certificates/Revoke", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: MemberRequirements([.write]).subtracting([.noMigration]))
    /// Accepts a certificate that begins before a user with its name was deleted.
    public static let certificatesAccept = Method<ClientCertificate, PolicyResponse>(
        "/holdfast.v1.Certificates/Accept", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: MemberRequirements([.write]).subtracting([.noMigration]))
}

extension APISchema {
    static let messagesCertificates: [MessageDescriptor] = [
        ClientCertificate.descriptor,
    ]
}
