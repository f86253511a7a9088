internal import GRPC
internal import HPACK
internal import HTTP2
internal import Reactor

/// The commands that one turn of the member's loop sends to a connection thread.
struct OutboundBatch: Sendable {
    /// The operations of ``CallTransport``, unless they have a comment.
    enum Command: Sendable {
        /// A small response, at this position in ``OutboundBatch/bytes``.
        case respondShort(CallID, Range<Int>)
        case respond(CallID, [UInt8], trailing: Metadata?)
        case sendInitialMetadata(CallID)
        case sendMessage(CallID, [UInt8])
        case sendMessages(CallID, MessageBatch)
        case finish(CallID, Status, trailing: Metadata)
        case sendPlainHead(CallID, HeaderList, endStream: Bool)
        case sendContent(CallID, [UInt8], isLast: Bool)
        case reset(CallID, ErrorCode)
        case cutShort(CallID, Status, trailing: Metadata)
        case pause(CallID)
        case resume(CallID)
        case allow(CallMemory)
        case shutDown
        case disconnect
        /// Asks for an event when everything that was sent on the call has left its queue.
        case confirm(CallID)
        /// The member has handled events of this cost.
        case credit(Int)

        /// The bytes of responses in it.
        var bytes: Int {
            switch self {
            case .respondShort(_, let place): place.count
            case .respond(_, let bytes, _), .sendMessage(_, let bytes), .sendContent(_, let bytes, _): bytes.count
            case .sendMessages(_, let batch): batch.bytes.count
            case .sendInitialMetadata, .finish, .sendPlainHead, .reset, .cutShort: 0
            case .pause, .resume, .allow, .shutDown, .disconnect, .confirm, .credit: 0
            }
        }
    }

    /// Responses below this size are copied. That costs less than to free their memory on another thread.
    static let copiedBytesMax = 2 << 10

    /// New connections, each with the memory that its calls may take at first.
    var connections: [(connection: DetachedConnection, allowed: CallMemory)] = []
    var commands: [(key: InboundBatch.Key, command: Command)] = []
    var bytes: [UInt8] = []
    /// The thread writes its output once more, closes all connections and ends.
    var isLast = false

    var isEmpty: Bool { commands.isEmpty && connections.isEmpty && !isLast }
}
