internal import Bytes

extension Connection {
    mutating func addStream(_ number: UInt32) -> Int {
        let stream = Stream(
            number: number,
            receiveWindow: settingsSentAt == 0 ? limits.streamWindowBytes : max(65_535, limits.streamWindowBytes),
            openedAt: now)
        let slot: Int
        if let free = freeSlots.popLast() {
            slot = free
            streams[slot] = stream
        } else {
            slot = streams.count
            streams.append(stream)
        }
        table.insert(number, slot: slot)
        return slot
    }

    mutating func removeStream(_ slot: Int, _ manner: ClosedStreams.Manner?) {
        dropQueue(slot)
        let number = streams[slot].number
        table.remove(number)
        freeSlots.append(slot)
        if let manner { rememberClosed(number, manner) }
        if table.count == 0 { forgetStreams() }
        if role == .client { events.append(.capacity) }
        finishIfDone()
    }

    /// Frees the memory that a very large number of streams needed.
    private mutating func forgetStreams() {
        idleSince = 0
        guard streams.capacity > 4_096 else { return }
        streams = []
        freeSlots = []
        table = SlotTable()
    }

    mutating func rememberClosed(_ number: UInt32, _ manner: ClosedStreams.Manner) {
        closedStreams.remember(number, manner)
        // Allows for frames that the peer may already have sent: a message, window updates, a reset.
        if manner == .resetByUs { lateFrames &+= 4 }
    }

    /// How a former stream was closed; nil when there was no such stream.
    ///
    /// Only the last closed streams are remembered. A forgotten one counts as reset by this side, because either side may reset
    /// very many streams at once while the peer's frames for them are still on their way.
    func mannerOfClosing(_ number: UInt32) -> ClosedStreams.Manner? {
        closedStreams.manner(of: number) ?? (role == .client || closedStreams.hasForgotten ? .resetByUs : nil)
    }

    /// Accepts a frame that the peer may have sent before it learned that the stream was closed.
    mutating func excuseLateFrame() {
        guard lateFrames == 0 else {
            lateFrames &-= 1
            return
        }
        _ = spend(1)
    }

    /// Records that the peer ended its side. The stream is closed if this side has ended as well.
    mutating func endRemote(_ slot: Int, _ event: Event) -> Event {
        streams[slot].remoteClosed = true
        guard streams[slot].endWritten else {
            // RFC 9113 §8.1: a response may be complete before the request. The client then need not finish the request.
            if role == .client { resetUnfinishedRequest(slot) }
            return event
        }
        removeStream(slot, .ended)
        return event
    }

    private mutating func resetUnfinishedRequest(_ slot: Int) {
        writeReset(streams[slot].number, .noError)
        removeStream(slot, .resetByUs)
    }

    /// Drops the stream's queued data. The stream keeps its slot until the owner calls ``release(_:)``.
    mutating func markReset(_ slot: Int, _ manner: ClosedStreams.Manner) {
        streams[slot].wasReset = true
        streams[slot].remoteClosed = true
        streams[slot].localClosed = true
        dropQueue(slot)
        rememberClosed(streams[slot].number, manner)
    }

    /// Handles a stream error: resets the stream, counts the error, and returns an event for the owner.
    mutating func streamError(_ slot: Int, _ code: ErrorCode) -> Event? {
        let number = streams[slot].number
        writeReset(number, code)
        markReset(slot, .resetByUs)
        countStreamError()
        return isOver ? nil : .reset(StreamID(number: number), code)
    }

    mutating func queueStreamError(_ slot: Int, _ code: ErrorCode) {
        if let event = streamError(slot, code) { events.append(event) }
    }

    /// CVE-2025-8671: the peer's errors must not force this side to reset any number of streams.
    mutating func countStreamError() {
        if resets.countStreamError(now: now, limits) { fail(.enhanceYourCalm, "too many errors on streams") }
    }

    /// Rejects a new stream before it gets a slot.
    mutating func reject(_ number: UInt32, _ code: ErrorCode) {
        guard !isOver else { return }
        writeReset(number, code)
        rememberClosed(number, .resetByUs)
    }

    mutating func writeReset(_ number: UInt32, _ code: ErrorCode) {
        guard !isOver else { return }
        output.appendFrameHeader(length: 4, type: .resetStream, flags: 0, stream: number)
        output.appendBigEndian(code.rawValue)
    }
}
