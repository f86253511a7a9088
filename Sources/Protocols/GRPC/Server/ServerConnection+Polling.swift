internal import Bytes
internal import HPACK
internal import HTTP2

extension ServerConnection {
    /// Reads from the front of `input` up to the next event and returns the event; nil when all input is consumed.
    public mutating func poll(_ input: inout UnsafeRawBufferPointer, now: UInt64) -> ServerEvent? {
        self.now = now
        lent = nil
        while true {
            if let event = events.popFirst() { return event }
            if piece != nil {
                if let event = readPiece() { return event }
                continue
            }
            guard let event = http.poll(&input, now: now) else { return nil }
            if let mine = receive(event) { return mine }
        }
    }

    private mutating func receive(_ event: Event) -> ServerEvent? {
        switch event {
        case .headers(let stream, let endStream): return begin(stream, endStream: endStream)
        case .data(let stream, let bytes, let endStream):
            http.consumedByConnection(bytes: bytes.count)
            return receive(bytes, stream, endStream: endStream)
        case .trailers(let stream):
            return receive(UnsafeRawBufferPointer(start: nil, count: 0), stream, endStream: true)
        case .reset(let stream, _): return cancel(stream)
        case .writable(let stream):
            return table.slot(of: stream.number).map { .writable(CallID(number: calls[$0].number)) }
        case .closed(let closure): return close(closure)
        case .ready, .goAway, .capacity: return nil
        }
    }

    // MARK: Start of a call

    private mutating func begin(_ stream: StreamID, endStream: Bool) -> ServerEvent? {
        let request = RequestHead(http.fields)
        if let rejection = request.rejection {
            // A request for the path of a gRPC method was probably meant as gRPC, so it gets the error about its method or content type.
            if servesPlainHTTP, !isMethod(request.path) { return beginPlain(stream, endStream: endStream) }
            http.sendHeaders(stream, rejection, endStream: true)
            return nil
        }
        guard let path = request.path else { return nil }
        let found = http.fields.withValue(at: path) { methods.index(of: $0) }
        guard let method = found else {
            let status = http.fields.withValue(at: path) { methods.unknown($0) }
            reject(stream, status)
            return nil
        }
        if request.hasInvalidTimeout {
            let text =
                request.timeout.map {
                    String(decoding: http.fields.value(at: $0).prefix(RequestHead.echoBytesMax), as: UTF8.self)
                } ?? ""
            reject(stream, Status(.internal, "malformed grpc-timeout: \"\(text)\""))
            return nil
        }
        let kind = methods.methods[method].kind
        guard !kind.hasOneRequest || receivingCalls < limits.unfinishedCallsMax else {
            reject(stream, Status(.resourceExhausted, "too many incomplete requests on this connection"))
            // Charged as abuse: a normal client finishes its requests before it starts thousands of others.
            http.charge(10)
            return nil
        }
        // A streaming call may stay open for years, so only the fields that are needed later are kept.
        let kept = kind.hasOneRequest ? nil : http.fields.compacted(leavingOut: Self.isPassing)
        let bytes = Limits.callBytes &+ (kept ?? http.fields).accountedBytes
        guard hasRoom(for: bytes, kind) else {
            let text =
                "too many open calls on this connection or server: the memory reserved for calls is in use; retry later"
            reject(stream, Status(.resourceExhausted, text))
            return nil
        }
        let slot = addCall()
        calls[slot].begin(
            number: stream.number, method: method, kind: kind,
            deadline: request.timeoutNanoseconds.map { now.addingReportingOverflow($0).partialValue }, now: now)
        calls[slot].encoding = request.encoding.flatMap { index in
            decompression.encodings.firstIndex { Array($0.utf8) == http.fields.value(at: index) }
        }
        calls[slot].bytes = bytes
        callBytes &+= bytes
        if kind.hasOneRequest { unaryBytes &+= bytes }
        if let kept { calls[slot].fields = kept } else { http.swapFields(with: &calls[slot].fields) }
        table.insert(stream.number, slot: slot)
        guard kind.hasOneRequest else {
            if endStream {
                calls[slot].isHalfClosed = true
                events.append(.halfClosed(CallID(number: stream.number)))
            }
            return .call(CallID(number: stream.number), method: method)
        }
        if endStream {
            finish(CallID(number: stream.number), Status(.internal, "the request has no message"))
            return nil
        }
        expectMessage(slot)
        return nil
    }

    private func isMethod(_ path: Int?) -> Bool {
        path.flatMap { http.fields.withValue(at: $0) { methods.index(of: $0) } } != nil
    }

    private mutating func beginPlain(_ stream: StreamID, endStream: Bool) -> ServerEvent? {
        // The owner keeps its own copy of the request.
        let bytes = limits.plainRequestBytes &+ 2 &* http.fields.accountedBytes
        guard hasRoom(for: bytes, .unary) else {
            http.reset(stream, .refusedStream)
            return nil
        }
        let slot = addCall()
        calls[slot].begin(number: stream.number, method: 0, kind: .clientStreaming, deadline: nil, now: now)
        calls[slot].isPlain = true
        calls[slot].bytes = bytes
        callBytes &+= bytes
        unaryBytes &+= bytes
        http.swapFields(with: &calls[slot].fields)
        table.insert(stream.number, slot: slot)
        return .plainRequest(CallID(number: stream.number), endStream: endStream)
    }

    /// Whether a header field is needed only at the start of a call, so that a streaming call does not keep it.
    private static func isPassing(_ name: KnownName) -> Bool {
        switch name {
        case .method, .scheme, .path, .authority, .contentType, .te, .userAgent, .acceptEncoding: true
        case .grpcTimeout, .grpcAcceptEncoding: true
        default: false
        }
    }

    private func hasRoom(for bytes: Int, _ kind: MethodTable.Kind) -> Bool {
        let reserve = kind.hasOneRequest ? limits.unaryBytesReserved : 0
        guard callBytes &+ bytes &- reserve <= limits.callBytesMax else { return false }
        if callBytes &+ bytes <= bytesAllowed { return true }
        return kind.hasOneRequest && unaryBytes &+ bytes <= Self.unaryBytesAlways
    }

    /// Calls with one request may take this much beyond ``bytesAllowed``, so that a client can make the calls that end its streams.
    private static let unaryBytesAlways = 32 << 10

    private mutating func addCall() -> Int {
        if let free = freeSlots.popLast() { return free }
        calls.append(ServerCall())
        return calls.count - 1
    }

    // MARK: Cancellation and the end of the connection

    private mutating func cancel(_ stream: StreamID) -> ServerEvent? {
        guard let slot = table.slot(of: stream.number) else {
            http.release(stream)
            return nil
        }
        if calls[slot].kind.hasOneRequest, !calls[slot].hasRequest {
            // The owner has not received this request, so it gets no event.
            removeCall(slot)
            http.release(stream)
            return nil
        }
        return markCancelled(slot)
    }

    private mutating func markCancelled(_ slot: Int) -> ServerEvent? {
        guard !calls[slot].isCancelled else { return nil }
        calls[slot].isCancelled = true
        dropMessage(slot)
        return .cancelled(CallID(number: calls[slot].number))
    }

    private mutating func close(_ closure: Closure) -> ServerEvent? {
        piece = nil
        for number in table.sortedNumbers {
            guard let slot = table.slot(of: number) else { continue }
            if calls[slot].kind.hasOneRequest, !calls[slot].hasRequest {
                removeCall(slot)
            } else if let event = markCancelled(slot) {
                events.append(event)
            }
        }
        events.append(.closed(closure))
        return nil
    }

    mutating func removeCall(_ slot: Int) {
        dropMessage(slot)
        table.remove(calls[slot].number)
        callBytes &-= calls[slot].bytes
        if calls[slot].kind.hasOneRequest || calls[slot].isPlain { unaryBytes &-= calls[slot].bytes }
        // Reuses the memory of ordinary header lists. Frees the memory that large fields or thousands of calls needed.
        if calls[slot].bytes <= 2 &* Limits.callBytes {
            calls[slot].fields.removeAll()
        } else {
            calls[slot].fields = HeaderList()
        }
        calls[slot].request = nil
        freeSlots.append(slot)
        guard table.count == 0, calls.count > 4_096 else { return }
        calls = []
        freeSlots = []
        table = SlotTable()
    }
}
