internal import Bytes

/// Seals and opens the chunks of one file. Each is bound to its number, and to whether it is the last.
struct PayloadCipher {
    static let saltBytes = 16
    static let plainBytes = 64 << 10
    static let sealedBytes = plainBytes + Primitives.tagBytes

    private let key: [UInt8]

    init(fileKey: [UInt8], salt: [UInt8]) throws(AgeError) {
        key = try Primitives.derive("payload", from: fileKey, salt: salt)
    }

    func seal(_ plain: ArraySlice<UInt8>, number: Int, isLast: Bool) throws(AgeError) -> [UInt8] {
        try Primitives.seal(plain, key: key, nonce: Self.nonce(number, isLast))
    }

    /// Nil if the chunk is damaged. Only an empty file has an empty chunk.
    func open(_ sealed: ArraySlice<UInt8>, number: Int, isLast: Bool) -> [UInt8]? {
        guard number == 0 || sealed.count > Primitives.tagBytes else { return nil }
        return Primitives.open(sealed, key: key, nonce: Self.nonce(number, isLast))
    }

    private static func nonce(_ number: Int, _ isLast: Bool) -> [UInt8] {
        var bytes = Primitives.zeros(3)
        bytes.appendBigEndian(UInt64(number))
        return bytes + [isLast ? 1 : 0]
    }
}
