internal import COpenSSL

/// The cryptographic functions of the format.
enum Primitives {
    static let keyBytes = 32
    static let tagBytes = 16
    private static let unsupported = AgeError(
        "encrypted backups need X25519 and ChaCha20-Poly1305, which the system's OpenSSL does not provide, as in FIPS mode"
    )

    /// Throws unless the system has all of these functions. A FIPS module may have some of them.
    static func requireSupport() throws(AgeError) {
        let key = try derive("", from: publicKey(of: [UInt8](repeating: 1, count: keyBytes)))
        _ = try seal([], key: key)
    }

    static func publicKey(of secret: [UInt8]) throws(AgeError) -> [UInt8] {
        guard let key = try x25519(secret, [9] + zeros(keyBytes - 1)) else { throw unsupported }
        return key
    }

    /// Nil for a point of low order, for which the shared secret is publicly known.
    static func x25519(_ secret: [UInt8], _ point: [UInt8]) throws(AgeError) -> [UInt8]? {
        // Every key of a file is computed here first, so the other functions can rely on the library being loaded.
        if let reason = copenssl_load() { throw AgeError(String(cString: reason)) }
        var result = zeros(keyBytes)
        guard secret.count == keyBytes, point.count == keyBytes else { return nil }
        return copenssl_x25519(secret, point, &result) == 1 && result != zeros(keyBytes) ? result : nil
    }

    static func hmac(_ text: [UInt8], key: [UInt8]) throws(AgeError) -> [UInt8] {
        var result = zeros(keyBytes)
        guard copenssl_hmac(key, key.count, text, text.count, &result) == 1 else { throw unsupported }
        return result
    }

    /// HKDF-SHA-256 (RFC 5869) with one block of output.
    static func derive(_ info: String, from secret: [UInt8], salt: [UInt8] = zeros(keyBytes)) throws(AgeError)
        -> [UInt8]
    {
        try hmac(Array(info.utf8) + [1], key: hmac(secret, key: salt))
    }

    static func seal(_ plain: ArraySlice<UInt8>, key: [UInt8], nonce: [UInt8] = zeros(12)) throws(AgeError) -> [UInt8] {
        var bytes = Array(plain) + zeros(tagBytes)
        guard copenssl_chacha20_poly1305(1, key, nonce, &bytes, bytes.count) == 1 else { throw unsupported }
        return bytes
    }

    /// Nil unless the bytes were sealed with this key and nonce.
    static func open(_ sealed: ArraySlice<UInt8>, key: [UInt8], nonce: [UInt8] = zeros(12)) -> [UInt8]? {
        var bytes = Array(sealed)
        guard copenssl_chacha20_poly1305(0, key, nonce, &bytes, bytes.count) == 1 else { return nil }
        bytes.removeLast(tagBytes)
        return bytes
    }

    static func zeros(_ count: Int) -> [UInt8] { [UInt8](repeating: 0, count: count) }
}
