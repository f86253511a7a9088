internal import COpenSSL

extension CredentialText {
    /// Passes the text to each function that loads such content into OpenSSL, and discards the result. For the fuzz target.
    ///
    /// - Returns: whether OpenSSL accepts the text; nil if the system has no OpenSSL.
    package func loads(as content: Content) -> Bool? {
        guard copenssl_load() == nil, copenssl_load_signatures() == nil else { return nil }
        switch content {
        case .key, .publicKey:
            let key = (content == .key ? copenssl_private_key : copenssl_public_key)(bytes, bytes.count)
            defer { copenssl_key_free(key) }
            return key != nil
        case .certificates, .revocations:
            let version = Int32(TLSOptions.Version.tls13.rawValue)
            guard let context = copenssl_context_new(1, version, version) else { return nil }
            defer { copenssl_context_free(context) }
            guard content == .certificates else { return copenssl_context_revoke(context, bytes, bytes.count) == 1 }
            _ = try? CertificateFields.all(in: self)
            _ = copenssl_context_identify(context, bytes, bytes.count, bytes, bytes.count)
            return copenssl_context_trust(context, bytes, bytes.count) == 1
        }
    }
}
