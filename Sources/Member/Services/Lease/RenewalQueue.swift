internal import Coordination
internal import Determinism
internal import MVCC

/// Batches keepalives: many of them become one log entry.
///
///     waiting ──► in progress ──► completed
///
/// One entry is in progress at a time. Keepalives that arrive meanwhile go into the next one,
/// so responses keep the order of the requests. If no entry is in progress, a keepalive is proposed at once unless there has been one lately.
/// Then it waits a little for others, but at most a fiftieth of its lease's TTL.
struct RenewalQueue<Requester> {
    struct Renewal {
        var requester: Requester
        var wish: Wish
    }

    enum Wish {
        case renewal(LeaseID)
        /// The client may not renew this lease. The error waits for its turn, so that earlier responses are sent first.
        case rejection(RequestError)
    }

    enum Response {
        /// The position of the lease among those of the batch.
        case renewed(position: Int)
        case rejected(RequestError)
    }

    /// The keepalives of one log entry.
    struct Batch {
        /// Each lease once, however many keepalives are for it.
        fileprivate(set) var leases: [LeaseID] = []
        fileprivate(set) var results: [(requester: Requester, result: Response)] = []
        /// When the clients get a timeout error.
        var deadline: Instant

        fileprivate mutating func add(_ renewal: Renewal, _ positions: inout [LeaseID: Int]) {
            switch renewal.wish {
            case .rejection(let rejection): results.append((renewal.requester, .rejected(rejection)))
            case .renewal(let lease):
                let position = positions[lease] ?? leases.count
                if position == leases.count {
                    positions[lease] = position
                    leases.append(lease)
                }
                results.append((renewal.requester, .renewed(position: position)))
            }
        }
    }

    private var waiting: [Renewal] = []
    private var taken = 0
    private var due: Instant?
    private var sent = Instant(nanoseconds: 0)
    private(set) var underway: Batch?

    /// Maximum number of waiting keepalives. Further ones are rejected.
    static var waitingMax: Int { 1 << 20 }
    /// A batch of this size does not wait for more.
    static var fullBatchCount: Int { 64 }
    /// The longest time that a keepalive waits for others.
    static var timeLimit: Duration { .milliseconds(50) }

    var count: Int { waiting.count - taken }

    /// Adds a keepalive. `timeToLive` is the TTL of its lease, if known. Returns false if too many wait.
    mutating func append(_ renewal: Renewal, timeToLive: TimeToLive?, now: Instant) -> Bool {
        guard count < Self.waitingMax else { return false }
        waiting.append(renewal)
        let share = timeToLive.map { Duration.milliseconds(Int64(clamping: $0.milliseconds / 50)) } ?? Self.timeLimit
        let own = max(now, sent + min(share, Self.timeLimit))
        due = due.map { min($0, own) } ?? own
        return true
    }

    /// When the next batch has waited long enough; nil if there is none, or if one is in progress.
    var nextDue: Instant? { underway == nil && count > 0 ? (count >= Self.fullBatchCount ? sent : due) : nil }

    /// Starts the next batch if it is due, and returns its leases: none if it has only errors. The batch is in progress until ``finish()`` is called.
    mutating func begin(now: Instant, timeLimit: Duration) -> [LeaseID]? {
        guard let nextDue, nextDue <= now else { return nil }
        var batch = Batch(deadline: now + timeLimit)
        var positions: [LeaseID: Int] = [:]
        while taken < waiting.count, batch.leases.count < LeaseLimits.renewalsMax {
            batch.add(waiting[taken], &positions)
            taken += 1
        }
        if taken == waiting.count {
            waiting.removeAll(keepingCapacity: taken <= Self.capacityKept)
            taken = 0
            due = nil
        } else {
            due = now
        }
        sent = now
        underway = batch
        return batch.leases
    }

    /// Rejects the renewals of the batch in progress for which there is an error, and returns the leases that remain.
    mutating func reject(where error: (Requester, LeaseID) -> RequestError?) -> [LeaseID] {
        guard let old = underway else { return [] }
        var batch = Batch(deadline: old.deadline)
        var positions: [LeaseID: Int] = [:]
        for (requester, result) in old.results {
            let wish: Wish =
                switch result {
                case .rejected(let rejection): .rejection(rejection)
                case .renewed(let position):
                    error(requester, old.leases[position]).map { .rejection($0) } ?? .renewal(old.leases[position])
                }
            batch.add(Renewal(requester: requester, wish: wish), &positions)
        }
        underway = batch
        return batch.leases
    }

    private static var capacityKept: Int { 4_096 }

    /// Ends the batch in progress.
    mutating func finish() -> Batch? {
        defer { underway = nil }
        return underway
    }
}
