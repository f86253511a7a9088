package import Credentials
internal import LinuxSystem
internal import ServerConfiguration
package import TLS

/// Creates and verifies the auth tokens of a member.
package enum TokenIssuer {
    /// Random letters, whose digest is written to the log.
    case simple(lifetime: Duration)
    /// JSON Web Tokens with HS256, which no member needs to store.
    case sealed(Secret, seconds: UInt64)
    /// JSON Web Tokens with another algorithm than HS256.
    case signed(SignatureKey, JSONWebToken.Algorithm, seconds: UInt64)

    init(_ settings: TokenSettings) throws(StartError) {
        switch settings {
        case .simple(let seconds): self = .simple(lifetime: .seconds(seconds))
        case .sealed(let path, let seconds): self = .sealed(try Self.key(in: path), seconds: UInt64(seconds))
        case .signed(let signing):
            self = .signed(try Self.key(of: signing), signing.algorithm, seconds: UInt64(signing.seconds))
        }
    }

    /// A token for this user; nil if none can be created, for example with only a public key.
    package func signedToken(of username: String, at revision: UInt64, credential: UInt64, now: UInt64) -> [UInt8]? {
        func token(_ seconds: UInt64) -> JSONWebToken {
            var token = JSONWebToken(username: username, revision: revision, expiry: now + seconds)
            token.credential = credential
            return token
        }
        switch self {
        case .simple: return nil
        case .sealed(let key, let seconds): return token(seconds).text(sealedWith: key.bytes)
        case .signed(let key, let algorithm, let seconds):
            return try? token(seconds).text(algorithm) { (text) throws(TLSError) in try key.signature(of: text) }
        }
    }

    /// The contents of a signed token; nil if it is invalid, and for simple tokens.
    func readSigned(_ text: [UInt8], now: UInt64) -> JSONWebToken? {
        switch self {
        case .simple: nil
        case .sealed(let key, _): JSONWebToken(text: text, sealedWith: key.bytes, now: now)
        case .signed(let key, let algorithm, _):
            JSONWebToken(text: text, algorithm, now: now) { key.verifies($1, of: $0) }
        }
    }

    /// The revision that a signed token claims, without the cost of verifying it.
    func unverifiedRevision(of text: [UInt8]) -> UInt64? {
        let algorithm: JSONWebToken.Algorithm =
            if case .signed(_, let algorithm, _) = self { algorithm } else { .hs256 }
        return JSONWebToken(text: text, algorithm, now: 0) { _, _ in true }?.revision
    }

    private static func key(of signing: TokenSettings.Signing) throws(StartError) -> SignatureKey {
        let (kind, digest): (SignatureKey.Kind, SignatureKey.Digest) =
            switch signing.algorithm {
            case .hs256: (.secret, .sha256)
            case .hs384: (.secret, .sha384)
            case .hs512: (.secret, .sha512)
            case .rs256: (.rsa, .sha256)
            case .rs384: (.rsa, .sha384)
            case .rs512: (.rsa, .sha512)
            case .ps256: (.rsaWithSalt, .sha256)
            case .ps384: (.rsaWithSalt, .sha384)
            case .ps512: (.rsaWithSalt, .sha512)
            case .es256: (.curve, .sha256)
            case .es384: (.curve, .sha384)
            case .es512: (.curve, .sha512)
            case .edDSA: (.edwards, .sha512)
            }
        let secret = kind == .secret ? try key(in: signing.privateKeyFile ?? "") : nil
        do throws(TLSError) {
            if let secret { return try SignatureKey(secret: secret.bytes, digest) }
            return try SignatureKey(
                privateFile: signing.privateKeyFile, publicFile: signing.publicKeyFile, kind, digest)
        } catch {
            throw StartError("--auth-token: \(error)", code: 1)
        }
    }

    private static func key(in path: String) throws(StartError) -> Secret {
        let (bytes, permissions): ([UInt8], Int)
        do throws(SystemError) {
            let file = try File.open(path, .read)
            (bytes, permissions) = (try file.readAll(bytesMax: keyBytesMax), try file.permissions())
        } catch {
            throw StartError("--auth-token: \(error)", code: 1)
        }
        guard permissions & 0o077 == 0 else {
            throw StartError("--auth-token: other users can read \(path); run: chmod 600 \(path)", code: 1)
        }
        guard bytes.count >= JSONWebToken.keyBytesMin else {
            throw StartError("--auth-token: \(path) is shorter than \(JSONWebToken.keyBytesMin) bytes", code: 1)
        }
        return Secret(bytes)
    }

    private static let keyBytesMax = 1 << 20
}
