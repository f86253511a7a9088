internal import MVCC
internal import Replica

/// A request about a lease, and its outcome.
struct LeaseCall {
    enum Kind {
        case grant(milliseconds: UInt64)
        /// A keepalive. Members combine several of them in one log entry.
        case renew
        case revoke
        /// Writes a key and attaches it to the lease.
        case attach(key: [UInt8])
        /// Writes a key without a lease, which detaches it.
        case detach(key: [UInt8])
        /// A log entry in which a member combines keepalives.
        case batch([Int])
    }

    enum Status {
        case pending
        case done
        /// The lease does not exist, or exists when it should not.
        case denied
        /// The request was rejected or its outcome is unknown: the client may try another member.
        case failed
    }

    /// The state of the member when the request reached it, even if the member had no time to process it.
    struct Arrival {
        var term: UInt64
        /// Cluster time by the member's own clock.
        var time: UInt64
        /// Whether the member was the leader, and neither slow nor suspended.
        var isAtLeader: Bool
    }

    let kind: Kind
    /// The index of the client; nil for a member's batch.
    let client: Int?
    let member: Int
    /// Simulated time, in nanoseconds.
    let sentAt: UInt64
    var arrival: Arrival?
    /// The response on its way from the member.
    var underway: Status?
    /// The outcome that the client knows.
    var status = Status.pending
    var hasGivenUp = false

    var isPending: Bool {
        if case .pending = status { !hasGivenUp } else { false }
    }
}

/// Markers and values, which identify calls in the log.
extension LeaseWorkload {
    /// The ID of a lease that does not exist, which identifies the batch that contains it. So the log shows which request an entry came from.
    static func marker(of batch: Int) -> LeaseID { LeaseID(firstMarker + Int64(batch)) }

    static func batch(of marker: LeaseID) -> Int? {
        marker.rawValue >= firstMarker ? Int(marker.rawValue - firstMarker) : nil
    }

    private static let firstMarker: Int64 = 1 << 40

    /// Each request writes a unique value, which no other client writes either.
    static func value(of call: Int) -> [UInt8] {
        let number = UInt64(1) << 52 + UInt64(call)
        return (0..<8).map { UInt8(truncatingIfNeeded: number >> (56 - 8 * UInt64($0))) }
    }
}
