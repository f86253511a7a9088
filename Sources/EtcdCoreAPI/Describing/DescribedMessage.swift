public import Protobuf

/// A message that is defined by one table of fields. The table decodes it, encodes it, and provides its description for `APISchema`.
///
/// Some tens of nanoseconds slower than hand-written code for each field, so it is meant for messages that are sent rarely.
public protocol DescribedMessage: ProtobufMessage {
    /// The full name, `package.Message`.
    static var name: String { get }
    /// The fields, in the order of their numbers.
    static var fields: [MessageField<Self>] { get }
}

extension DescribedMessage {
    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        let fields = Self.fields
        while let number = try reader.nextField() {
            if let field = fields.first(where: { $0.descriptor.number == number }) {
                try field.read(&self, &reader)
            } else {
                try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        for field in Self.fields { field.write(self, &bytes) }
    }

    package static var descriptor: MessageDescriptor { MessageDescriptor(name, fields.map(\.descriptor)) }
}
