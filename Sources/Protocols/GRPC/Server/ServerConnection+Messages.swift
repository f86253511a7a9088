internal import HPACK
internal import HTTP2

extension ServerConnection {
    mutating func receive(_ bytes: UnsafeRawBufferPointer, _ stream: StreamID, endStream: Bool) -> ServerEvent? {
        guard let slot = table.slot(of: stream.number), !calls[slot].isCancelled else { return nil }
        if calls[slot].isPlain {
            creditStream(slot, bytes.count)
            return .content(CallID(number: stream.number), bytes, isLast: endStream)
        }
        // Fast path for the most frequent case: the only request message of a call arrives complete, together with END_STREAM.
        if endStream, calls[slot].kind.hasOneRequest, !calls[slot].reader.isPartial, !calls[slot].hasRequest,
            let message = MessageReader.whole(bytes, messageBytesMax: limits.messageBytesMax)
        {
            calls[slot].hasRequest = true
            calls[slot].isHalfClosed = true
            endMessageDeadline(slot)
            return .request(CallID(number: stream.number), method: calls[slot].method, message)
        }
        piece = DataPiece(stream: stream.number, bytes: bytes, endStream: endStream)
        return readPiece()
    }

    /// Reads the next message from the current DATA event; nil when the event is consumed.
    mutating func readPiece() -> ServerEvent? {
        while var rest = piece {
            guard let slot = table.slot(of: rest.stream), !calls[slot].isCancelled else {
                piece = nil
                return nil
            }
            if rest.bytes.isEmpty {
                piece = nil
                return endPiece(slot, rest)
            }
            let before = calls[slot].reader.heldBytes
            let step = calls[slot].reader.read(
                &rest.bytes, messageBytesMax: limits.messageBytesMax, decompresses: calls[slot].encoding != nil)
            piece = rest
            heldBytes &+= calls[slot].reader.heldBytes &- before
            switch step {
            case .needMore: continue
            case .message(let message): if let event = deliver(message, slot) { return event }
            case .compressed: rejectCompressed(slot)
            case .tooLarge(let claimed): rejectTooLarge(slot, claimed)
            }
        }
        return nil
    }

    private mutating func deliver(_ received: UnsafeRawBufferPointer, _ slot: Int) -> ServerEvent? {
        var message = received
        var inflated: MessageBuffer?
        if calls[slot].reader.isCompressed {
            guard let buffer = decompress(received, slot) else { return nil }
            inflated = buffer
            message = buffer.bytes
        }
        guard calls[slot].kind.hasOneRequest else {
            creditStream(slot, 5 &+ received.count)
            let buffer = endMessage(slot)
            lent = inflated ?? buffer
            return .message(CallID(number: calls[slot].number), message)
        }
        guard calls[slot].request == nil else {
            abort(slot, Status(.internal, "more than one request on a call that takes one"))
            return nil
        }
        // END_STREAM has not arrived yet. Until then the request is kept in its own memory.
        let buffer = inflated ?? calls[slot].reader.buffer ?? MessageBuffer()
        if buffer.count == 0 { buffer.append(message, total: message.count) }
        let deadline = calls[slot].messageDeadline
        heldBytes &+= buffer.count
        lent = endMessage(slot)
        calls[slot].request = buffer
        if deadline != 0 {
            calls[slot].messageDeadline = deadline
            recordReceiving(slot)
        }
        if !mayHoldMore { rejectToHold(slot) }
        return nil
    }

    /// Handles the end of the current DATA event: the stream has ended, or the rest of a message is still to come.
    private mutating func endPiece(_ slot: Int, _ rest: DataPiece) -> ServerEvent? {
        guard rest.endStream else {
            if calls[slot].reader.isPartial { awaitRest(slot) }
            return nil
        }
        calls[slot].isHalfClosed = true
        if calls[slot].reader.isPartial {
            abort(slot, Status(.internal, "the request ends within a message"))
            return nil
        }
        guard calls[slot].kind.hasOneRequest else { return .halfClosed(CallID(number: rest.stream)) }
        guard let request = calls[slot].request else {
            abort(slot, Status(.internal, "the request has no message"))
            return nil
        }
        lent = request
        calls[slot].request = nil
        calls[slot].hasRequest = true
        heldBytes &-= request.count
        endMessageDeadline(slot)
        return .request(CallID(number: rest.stream), method: calls[slot].method, request.bytes)
    }

    // MARK: Errors

    private mutating func rejectTooLarge(_ slot: Int, _ claimed: UInt32) {
        let text = "grpc: received message larger than max (\(claimed) vs. \(limits.messageBytesMax))"
        abort(slot, Status(.resourceExhausted, text + consequence(slot)), isTooLarge: true)
    }

    /// Decompresses a message; ends the call and returns nil if that fails.
    private mutating func decompress(_ message: UnsafeRawBufferPointer, _ slot: Int) -> MessageBuffer? {
        switch decompression.decompress(message, calls[slot].encoding ?? 0, limits.messageBytesMax) {
        case .message(let bytes):
            let buffer = MessageBuffer()
            bytes.withUnsafeBytes { buffer.append($0, total: bytes.count) }
            return buffer
        case .tooLarge:
            let text = "grpc: received message after decompression larger than max (\(limits.messageBytesMax))"
            abort(slot, Status(.resourceExhausted, text + consequence(slot)), isTooLarge: true)
        case .malformed:
            abort(slot, Status(.internal, "grpc: failed to decompress the received message" + consequence(slot)))
        }
        return nil
    }

    /// Added to errors about a request's size or encoding, so that the client knows that the request was not applied.
    private func consequence(_ slot: Int) -> String {
        calls[slot].kind.hasOneRequest ? ": the request was not applied" : ""
    }

    private mutating func rejectCompressed(_ slot: Int) {
        let encoding =
            calls[slot].fields.first(.grpcEncoding).map {
                String(decoding: $0.prefix(RequestHead.echoBytesMax), as: UTF8.self)
            } ?? ""
        guard encoding != "", encoding != "identity" else {
            return abort(slot, Status(.internal, "grpc: compressed flag set with identity or empty encoding"))
        }
        var accepted = HeaderList()
        accepted.append("grpc-accept-encoding", decompression.accepted)
        abort(
            slot,
            Status(.unimplemented, "grpc: Decompressor is not installed for grpc-encoding \"\(encoding)\""),
            trailing: accepted)
    }
}
