internal import Bytes

/// Frames that wait on a link while a long one is sent in parts. They stay in order. Frames that may overtake others are not queued here.
struct FrameQueue {
    private struct Item {
        var kind: FrameKind
        var group: UInt32
        var payload: [UInt8]
    }

    private var items = Queue<Item>()
    /// Number of payload bytes of the first frame that were sent.
    private var sent = 0
    /// Payload bytes that are not sent yet.
    private(set) var bytes = 0

    var isEmpty: Bool { items.isEmpty }

    mutating func append(_ kind: FrameKind, group: UInt32, payload: [UInt8]) {
        items.append(Item(kind: kind, group: group, payload: payload))
        bytes += payload.count
    }

    /// Appends the next frame to the output: a short frame, or a part of a long one. Returns the payload bytes of the part, and 0 for a short frame.
    mutating func sendNext(to output: inout [UInt8]) -> Int {
        guard let first = items.first else { return 0 }
        let total = first.payload.count
        guard total > TransportLimits.wholeBytesMax else {
            FrameHeader.appendFrame(first.kind, group: first.group, to: &output) { $0 += first.payload }
            bytes -= total
            _ = items.popFirst()
            return 0
        }
        let part = first.payload[sent..<min(total, sent + TransportLimits.partBytes)]
        FrameHeader.appendFrame(.part, group: first.group, to: &output) { output in
            output.append(first.kind.rawValue)
            output.appendBigEndian(UInt32(total))
            output += part
        }
        bytes -= part.count
        sent += part.count
        if sent == total {
            sent = 0
            _ = items.popFirst()
        }
        return part.count
    }
}
