/// A 64-bit hash that gives the same value in every process, on every machine and in every release.
///
/// Unlike `Hasher` it is unseeded. Replicas compare the value and files store it, so the function below must never change.
/// For each 16 bytes it does two 64 × 64-bit multiplications and folds each result to 64 bits, which mixes all bits of both words.
/// Not cryptographic: it detects accidental differences, not deliberate ones.
public struct StableHash: Hashable, Sendable {
    /// The hash of everything added so far.
    public private(set) var value: UInt64

    /// Starts from `value`, which may be the `value` of an earlier hash that is to be continued.
    @inlinable
    public init(continuing value: UInt64 = 0x9E37_79B9_7F4A_7C15) {
        self.init(raw: value)
    }

    @usableFromInline
    init(raw: UInt64) { value = raw }

    public mutating func add(_ word: UInt64) {
        value = Self.fold(value ^ 0xA076_1D64_78BD_642F, word ^ 0xE703_7ED1_A0B4_28DB)
    }

    /// Adds the bytes and their count, so that adding "a" then "b" differs from adding "ab".
    public mutating func add(_ bytes: [UInt8]) {
        bytes.withUnsafeBytes { add($0) }
    }

    /// Adds the bytes and their count.
    public mutating func add(_ bytes: UnsafeRawBufferPointer) {
        var at = 0
        while bytes.count - at >= 16 {
            let low = bytes.loadUnaligned(fromByteOffset: at, as: UInt64.self).littleEndian
            let high = bytes.loadUnaligned(fromByteOffset: at + 8, as: UInt64.self).littleEndian
            value = Self.fold(value ^ low, high ^ 0xE703_7ED1_A0B4_28DB)
            at += 16
        }
        let left = bytes.count &- at
        let (low, high) = (Self.word(bytes, at, min(left, 8)), Self.word(bytes, at &+ 8, left &- 8))
        value = Self.fold(value ^ low, high ^ 0x8EBC_6AF0_9C88_C6E3)
        add(UInt64(bytes.count))
    }

    /// Up to eight bytes as a little-endian number.
    @inline(__always)
    private static func word(_ bytes: UnsafeRawBufferPointer, _ start: Int, _ count: Int) -> UInt64 {
        guard count > 0 else { return 0 }
        let end = start &+ count
        if end >= 8 {
            return bytes.loadUnaligned(fromByteOffset: end &- 8, as: UInt64.self).littleEndian &>> (64 &- 8 &* count)
        }
        return bytes[start..<end].reversed().reduce(0) { $0 &<< 8 | UInt64($1) }
    }

    private static func fold(_ a: UInt64, _ b: UInt64) -> UInt64 {
        let product = a.multipliedFullWidth(by: b)
        return product.high ^ product.low ^ a
    }
}
