internal import Bytes
internal import Coordination

/// A write that its client retries until it has a result, always with the same request ID.
struct RetriedWrite {
    /// Maximum number of attempts.
    static let attemptsMax: UInt64 = 8

    let operation: ClientRequestID
    /// The client no longer needs the results of this sequence number and lower ones.
    let acknowledged: UInt64
    /// The current attempt, counted from 0. Responses identify their attempt.
    var attempt: UInt64 = 0
    /// Whether the latest attempt has reached its member. Messages of earlier ones may still be in flight.
    var hasArrived = false
    /// Whether an earlier attempt may have been applied.
    var mayHaveBeenApplied = false
    /// The first result of the state machine that any member returned, whether or not the client received it.
    var first: Outcome?

    init(_ operation: ClientRequestID, acknowledged: UInt64) {
        self.operation = operation
        self.acknowledged = acknowledged
    }

    /// The command that members write to the log.
    func conditional(_ command: Command) -> Command {
        var digest = StableHash()
        digest.add(command.encode())
        return .conditional(
            Conditions(operation: operation, acknowledged: acknowledged, digest: digest.value), command)
    }
}

/// The sequence numbers of a client that retries its writes.
struct Sequences {
    /// The client ID that the log has issued; nil until the client has received it.
    var client: UInt64?
    private var last: UInt64 = 0
    private var open: Set<UInt64> = []

    /// The request ID of the next write, and the sequence number up to which the client needs no more results. Nil if the client has no ID yet, or if
    /// members, which keep `kept` results, might drop that of the first open write.
    mutating func next(kept: Int) -> RetriedWrite? {
        guard let client, last + 1 - (open.min() ?? last + 1) < UInt64(kept) else { return nil }
        last += 1
        open.insert(last)
        return RetriedWrite(
            .issued(client: client, sequence: last), acknowledged: (open.min() ?? last) - 1)
    }

    /// The client needs another ID.
    mutating func removed(_ operation: ClientRequestID) {
        if case .issued(let number, _) = operation, number == client { client = nil }
    }

    /// The client has the result or has given up.
    mutating func ended(_ operation: ClientRequestID) {
        if case .issued(_, let sequence) = operation { open.remove(sequence) }
    }
}
