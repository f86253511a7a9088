extension UnsafeRawBufferPointer {
    /// Whether all bytes are zero.
    ///
    /// Compares eight bytes at a time and uses no closures, because it scans whole log segments, also in unoptimized builds.
    public var isBlank: Bool {
        var offset = 0
        while offset + 8 <= count {
            if loadUnaligned(fromByteOffset: offset, as: UInt64.self) != 0 { return false }
            offset += 8
        }
        while offset < count {
            if self[offset] != 0 { return false }
            offset += 1
        }
        return true
    }
}
