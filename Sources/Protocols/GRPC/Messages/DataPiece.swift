/// The unread rest of a DATA event, which may contain several messages or parts of messages.
struct DataPiece {
    /// The number of the stream that received the data.
    var stream: UInt32
    var bytes: UnsafeRawBufferPointer
    var endStream: Bool
}
