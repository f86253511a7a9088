extension UnsafeRawBufferPointer {
    /// Whether both buffers have the same bytes. Compares eight bytes at a time.
    @inlinable
    public func isEqual(to other: UnsafeRawBufferPointer) -> Bool {
        guard count == other.count else { return false }
        var position = 0
        while count &- position >= 8 {
            guard
                loadUnaligned(fromByteOffset: position, as: UInt64.self)
                    == other.loadUnaligned(fromByteOffset: position, as: UInt64.self)
            else { return false }
            position &+= 8
        }
        while position < count {
            guard self[position] == other[position] else { return false }
            position &+= 1
        }
        return true
    }

    @inlinable
    public func hasPrefix(_ text: StaticString) -> Bool {
        let prefix = UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount)
        return count >= prefix.count && prefix.isEqual(to: UnsafeRawBufferPointer(rebasing: self[..<prefix.count]))
    }
}
