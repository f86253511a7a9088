internal import Bytes
internal import HPACK

extension Connection {
    func sendingSlot(_ stream: StreamID) -> Int? {
        guard let slot = table.slot(of: stream.number), !streams[slot].localClosed, !isOver else { return nil }
        return slot
    }

    func canWriteAtOnce(_ slot: Int, _ count: Int) -> Bool {
        !hasQueue(slot) && count <= min(sendWindow, sendWindow(slot), peer.frameBytesMax)
            && pendingOutputBytes < limits.outputBytesMax
    }

    /// Writes the frame header for `count` octets that the caller appends next.
    mutating func writeData(_ slot: Int, _ count: Int, endStream: Bool) {
        guard count > 0 || endStream else { return }
        output.appendFrameHeader(
            length: count, type: .data, flags: endStream ? FrameFlag.endStream : 0, stream: streams[slot].number)
        sendWindow &-= count
        streams[slot].sendBalance &-= count
        budget.earn(4)
        if endStream { streams[slot].endWritten = true }
    }

    mutating func enqueue(_ slot: Int, _ prefix: [UInt8], _ bytes: [UInt8], end: SendQueue.End) -> SendOutcome {
        let number = streams[slot].number
        if case .open = end {
            // Without data there is nothing to queue.
            guard !(prefix.isEmpty && bytes.isEmpty) else { return .accepted }
        } else {
            streams[slot].localClosed = true
        }
        let place = openQueue(slot)
        queues[place].append(prefix)
        queues[place].append(bytes)
        queues[place].end = end
        queuedBytes &+= prefix.count &+ bytes.count
        standInLine(slot)
        pump()
        guard table.slot(of: number) == slot, hasQueue(slot),
            queues[Int(streams[slot].queue)].bytes > limits.streamQueueBytesMax
        else { return .accepted }
        streams[slot].isCongested = true
        return .congested
    }

    /// Reserves space for a frame header; returns the position at which the header block starts.
    mutating func beginFields() -> Int {
        output.appendFrameHeader(length: 0, type: .headers, flags: 0, stream: 0)
        return output.count
    }

    /// Fills in the frame header before the block at `start`. A block larger than a frame continues in CONTINUATION frames.
    mutating func endFields(_ slot: Int, from start: Int, endStream: Bool) {
        let number = streams[slot].number
        if streams[slot].respondedIn == 0 { streams[slot].respondedIn = outputRound }
        let length = output.count &- start
        let flags: UInt8 = endStream ? FrameFlag.endStream : 0
        if endStream { streams[slot].endWritten = true }
        budget.earn(1)
        guard length > peer.frameBytesMax else {
            return overwriteFrameHeader(
                before: start, length: length, flags: flags | FrameFlag.endHeaders, stream: number)
        }
        let block = Array(output[start...])
        output.removeLast(length)
        overwriteFrameHeader(before: start, length: peer.frameBytesMax, flags: flags, stream: number)
        output.append(contentsOf: block[..<peer.frameBytesMax])
        var position = peer.frameBytesMax
        while position < length {
            let count = min(length - position, peer.frameBytesMax)
            let isLast = position + count == length
            output.appendFrameHeader(
                length: count, type: .continuation, flags: isLast ? FrameFlag.endHeaders : 0, stream: number)
            output.append(contentsOf: block[position..<(position + count)])
            position += count
        }
    }

    @inline(__always)
    private mutating func overwriteFrameHeader(before start: Int, length: Int, flags: UInt8, stream: UInt32) {
        let word =
            UInt64(truncatingIfNeeded: length) << 40 | UInt64(FrameType.headers.rawValue) << 32
            | UInt64(flags) << 24 | UInt64(stream >> 8)
        output.withUnsafeMutableBytes { bytes in
            bytes.storeBytes(of: word.bigEndian, toByteOffset: start &- FrameHeader.bytes, as: UInt64.self)
            bytes[start &- 1] = UInt8(truncatingIfNeeded: stream)
        }
    }

    mutating func writeFields(_ slot: Int, _ fields: HeaderList, endStream: Bool) {
        let start = beginFields()
        encoder.encode(fields, into: &output)
        endFields(slot, from: start, endStream: endStream)
    }

    mutating func writePrepared(_ slot: Int, _ prepared: inout PreparedFields, endStream: Bool) {
        let start = beginFields()
        prepared.encode(with: &encoder, into: &output)
        endFields(slot, from: start, endStream: endStream)
    }

    /// Called when this side of the stream has ended, or will end after its queue.
    mutating func endLocal(_ slot: Int) {
        streams[slot].localClosed = true
        guard streams[slot].endWritten else { return }
        if streams[slot].remoteClosed { return removeStream(slot, .ended) }
        guard role == .server else { return }
        // RFC 9113 §8.1: the response is complete, so the rest of the request is not needed.
        writeReset(streams[slot].number, .noError)
        removeStream(slot, .resetByUs)
    }
}
