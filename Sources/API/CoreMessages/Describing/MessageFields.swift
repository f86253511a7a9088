public import Protobuf

/// The table of a ``DescribedMessage``, with one array for each column.
///
/// The code that reads it is not specialised for a message, and is slow with generic values. So it searches only plain numbers: a request can
/// have hundreds of thousands of fields.
public struct MessageFields<Message: ProtobufMessage>: ExpressibleByArrayLiteral, Sendable {
    let numbers: [Int]
    /// One column for both: with a fifth, Swift passes the table by address, and looks up its type at each use.
    let descriptions: [(descriptor: FieldDescriptor, part: (any DescribedMessage.Type)?)]
    let readers: [MessageField<Message>.Read]
    let writers: [MessageField<Message>.Write]

    public init(arrayLiteral fields: MessageField<Message>...) {
        numbers = fields.map(\.descriptor.number)
        descriptions = fields.map { ($0.descriptor, $0.part) }
        readers = fields.map(\.read)
        writers = fields.map(\.write)
    }
}
