public import LinuxSystem

/// Writes a file from its start to its end: encrypted if there are recipients, otherwise plain.
public final class AgeWriter {
    private static let writeBackBytes = 1 << 20

    private let file: File
    private var fileKey: [UInt8]?
    private var cipher: PayloadCipher?
    /// Plain bytes that are not written yet. Even a full chunk waits here, because it may be the last.
    private var pending: [UInt8] = []
    private var chunks = 0
    /// The length of the file so far.
    public private(set) var fileBytes = 0

    /// - Parameter file: an empty one.
    public init(_ file: consuming File, to recipients: [AgeRecipient]) throws {
        self.file = file
        guard !recipients.isEmpty else { return }
        let (key, salt) = (SystemRandom.bytes(AgeHeader.fileKeyBytes), SystemRandom.bytes(PayloadCipher.saltBytes))
        try write(AgeHeader.encode(key, for: recipients) + salt)
        (fileKey, cipher) = (key, try PayloadCipher(fileKey: key, salt: salt))
    }

    /// After an error the file cannot be completed.
    public func append(_ bytes: [UInt8]) throws {
        guard let cipher else { return try write(bytes) }
        var rest = bytes[...]
        while case let room = PayloadCipher.plainBytes - pending.count, rest.count > room {
            pending += rest.prefix(room)
            rest = rest.dropFirst(room)
            chunks += 1
            try write(cipher.seal(pending[...], number: chunks - 1, isLast: false))
            pending.removeAll(keepingCapacity: true)
        }
        pending += rest
    }

    /// Completes the file, and makes it durable. Call it once.
    public func finish() throws {
        if let cipher { try write(cipher.seal(pending[...], number: chunks, isLast: true)) }
        try file.flush()
    }

    /// Reads the finished file from the disk, not from the page cache. That needs no private key.
    public func readBack() throws -> AgeReader {
        try AgeReader(file.path, size: file.size(), identities: [], fileKey: fileKey) {
            try self.file.reread($0, at: $1)
        }
    }

    private func write(_ bytes: [UInt8]) throws {
        try file.write(bytes, at: fileBytes)
        // One flush of everything at the end would delay the flushes of a member's log on the same disk.
        if (fileBytes + bytes.count) / Self.writeBackBytes > fileBytes / Self.writeBackBytes { try file.writeBack() }
        fileBytes += bytes.count
    }
}
