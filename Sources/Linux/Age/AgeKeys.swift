internal import LinuxSystem
internal import TLS

/// A public key, to which files are encrypted.
public struct AgeRecipient: Hashable, Sendable, CustomStringConvertible {
    private static let countMax = 64

    let bytes: [UInt8]

    public var description: String { Bech32.encode(bytes, prefix: "age") }

    /// Parses keys that are separated by commas or blanks. Also throws if this system cannot encrypt to them.
    public static func list(_ text: String) throws(AgeError) -> [AgeRecipient] {
        let words = text.split { $0 == "," || $0.isWhitespace }
        guard (1...countMax).contains(words.count) else { throw AgeError("must have 1 to \(countMax) public keys") }
        guard !text.lowercased().contains(AgeIdentity.prefix) else {
            throw AgeError("has a private key. Give its public key, which `holdfast cert show FILE` prints")
        }
        let recipients = try words.enumerated().map { place, word throws(AgeError) in
            guard let bytes = Bech32.decode(String(word), prefix: "age"), bytes.count == Primitives.keyBytes else {
                throw AgeError(
                    "key \(place + 1) is mistyped, or not an X25519 public key of age, which has 62 characters and begins with age1"
                )
            }
            return AgeRecipient(bytes: bytes)
        }
        do throws(AgeError) { try Primitives.requireSupport() } catch {
            throw AgeError("\(error). Without this setting, backups are not encrypted")
        }
        return recipients
    }
}

/// A private key, which decrypts the files of its ``recipient``.
public struct AgeIdentity: Hashable, Sendable, CustomStringConvertible {
    static let prefix = "age-secret-key-"
    private static let fileBytesMax = 1 << 20

    let secret: [UInt8]
    public let recipient: AgeRecipient

    public init() throws(AgeError) { try self.init(secret: SystemRandom.bytes(Primitives.keyBytes)) }

    /// Throws unless this system can encrypt and decrypt files.
    package static func requireSupport() throws(AgeError) { try Primitives.requireSupport() }

    package init(secret: [UInt8]) throws(AgeError) {
        (self.secret, recipient) = (secret, AgeRecipient(bytes: try Primitives.publicKey(of: secret)))
    }

    public var description: String { "the private key of \(recipient)" }

    /// The contents of an identity file, as `age-keygen` writes it.
    public var fileText: String {
        "# public key: \(recipient)\n\(Bech32.encode(secret, prefix: Self.prefix).uppercased())\n"
    }

    /// The keys of an identity file, which may be a pipe.
    public static func read(_ path: String) throws -> [AgeIdentity] {
        guard !path.lowercased().contains(prefix + "1") else {
            throw AgeError("give the path of a file with the private key, not the key itself")
        }
        guard let bytes = try File.contents(of: path, bytesMax: fileBytesMax) else {
            throw AgeError("\(path): it is too long for a file of private keys")
        }
        do throws(AgeError) { return try list(bytes) } catch { throw error.about(path) }
    }

    /// Lines with other kinds of keys are ignored.
    package static func list(_ file: [UInt8]) throws(AgeError) -> [AgeIdentity] {
        guard !AgeReader.isEncrypted(file) else {
            throw AgeError("it is encrypted itself. Give --identity <(age --decrypt FILE)")
        }
        let lines = String(decoding: CredentialText.cleaned(file), as: UTF8.self).lowercased().split(separator: "\n")
        let keys = lines.filter { $0.hasPrefix(prefix + "1") }
        guard !keys.isEmpty else {
            let found = lines.contains { $0.hasPrefix("age1") } ? "a public key, but " : ""
            throw AgeError("it has \(found)no X25519 private key of age, which begins with AGE-SECRET-KEY-1")
        }
        return try keys.map { line throws(AgeError) in
            guard let secret = Bech32.decode(String(line), prefix: prefix), secret.count == Primitives.keyBytes else {
                throw AgeError("a private key in it is incomplete or mistyped")
            }
            return try AgeIdentity(secret: secret)
        }
    }
}
