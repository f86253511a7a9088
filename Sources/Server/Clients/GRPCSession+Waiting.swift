internal import Bytes
internal import GRPC
internal import MVCC
internal import HTTP2
internal import Reactor
internal import ServerConfiguration
internal import Services

/// Clients that read their responses slowly or not at all.
///
/// There is no time limit for them. Their responses wait, and most of these are not even generated before there is room.
/// Only when memory runs short are streams ended, the longest stalled first, with a status code on which clients continue where they stopped.
extension GRPCSession {
    /// If more bytes than this wait on a connection, its largest stream not counted, a stream gets no more data while some of its own waits.
    static let crowdedBytes = 2 << 20
    /// How long a stream must be stalled before it is ended for the sake of its own connection, or of other connections.
    private static let stalledForOwn: UInt64 = 10_000_000_000
    private static let stalledForOthers: UInt64 = 120_000_000_000

    static func limits(of member: MemberServer) -> GRPC.Limits {
        var limits = member.grpcLimits
        if member.settings.streamsMax > 0 { limits.transport.streamsMax = member.settings.streamsMax }
        // Stalled clients are handled here instead, depending on the memory that is available.
        limits.transport.streamStallNanoseconds = 0
        return limits
    }

    /// Trailers for errors of requests that never arrived completely.
    static let notApplied: Metadata = {
        var metadata = Metadata()
        metadata.append("holdfast-outcome", RequestError.Outcome.notApplied.rawValue)
        return metadata
    }()

    var hasUnreadResponses: Bool { postponement != nil }

    func postpone(_ call: CallID, _ read: @escaping () throws(RequestError) -> Void) {
        postponed.reads.append((call, read))
    }

    /// Whether to hold back events for a watch stream. The stream is notified when its client has read more.
    func holdsBack(_ call: CallID) -> Bool {
        guard !hasEnded else { return true }
        guard server.queuedBytes > Self.crowdedBytes else { return false }
        if !server.hasRoom(for: call, messageBytes: 0) {
            postponed.withoutRoom.append(call)
            return true
        }
        return server.queuedBytesBesideLargest() > Self.crowdedBytes && server.awaitsWritable(call)
    }

    /// Whether the client has memory left for another watcher.
    func hasRoom(forWatcherOf range: KeyRange) -> Bool {
        countHeld()
        return heldBytes + WatchFilter(range).byteCount <= member.clientConnections.bytesAllowed(holding: heldBytes)
    }

    /// Whether a watch stream may read old revisions now. If not, it is resumed later.
    func mayReadHistory(_ call: CallID) -> Bool {
        guard postponement != nil else { return true }
        if postponed.isEmpty { markDirty() }
        postponed.watches.append(call)
        return false
    }

    /// Stops reading requests of a call whose client does not read the responses. What its flow-control window still allows arrives.
    func pauseRequests(_ call: CallID) { server.pause(call) }

    func resumeRequests(_ call: CallID) { server.resume(call) }

    /// Resumes responses that were postponed, as far as the client has read earlier ones.
    func resumePostponed() {
        guard !postponed.isEmpty else { return }
        postponed.sweep { server.progress(of: $0) != nil }
        resumeWithoutRoom()
        switch postponement {
        case .untilTaken: return
        case .untilNextTurn: return member.loop.requestTurn()
        case nil: break
        }
        while postponement == nil, let next = postponed.reads.popFirst() {
            if server.progress(of: next.call) != nil { member.host.resume(next.read, Call(self, next.call)) }
        }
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
            guard let next = postponed.withoutRoom.first, server.hasRoom(for: next) else { return }
            _ = postponed.withoutRoom.popFirst()
            isWritable(next)
        }
    }

    /// Ends calls whose clients do not read, if they take memory that others need: the longest stalled first.
    func endStalledCalls() {
        let isCrowded = server.queuedBytesBesideLargest() > server.limits.transport.sendQueueBytesMax
        guard isCrowded || (member.backlog.isTooLarge && server.queuedBytes > ResponseBackpressure.sessionShareBytes)
        else {
            return
        }
        for call in server.callsStalled(for: isCrowded ? Self.stalledForOwn : Self.stalledForOthers) {
            cutShort(call)
        }
    }

    private func cutShort(_ call: CallID) {
        if exchanges[call] != nil {
            forget(call)
            return server.reset(call, .cancel)
        }
        let isOpen = server.progress(of: call) != nil
        if isOpen {
            forget(call)
            recordEnd(of: call, .unavailable)
        }
        var trailing = Metadata()
        trailing.append("holdfast-outcome", RequestError.Outcome.unknown.rawValue)
        let text =
            "holdfast: the client reads its responses too slowly, and this member needs their memory; continue after the last response"
        server.cutShort(call, Status(.unavailable, text), trailing: trailing)
    }
}
