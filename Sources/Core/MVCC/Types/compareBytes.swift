/// Negative, zero or positive if `a` is before, equal to or after `b`: byte by byte, with a prefix before longer keys.
@inline(__always)
func compareBytes(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Int {
    let common = min(a.count, b.count)
    var at = 0
    while at &+ 8 <= common {
        let left = UInt64(bigEndian: a.loadUnaligned(fromByteOffset: at, as: UInt64.self))
        let right = UInt64(bigEndian: b.loadUnaligned(fromByteOffset: at, as: UInt64.self))
        if left != right { return left < right ? -1 : 1 }
        at &+= 8
    }
    if at < common, common >= 8 {
        // The last word overlaps bytes that are known to be equal.
        let left = UInt64(bigEndian: a.loadUnaligned(fromByteOffset: common &- 8, as: UInt64.self))
        let right = UInt64(bigEndian: b.loadUnaligned(fromByteOffset: common &- 8, as: UInt64.self))
        return left == right ? a.count &- b.count : left < right ? -1 : 1
    }
    while at < common {
        if a[at] != b[at] { return a[at] < b[at] ? -1 : 1 }
        at &+= 1
    }
    return a.count &- b.count
}

/// `starts(with:)` compares one byte at a time, which is too slow for checks that run several times for each change.
extension UnsafeRawBufferPointer {
    public func begins(with prefix: UnsafeRawBufferPointer) -> Bool {
        count >= prefix.count && compareBytes(UnsafeRawBufferPointer(rebasing: self[..<prefix.count]), prefix) == 0
    }
}

extension [UInt8] {
    public func begins(with prefix: [UInt8]) -> Bool {
        withUnsafeBytes { bytes in prefix.withUnsafeBytes { bytes.begins(with: $0) } }
    }
}
