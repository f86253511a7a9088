internal import COpenSSL

/// The certificate that the other side of a connection has presented.
///
/// Unchecked, because only the thread of the ``TLSContext`` calls ``isStillTrusted()``, and all else is constant.
public final class PeerCertificate: @unchecked Sendable {
    /// Empty if it has none.
    public let commonName: String
    /// The attribute `serialNumber` of the subject; empty if it has none.
    public let subjectSerial: String
    /// The SHA-256 of the public key.
    public let keyHash: [UInt8]
    /// The validity, in seconds since 1970.
    public let begins: Int64
    public let ends: Int64
    /// With its CAs, in PEM.
    private let chain: String
    private let context: TLSContext
    /// The ``TLSContext/version`` that has last accepted it.
    private var acceptedBy: Int

    private static let chainBytesMax = 32 << 10

    init?(of session: OpaquePointer, acceptedBy version: Int, of context: TLSContext) {
        var (fields, text) = (copenssl_certificate(), [CChar](repeating: 0, count: Self.chainBytesMax))
        guard copenssl_session_peer(session, &fields, &text, text.count) == 1 else { return nil }
        (commonName, keyHash, begins, ends) = (fields.commonName, fields.keyHash, fields.begins, fields.ends)
        subjectSerial = fields.subjectSerial
        (chain, self.context, acceptedBy) = (String(terminated: text), context, version)
    }

    /// False once it is revoked, or its CA is removed, in the files that the context has loaded since the handshake.
    public func isStillTrusted() -> Bool {
        if acceptedBy != context.version, context.accepts(chain) { acceptedBy = context.version }
        return acceptedBy == context.version
    }
}

extension copenssl_certificate {
    var keyHash: [UInt8] { withUnsafeBytes(of: key_hash) { Array($0) } }

    var commonName: String {
        withUnsafeBytes(of: common_name) { bytes in String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self) }
    }

    var subjectSerial: String {
        withUnsafeBytes(of: subject_serial) { bytes in String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self) }
    }
}
