/// A proto3 message as a plain value that can encode and decode itself.
///
/// Equal values have equal encodings: fields are written in the order of their numbers (members of a oneof included),
/// default values are left out, and unknown fields are dropped when a message is decoded.
public protocol ProtobufMessage: Sendable, Equatable {
    /// The message with every field at its default.
    init()

    /// Reads fields until the reader has no more. Scalars are replaced, repeated fields appended to, submessages merged.
    ///
    /// After an error the value is partly merged; discard it.
    mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError)

    /// Appends the encoded fields, without a length prefix.
    func encode(to bytes: inout [UInt8])
}

extension ProtobufMessage {
    /// Decodes a whole message. The bytes are borrowed only during the call.
    @inlinable
    public init(
        decoding bytes: UnsafeRawBufferPointer, limits: ProtobufLimits = .request
    ) throws(ProtobufError) {
        self.init()
        var reader = ProtobufReader(bytes, limits: limits)
        try merge(from: &reader)
    }

    /// Decodes a whole message.
    @inlinable
    public init(decoding bytes: [UInt8], limits: ProtobufLimits = .request) throws(ProtobufError) {
        self = try bytes.withUnsafeBufferPointer { buffer throws(ProtobufError) in
            try Self(decoding: UnsafeRawBufferPointer(buffer), limits: limits)
        }
    }

    /// The encoded message.
    @inlinable
    public func encoded() -> [UInt8] {
        var bytes: [UInt8] = []
        // Enough for a response header. Growing from nothing would take three allocations.
        bytes.reserveCapacity(40)
        encode(to: &bytes)
        return bytes
    }
}
