public import Bytes
internal import JSON

/// A JSON web token (RFC 7519) with etcd's claims.
public struct JSONWebToken: Hashable, Sendable {
    public var username: String
    /// The auth revision (version of users and roles) at which the token was created.
    public var revision: UInt64
    /// The expiry time, in seconds since 1970.
    public var expiry: UInt64
    /// Identifies the password with which the user has logged in. Tokens of etcd and other issuers lack it.
    public var credential: UInt64?

    /// Longer texts are rejected without parsing.
    public static let textBytesMax = 8_192
    /// A key shorter than the signature would be easier to guess than the signature (RFC 7518 §3.2).
    public static let keyBytesMin = 32

    public init(username: String, revision: UInt64, expiry: UInt64) {
        self.username = username
        self.revision = revision
        self.expiry = expiry
    }

    /// The signature algorithm of a token (RFC 7518 §3.1).
    public enum Algorithm: String, CaseIterable, Hashable, Sendable {
        case hs256 = "HS256"
        case hs384 = "HS384"
        case hs512 = "HS512"
        case rs256 = "RS256"
        case rs384 = "RS384"
        case rs512 = "RS512"
        case ps256 = "PS256"
        case ps384 = "PS384"
        case ps512 = "PS512"
        case es256 = "ES256"
        case es384 = "ES384"
        case es512 = "ES512"
        /// Ed25519 (RFC 8037).
        case edDSA = "EdDSA"

        /// Whether the algorithm uses one secret key to sign and verify.
        public var isSecret: Bool {
            switch self {
            case .hs256, .hs384, .hs512: true
            case .rs256, .rs384, .rs512, .ps256, .ps384, .ps512, .es256, .es384, .es512, .edDSA: false
            }
        }
    }

    /// Returns the encoded token, signed with HMAC-SHA-256.
    public func text(sealedWith key: [UInt8]) -> [UInt8] {
        text(.hs256) { HMAC.of($0, key: key).bytes }
    }

    /// Returns the encoded token.
    public func text<Failure>(
        _ algorithm: Algorithm, signedBy sign: ([UInt8]) throws(Failure) -> [UInt8]
    ) throws(Failure) -> [UInt8] {
        var claims = Array("{\"exp\":\(expiry),\"revision\":\(revision),\"username\":".utf8)
        claims.appendJSONString(username)
        if let credential { claims += ",\"credential\":\(credential)".utf8 }
        claims.append(UInt8(ascii: "}"))
        var text = Base64.url.encode(Array("{\"alg\":\"\(algorithm.rawValue)\",\"typ\":\"JWT\"}".utf8))
        text.append(UInt8(ascii: "."))
        text += Base64.url.encode(claims)
        let signature = try sign(text)
        text.append(UInt8(ascii: "."))
        return text + Base64.url.encode(signature)
    }

    /// Parses and verifies a token that is signed with HMAC-SHA-256.
    public init?(text: [UInt8], sealedWith key: [UInt8], now seconds: UInt64) {
        self.init(text: text, .hs256, now: seconds) { areEqualInConstantTime(HMAC.of($0, key: key).bytes, $1) }
    }

    /// Parses a token and verifies its signature and expiry. Returns nil if anything is invalid.
    ///
    /// The signature is verified first, with the configured algorithm. A token that names another algorithm is rejected.
    ///
    /// - Parameter isSigned: Returns whether the second argument is the signature of the first.
    public init?(
        text: [UInt8], _ algorithm: Algorithm, now seconds: UInt64, isSigned: ([UInt8], [UInt8]) -> Bool
    ) {
        guard text.count <= Self.textBytesMax else { return nil }
        let parts = text.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 3, let signature = Base64.url.decodeExactly(parts[2]),
            isSigned(Array(text[..<parts[1].endIndex]), signature),
            let header = Base64.url.decodeExactly(parts[0]).flatMap({ FlatJSON($0) }),
            header.text("alg") == algorithm.rawValue,
            let claims = Base64.url.decodeExactly(parts[1]).flatMap({ FlatJSON($0) }),
            let username = claims.text("username"), let revision = claims.integer("revision"),
            let expiry = claims.integer("exp"), expiry > seconds
        else { return nil }
        self.init(username: username, revision: revision, expiry: expiry)
        credential = claims.integer("credential")
    }
}

/// HMAC with SHA-256 (RFC 2104): a signature that only holders of the key can create or verify.
public enum HMAC {
    private static let blockBytes = 64

    public static func of(_ message: [UInt8], key: [UInt8]) -> SHA256Digest {
        var block = key.count > blockBytes ? SHA256.of(key).bytes : key
        block += Array(repeating: 0, count: blockBytes - block.count)
        var inner = SHA256()
        inner.add(block.map { $0 ^ 0x36 })
        inner.add(message)
        var outer = SHA256()
        outer.add(block.map { $0 ^ 0x5C })
        outer.add(inner.digest.bytes)
        return outer.digest
    }
}

/// The strings and integers of a JSON object. The parts of a token contain nothing else that matters here.
///
/// Skips members of other types. Rejects duplicate members, because other parsers might choose a different one.
struct FlatJSON {
    private enum Value {
        case text(String)
        case integer(UInt64)
        case other
    }

    private var members: [String: Value] = [:]

    static let depthMax = 16

    init?(_ bytes: [UInt8]) {
        let members = bytes.withUnsafeBytes { bytes in
            var reader = JSONReader(bytes, depthMax: Self.depthMax)
            return try? Self.members(&reader)
        }
        guard let members else { return nil }
        self.members = members
    }

    private static func members(_ reader: inout JSONReader) throws(JSONError) -> [String: Value]? {
        var members: [String: Value] = [:]
        try reader.beginObject()
        while let name = try reader.nextName() {
            guard members.updateValue(try value(&reader), forKey: name) == nil else { return nil }
        }
        return reader.isAtEnd ? members : nil
    }

    private static func value(_ reader: inout JSONReader) throws(JSONError) -> Value {
        switch try reader.peek() {
        case .string:
            let text = try reader.readString()
            // The reader replaces unpaired surrogates, so two texts of the token could be one name.
            return text.contains("\u{FFFD}") ? .other : .text(text)
        case .number: return try reader.readInteger()?.uint64.map(Value.integer) ?? .other
        case .object, .array, .bool, .null:
            try reader.skipValue()
            return .other
        }
    }

    func text(_ name: String) -> String? {
        if case .text(let text)? = members[name] { text } else { nil }
    }

    func integer(_ name: String) -> UInt64? {
        if case .integer(let integer)? = members[name] { integer } else { nil }
    }
}
