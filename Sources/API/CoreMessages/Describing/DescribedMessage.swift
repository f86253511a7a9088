public import Protobuf

/// A message that is defined by one table of fields. The table decodes it, encodes it, and provides its description for `APISchema`.
///
/// A little slower than an unrolled decoder and encoder, which only the most frequent messages have.
public protocol DescribedMessage: ProtobufMessage {
    /// The full name, `package.Message`.
    static var name: String { get }
    /// The fields, in the order of their numbers.
    static var fields: MessageFields<Self> { get }
}

extension DescribedMessage {
    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        try withUnsafeMutablePointer(to: &self) { message throws(ProtobufError) in
            try Self.fields.codecs.merge(from: &reader, into: message)
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        withUnsafePointer(to: self) { Self.fields.codecs.encode($0, to: &bytes) }
    }

    package static var descriptor: MessageDescriptor { MessageDescriptor(name, fields.descriptors) }
}
