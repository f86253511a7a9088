public import EtcdAPI

// holdfast.v1.Certificates

public struct ClientCertificate: DescribedMessage {
    /// The common name.
    public var user = ""
    /// The SHA-256 of the bits of `subjectPublicKey`.
    public var keyHash: [UInt8] = []
    /// The validity, in seconds since 1970.
    public var begins: Int64 = 0
    public var ends: Int64 = 0
    /// The attribute `serialNumber` of the subject. With it, the renewals of an accepted certificate are accepted too.
    public var subjectSerial = ""

    public init() {}

    public static let name = "holdfast.v1.ClientCertificate"
    public static let fields: MessageFields<Self> = [
        .string(1, "user", \.user), .bytes(2, "key_hash", \.keyHash), .int64(3, "begins", \.begins),
        .int64(4, "ends", \.ends), .string(5, "subject_serial", \.subjectSerial),
    ]
}

/// holdfast.v1.Certificates.
extension AnyMethod {
    static let ofCertificates: [AnyMethod] = [.certificatesRevoke, .certificatesAccept]

    public static let certificatesRevoke = Method<ClientCertificate, PolicyResponse>(
        "/holdfast.v1.Certificates/Revoke", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: .write.subtracting(.noMigration))
    public static let certificatesAccept = Method<ClientCertificate, PolicyResponse>(
        "/holdfast.v1.Certificates/Accept", .unary, json: .standard, page: .none,
        access: .root, effect: .plainWrite, needs: .write.subtracting(.noMigration))
}
