internal import LinuxSystem

/// Reads the contents of a file that is encrypted or plain, at any offset. Errors begin with its path.
public final class AgeReader {
    /// Returns `count` bytes of the file from `offset` on, or fewer at its end.
    public typealias Source = (_ count: Int, _ offset: Int) throws -> [UInt8]

    private static let magic = "age-encryption.org/"
    private static let armor = "-----BEGIN AGE ENCRYPTED FILE-----"
    /// Enough for the header of most files.
    private static let firstReadBytes = 1 << 10

    public let path: String
    /// The length of the plain contents.
    public private(set) var size: Int
    private let source: Source
    private var payload: (cipher: PayloadCipher, offset: Int, chunks: Int)?
    /// The chunk that was read last. Small reads mostly stay within it.
    private var cached: (number: Int, plain: [UInt8])?

    /// Whether a file that begins with these bytes is in the age format.
    public static func isEncrypted(_ start: [UInt8]) -> Bool {
        start.starts(with: magic.utf8) || start.starts(with: armor.utf8)
    }

    public convenience init(_ path: String, identities: [AgeIdentity]) throws {
        let file = try File.open(path, .read)
        try self.init(path, size: file.size(), identities: identities) { try file.read($0, at: $1) }
    }

    public convenience init(_ path: String, size: Int, identities: [AgeIdentity], source: @escaping Source) throws {
        try self.init(path, size: size, identities: identities, fileKey: nil, source: source)
    }

    init(_ path: String, size: Int, identities: [AgeIdentity], fileKey: [UInt8]?, source: @escaping Source) throws {
        (self.path, self.size, self.source) = (path, size, source)
        let start = try source(Self.firstReadBytes, 0)
        guard Self.isEncrypted(start) else { return }
        do { try readHeader(start, identities, fileKey) } catch let error as AgeError { throw error.about(path) }
        // Decrypt the last chunk now: only it proves that the file is not truncated.
        _ = try chunk((payload?.chunks ?? 1) - 1)
    }

    /// Reads up to `count` bytes; fewer only at the end.
    public func read(_ count: Int, at offset: Int) throws -> [UInt8] {
        guard payload != nil else { return try source(count, offset) }
        let wanted = max(min(count, size - offset), 0)
        var bytes: [UInt8] = []
        bytes.reserveCapacity(wanted)
        while bytes.count < wanted {
            let (number, skipped) = (offset + bytes.count).quotientAndRemainder(dividingBy: PayloadCipher.plainBytes)
            bytes += try chunk(number).dropFirst(skipped).prefix(wanted - bytes.count)
        }
        return bytes
    }

    private func readHeader(_ start: [UInt8], _ identities: [AgeIdentity], _ knownKey: [UInt8]?) throws {
        guard start.starts(with: Self.magic.utf8) else {
            throw AgeError("it is encrypted with ASCII armor. Decrypt it with `age --decrypt`")
        }
        guard let header = try AgeHeader(decoding: start) ?? AgeHeader(decoding: source(AgeHeader.bytesMax, 0)),
            case let offset = header.byteCount + PayloadCipher.saltBytes, offset < size
        else { throw AgeError.damaged("it ends within its age header") }
        let key = try knownKey ?? header.fileKey(for: identities)
        try header.verify(with: key)
        let cipher = try PayloadCipher(fileKey: key, salt: source(PayloadCipher.saltBytes, header.byteCount))
        let chunks = (size - offset + PayloadCipher.sealedBytes - 1) / PayloadCipher.sealedBytes
        (payload, size) = ((cipher, offset, chunks), size - offset - chunks * Primitives.tagBytes)
    }

    private func chunk(_ number: Int) throws -> [UInt8] {
        if let cached, cached.number == number { return cached.plain }
        guard let payload else { return [] }
        let (offset, isLast) = (payload.offset + number * PayloadCipher.sealedBytes, number == payload.chunks - 1)
        let sealed = try source(PayloadCipher.sealedBytes, offset)
        guard let plain = payload.cipher.open(sealed[...], number: number, isLast: isLast),
            plain.count == min(PayloadCipher.plainBytes, size - number * PayloadCipher.plainBytes)
        else {
            let what =
                isLast ? "its end is missing or changed" : "the 64 KiB from byte \(offset) on cannot be decrypted"
            throw AgeError.damaged(what).about(path)
        }
        cached = (number, plain)
        return plain
    }
}
