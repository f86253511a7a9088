internal import Coordination
internal import MVCC

/// A client's request to a registry, or about the lease of its resources.
struct RegistryCall {
    enum Status {
        case pending
        /// A member returned the result.
        case responded(Outcome)
        /// The client does not know the outcome and does not retry.
        case unknown
    }

    let client: Int
    /// Has a request ID that identifies this call, unless it is about a lease.
    let command: Command
    let isAboutLease: Bool
    /// When the first attempt was sent, in nanoseconds of simulated time.
    let sentAt: UInt64
    var member: Int
    /// The number of the current attempt, from 0. Responses to earlier ones are ignored.
    var attempt = 0
    /// The result on its way from the member; nil if the member does not know it.
    var underway: Outcome?
    /// The first result of the state machine, whether or not the client received it.
    var first: Outcome?
    /// A rejection after an attempt that may still be applied. The client then asks for the outcome, which ends that attempt.
    var rejection: Outcome?
    var status = Status.pending

    var isPending: Bool { if case .pending = status { true } else { false } }

    // MARK: Request IDs

    /// The request ID that identifies a call in the log.
    static func operation(of number: Int) -> ClientRequestID {
        .named(name + Array(String(number).utf8), expires: lifetime)
    }

    static func number(of operation: ClientRequestID?) -> Int? {
        guard case .named(let text, _)? = operation, text.starts(with: name) else { return nil }
        return Int(String(decoding: text.dropFirst(name.count), as: UTF8.self))
    }

    private static let name = Array("registry ".utf8)
    /// One hour of cluster time, which starts with the run.
    private static let lifetime: UInt64 = 3_600_000_000_000
}

/// Keys and values.
extension RegistryWorkload {
    /// The prefix of keys that clients write with fencing tokens. No other client uses them.
    static let keyPrefix: [UInt8] = Array("r".utf8)

    /// Each request writes a unique value, which no other client writes either.
    static func value(of client: Int, _ number: UInt64) -> [UInt8] {
        let number = UInt64(1) << 51 + UInt64(client) << 32 + number
        return (0..<8).map { UInt8(truncatingIfNeeded: number >> (56 - 8 * UInt64($0))) }
    }
}

extension Outcome {
    /// Whether the result is final. A request that an alarm blocked may be retried.
    var isFinal: Bool {
        switch result {
        case .failure(.noSpace), .failure(.corrupt), .success(.denied): false
        case .success, .failure: true
        }
    }

    /// Whether it is a rejection that leaves the request ID free, so that another attempt may be applied.
    var leavesIDFree: Bool {
        switch result {
        case .success(.rejected(let rejection)): rejection.code != .taken
        case .failure(let error): error == .leaseNotFound
        case .success: false
        }
    }
}
