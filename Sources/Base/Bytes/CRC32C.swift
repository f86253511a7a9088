internal import CLinux

/// The CRC-32C (Castagnoli) checksum of RFC 3720 appendix B.4. Uses the processor's CRC instruction where it has one.
public struct CRC32C: Hashable, Sendable {
    /// The checksum of everything added so far.
    public private(set) var value: UInt32 = 0

    public init() {}

    /// Continues after bytes that have this checksum.
    public init(continuing value: UInt32) { self.value = value }

    public static func of(_ bytes: [UInt8]) -> UInt32 {
        bytes.withUnsafeBytes { of($0) }
    }

    public static func of(_ bytes: UnsafeRawBufferPointer) -> UInt32 {
        clinux_crc32c(0, bytes.baseAddress, bytes.count)
    }

    public mutating func add(_ bytes: [UInt8]) {
        bytes.withUnsafeBytes { add($0) }
    }

    public mutating func add(_ bytes: UnsafeRawBufferPointer) {
        value = clinux_crc32c(value, bytes.baseAddress, bytes.count)
    }
}
