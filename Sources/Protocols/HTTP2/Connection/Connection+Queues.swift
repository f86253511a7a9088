public import HPACK

/// Send queues for data that waits for flow control or the socket. Only streams with such data have a queue.
extension Connection {
    func hasQueue(_ slot: Int) -> Bool { streams[slot].queue >= 0 }

    /// The index of the stream's queue, which is created if necessary.
    mutating func openQueue(_ slot: Int) -> Int {
        guard !hasQueue(slot) else { return Int(streams[slot].queue) }
        streams[slot].queue = Int32(truncatingIfNeeded: queues.count)
        queues.append(SendQueue(slot: slot))
        return queues.count - 1
    }

    /// Drops the stream's queued data. The last queue moves to the place of this one.
    mutating func dropQueue(_ slot: Int) {
        guard hasQueue(slot), let last = queues.popLast() else { return }
        let place = Int(streams[slot].queue)
        streams[slot].queue = -1
        guard place < queues.count else {
            queuedBytes &-= last.bytes
            return forgetQueues()
        }
        queuedBytes &-= queues[place].bytes
        queues[place] = last
        streams[last.slot].queue = Int32(truncatingIfNeeded: place)
    }

    /// Frees the memory that a very large number of queues needed.
    private mutating func forgetQueues() {
        if queues.isEmpty, queues.capacity > 1_024 { queues = [] }
    }

    /// The number of bytes in all queues except the largest. The largest is excluded so that one long download does not block everything else.
    ///
    /// With at most 64 queues, each call determines the largest one. With more, only one call in `queues.count` does, and the other calls use
    /// the last result.
    public mutating func queuedBytesBesideLargest() -> Int {
        queries &+= 1
        if queues.count <= 64 || queries >= queues.count {
            queries = 0
            largestQueue = queues.indices.max { queues[$0].bytes < queues[$1].bytes } ?? 0
        }
        return queuedBytes &- (largestQueue < queues.count ? queues[largestQueue].bytes : 0)
    }

    /// Whether all queues except the largest are within their common limit.
    mutating func hasQueueRoom() -> Bool {
        queuedBytes <= limits.sendQueueBytesMax || queuedBytesBesideLargest() <= limits.sendQueueBytesMax
    }

    mutating func hasQueueRoomForStream() -> Bool {
        guard queueMemoryAllowed > 0 else { return hasQueueRoom() }
        let most = max(queueMemoryAllowed, limits.sendQueueBytesMax) &- queues.count &* Self.queueBytes
        return queuedBytes <= most || queuedBytesBesideLargest() <= most
    }

    /// The memory of a stream with a queue and trailers, beside its data.
    private static var queueBytes: Int { 512 }

    mutating func hasQueueRoom(_ slot: Int) -> Bool {
        let own = hasQueue(slot) ? queues[Int(streams[slot].queue)].bytes : 0
        return own <= limits.sendQueueBytesMax && hasQueueRoom()
    }

    /// Whether this many more bytes would be accepted for this stream now, either written at once or queued.
    public mutating func hasRoom(for stream: StreamID, bytes: Int) -> Bool {
        guard let slot = table.slot(of: stream.number) else { return true }
        return hasQueueRoom(slot) || canWriteAtOnce(slot, bytes)
    }

    /// Requests ``Event/writable(_:)`` for when the stream's send queue is empty. Returns false if it is empty already.
    public mutating func awaitsWritable(_ stream: StreamID) -> Bool {
        guard let slot = table.slot(of: stream.number), hasQueue(slot) else { return false }
        streams[slot].isCongested = true
        return true
    }

    /// Ends a stream immediately with trailers, which replace all queued data and any end that was queued after it.
    public mutating func cutShort(_ stream: StreamID, _ trailers: HeaderList) {
        guard let slot = table.slot(of: stream.number), !streams[slot].wasReset, !streams[slot].endWritten, !isOver
        else { return }
        dropQueue(slot)
        writeFields(slot, trailers, endStream: true)
        endLocal(slot)
    }

    /// Streams that have had data to send for this long, of which the peer accepted none. Time counts from the first
    /// ``checkDeadlines(now:)`` that found them waiting.
    public func streamsStalled(for nanoseconds: UInt64) -> [StreamID] {
        var stalled: [StreamID] = []
        for queue in queues where queue.waitingSince != 0 && now >= queue.waitingSince {
            if now - queue.waitingSince >= nanoseconds { stalled.append(StreamID(number: streams[queue.slot].number)) }
        }
        return stalled.sorted()
    }

    /// Resets streams whose peer does not read (CVE-2019-9517), unless the owner handles them itself.
    mutating func checkStalledStreams() {
        for place in queues.indices where queues[place].waitingSince == 0 { queues[place].waitingSince = now }
        guard limits.streamStallNanoseconds != 0 else { return }
        for stream in streamsStalled(for: limits.streamStallNanoseconds) {
            guard let slot = table.slot(of: stream.number) else { continue }
            writeReset(stream.number, .cancel)
            markReset(slot, .resetByUs)
            events.append(.reset(stream, .cancel))
        }
    }
}
