internal import Bytes
internal import COpenSSL

/// A key that signs texts or verifies their signatures, in the formats of JSON web tokens (RFC 7518 §3).
public final class SignatureKey {
    public enum Kind: Hashable, Sendable {
        /// HMAC. The same key signs and verifies.
        case secret
        /// RSA with PKCS #1 v1.5 padding.
        case rsa
        /// RSA-PSS, with a salt as long as the digest.
        case rsaWithSalt
        /// ECDSA. The size of the curve equals that of the digest; for SHA-512 it is 521 bits.
        case curve
        /// Ed25519, which has its own digest.
        case edwards
    }

    public enum Digest: String, Hashable, Sendable {
        case sha256 = "SHA256"
        case sha384 = "SHA384"
        case sha512 = "SHA512"
    }

    private let key: OpaquePointer
    private let kind: Kind
    private let digest: Digest
    /// Whether the key can sign. A public key can only verify.
    public let canSign: Bool

    /// The largest key that OpenSSL supports has 16,384 bits; its signatures have 2,048 bytes.
    private static let signatureBytesMax = 4_096

    /// Creates an HMAC key from a shared secret.
    public init(secret: [UInt8], _ digest: Digest) throws(TLSError) {
        try Self.load()
        guard let key = copenssl_secret_key(secret, secret.count) else { throw TLSError.last() }
        self.key = key
        self.digest = digest
        kind = .secret
        canSign = true
    }

    /// Reads a key pair, or one key of it, from PEM files. The public key may be in a certificate.
    public init(privateFile: String?, publicFile: String?, _ kind: Kind, _ digest: Digest) throws(TLSError) {
        try Self.load()
        let secret = try privateFile.map { (path) throws(TLSError) in
            try Self.read(path, .key, kind, digest, copenssl_private_key)
        }
        let open: OpaquePointer?
        do throws(TLSError) {
            open = try publicFile.map { (path) throws(TLSError) in
                try Self.read(path, .publicKey, kind, digest, copenssl_public_key)
            }
        } catch {
            copenssl_key_free(secret)
            throw error
        }
        guard let key = secret ?? open else { throw TLSError("a key is required") }
        self.key = key
        self.kind = kind
        self.digest = digest
        canSign = secret != nil
        guard let secret, let open else { return }
        let isPair = copenssl_keys_match(secret, open) == 1
        copenssl_key_free(open)
        if !isPair {
            throw TLSError(
                "\(publicFile ?? "") and \(privateFile ?? "") do not belong together: the public key does not match the private key"
            )
        }
    }

    deinit { copenssl_key_free(key) }

    private static func load() throws(TLSError) {
        if let missing = copenssl_load_signatures() { throw TLSError(String(cString: missing)) }
    }

    private static func read(
        _ path: String, _ content: CredentialText.Content, _ kind: Kind, _ digest: Digest,
        _ parse: (UnsafeRawPointer?, Int) -> OpaquePointer?
    ) throws(TLSError) -> OpaquePointer {
        let text = try CredentialText(path, content)
        guard let key = text.bytes.withUnsafeBytes({ parse($0.baseAddress, $0.count) }) else {
            throw TLSError("\(path): \(TLSError.last())")
        }
        if let problem = problem(key, kind, digest) {
            copenssl_key_free(key)
            throw TLSError("\(path) \(problem)")
        }
        return key
    }

    private static func problem(_ key: OpaquePointer, _ kind: Kind, _ digest: Digest) -> String? {
        switch kind {
        case .secret: nil
        case .rsa, .rsaWithSalt: copenssl_key_is(key, "RSA") == 1 ? nil : "holds no RSA key"
        case .edwards: copenssl_key_is(key, "ED25519") == 1 ? nil : "holds no Ed25519 key"
        case .curve:
            copenssl_key_is(key, "EC") == 1 && Int(copenssl_key_bits(key)) == curveBits(digest)
                ? nil : "holds no key of the elliptic curve P-\(curveBits(digest))"
        }
    }

    private static func curveBits(_ digest: Digest) -> Int {
        switch digest {
        case .sha256: 256
        case .sha384: 384
        case .sha512: 521
        }
    }

    /// OpenSSL finds no digest by an empty name, and Ed25519 must be given none.
    private var digestName: String { kind == .edwards ? "" : digest.rawValue }

    public func signature(of text: [UInt8]) throws(TLSError) -> [UInt8] {
        guard canSign else { throw TLSError("a public key cannot sign") }
        var signature = [UInt8](repeating: 0, count: Self.signatureBytesMax)
        let count = copenssl_sign(
            key, digestName, kind == .rsaWithSalt ? 1 : 0, text, text.count, &signature, signature.count)
        guard count > 0 else { throw TLSError.last() }
        signature.removeLast(signature.count - count)
        guard kind == .curve else { return signature }
        guard let numbers = CurveSignature(der: signature, bytesPerNumber: (Self.curveBits(digest) + 7) / 8) else {
            throw TLSError("the signature is malformed")
        }
        return numbers.joined
    }

    public func verifies(_ signature: [UInt8], of text: [UInt8]) -> Bool {
        var signature = signature
        switch kind {
        case .secret:
            guard let expected = try? self.signature(of: text) else { return false }
            return areEqualInConstantTime(expected, signature)
        case .curve:
            guard let numbers = CurveSignature(joined: signature, bytesPerNumber: (Self.curveBits(digest) + 7) / 8)
            else { return false }
            signature = numbers.der
        case .rsa, .rsaWithSalt, .edwards: break
        }
        return copenssl_verify(
            key, digestName, kind == .rsaWithSalt ? 1 : 0, text, text.count, signature, signature.count) == 1
    }
}

/// The two numbers of an ECDSA signature. Web tokens concatenate them (RFC 7518 §3.4); OpenSSL uses DER (RFC 3279 §2.2.3).
package struct CurveSignature: Hashable {
    /// Both as long as the curve's field, big-endian.
    private var numbers: [[UInt8]]

    /// Returns nil if the length is wrong.
    package init?(joined bytes: [UInt8], bytesPerNumber: Int) {
        guard bytes.count == 2 * bytesPerNumber else { return nil }
        numbers = [Array(bytes[..<bytesPerNumber]), Array(bytes[bytesPerNumber...])]
    }

    /// Returns nil unless the bytes are exactly a sequence of two integers that fit.
    package init?(der bytes: [UInt8], bytesPerNumber: Int) {
        guard var rest = Self.content(tagged: 0x30, of: bytes[...], isLast: true)?.content else { return nil }
        numbers = []
        for isLast in [false, true] {
            guard let (content, behind) = Self.content(tagged: 0x02, of: rest, isLast: isLast) else { return nil }
            let digits = content.drop { $0 == 0 }
            guard digits.count <= bytesPerNumber else { return nil }
            numbers.append([UInt8](repeating: 0, count: bytesPerNumber - digits.count) + digits)
            rest = behind
        }
    }

    private static func content(
        tagged tag: UInt8, of bytes: ArraySlice<UInt8>, isLast: Bool
    ) -> (content: ArraySlice<UInt8>, behind: ArraySlice<UInt8>)? {
        var rest = bytes
        guard rest.popFirst() == tag, var count = rest.popFirst().map(Int.init) else { return nil }
        // Signatures never need lengths above 255 bytes.
        if count == 0x81 {
            guard let long = rest.popFirst() else { return nil }
            count = Int(long)
        } else if count > 0x7F {
            return nil
        }
        guard count <= rest.count, !isLast || count == rest.count else { return nil }
        return (rest.prefix(count), rest.dropFirst(count))
    }

    package var joined: [UInt8] { numbers[0] + numbers[1] }

    package var der: [UInt8] {
        let content = numbers.flatMap { number in
            var digits = Array(number.drop { $0 == 0 })
            // Without a leading zero, a number whose first bit is set would be negative, and a number without digits would be invalid.
            if digits.first ?? 0x80 >= 0x80 { digits.insert(0, at: 0) }
            return [0x02, UInt8(digits.count)] + digits
        }
        return [0x30] + (content.count > 0x7F ? [0x81] : []) + [UInt8(content.count)] + content
    }
}
