internal import HTTP2

/// Flow control, memory for large messages, and deadlines for receiving messages.
///
/// The connection's window is extended as soon as bytes arrive, because the buffers that hold them are limited. A stream's window controls
/// admission: a message larger than the window gets the rest of it only after memory for the whole message was reserved. So a message with
/// reserved memory can always be completed, and incomplete messages cannot exhaust the memory.
extension ServerConnection {
    mutating func creditStream(_ slot: Int, _ bytes: Int) {
        if calls[slot].isPaused {
            calls[slot].unannouncedBytes &+= bytes
        } else {
            http.consumedByStream(StreamID(number: calls[slot].number), bytes: bytes)
        }
    }

    /// Pauses the messages of this call: the flow-control window is no longer extended. The client may still send what the window allows.
    public mutating func pause(_ call: CallID) {
        guard let slot = table.slot(of: call.number) else { return }
        calls[slot].isPaused = true
    }

    public mutating func resume(_ call: CallID) {
        guard let slot = table.slot(of: call.number), calls[slot].isPaused else { return }
        calls[slot].isPaused = false
        // The pause delayed the current message, so its deadline starts again.
        if calls[slot].messageDeadline != 0 { expectMessage(slot) }
        http.consumedByStream(call.stream, bytes: calls[slot].unannouncedBytes)
        calls[slot].unannouncedBytes = 0
        if calls[slot].reader.missingBytes > 0 { awaitRest(slot) }
    }

    /// Prepares for the rest of an incomplete message: sets its deadline, and requests memory if the message is larger than the window.
    mutating func awaitRest(_ slot: Int) {
        if calls[slot].messageDeadline == 0 { expectMessage(slot) }
        let call = CallID(number: calls[slot].number)
        guard mayHoldMore else { return rejectToHold(slot) }
        let missing = calls[slot].reader.missingBytes
        guard missing > http.receiveWindow(of: call.stream), calls[slot].reservedBytes == 0,
            !calls[slot].waitsForRoom, !calls[slot].isPaused
        else { return }
        calls[slot].waitsForRoom = true
        waiting.append(call)
        giveRoom()
    }

    /// Whether incomplete requests are within their limits: the limit of the connection, and the memory that the owner allows.
    var mayHoldMore: Bool {
        heldBytes <= min(limits.assembledBytesMax, max(arrivingBytesAllowed, Self.heldBytesAlways))
    }

    /// Always allowed, so that a client with few calls can continue when other clients have exhausted the member's memory.
    private static let heldBytesAlways = 64 << 10

    mutating func rejectToHold(_ slot: Int) {
        let text =
            heldBytes > limits.assembledBytesMax
            ? "too many bytes of unfinished requests on this connection"
            : "the server has no memory for the request now; retry later"
        abort(slot, Status(.resourceExhausted, text))
    }

    /// Reserves memory for waiting large messages, in their order.
    mutating func giveRoom() {
        while let call = waiting.first {
            guard let slot = table.slot(of: call.number), calls[slot].waitsForRoom else {
                waiting.removeFirst()
                continue
            }
            let length = calls[slot].reader.length
            guard reservedBytes == 0 || reservedBytes &+ length <= limits.largeMessageBytesMax else { return }
            waiting.removeFirst()
            calls[slot].waitsForRoom = false
            calls[slot].reservedBytes = length
            reservedBytes &+= length
            expectMessage(slot)
            http.openWindow(of: call.stream, to: calls[slot].reader.missingBytes)
        }
    }

    /// Ends the current message, complete or not. Releases its deadline and its reserved memory.
    mutating func endMessage(_ slot: Int) -> MessageBuffer? {
        heldBytes &-= calls[slot].reader.heldBytes
        let buffer = calls[slot].reader.endMessage()
        endMessageDeadline(slot)
        calls[slot].waitsForRoom = false
        guard calls[slot].reservedBytes > 0 else { return buffer }
        reservedBytes &-= calls[slot].reservedBytes
        calls[slot].reservedBytes = 0
        giveRoom()
        return buffer
    }

    mutating func dropMessage(_ slot: Int) {
        if let request = calls[slot].request {
            heldBytes &-= request.count
            calls[slot].request = nil
        }
        _ = endMessage(slot)
    }

    // MARK: Deadlines

    mutating func expectMessage(_ slot: Int) {
        if calls[slot].messageDeadline == 0 { recordReceiving(slot) }
        let seconds = UInt64(calls[slot].reader.length / max(1, limits.messageBytesPerSecond))
        calls[slot].messageDeadline = now &+ limits.messageNanoseconds &+ seconds &* 1_000_000_000
    }

    mutating func recordReceiving(_ slot: Int) {
        receivingCalls &+= 1
        receiving.append(calls[slot].number)
        // Most messages are complete long before deadlines are checked, so stale entries are removed here.
        if receiving.count >= 64, receiving.count > 2 &* receivingCalls { forgetReceived() }
    }

    private mutating func forgetReceived() {
        var waiting: [UInt32] = []
        for number in receiving {
            if let slot = table.slot(of: number), calls[slot].messageDeadline != 0 { waiting.append(number) }
        }
        receiving = waiting
    }

    mutating func endMessageDeadline(_ slot: Int) {
        guard calls[slot].messageDeadline != 0 else { return }
        calls[slot].messageDeadline = 0
        receivingCalls &-= 1
    }

    /// Handles expired deadlines. Can cause events: poll afterwards, without input.
    public mutating func checkDeadlines(now: UInt64) {
        self.now = now
        checkedAt = now
        http.checkDeadlines(now: now)
        guard receivingCalls > 0 else { return }
        forgetReceived()
        for number in receiving {
            guard let slot = table.slot(of: number), calls[slot].messageDeadline != 0,
                now >= calls[slot].messageDeadline, !calls[slot].waitsForRoom, !calls[slot].isPaused
            else { continue }
            abort(slot, Status(.deadlineExceeded, "the request was not completely received in time"))
        }
    }
}
