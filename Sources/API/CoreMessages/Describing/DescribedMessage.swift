public import Protobuf

/// A message that is defined by one table of fields. The table decodes it, encodes it, and provides its description for `APISchema`.
///
/// Some tens of nanoseconds slower than hand-written code for each field, so it is meant for messages that are sent rarely.
public protocol DescribedMessage: ProtobufMessage {
    /// The full name, `package.Message`.
    static var name: String { get }
    /// The fields, in the order of their numbers.
    static var fields: MessageFields<Self> { get }
}

extension DescribedMessage {
    public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {
        let fields = Self.fields
        while let number = try reader.nextField() {
            if let place = fields.numbers.firstIndex(of: number) {
                try fields.readers[place](&self, &reader)
            } else {
                try reader.skipField()
            }
        }
    }

    public func encode(to bytes: inout [UInt8]) {
        let writers = Self.fields.writers
        for place in 0..<writers.count { writers[place](self, &bytes) }
    }

    package static var descriptor: MessageDescriptor { MessageDescriptor(name, fields.descriptions.map(\.descriptor)) }

    /// Appends the descriptors of this message and of all that it contains, unless they are listed already.
    package static func collectDescriptors(in descriptors: inout [MessageDescriptor]) {
        guard !descriptors.contains(where: { $0.name == name }) else { return }
        descriptors.append(descriptor)
        for (_, part) in fields.descriptions { part?.collectDescriptors(in: &descriptors) }
    }
}
