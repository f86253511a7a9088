internal import Bytes

extension Connection {
    /// Extends the flow-control windows by `bytes` of this stream's body. The owner reports each delivered byte exactly once.
    public mutating func consumed(_ stream: StreamID, bytes: Int) {
        creditConnection(bytes)
        consumedByStream(stream, bytes: bytes)
    }

    /// The first half of ``consumed(_:bytes:)``: extends only the connection's window, which all streams share.
    public mutating func consumedByConnection(bytes: Int) {
        creditConnection(bytes)
    }

    /// The second half of ``consumed(_:bytes:)``: extends only the stream's window.
    public mutating func consumedByStream(_ stream: StreamID, bytes: Int) {
        guard let slot = table.slot(of: stream.number) else { return }
        creditStream(slot, bytes)
    }

    /// The number of bytes that the peer may still send on this stream.
    public func receiveWindow(of stream: StreamID) -> Int {
        table.slot(of: stream.number).map { assuredWindow($0) } ?? 0
    }

    /// Extends a stream's window to at least `bytes` now, for a message that is known to be large.
    public mutating func openWindow(of stream: StreamID, to bytes: Int) {
        guard let slot = table.slot(of: stream.number), !streams[slot].remoteClosed else { return }
        let missing = min(bytes, Int(Int32.max)) - assuredWindow(slot)
        guard missing > 0 else { return }
        streams[slot].receiveWindow &+= missing
        writeWindowUpdate(stream.number, missing)
    }

    mutating func creditConnection(_ bytes: Int) {
        uncredited &+= bytes
        guard uncredited >= limits.connectionWindowBytes / 2, !isOver else { return }
        receiveWindow &+= uncredited
        writeWindowUpdate(0, uncredited)
        uncredited = 0
    }

    mutating func creditStream(_ slot: Int, _ bytes: Int) {
        guard !streams[slot].remoteClosed else { return }
        streams[slot].uncredited &+= bytes
        let credit = streams[slot].uncredited
        let isWorthwhile = credit >= max(1, limits.streamWindowBytes / 2)
        guard isWorthwhile, !isOver else { return }
        // A window that was extended for a large message shrinks to its normal size, because the excess is not credited again.
        let useful = min(credit, limits.streamWindowBytes - assuredWindow(slot))
        streams[slot].uncredited = 0
        guard useful > 0 else { return }
        streams[slot].receiveWindow &+= useful
        writeWindowUpdate(streams[slot].number, useful)
    }

    /// The stream's receive window. Until the peer acknowledges the SETTINGS, this takes into account that they may make it smaller.
    private func assuredWindow(_ slot: Int) -> Int {
        let difference = settingsSentAt == 0 ? 0 : min(0, limits.streamWindowBytes - 65_535)
        return streams[slot].receiveWindow &+ difference
    }

    private mutating func writeWindowUpdate(_ number: UInt32, _ increment: Int) {
        output.appendFrameHeader(length: 4, type: .windowUpdate, flags: 0, stream: number)
        output.appendBigEndian(UInt32(truncatingIfNeeded: increment))
    }

    /// Applies a new initial window, which changes the windows of all streams and can make them negative (RFC 9113 §6.9.2).
    /// The cost does not depend on the number of streams: their windows are stored as differences from the initial window.
    mutating func changeInitialWindow(_ bytes: Int) {
        guard bytes <= Int(Int32.max) else {
            return fail(.flowControlError, "SETTINGS_INITIAL_WINDOW_SIZE is \(bytes)")
        }
        let isLarger = bytes > peer.initialWindowBytes
        peer.initialWindowBytes = bytes
        guard isLarger else { return }
        guard !isAnyWindowTooLarge() else { return fail(.flowControlError, "a stream's window is over 2³¹ - 1") }
        for place in queues.indices { standInLine(queues[place].slot) }
    }

    /// Checks all streams only if the largest known difference would make a window too large.
    private mutating func isAnyWindowTooLarge() -> Bool {
        guard peer.initialWindowBytes &+ sendBalanceMax > Int(Int32.max) else { return false }
        sendBalanceMax = table.sortedNumbers.reduce(0) { most, number in
            max(most, table.slot(of: number).map { streams[$0].sendBalance } ?? 0)
        }
        return peer.initialWindowBytes &+ sendBalanceMax > Int(Int32.max)
    }

    /// The number of bytes that may be sent on a stream; negative after the peer has reduced its initial window (§6.9.2).
    func sendWindow(_ slot: Int) -> Int { peer.initialWindowBytes &+ streams[slot].sendBalance }

    mutating func standInLine(_ slot: Int) {
        guard !streams[slot].isInLine else { return }
        streams[slot].isInLine = true
        line.append(streams[slot].number)
    }

    /// Moves queued data to the output, one frame per stream in turn, as far as the windows and the output limit allow.
    mutating func pump() {
        while lineHead < line.count, pendingOutputBytes < limits.outputBytesMax, !isOver {
            let number = line[lineHead]
            guard let slot = table.slot(of: number), streams[slot].isInLine, hasQueue(slot) else {
                if let slot = table.slot(of: number) { streams[slot].isInLine = false }
                leaveLine()
                continue
            }
            let queued = queues[Int(streams[slot].queue)].bytes
            let window = min(sendWindow, sendWindow(slot))
            if queued > 0, window <= 0 {
                if sendWindow <= 0 { return }
                streams[slot].isInLine = false
                leaveLine()
                continue
            }
            leaveLine()
            streams[slot].isInLine = false
            let rest = queued > 0 ? writeQueuedFrame(slot, window: window) : 0
            if rest == 0 { finishQueue(slot) } else { standInLine(slot) }
        }
    }

    private mutating func leaveLine() {
        lineHead &+= 1
        if lineHead == line.count {
            line.removeAll(keepingCapacity: true)
            lineHead = 0
        } else if lineHead >= 1_024 {
            line.removeFirst(lineHead)
            lineHead = 0
        }
    }

    /// Writes one DATA frame; returns the number of bytes that stay in the queue.
    private mutating func writeQueuedFrame(_ slot: Int, window: Int) -> Int {
        let place = Int(streams[slot].queue)
        let queued = queues[place].bytes
        let count = min(queued, window, peer.frameBytesMax, max(16_384, limits.outputBytesMax))
        var isLast = false
        if count == queued, case .mark = queues[place].end { isLast = true }
        output.appendFrameHeader(
            length: count, type: .data, flags: isLast ? FrameFlag.endStream : 0, stream: streams[slot].number)
        queues[place].move(count, to: &output)
        queues[place].waitingSince = 0
        queuedBytes &-= count
        sendWindow &-= count
        streams[slot].sendBalance &-= count
        // A small frame caused by a tiny window earns the peer no budget (CVE-2019-9511).
        if count >= 256 || count == queued { budget.earn(4) }
        if isLast { streams[slot].endWritten = true }
        return queued &- count
    }

    /// Called when all data of the queue is written: ends the stream if that was requested, and lets the owner send again.
    private mutating func finishQueue(_ slot: Int) {
        let end = queues[Int(streams[slot].queue)].end
        dropQueue(slot)
        let number = streams[slot].number
        if streams[slot].isCongested {
            streams[slot].isCongested = false
            if !streams[slot].localClosed { events.append(.writable(StreamID(number: number))) }
        }
        switch end {
        case .open: return
        case .mark: if !streams[slot].endWritten { writeEndMark(slot) }
        case .trailers(let trailers): writeFields(slot, trailers, endStream: true)
        }
        endLocal(slot)
    }

    private mutating func writeEndMark(_ slot: Int) {
        output.appendFrameHeader(length: 0, type: .data, flags: FrameFlag.endStream, stream: streams[slot].number)
        streams[slot].endWritten = true
    }
}
