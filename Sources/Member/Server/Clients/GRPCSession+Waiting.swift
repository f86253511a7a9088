internal import Bytes
internal import Determinism
internal import GRPC
internal import HTTP2
internal import Reactor
internal import Services

/// Clients that read their responses slowly or not at all.
///
/// There is no time limit for them. Their responses wait, and most of these are not even generated before there is room.
/// Only when memory runs short are streams ended, the longest stalled first, with a status code on which clients continue where they stopped.
extension GRPCSession {
    /// If more bytes than this wait on a connection, its largest stream not counted, a stream gets no more data while some of its own waits.
    static let crowdedBytes = 2 << 20

    var hasUnreadResponses: Bool { postponement != nil }

    func postpone(_ call: CallID, _ read: @escaping () throws(RequestError) -> Void) {
        postponed.reads.append((call, read))
    }

    func postponeList(_ call: CallID, _ read: @escaping () throws(RequestError) -> Void) {
        postponed.lists.append((call, read))
        markDirty()
    }

    func waitForMemory(_ call: CallID) {
        postponed.withoutRoom.append(call)
        markDirty()
    }

    /// Large responses must leave room for the messages of streams. As for streams, the largest queue of the connection
    /// does not count.
    func hasRoom(forResponseOf bytes: Int) -> Bool {
        guard postponement != .untilNextTurn else { return false }
        let (all, others) = (transport.queuedBytes, transport.queuedBytesBesideLargest())
        return others + min(all - others, bytes) <= member.grpcLimits.transport.sendQueueBytesMax - Self.crowdedBytes
    }

    var responseCopies: Int { isOfJSONClient ? JSONLink.copies : 1 }

    var hasStalledLately: Bool { stalledAt.map { member.loop.now < $0 + .seconds(60) } ?? false }

    /// Whether to hold back events for a watch stream. The stream is notified when its client has read more.
    func holdsBack(_ call: CallID) -> Bool {
        guard !hasEnded else { return true }
        if hasUnreadOutput, member.host.memory.isShort {
            waitForMemory(call)
            return true
        }
        guard transport.queuedBytes > Self.crowdedBytes else { return false }
        if !transport.hasRoom(for: call, messageBytes: 0) {
            postponed.withoutRoom.append(call)
            return true
        }
        return transport.queuedBytesBesideLargest() > Self.crowdedBytes && transport.awaitsWritable(call)
    }

    /// Whether a watch stream may read old revisions now. If not, it is resumed later.
    func mayReadHistory(_ call: CallID) -> Bool {
        guard postponement != nil || member.host.memory.isShort else { return true }
        if postponed.isEmpty { markDirty() }
        postponed.watches.append(call)
        return false
    }

    /// Stops reading requests of a call whose client does not read the responses. What its flow-control window still allows arrives.
    func pauseRequests(_ call: CallID) { transport.pause(call) }

    func resumeRequests(_ call: CallID) { transport.resume(call) }

    /// Resumes responses that were postponed, as far as the client has read earlier ones.
    func resumePostponed() {
        guard !postponed.isEmpty else { return }
        postponed.sweep { transport.progress(of: $0) != nil }
        if !member.host.memory.isShort { resumeWithoutRoom() }
        switch postponement {
        case .untilTaken: return
        case .untilNextTurn: return member.loop.requestTurn()
        case nil: break
        }
        while postponement == nil, let next = postponed.reads.popFirst() {
            if transport.progress(of: next.call) != nil { member.host.resume(next.read, Call(self, next.call)) }
        }
        // While memory is short the rest waits. This session is checked again in every turn, and ticks cause turns.
        while postponement == nil, !member.host.memory.isShort, let next = postponed.lists.popFirst() {
            if transport.progress(of: next.call) != nil { member.host.resume(next.read, Call(self, next.call)) }
        }
        guard !member.host.memory.isShort else { return }
        // Each stream at most once in a turn: it may be postponed again at once.
        for _ in 0..<postponed.streams.count where postponement == nil {
            if let call = postponed.streams.popFirst() { advance(call) }
        }
        for _ in 0..<postponed.watches.count where postponement == nil {
            if let call = postponed.watches.popFirst() { member.host.resumeHistory(Call(self, call)) }
        }
        member.loop.requestTurn()
    }

    /// Each of these calls sends something, or waits again.
    private func resumeWithoutRoom() {
        for _ in 0..<postponed.withoutRoom.count {
            guard let next = postponed.withoutRoom.first, transport.hasRoom(for: next) else { return }
            _ = postponed.withoutRoom.popFirst()
            isWritable(next)
        }
    }

    /// Ends calls whose clients do not read, if they take memory that others need: the longest stalled first.
    func endStalledCalls() {
        if member.host.memory.isCritical { endStreamsThatKeepState() }
        if member.host.responsesWaitForMemory || member.host.memory.isCritical {
            let stalled = transport.stalledCalls()
            if stalled.isSocketStalled { return transport.disconnect() }
            if transport.queuedBytes > SocketStall.bytesMin { stalled.forMemory.forEach(cutShort) }
            return
        }
        let isCrowded =
            transport.queuedBytesBesideLargest() > member.grpcLimits.transport.sendQueueBytesMax
            || member.host.hasLargeResponse(for: number)
        let burdensOthers = member.backlog.isTooLarge && transport.queuedBytes > ResponseBackpressure.sessionShareBytes
        guard isCrowded || burdensOthers else { return }
        let stalled = transport.stalledCalls()
        for call in isCrowded ? stalled.forOwn : stalled.forOthers { cutShort(call) }
    }

    /// Ends the streams that keep an old state of the store. Everything that was overwritten since such a stream began
    /// stays in memory for it.
    private func endStreamsThatKeepState() {
        for call in streams.keys.sorted() where streams[call]?.keepsState == true {
            endStream(call, .cannotKeepState)
        }
    }

    private func cutShort(_ call: CallID) {
        stalledAt = member.loop.now
        if exchanges[call] != nil {
            forget(call)
            return transport.reset(call, .cancel)
        }
        let isOpen = transport.progress(of: call) != nil
        if isOpen {
            forget(call)
            recordEnd(of: call, .unavailable)
        }
        let text =
            "holdfast: the client reads its responses too slowly, and this member needs their memory; continue after the last response"
        transport.cutShort(
            call, Status(.unavailable, text), trailing: Metadata(RequestError(.unavailable, text, outcome: .unknown)))
    }
}
