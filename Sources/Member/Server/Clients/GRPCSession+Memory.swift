internal import GRPC
internal import Services

/// Keeps the reservations of a connection equal to what its transport holds.
extension GRPCSession {
    /// The most that the calls of one connection take, however much room there is. They are all ended when it closes.
    private static let callBytesMax = 768 << 20

    /// Whether so much of the connection's output is unread that further output has to wait for memory.
    var hasUnreadOutput: Bool { account.taken[.responses] > SocketStall.bytesMin }

    var postponement: ResponseBackpressure.Postponement? {
        guard hasUnreadOutput else { return nil }
        return account.ledger.isShort ? .untilTaken : member.backlog.postponement(forSessionWith: backlogBytes)
    }

    func countBacklog() {
        let bytes = transport.unsentBytes
        guard bytes != backlogBytes, !hasLeft else { return }
        member.backlog.replace(backlogBytes, with: bytes)
        (backlogBytes, memory.responses.bytes) = (bytes, bytes)
    }

    /// Updates the memory that the calls hold, and tells the transport how much they may hold.
    func countHeld() {
        guard !hasLeft else { return }
        let own = transport.held
        (memory.calls.bytes, memory.requests.bytes) = (own.calls, own.arriving)
        transport.allow(
            CallMemory(
                calls: min(own.calls &+ account.growth(of: .calls), Self.callBytesMax),
                arriving: own.arriving &+ account.ledger.growth(of: .requests)))
    }

    func reservation(of call: CallID, for use: MemoryUse) -> Reservation {
        if let known = reservations?[call] { return known }
        let made = Reservation(for: use, in: account)
        guard !hasLeft, transport.progress(of: call) != nil else { return made }
        if reservations == nil { reservations = [:] }
        reservations?[call] = made
        return made
    }

    @inline(never)
    func returnReservation(of call: CallID) {
        reservations?[call] = nil
        if reservations?.isEmpty == true { reservations = nil }
    }
}
