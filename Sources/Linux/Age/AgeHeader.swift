internal import Bytes

/// The text at the start of a file: the file key, wrapped for each recipient, and a MAC.
struct AgeHeader {
    static let fileKeyBytes = 16
    static let bytesMax = 1 << 20
    private static let stanzasMax = 1_024
    private static let version = "age-encryption.org/v1"
    private static let columns = 64
    private static let malformed = AgeError.damaged("its age header is not valid")

    private var stanzas: [(arguments: [ArraySlice<UInt8>], body: [UInt8])] = []
    /// The bytes that the MAC covers.
    private var signed: [UInt8] = []
    private var mac: [UInt8] = []
    private(set) var byteCount = 0

    static func encode(_ fileKey: [UInt8], for recipients: [AgeRecipient]) throws(AgeError) -> [UInt8] {
        func base64(_ bytes: [UInt8]) -> String { String(decoding: Base64.standard.encode(bytes), as: UTF8.self) }
        var text = version + "\n"
        for recipient in recipients {
            let ephemeral = try AgeIdentity()
            let share = ephemeral.recipient.bytes
            guard let shared = try Primitives.x25519(ephemeral.secret, recipient.bytes) else {
                throw AgeError("\(recipient) is not the public key of any private key")
            }
            let wrapped = try Primitives.seal(fileKey[...], key: wrappingKey(shared, share, recipient))
            text += "-> X25519 \(base64(share))\n\(base64(wrapped))\n"
        }
        text += "---"
        return Array("\(text) \(base64(try mac(of: Array(text.utf8), fileKey)))\n".utf8)
    }

    /// Nil if the bytes end within the header.
    init?(decoding bytes: [UInt8]) throws(AgeError) {
        guard let first = nextLine(of: bytes) else { return nil }
        guard first.elementsEqual(Self.version.utf8) else {
            throw first.last == 13
                ? .damaged("its line ends were converted. Copy it again, as a binary file")
                : AgeError("it has another version of the age format than v1")
        }
        while let line = nextLine(of: bytes) {
            if line.starts(with: "--- ".utf8) {
                (signed, mac) = (Array(bytes[..<(line.startIndex + 3)]), try Self.decoded(line.dropFirst(4)))
                guard !stanzas.isEmpty, mac.count == Primitives.keyBytes else { throw Self.malformed }
                return
            }
            let arguments = line.dropFirst(3).split(separator: 32, omittingEmptySubsequences: false)
            guard line.starts(with: "-> ".utf8), line.allSatisfy({ (0x20...0x7E).contains($0) }),
                !arguments.contains(where: \.isEmpty), stanzas.count < Self.stanzasMax
            else { throw Self.malformed }
            var body: [UInt8] = []
            while let part = nextLine(of: bytes) {
                guard part.count <= Self.columns else { throw Self.malformed }
                body += try Self.decoded(part)
                if part.count < Self.columns { break }
            }
            stanzas.append((arguments, body))
        }
        return nil
    }

    func fileKey(for identities: [AgeIdentity]) throws(AgeError) -> [UInt8] {
        let ours = stanzas.filter { $0.arguments[0].elementsEqual("X25519".utf8) }
        guard !ours.isEmpty, !stanzas.contains(where: { $0.arguments[0].elementsEqual("scrypt".utf8) }) else {
            throw AgeError(
                "it is encrypted to a passphrase or a key other than X25519. Decrypt it with `age --decrypt`")
        }
        guard !identities.isEmpty else {
            throw AgeError("it is encrypted. Name the file with its private key in --identity")
        }
        for stanza in ours {
            guard stanza.arguments.count == 2, stanza.body.count == Self.fileKeyBytes + Primitives.tagBytes else {
                throw Self.malformed
            }
            let share = try Self.decoded(stanza.arguments[1])
            for identity in identities {
                guard let shared = try Primitives.x25519(identity.secret, share) else { throw Self.malformed }
                let key = try Self.wrappingKey(shared, share, identity.recipient)
                if let fileKey = Primitives.open(stanza.body[...], key: key) { return fileKey }
            }
        }
        let given = identities.prefix(4).map(\.recipient.description).joined(separator: ", ")
        throw AgeError("it is encrypted to another key than that of --identity (\(given))")
    }

    func verify(with fileKey: [UInt8]) throws(AgeError) {
        guard areEqualInConstantTime(try Self.mac(of: signed, fileKey), mac) else { throw Self.malformed }
    }

    private mutating func nextLine(of bytes: [UInt8]) -> ArraySlice<UInt8>? {
        guard let end = bytes[byteCount...].firstIndex(of: 10) else { return nil }
        defer { byteCount = end + 1 }
        return bytes[byteCount..<end]
    }

    /// The format allows only canonical base64 without padding.
    private static func decoded(_ text: ArraySlice<UInt8>) throws(AgeError) -> [UInt8] {
        guard let bytes = Base64.standard.decode(text), Base64.standard.encode(bytes)[...] == text else {
            throw malformed
        }
        return bytes
    }

    private static func wrappingKey(_ shared: [UInt8], _ share: [UInt8], _ recipient: AgeRecipient) throws(AgeError)
        -> [UInt8]
    {
        try Primitives.derive(version + "/X25519", from: shared, salt: share + recipient.bytes)
    }

    private static func mac(of text: [UInt8], _ fileKey: [UInt8]) throws(AgeError) -> [UInt8] {
        try Primitives.hmac(text, key: Primitives.derive("header", from: fileKey))
    }
}
