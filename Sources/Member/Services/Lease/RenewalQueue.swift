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
        var lease: LeaseID
    }

    enum Response {
        /// The position of the lease among those of the batch.
        case renewed(position: Int)
        /// The client may not renew this lease. The error waits for its turn, so that earlier responses are sent first.
        case rejected(RequestError)
    }

    /// The keepalives of one log entry.
    struct Batch {
        /// Each lease once, however many keepalives are for it.
        fileprivate(set) var leases: [LeaseID] = []
        fileprivate(set) var results: [(requester: Requester, result: Response)] = []
        /// When the clients get a timeout error.
        var deadline: Instant

        func allSatisfy(_ isAllowed: (Requester, LeaseID) -> Bool) -> Bool {
            results.allSatisfy { requester, result in
                if case .renewed(let position) = result { isAllowed(requester, leases[position]) } else { false }
            }
        }

        fileprivate mutating func add(_ renewal: Renewal, _ positions: inout [LeaseID: Int]) {
            let position = positions[renewal.lease] ?? leases.count
            if position == leases.count {
                positions[renewal.lease] = position
                leases.append(renewal.lease)
            }
            results.append((renewal.requester, .renewed(position: position)))
        }
    }

    private var waiting: [Renewal] = []
    private var taken = 0
    private var due: Instant?
    private var sent = Instant(nanoseconds: 0)
    private(set) var underway: Batch?

    /// Maximum number of waiting keepalives. Further ones are rejected.
    static var waitingMax: Int { 1 << 20 }
    /// Keepalives in one batch, however few leases they name.
    static var batchedMax: Int { 1 << 15 }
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

    /// Starts the next batch if it is due, and returns whether it has. The batch is in progress until ``finish()`` is called.
    mutating func begin(now: Instant, timeLimit: Duration) -> Bool {
        guard let nextDue, nextDue <= now else { return false }
        var batch = Batch(deadline: now + timeLimit)
        var positions: [LeaseID: Int] = [:]
        while taken < waiting.count, batch.leases.count < LeaseLimits.renewalsMax, batch.results.count < Self.batchedMax
        {
            batch.add(waiting[taken], &positions)
            taken += 1
        }
        if taken == waiting.count {
            waiting.removeAll(keepingCapacity: taken <= Self.capacityKept)
            taken = 0
            due = nil
        } else {
            due = now
            if taken > waiting.count / 2 { (waiting, taken) = (Array(waiting[taken...]), 0) }
        }
        sent = now
        underway = batch
        return true
    }

    /// Rejects the renewals of the batch in progress for which there is an error, and returns the leases that remain.
    mutating func reject(where error: (Requester, LeaseID) -> RequestError?) -> [LeaseID] {
        guard let old = underway else { return [] }
        var batch = Batch(deadline: old.deadline)
        var positions: [LeaseID: Int] = [:]
        for (requester, result) in old.results {
            guard case .renewed(let position) = result else {
                batch.results.append((requester, result))
                continue
            }
            if let rejection = error(requester, old.leases[position]) {
                batch.results.append((requester, .rejected(rejection)))
            } else {
                batch.add(Renewal(requester: requester, lease: old.leases[position]), &positions)
            }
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
