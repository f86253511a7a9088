internal import Bytes
public import HPACK
public import HTTP2

extension ServerConnection {
    /// Responds with one message and status OK, and ends the call. Writes all three frames at once if the windows allow it.
    ///
    /// If too many responses already wait for this client, the call ends with `ResourceExhausted` instead. The client then cannot know
    /// whether its request was executed.
    public mutating func respond(_ call: CallID, _ message: UnsafeRawBufferPointer) {
        guard let slot = table.slot(of: call.number) else { return }
        guard !calls[slot].isCancelled, !calls[slot].headersSent, message.count < Self.sharedBytesMin else {
            return respondInSteps(call, Array(message))
        }
        let outcome = http.respond(
            call.stream, headers: &responseHeaders, prefix: (0, UInt32(truncatingIfNeeded: message.count)), message,
            trailers: &okTrailers)
        guard outcome != .rejected else {
            return finish(call, Self.tooManyResponses)
        }
        removeCall(slot)
    }

    public mutating func respond(_ call: CallID, _ message: [UInt8]) {
        // A large message has to wait for flow control. Its array is then shared with the send queue instead of copied.
        guard message.count < Self.sharedBytesMin else { return respondInSteps(call, message) }
        message.withUnsafeBytes { respond(call, $0) }
    }

    /// The smallest message, with its 5-byte prefix, that does not fit into a frame of the default size.
    private static var sharedBytesMin: Int { 16_384 - 5 }

    private mutating func respondInSteps(_ call: CallID, _ message: [UInt8]) {
        guard message.count <= limits.sentMessageBytesMax else {
            let text = "trying to send message larger than max (\(message.count) vs. \(limits.sentMessageBytesMax))"
            return finish(call, Status(.resourceExhausted, text))
        }
        let outcome = sendMessage(call, message)
        finish(call, outcome == .rejected ? Self.tooManyResponses : .ok)
    }

    private static var tooManyResponses: Status {
        Status(.resourceExhausted, "the client reads its responses too slowly, and too many wait")
    }

    /// Sends the response headers with metadata. Has an effect at most once, and only before the first message.
    public mutating func sendInitialMetadata(_ call: CallID, _ metadata: Metadata = Metadata()) {
        guard let slot = table.slot(of: call.number), !calls[slot].isCancelled, !calls[slot].headersSent else { return }
        calls[slot].headersSent = true
        guard !metadata.isEmpty else {
            http.sendHeaders(call.stream, &responseHeaders)
            return
        }
        var fields = Self.responseFields
        fields.append(metadata)
        http.sendHeaders(call.stream, fields, endStream: false)
    }

    /// Sends one message. `.congested`: send no more before ``ServerEvent/writable(_:)``. `.rejected`: the message was not accepted.
    @discardableResult
    public mutating func sendMessage(_ call: CallID, _ message: [UInt8]) -> SendOutcome {
        guard let slot = table.slot(of: call.number), !calls[slot].isCancelled else { return .gone }
        guard message.count <= limits.sentMessageBytesMax else { return .rejected }
        sendInitialMetadata(call)
        var prefix: [UInt8] = [0]
        prefix.appendBigEndian(UInt32(truncatingIfNeeded: message.count))
        return http.sendData(call.stream, prefix: prefix, message, endStream: false)
    }

    /// Sends all messages of a batch, or none. The results are those of ``sendMessage(_:_:)``.
    public mutating func sendMessages(_ call: CallID, _ batch: MessageBatch) -> SendOutcome {
        guard let slot = table.slot(of: call.number), !calls[slot].isCancelled else { return .gone }
        sendInitialMetadata(call)
        return http.sendData(call.stream, batch.bytes, endStream: false)
    }

    /// Ends a call after its queued messages. For a cancelled call, reports that the work for it has ended.
    public mutating func finish(_ call: CallID, _ status: Status, trailing: Metadata = Metadata()) {
        guard let slot = table.slot(of: call.number) else { return }
        let (isCancelled, headersSent) = (calls[slot].isCancelled, calls[slot].headersSent)
        removeCall(slot)
        guard !isCancelled else { return http.release(call.stream) }
        var fields = headersSent ? HeaderList() : Self.responseFields
        fields.append(status)
        fields.append(trailing)
        if headersSent {
            http.sendTrailers(call.stream, fields)
        } else {
            http.sendHeaders(call.stream, fields, endStream: true)
        }
    }

    /// Sends the response headers for a request that is not gRPC, or with `endStream` the whole response.
    public mutating func sendPlainHead(_ call: CallID, _ fields: HeaderList, endStream: Bool) {
        guard let slot = table.slot(of: call.number), !calls[slot].isCancelled else { return }
        if endStream { removeCall(slot) }
        http.sendHeaders(call.stream, fields, endStream: endStream)
    }

    /// Sends body bytes of that response. The results are those of ``sendMessage(_:_:)``.
    public mutating func sendContent(_ call: CallID, _ bytes: [UInt8], isLast: Bool) -> SendOutcome {
        guard let slot = table.slot(of: call.number), !calls[slot].isCancelled else { return .gone }
        let outcome = http.sendData(call.stream, bytes, endStream: isLast)
        if isLast, outcome != .rejected { removeCall(slot) }
        return outcome
    }

    /// Ends a call that is not gRPC without the rest of its response.
    public mutating func reset(_ call: CallID, _ code: ErrorCode) {
        guard let slot = table.slot(of: call.number) else { return }
        removeCall(slot)
        http.reset(call.stream, code)
    }

    /// Ends a call from ``callsStalled(for:)`` immediately, even if its response is complete. Drops the data that the client has not accepted.
    public mutating func cutShort(_ call: CallID, _ status: Status, trailing: Metadata = Metadata()) {
        if let slot = table.slot(of: call.number) { removeCall(slot) }
        var fields = HeaderList()
        fields.append(status)
        fields.append(trailing)
        http.cutShort(call.stream, fields)
    }

    /// Ends a call because of a client error or a timeout. Also sends the owner a `cancelled` event if it knows the call.
    mutating func abort(_ slot: Int, _ status: Status, trailing: HeaderList = HeaderList(), isTooLarge: Bool = false) {
        let call = CallID(number: calls[slot].number)
        guard calls[slot].kind.hasOneRequest else {
            finish(call, status, trailing: Metadata(unchecked: trailing))
            return events.append(.cancelled(call))
        }
        let request = calls[slot].fields
        removeCall(slot)
        reject(call.stream, status, trailing, request: request, isTooLarge: isTooLarge)
    }

    /// Ends a call with an error before the owner has received its request.
    ///
    /// - Parameter request: the fields of the request, unless they are the last ones that were read.
    mutating func reject(
        _ stream: StreamID, _ status: Status, _ trailing: HeaderList = HeaderList(), request: HeaderList? = nil,
        isTooLarge: Bool = false
    ) {
        var fields = Self.responseFields
        fields.append(status)
        fields.append(Metadata(unchecked: trailing))
        fields.append(rejectionTrailers(request ?? http.fields, status.code, isTooLarge))
        http.sendHeaders(stream, fields, endStream: true)
    }
}
