internal import Protobuf

/// Decodes and encodes one field in the memory of its message.
///
/// It is not generic, because code that is not specialized would look up types and follow a key path for each field.
struct FieldCodec: Sendable {
    typealias Read = @Sendable (UnsafeMutableRawPointer, inout ProtobufReader) throws(ProtobufError) -> Void
    typealias Write = @Sendable (UnsafeRawPointer, inout [UInt8]) -> Void

    let number: Int
    /// The offset of the property in its message.
    let offset: Int
    let read: Read
    let write: Write
}

/// The codecs must be those of the message's type.
extension [FieldCodec] {
    func merge(from reader: inout ProtobufReader, into message: UnsafeMutableRawPointer) throws(ProtobufError) {
        while let number = try reader.nextField() {
            if let place = indices.first(where: { self[$0].number == number }) {
                try self[place].read(message + self[place].offset, &reader)
            } else {
                try reader.skipField()
            }
        }
    }

    func encode(_ message: UnsafeRawPointer, to bytes: inout [UInt8]) {
        for place in indices { self[place].write(message + self[place].offset, &bytes) }
    }
}
