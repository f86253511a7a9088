internal import HPACK

/// The data that one stream cannot send yet. Streams without such data have no queue.
struct SendQueue {
    /// The stream's slot.
    let slot: Int
    /// When the queue was first found waiting since its last progress; 0 before that.
    var waitingSince: UInt64 = 0
    private var chunks: [[UInt8]] = []
    /// The first chunk that is not completely sent, and the number of its bytes that are sent.
    private var first = 0
    private var sent = 0
    private(set) var bytes = 0
    /// What follows the data: nothing yet, an empty frame with END_STREAM, or trailers.
    var end: End = .open

    enum End {
        case open
        case mark
        case trailers(HeaderList)
    }

    init(slot: Int) { self.slot = slot }

    mutating func append(_ chunk: [UInt8]) {
        guard !chunk.isEmpty else { return }
        chunks.append(chunk)
        bytes &+= chunk.count
    }

    /// Moves the next `count` bytes to the end of `output`. The queue must have that many.
    mutating func move(_ count: Int, to output: inout [UInt8]) {
        var rest = count
        while rest > 0, first < chunks.count {
            let part = min(rest, chunks[first].count &- sent)
            chunks[first].withUnsafeBytes {
                output.append(contentsOf: UnsafeRawBufferPointer(rebasing: $0[sent..<(sent &+ part)]))
            }
            sent &+= part
            rest &-= part
            bytes &-= part
            if sent == chunks[first].count {
                chunks[first] = []
                first &+= 1
                sent = 0
            }
        }
        if first == chunks.count {
            chunks.removeAll()
            first = 0
        } else if first >= 64 {
            chunks.removeFirst(first)
            first = 0
        }
    }
}
