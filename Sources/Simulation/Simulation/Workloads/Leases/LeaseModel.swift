internal import Coordination
internal import MVCC

/// The expected leases and their keys, computed from the committed entries. It shares no code with the state machine except the commands,
/// and stores each lease with its grant, its keys, and its deadline according to the entries' stamps.
struct LeaseModel {
    typealias Finding = (invariant: Invariant, text: String)

    struct Held {
        var generation: UInt64
        var grantedAt: UInt64
        var milliseconds: UInt64
        var deadline: UInt64
        /// When it was granted or last renewed.
        var renewedAt: UInt64
        var isDeferred = false
        var endsWithKeys = false
        /// Keepalive batches that extended it.
        var batches: [Int] = []
        var keys: Set<[UInt8]> = []
    }

    /// A lease that expired.
    struct End {
        var lease: LeaseID
        var held: Held
        var index: UInt64
        var term: UInt64
    }

    /// A keepalive that follows the expiry of its lease in the log, in the same term.
    struct Missed {
        var batch: Int
        var end: Int
    }

    private(set) var ends: [End] = []
    private(set) var missed: [Missed] = []
    /// Keepalive batches in the log.
    private(set) var batches: Set<Int> = []
    /// Number of leases that clients revoked.
    private(set) var revocations = 0
    private(set) var marks = Marks()
    /// The first violation.
    private(set) var finding: Finding?

    /// The leases that were broken, and cannot be renewed.
    var broken: Set<LeaseID> = []

    private var held: [LeaseID: Held] = [:]
    private var leaseOfKey: [[UInt8]: LeaseID] = [:]
    private var grants: UInt64 = 0
    private var lastEnd: [LeaseID: Int] = [:]
    /// Cluster time: the highest stamp so far.
    private var time: UInt64 = 0
    private var term: UInt64 = 0
    /// Cluster time of the first entry of the current leader's term.
    private var leadingSince: UInt64 = 0
    /// The election timeout, which determines by how much a new leader may extend leases.
    private let electionNanoseconds: UInt64

    init(electionNanoseconds: UInt64) { self.electionNanoseconds = electionNanoseconds }

    /// Replaces all leases by those of a state.
    mutating func load(_ state: CoordinationState) {
        (held, leaseOfKey, grants, time) = ([:], [:], state.leases.grants, state.time)
        for (id, lease) in state.leases.byDeadline {
            held[id] = Held(
                generation: lease.generation, grantedAt: 0, milliseconds: lease.timeToLive.milliseconds,
                deadline: lease.deadline,
                renewedAt: lease.renewedAt, isDeferred: lease.isDeferred, endsWithKeys: lease.endsWithKeys)
        }
        follow(state.view.everything.map { Change(kind: .put, current: $0, previous: nil) }, at: state.appliedIndex)
    }

    subscript(id: LeaseID) -> Held? { held[id] }

    var isEmpty: Bool { held.isEmpty }

    func due(by time: UInt64) -> [LeaseID] { held.filter { $0.value.deadline <= time }.keys.sorted() }

    /// An entry that contains no command.
    mutating func passed(stamp: UInt64, term: UInt64) {
        time = max(time, stamp)
        if term > self.term { (self.term, leadingSince) = (term, time) }
    }

    mutating func record(_ command: Command, index: UInt64, term: UInt64, stamp: UInt64, _ outcome: Outcome) {
        passed(stamp: stamp, term: term)
        switch command {
        case .grantLease(let id, let timeToLive): granted(id, timeToLive, at: index, outcome)
        case .revokeLease(let id): revoked(id, at: index, outcome)
        case .renewLeases(let ids): renewed(ids, at: index, term, outcome)
        case .expireLeases(let expiry): expired(expiry, at: index, term, outcome)
        case .deferLeases(let deferral): deferred(deferral, at: index, term)
        case .breakLease(let id) where outcome.result != .success(.breakLease): revoked(id, at: index, outcome)
        case .registry(.hold(.take(let take)), _) where outcome.registryOutput != nil && held[take.lease] == nil:
            if let timeToLive = take.timeToLive { grant(take.lease, timeToLive, at: index) }
        case .registry(.hold(.take(let take)), _) where outcome.registryOutput != nil && take.timeToLive != nil:
            guard var lease = held[take.lease] else { break }
            (lease.deadline, lease.renewedAt, lease.isDeferred) = (time + lease.milliseconds * 1_000_000, time, false)
            held[take.lease] = lease
        case .registry(.key(let command), _) where outcome.registryOutput != nil:
            guard case .put(_, let id, let timeToLive) = command.action else { break }
            grant(id, timeToLive, at: index)
            held[id]?.endsWithKeys = true
        case .registry(.deadline(.finishRecovery), _) where outcome.registryOutput != nil:
            for (id, var lease) in held where lease.renewedAt >= Lease.unlimitedGrace.nanoseconds {
                (lease.deadline, lease.renewedAt) = (time + lease.milliseconds * 1_000_000, time)
                held[id] = lease
            }
        default: break
        }
        follow(outcome.changes, at: index)
        for id in outcome.changes.compactMap(\.previous?.lease)
        where held[id]?.endsWithKeys == true && held[id]?.keys == [] {
            held[id] = nil
        }
        if case .hold(.releasedWithLease(let id)) = outcome.registryOutput, held.removeValue(forKey: id)?.keys != [] {
            find(.l3, "entry \(index) ends lease \(id.rawValue) with a release, and leaves its keys")
        }
    }

    private mutating func find(_ invariant: Invariant, _ text: String) {
        if finding == nil { finding = (invariant, text) }
    }

    // MARK: Grants and renewals

    private mutating func granted(_ id: LeaseID, _ timeToLive: TimeToLive, at index: UInt64, _ outcome: Outcome) {
        guard held[id] == nil else {
            if outcome.result != .failure(.leaseExists) {
                find(.l3, "entry \(index) grants lease \(id.rawValue), which exists")
            }
            return
        }
        guard case .success(.grantLease) = outcome.result else {
            return find(
                .l2, "entry \(index) does not grant lease \(id.rawValue), which does not live: \(outcome.result)")
        }
        grant(id, timeToLive, at: index)
    }

    private mutating func grant(_ id: LeaseID, _ timeToLive: TimeToLive, at index: UInt64) {
        grants += 1
        held[id] = Held(
            generation: grants, grantedAt: index, milliseconds: timeToLive.milliseconds,
            deadline: time + timeToLive.nanoseconds, renewedAt: time)
    }

    private mutating func renewed(_ ids: [LeaseID], at index: UInt64, _ term: UInt64, _ outcome: Outcome) {
        guard case .success(.renewLeases(let results)) = outcome.result, results.count == ids.count else {
            return find(.l1, "entry \(index) renews nothing: \(outcome.result)")
        }
        let batch = ids.last.flatMap(LeaseWorkload.batch)
        if let batch { batches.insert(batch) }
        for (id, result) in zip(ids, results) {
            if let batch, held[id] == nil, let end = lastEnd[id], ends[end].term == term {
                missed.append(Missed(batch: batch, end: end))
            }
            if broken.contains(id) {
                if result != nil { find(.l12, "entry \(index) renews lease \(id.rawValue), which is broken") }
                continue
            }
            guard (result != nil) == (held[id] != nil) else {
                find(
                    held[id] == nil ? .l2 : .l1,
                    "entry \(index) finds lease \(id.rawValue) \(result == nil ? "over, which exists" : "alive, which is over")"
                )
                continue
            }
            guard let ttl = held[id]?.milliseconds, let deadline = held[id]?.deadline else { continue }
            if deadline < time { marks.hit(.leaseRenewedLate) }
            held[id]?.deadline = time + ttl * 1_000_000
            held[id]?.isDeferred = false
            held[id]?.renewedAt = time
            if let batch { held[id]?.batches.append(batch) }
        }
    }

    private mutating func deferred(_ deferral: LeaseGracePeriod, at index: UInt64, _ term: UInt64) {
        guard deferral.term == term else { return }
        for deferred in deferral.leases {
            let id = deferred.grant.lease
            guard let lease = held[id], lease.generation == deferred.grant.generation, !lease.isDeferred else {
                continue
            }
            let most = max(lease.milliseconds * 100_000, 2 * electionNanoseconds)
            if deferred.deadline > lease.deadline + most {
                let given = (deferred.deadline - lease.deadline) / 1_000_000
                find(
                    .l2,
                    "entry \(index) gives \(given) ms to lease \(id.rawValue), whose TTL is \(lease.milliseconds)")
            }
            marks.hit(.leaseDeferred)
            held[id]?.deadline = max(lease.deadline, deferred.deadline)
            held[id]?.isDeferred = true
        }
    }

    // MARK: Ends

    private mutating func revoked(_ id: LeaseID, at index: UInt64, _ outcome: Outcome) {
        guard let lease = held.removeValue(forKey: id) else {
            if case .success = outcome.result {
                find(.l3, "entry \(index) revokes lease \(id.rawValue), which does not live")
            }
            return
        }
        revocations += 1
        guard case .success = outcome.result else {
            return find(.l3, "entry \(index) does not revoke lease \(id.rawValue): \(outcome.result)")
        }
        lastEnd[id] = nil
        checkDeletions(of: lease.keys, at: index, outcome)
    }

    private mutating func expired(_ expiry: LeaseExpiry, at index: UInt64, _ term: UInt64, _ outcome: Outcome) {
        guard case .success(.expireLeases(let ended)) = outcome.result else {
            return find(.l3, "entry \(index) ends no leases: \(outcome.result)")
        }
        var keys: Set<[UInt8]> = []
        var due: Set<LeaseID> = []
        for grant in expiry.grants where expiry.term == term {
            guard let lease = held[grant.lease], lease.generation == grant.generation, lease.deadline <= time else {
                continue
            }
            if let promised = promisedDeadline(of: lease), promised > time {
                find(
                    .l1,
                    "entry \(index) ends lease \(grant.lease.rawValue) \((promised - time) / 1_000_000) ms before the end of the extension by the new leader"
                )
            }
            due.insert(grant.lease)
        }
        if expiry.term != term, !ended.isEmpty {
            return find(
                .l3,
                "entry \(index) of term \(term) ends leases \(ended.map(\.rawValue)) in the name of term \(expiry.term)"
            )
        }
        for id in ended where !due.contains(id) {
            guard let lease = held[id] else {
                return find(.l3, "entry \(index) ends lease \(id.rawValue), which is over")
            }
            guard expiry.grants.contains(LeaseGrant(id, generation: lease.generation)) else {
                return find(
                    .l3, "entry \(index) ends grant \(lease.generation) of lease \(id.rawValue), and names another")
            }
            let early = (lease.deadline - min(lease.deadline, time)) / 1_000_000
            return find(.l1, "entry \(index) ends lease \(id.rawValue) \(early) ms before it is due")
        }
        guard due.count == ended.count else {
            return find(.l2, "entry \(index) ends \(ended.count) leases, and \(due.count) are due")
        }
        for id in ended {
            guard let lease = held.removeValue(forKey: id) else { continue }
            keys.formUnion(lease.keys)
            lastEnd[id] = ends.count
            ends.append(End(lease: id, held: lease, index: index, term: term))
        }
        checkDeletions(of: keys, at: index, outcome)
    }

    /// A new leader extends leases that could not be renewed while there was no leader. Returns the earliest time at which such a lease may expire.
    private func promisedDeadline(of lease: Held) -> UInt64? {
        guard !lease.isDeferred, lease.renewedAt < leadingSince else { return nil }
        let lateness = max(lease.milliseconds * 100_000, 2 * electionNanoseconds) - electionNanoseconds
        return min(leadingSince + 2 * electionNanoseconds, lease.deadline + lateness)
    }

    // MARK: Keys

    /// L3: exactly the keys of the leases are deleted with them, all in one revision.
    private mutating func checkDeletions(of keys: Set<[UInt8]>, at index: UInt64, _ outcome: Outcome) {
        let deleted = outcome.changes.filter { $0.kind == .delete }.map(\.current.key)
        // Registries may record the end of their entries.
        let written = outcome.changes.contains { $0.kind == .put && !SystemKeyspace.contains($0.current.key) }
        if Set(deleted) != keys || deleted.count != keys.count || written {
            find(.l3, "entry \(index) ends leases with \(keys.count) keys, and deletes \(deleted.count)")
        }
        if outcome.changes.contains(where: { $0.current.modified != outcome.revision }) {
            find(.l3, "entry \(index) deletes keys of leases in several revisions")
        }
    }

    private mutating func follow(_ changes: [Change], at index: UInt64) {
        for change in changes {
            let key = change.current.key
            if let old = leaseOfKey.removeValue(forKey: key) { held[old]?.keys.remove(key) }
            guard change.kind == .put, change.current.lease != .none else { continue }
            guard held[change.current.lease] != nil else {
                return find(
                    .l3, "entry \(index) attaches a key to lease \(change.current.lease.rawValue), which does not live")
            }
            held[change.current.lease]?.keys.insert(key)
            leaseOfKey[key] = change.current.lease
        }
    }
}
