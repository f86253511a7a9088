public import Protobuf

/// The table of a ``DescribedMessage``.
public struct MessageFields<Message: ProtobufMessage>: ExpressibleByArrayLiteral, Sendable {
    let descriptions: [(descriptor: FieldDescriptor, part: (any DescribedMessage.Type)?)]
    let codecs: [FieldCodec]

    public init(arrayLiteral fields: MessageField<Message>...) {
        descriptions = fields.map { ($0.descriptor, $0.part) }
        codecs = fields.map(\.codec)
    }
}
