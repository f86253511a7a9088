/// One request of one client, from before its first byte was sent until its outcome was known.
public struct Operation: Hashable, Sendable {
    /// The client's number, from 1.
    public var client: Int
    /// The number of the member that received the request, from 1.
    public var member: Int
    /// Nanoseconds since the start of the run, on the monotonic clock that all clients share.
    public var start: UInt64
    public var end: UInt64
    public var request: RegisterRequest
    public var outcome: Outcome

    public init(
        client: Int, member: Int, start: UInt64, end: UInt64, request: RegisterRequest, outcome: Outcome
    ) {
        self.client = client
        self.member = member
        self.start = start
        self.end = end
        self.request = request
        self.outcome = outcome
    }
}

/// A readable description of operations.
extension Operation: CustomStringConvertible {
    public var description: String {
        "\(Seconds.text(start, digits: 6)) to \(Seconds.text(end, digits: 6)): client \(client) through m\(member):"
            + " \(requestText), \(outcomeText)"
    }

    private var requestText: String {
        switch request {
        case .put(let key, let value): "put \(key) = \(value)"
        case .compareAndSet(let key, 0, let value): "set \(key) = \(value) if \(key) does not exist"
        case .compareAndSet(let key, let expected, let value):
            "set \(key) = \(value) if mod_revision of \(key) is \(expected)"
        case .get(let key): "get \(key)"
        }
    }

    private var outcomeText: String {
        switch outcome {
        case .written(let revision): "acknowledged at revision \(revision)"
        case .rejected(let reading, let revision):
            "comparison failed at revision \(revision), the key was \(Self.text(reading))"
        case .read(let reading, let revision): "returned at revision \(revision): \(Self.text(reading))"
        case .failed(let reason): "failed, not applied: \(reason)"
        case .unknown(let reason): "unknown: \(reason)"
        }
    }

    static func text(_ reading: Reading?) -> String {
        reading.map { "\($0.value) (revision \($0.modRevision))" } ?? "absent"
    }
}
