internal import Protobuf

/// A key and its value in borrowed memory, to be encoded into a response without an intermediate copy.
///
/// Use it inside the scope that made its buffers, never outside. It encodes as a ``KeyValue``.
public struct BorrowedKeyValue {
    public var key: UnsafeRawBufferPointer
    public var createRevision: Int64
    public var modRevision: Int64
    public var version: Int64
    public var value: UnsafeRawBufferPointer
    public var lease: Int64

    @inlinable
    public init(
        key: UnsafeRawBufferPointer, createRevision: Int64, modRevision: Int64, version: Int64,
        value: UnsafeRawBufferPointer, lease: Int64
    ) {
        self.key = key
        self.createRevision = createRevision
        self.modRevision = modRevision
        self.version = version
        self.value = value
        self.lease = lease
    }

    /// Appends the encoded fields, without a length prefix.
    public func encode(to bytes: inout [UInt8]) {
        bytes.appendField(1, key)
        bytes.appendFields(
            from: 2, UInt64(bitPattern: createRevision), UInt64(bitPattern: modRevision), UInt64(bitPattern: version))
        bytes.appendField(5, value)
        bytes.appendField(6, lease)
    }
}
