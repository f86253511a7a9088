internal import CLinux

/// SHA-256 (FIPS 180-4 §6.2), computed incrementally over pieces of any size.
///
/// Long input uses OpenSSL, if it is installed. So a command that hashes only names and passwords does not load that library.
public struct SHA256: Sendable {
    private var state: [UInt32] = SHA256.initial
    /// All input while it is short, and then the bytes of the last, incomplete block.
    private var pending: [UInt8] = []
    private var byteCount: UInt64 = 0
    /// Once it is set, all input goes to OpenSSL.
    private var openSSL: OpenSSLHash?
    /// Tests set it to false.
    package var mayUseOpenSSL = true

    private static let blockBytes = 64
    private static let shortBytesMax: UInt64 = 16 << 10

    public init() { pending.reserveCapacity(Self.blockBytes) }

    /// Loads OpenSSL now, so that an event loop does not wait for the disk later.
    public static func prepare() { _ = OpenSSLHash() }

    public static func of(_ bytes: [UInt8]) -> SHA256Digest {
        var hash = SHA256()
        hash.add(bytes)
        return hash.digest
    }

    public mutating func add(_ bytes: [UInt8]) { bytes.withUnsafeBytes { add($0) } }

    public mutating func add(_ bytes: UnsafeRawBufferPointer) {
        let wasShort = byteCount <= Self.shortBytesMax
        byteCount &+= UInt64(bytes.count)
        guard byteCount > Self.shortBytesMax else { return pending += bytes }
        if wasShort, mayUseOpenSSL {
            openSSL = OpenSSLHash()
            pending.withUnsafeBytes { [openSSL] in openSSL?.add($0) }
        }
        guard openSSL != nil else { return addBlocks(bytes) }
        if !isKnownUniquelyReferenced(&openSSL) { openSSL = openSSL?.copy() }
        openSSL?.add(bytes)
    }

    private mutating func addBlocks(_ bytes: UnsafeRawBufferPointer) {
        var at = min(bytes.count, -pending.count & (Self.blockBytes - 1))
        pending += bytes[..<at]
        guard pending.count.isMultiple(of: Self.blockBytes) else { return }
        pending.withUnsafeBytes { Self.compress($0, into: &state) }
        pending.removeAll(keepingCapacity: true)
        Self.compress(UnsafeRawBufferPointer(rebasing: bytes[at...]), into: &state)
        at += (bytes.count - at) / Self.blockBytes * Self.blockBytes
        pending += bytes[at...]
    }

    /// The digest of everything added so far. More bytes may be added afterwards.
    public var digest: SHA256Digest {
        if let openSSL { return openSSL.digest }
        var state = state
        var tail = pending
        tail.append(0x80)
        while tail.count % Self.blockBytes != 56 { tail.append(0) }
        tail.appendBigEndian(byteCount &* 8)
        tail.withUnsafeBytes { Self.compress($0, into: &state) }
        return SHA256Digest(words: state)
    }

    /// Ignores an incomplete block at the end.
    private static func compress(_ blocks: UnsafeRawBufferPointer, into state: inout [UInt32]) {
        clinux_sha256_blocks(&state, blocks.baseAddress, blocks.count / blockBytes)
    }

    /// The first 32 bits of the fractional parts of the square roots of the first 8 primes.
    private static let initial: [UInt32] = [
        0x6A09_E667, 0xBB67_AE85, 0x3C6E_F372, 0xA54F_F53A, 0x510E_527F, 0x9B05_688C, 0x1F83_D9AB, 0x5BE0_CD19,
    ]
}

/// A context of OpenSSL's SHA-256. Only its single owner adds to it. Its calls fail only if memory is exhausted.
private final class OpenSSLHash: @unchecked Sendable {
    private let context: UnsafeMutableRawPointer

    /// Nil without OpenSSL.
    init?(copying original: OpenSSLHash? = nil) {
        guard let context = clinux_sha256_new(original?.context) else { return nil }
        self.context = context
    }

    deinit { clinux_sha256_free(context) }

    func copy() -> OpenSSLHash {
        guard let copy = OpenSSLHash(copying: self) else { unreachable("OpenSSL cannot copy a SHA-256") }
        return copy
    }

    func add(_ bytes: UnsafeRawBufferPointer) {
        let result = clinux_sha256_add(context, bytes.baseAddress, bytes.count)
        invariant(result == 1, "OpenSSL cannot compute a SHA-256")
    }

    var digest: SHA256Digest {
        var bytes = [UInt8](repeating: 0, count: SHA256Digest.byteCount)
        let result = withExtendedLifetime(copy()) { clinux_sha256_finish($0.context, &bytes) }
        guard result == 1, let digest = SHA256Digest(bytes) else { unreachable("OpenSSL cannot finish a SHA-256") }
        return digest
    }
}

/// A SHA-256 digest of 32 bytes.
public struct SHA256Digest: Hashable, Comparable, Sendable {
    private var words: (UInt64, UInt64, UInt64, UInt64)

    public static let byteCount = 32

    init(words: [UInt32]) {
        func pair(_ index: Int) -> UInt64 { UInt64(words[index]) << 32 | UInt64(words[index + 1]) }
        self.words = (pair(0), pair(2), pair(4), pair(6))
    }

    /// Nil unless `bytes` has 32 bytes.
    public init?(_ bytes: [UInt8]) {
        guard bytes.count == Self.byteCount else { return nil }
        let read = bytes.withUnsafeBytes { buffer -> (UInt64, UInt64, UInt64, UInt64) in
            func word(_ index: Int) -> UInt64 {
                UInt64(bigEndian: buffer.loadUnaligned(fromByteOffset: 8 * index, as: UInt64.self))
            }
            return (word(0), word(1), word(2), word(3))
        }
        words = read
    }

    public var bytes: [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(Self.byteCount)
        for word in [words.0, words.1, words.2, words.3] { bytes.appendBigEndian(word) }
        return bytes
    }

    public static func == (a: SHA256Digest, b: SHA256Digest) -> Bool { a.words == b.words }

    /// Compares the digests as byte strings.
    public static func < (a: SHA256Digest, b: SHA256Digest) -> Bool { a.words < b.words }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(words.0)
        hasher.combine(words.1)
    }
}
