/// Limits how many bytes of responses wait for clients that do not read, and how many are generated in one turn.
///
/// Each connection has its own limit; this one covers all of them together. Reads of a connection with more than its share of waiting bytes are
/// postponed if too much waits in total, or if much was generated in this turn already. Clients with few waiting bytes are never affected.
struct ResponseBackpressure {
    enum Postponement {
        /// Until the client has read some of its responses.
        case untilTaken
        case untilNextTurn
    }

    /// Waiting bytes of all sessions above which reads are postponed.
    static let bytesMax = 16 << 20
    /// Waiting bytes of one session up to which its reads are never postponed.
    static let sessionShareBytes = 256 << 10
    /// Bytes generated in one turn before other sessions are served: copying them delays the turn.
    static let bytesPerTurnMax = 512 << 10

    private(set) var bytes = 0
    private var madeInTurn = 0

    /// Changes the number of waiting bytes of a session from `before` to `after`.
    mutating func replace(_ before: Int, with after: Int) {
        bytes += after - before
        madeInTurn += max(0, after - before)
    }

    /// Whether responses that clients do not read take the room of others.
    var isTooLarge: Bool { bytes > Self.bytesMax }

    mutating func endTurn() { madeInTurn = 0 }

    /// Until when to postpone a read of a session with this many waiting bytes; nil if it may be executed now.
    func postponement(forSessionWith own: Int) -> Postponement? {
        guard own > Self.sessionShareBytes else { return nil }
        if bytes > Self.bytesMax { return .untilTaken }
        return madeInTurn > Self.bytesPerTurnMax ? .untilNextTurn : nil
    }
}
