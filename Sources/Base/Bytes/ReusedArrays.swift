/// Arrays for the fields of one request after another. A field needs no allocation if nothing has kept the array of the last request.
///
/// An array that is kept stays as it is, but may have the capacity of a longer field.
public struct ReusedArrays: Sendable {
    private var arrays: [[UInt8]] = []
    private var used = 0
    private let bytesMax: Int

    /// Enough for a transaction with a comparison and an operation in each branch.
    private static var countMax: Int { 8 }

    /// - Parameter bytesMax: longer fields get an array of their own.
    public init(bytesMax: Int = 0) { self.bytesMax = bytesMax }

    public mutating func beginRequest() { used = 0 }

    public mutating func copy(of bytes: UnsafeRawBufferPointer) -> [UInt8] {
        guard !bytes.isEmpty, bytes.count <= bytesMax, used < Self.countMax else { return [UInt8](bytes) }
        if used == arrays.count { arrays.append([]) }
        arrays[used].replace(with: bytes)
        used += 1
        return arrays[used - 1]
    }
}

extension Array {
    /// Keeps the memory of a short list for the next request.
    @inlinable
    public mutating func removeAllForReuse() { if !isEmpty { removeAll(keepingCapacity: capacity <= 8) } }
}
