internal import Coordination
internal import Determinism
internal import MVCC

/// Batches keepalives: many of them become one log entry.
///
///     waiting ──► in progress ──► completed
///
/// While an entry is in progress, keepalives are collected for the next one. They wait for it at most ``overlapDelay``,
/// so on a slow network several entries are in progress. Responses keep the order of the requests.
///
/// If no entry is in progress, a keepalive is proposed at once unless there has been one lately.
/// Then it waits a little for others, but at most a fiftieth of its lease's TTL.
struct RenewalQueue<Requester, Ending> {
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
    final class Batch {
        /// Each lease once, however many keepalives are for it.
        fileprivate(set) var leases: [LeaseID] = []
        fileprivate(set) var results: [(requester: Requester, result: Response)] = []
        /// When the clients get a timeout error.
        let deadline: Instant
        fileprivate var ending: Ending?

        fileprivate init(deadline: Instant) { self.deadline = deadline }

        func allSatisfy(_ isAllowed: (Requester, LeaseID) -> Bool) -> Bool {
            results.allSatisfy { requester, result in
                if case .renewed(let position) = result { isAllowed(requester, leases[position]) } else { false }
            }
        }

        /// Rejects the renewals for which there is an error.
        func reject(where error: (Requester, LeaseID) -> RequestError?) {
            let old = (leases: exchange(&leases, with: []), results: exchange(&results, with: []))
            var positions: [LeaseID: Int] = [:]
            for (requester, result) in old.results {
                guard case .renewed(let position) = result else {
                    results.append((requester, result))
                    continue
                }
                if let rejection = error(requester, old.leases[position]) {
                    results.append((requester, .rejected(rejection)))
                } else {
                    add(Renewal(requester: requester, lease: old.leases[position]), &positions)
                }
            }
        }

        fileprivate func add(_ renewal: Renewal, _ positions: inout [LeaseID: Int]) {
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
    /// The batches whose responses are not sent yet, the oldest first.
    private var underway: [Batch] = []

    /// Maximum number of waiting keepalives. Further ones are rejected.
    static var waitingMax: Int { 1 << 20 }
    /// Keepalives in one batch, however few leases they name.
    static var batchedMax: Int { 1 << 15 }
    /// A batch of this size does not wait for more.
    static var fullBatchCount: Int { 64 }
    /// The longest time that a keepalive waits for others.
    static var timeLimit: Duration { .milliseconds(50) }
    /// The time between two batches that are both in progress.
    static var overlapDelay: Duration { .milliseconds(200) }
    /// Maximum number of batches in progress.
    static var underwayMax: Int { 8 }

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

    /// When the next batch has waited long enough; nil if there is none, or if too many are in progress.
    var nextDue: Instant? {
        guard count > 0, underway.count < Self.underwayMax else { return nil }
        guard underway.isEmpty else { return sent + Self.overlapDelay }
        return count >= Self.fullBatchCount ? sent : due
    }

    /// Starts the next batch if it is due. The batch is in progress until ``finish(_:with:)`` returns it.
    mutating func begin(now: Instant, timeLimit: Duration) -> Batch? {
        guard let nextDue, nextDue <= now else { return nil }
        let batch = Batch(deadline: now + timeLimit)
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
        underway.append(batch)
        return batch
    }

    private static var capacityKept: Int { 4_096 }

    /// Records how a batch has ended. Returns the batches that no earlier one holds back any more, the oldest first.
    mutating func finish(_ batch: Batch, with ending: Ending) -> [(batch: Batch, ending: Ending)] {
        batch.ending = ending
        var finished: [(batch: Batch, ending: Ending)] = []
        while let ending = underway.first?.ending { finished.append((underway.removeFirst(), ending)) }
        return finished
    }
}
