public import Protobuf

/// The table of a ``DescribedMessage``.
public struct MessageFields<Message: ProtobufMessage>: ExpressibleByArrayLiteral, Sendable {
    let descriptors: [FieldDescriptor]
    let codecs: [FieldCodec]

    public init(arrayLiteral fields: MessageField<Message>...) {
        descriptors = fields.map(\.descriptor)
        codecs = fields.map(\.codec)
    }
}
