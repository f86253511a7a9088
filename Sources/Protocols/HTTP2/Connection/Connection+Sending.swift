internal import Bytes
public import HPACK

extension Connection {
    // MARK: Socket I/O

    /// The number of bytes that wait for the socket.
    public var pendingOutputBytes: Int { output.count &- written }

    /// Calls `body` with the bytes to write to the socket, which are valid only during the call.
    public func withOutput<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        output.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[written...])) }
    }

    /// Records that the socket accepted the first `count` bytes of the output. Can cause `writable` events: poll afterwards.
    public mutating func markWritten(_ count: Int, now: UInt64) {
        invariant(count >= 0 && count <= pendingOutputBytes, "no more is written than was waiting")
        self.now = now
        written &+= count
        if count > 0 {
            outputWaitsSince = 0
            outputRound = outputRound == .max ? 1 : outputRound &+ 1
        }
        if written == output.count {
            // An idle connection should not keep the memory that a burst needed.
            output.removeAll(keepingCapacity: output.capacity <= limits.outputBytesKept)
            written = 0
        } else if written >= 262_144 {
            output.removeFirst(written)
            written = 0
        }
        if lineHead < line.count { pump() }
    }

    /// Appends all pending output to `bytes` and counts it as written.
    public mutating func takeOutput(into bytes: inout [UInt8], now: UInt64) {
        withOutput { bytes.append(contentsOf: $0) }
        markWritten(pendingOutputBytes, now: now)
    }

    // MARK: Streams

    /// Opens a stream with a request (client only).
    ///
    /// - Returns: nil when the peer's limit, its GOAWAY or the end of stream numbers prevents a new stream. Then wait for
    ///   ``Event/capacity``, unless ``canEverOpen`` is false.
    public mutating func open(_ fields: HeaderList, endStream: Bool) -> StreamID? {
        guard canOpen else { return nil }
        let slot = addLocalStream()
        writeFields(slot, fields, endStream: endStream)
        if endStream { endLocal(slot) }
        return StreamID(number: streams[slot].number)
    }

    /// Opens a stream with prepared fields, whose encoding is cached, followed by `fields`.
    public mutating func open(_ prepared: inout PreparedFields, and fields: HeaderList, endStream: Bool) -> StreamID? {
        guard canOpen else { return nil }
        let slot = addLocalStream()
        let start = beginFields()
        prepared.encode(with: &encoder, into: &output)
        encoder.encode(fields, into: &output)
        endFields(slot, from: start, endStream: endStream)
        if endStream { endLocal(slot) }
        return StreamID(number: streams[slot].number)
    }

    /// Whether a client can open a stream now.
    public var canOpen: Bool {
        canEverOpen && hasPeerSettings && table.count < min(peer.streamsMax, limits.streamsMax)
    }

    /// Whether the connection can still accept a new stream, now or later.
    public var canEverOpen: Bool {
        guard role == .client, case .open = closing, !peerWentAway else { return false }
        return lastStream < StreamID.numberMax - 1
    }

    private mutating func addLocalStream() -> Int {
        lastStream = lastStream == 0 ? 1 : lastStream &+ 2
        return addStream(lastStream)
    }

    /// Sends the headers of a response, informational or final. With `endStream` this is a trailers-only response.
    @discardableResult
    public mutating func sendHeaders(_ stream: StreamID, _ fields: HeaderList, endStream: Bool) -> SendOutcome {
        guard let slot = sendingSlot(stream) else { return .gone }
        writeFields(slot, fields, endStream: endStream)
        if endStream { endLocal(slot) }
        return .accepted
    }

    @discardableResult
    public mutating func sendHeaders(_ stream: StreamID, _ prepared: inout PreparedFields) -> SendOutcome {
        guard let slot = sendingSlot(stream) else { return .gone }
        writePrepared(slot, &prepared, endStream: false)
        return .accepted
    }

    /// Sends body bytes. Bytes that exceed the windows wait in the stream's queue.
    @discardableResult
    public mutating func sendData(_ stream: StreamID, _ bytes: [UInt8], endStream: Bool) -> SendOutcome {
        sendData(stream, prefix: [], bytes, endStream: endStream)
    }

    /// Sends `prefix` and `bytes` together. If `bytes` have to wait, their array is shared, not copied.
    @discardableResult
    public mutating func sendData(
        _ stream: StreamID, prefix: [UInt8], _ bytes: [UInt8], endStream: Bool
    ) -> SendOutcome {
        guard let slot = sendingSlot(stream) else { return .gone }
        let count = prefix.count + bytes.count
        if canWriteAtOnce(slot, count) {
            writeData(slot, count, endStream: endStream)
            output.append(contentsOf: prefix)
            output.append(contentsOf: bytes)
            if endStream { endLocal(slot) }
            return .accepted
        }
        guard count == 0 || !limits.rejectsData || hasQueueRoom(slot) else { return .rejected }
        return enqueue(slot, prefix, bytes, end: endStream ? .mark : .open)
    }

    /// Ends the stream with trailers, after all queued data.
    @discardableResult
    public mutating func sendTrailers(_ stream: StreamID, _ fields: HeaderList) -> SendOutcome {
        guard let slot = sendingSlot(stream) else { return .gone }
        guard !hasQueue(slot) else { return enqueue(slot, [], [], end: .trailers(fields)) }
        writeFields(slot, fields, endStream: true)
        endLocal(slot)
        return .accepted
    }

    /// Sends a complete response: headers, one piece of body, trailers. If the windows allow it, writes the three frames
    /// directly to the output.
    public mutating func respond(
        _ stream: StreamID, headers: inout PreparedFields, prefix: (UInt8, UInt32), _ body: UnsafeRawBufferPointer,
        trailers: inout PreparedFields
    ) -> SendOutcome {
        guard let slot = sendingSlot(stream) else { return .gone }
        let count = 5 &+ body.count
        guard canWriteAtOnce(slot, count) else {
            guard !limits.rejectsData || hasQueueRoom(slot) else { return .rejected }
            writePrepared(slot, &headers, endStream: false)
            var start: [UInt8] = [prefix.0]
            start.appendBigEndian(prefix.1)
            return enqueue(slot, start, Array(body), end: .trailers(trailers.fields))
        }
        writePrepared(slot, &headers, endStream: false)
        writeData(slot, count, endStream: false)
        output.append(atMost: 5) {
            $0.write(prefix.0)
            $0.writeBigEndian(prefix.1)
        }
        output.append(contentsOf: body)
        writePrepared(slot, &trailers, endStream: true)
        endLocal(slot)
        return .accepted
    }

    /// Resets and removes a stream. No event follows. Call it at most once, and not after ``release(_:)``.
    public mutating func reset(_ stream: StreamID, _ code: ErrorCode) {
        guard let slot = table.slot(of: stream.number) else { return }
        let wasReset = streams[slot].wasReset
        if !wasReset { writeReset(stream.number, code) }
        removeStream(slot, wasReset ? nil : .resetByUs)
    }

    /// Reports that the owner has ended its work for a stream after its `reset` event, which frees the stream's slot.
    public mutating func release(_ stream: StreamID) {
        guard let slot = table.slot(of: stream.number), streams[slot].wasReset else { return }
        removeStream(slot, nil)
    }

    /// The number of bytes of one stream that wait for a window or the socket.
    public func queuedBytes(of stream: StreamID) -> Int {
        guard let slot = table.slot(of: stream.number), hasQueue(slot) else { return 0 }
        return queues[Int(streams[slot].queue)].bytes
    }
}
