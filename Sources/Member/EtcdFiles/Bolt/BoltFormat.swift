/// The file format of bbolt, etcd's database, version 2. Integers are little-endian.
///
///     page:           number (8) · kind (2) · elements (2) · overflow: further pages of this one (4) · elements · keys and values
///     meta:           page header · magic (4) · version (4) · page size (4) · flags (4) · root page (8) · sequence (8)
///                     · freelist page (8) · page count (8) · transaction (8) · FNV-1a of the fields before (8)
///     leaf element:   flags (4) · position (4) · key size (4) · value size (4)
///     branch element: position (4) · key size (4) · child page (8)
///     bucket:         root page (8) · sequence (8) · if the root page is 0, a leaf page without padding
///
/// Pages 0 and 1 are meta pages. The root page begins a B+ tree of buckets, and each bucket is a B+ tree of keys and values.
/// A position counts from its own element to the key; the value follows the key.
enum BoltFormat {
    enum PageKind: UInt16 {
        case branch = 1
        case leaf = 2
        case meta = 4
        case freelist = 0x10
    }

    static let magic: UInt32 = 0xED0C_DAED
    static let version: UInt32 = 2
    static let pageHeaderBytes = 16
    static let elementBytes = 16
    static let bucketHeaderBytes = 16
    /// The page header and all fields of a meta page.
    static let metaBytes = 80
    /// The flag of a leaf element whose value is a bucket.
    static let bucketFlag: UInt32 = 1
    /// The page sizes that bbolt looks for: 1 KiB to 16 MiB.
    static let pageSizes = (10...24).map { 1 << $0 }

    /// FNV-1a with 64 bits.
    static func checksum(_ bytes: some Sequence<UInt8>) -> UInt64 {
        bytes.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }
}

extension [UInt8] {
    mutating func appendLittleEndian(_ integer: some FixedWidthInteger) {
        Swift.withUnsafeBytes(of: integer.littleEndian) { append(contentsOf: $0) }
    }
}

extension UnsafeRawBufferPointer {
    /// The caller has checked that the integer lies in the buffer.
    func littleEndian<Integer: FixedWidthInteger & BitwiseCopyable>(_ type: Integer.Type, at offset: Int) -> Integer {
        Integer(littleEndian: loadUnaligned(fromByteOffset: offset, as: type))
    }
}
