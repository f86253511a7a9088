internal import Bytes
public import Raft

/// What a member knows about the recipient's log and votes, and where its own log ends. It is the first message of each connection and the response
/// to ``RegistrationReply/nothing``. Leaders also send it while their log grows.
///
/// Releases that do not support it skip it with a warning.
public struct KnownStateReport: Hashable, Sendable {
    /// The disk that the message is about. The recipient may have another one by now.
    public var storeID: UInt64
    public var state: LastKnownState
    /// The incarnation of the recipient's first process from which the sender received a message; 0 for none.
    /// If the recipient has restarted since, the sender was running before that.
    public var earliestIncarnation: UInt64
    /// The end of the sender's own durable log, and its term.
    public var end: LogEnd
    public var term: Term
    /// The commit index if the sender is the leader; otherwise zero.
    public var committed: LogIndex

    public init(
        storeID: UInt64, state: LastKnownState, earliestIncarnation: UInt64 = 0, end: LogEnd, term: Term,
        committed: LogIndex = .zero
    ) {
        self.storeID = storeID
        self.state = state
        self.earliestIncarnation = earliestIncarnation
        self.end = end
        self.term = term
        self.committed = committed
    }
}

extension KnownStateReport {
    func encode(into bytes: inout [UInt8]) {
        bytes.appendBigEndian(storeID)
        for number in [
            state.acknowledged.term.number, state.acknowledged.index.position, state.acknowledgedIn.number,
            state.votedIn.number, end.term.number, end.index.position, term.number, earliestIncarnation,
            committed.position,
        ] {
            bytes.appendVarint(number)
        }
    }

    init?(decoding cursor: inout ByteCursor) {
        guard let storeID = cursor.readBigEndian(UInt64.self) else { return nil }
        var numbers: [UInt64] = []
        for _ in 0..<9 {
            // Reject implausibly high numbers, as in all messages.
            guard let number = cursor.readVarint(), number < 1 << 62 else { return nil }
            numbers.append(number)
        }
        guard numbers[0] <= numbers[2], numbers[4] <= numbers[6] else { return nil }
        self.init(
            storeID: storeID,
            state: LastKnownState(
                acknowledged: LogEnd(Term(numbers[0]), LogIndex(numbers[1])), acknowledgedIn: Term(numbers[2]),
                votedIn: Term(numbers[3])),
            earliestIncarnation: numbers[7],
            end: LogEnd(Term(numbers[4]), LogIndex(numbers[5])), term: Term(numbers[6]), committed: LogIndex(numbers[8])
        )
    }
}
