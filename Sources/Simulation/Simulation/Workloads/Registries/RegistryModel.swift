internal import Bytes
internal import Coordination
internal import MVCC

/// The expected registries, computed from the committed entries. They share no code with the state machine except the commands and their results.
struct RegistryModel {
    typealias Finding = (invariant: Invariant, text: String)

    /// The first violation.
    private(set) var finding: Finding?
    /// The result of each call.
    private(set) var outcomes: [Int: Outcome] = [:]
    private var writes = Counters()
    private(set) var locks = LockModel()
    private var claims = ClaimModel()
    private var partitions = PartitionChecker()
    private var leases: Set<LeaseID> = []
    /// Cluster time: the highest stamp so far.
    private var time: UInt64 = 0

    /// Counters of the changes.
    var counters: Counters {
        var counters = writes
        counters[.valuesClaimed] = claims.grants
        counters[.partitionsGranted] = partitions.grants
        return counters
    }

    /// Records the stamp of any entry, including those without a command.
    mutating func passed(stamp: UInt64) { time = max(time, stamp) }

    /// `view` is the store after the entry.
    mutating func record(_ command: Command, index: UInt64, _ outcome: Outcome, _ view: StoreView) {
        guard finding == nil else { return }
        if let found = check(command, outcome, view) { finding = (found.invariant, "entry \(index) \(found.text)") }
    }

    private mutating func check(_ command: Command, _ outcome: Outcome, _ view: StoreView) -> Finding? {
        switch command {
        case .conditional(let conditions, let command):
            // A retry, which returned the recorded result.
            guard outcome.replay == .none else { return nil }
            if case .success(.rejected(let rejection)) = outcome.result, rejection.code == .operationAbandoned {
                return nil
            }
            if let call = RegistryCall.number(of: conditions.operation), outcome.isFinal, !outcome.leavesIDFree {
                guard outcomes.updateValue(outcome, forKey: call) == nil else {
                    return (.k6, "carries out registry request \(call) again")
                }
            }
            return check(conditions.fences, outcome) ?? check(command, outcome, view)
        case .registry(.hold(let command), _): return locks.record(command, outcome, leases: leases, at: time)
        case .registry(.fence(let advance), _): return locks.record(advance, outcome)
        case .registry(.unique(let command), _): return claims.record(command, outcome, leases: leases, at: time, view)
        case .registry(.partitions(let command), _): return partitions.look(command.action, view)
        case .raiseFeatureLevel(let level):
            if level >= Feature.lastingConfirmations.level { claims.keepsPermanent = true }
        case .grantLease(let lease, _):
            if case .success(.grantLease) = outcome.result { leases.insert(lease) }
        case .revokeLease(let lease): if case .success(.revokeLease) = outcome.result { return end([lease], view) }
        case .expireLeases: if case .success(.expireLeases(let ended)) = outcome.result { return end(ended, view) }
        default: break
        }
        return nil
    }

    private mutating func end(_ ended: [LeaseID], _ view: StoreView) -> Finding? {
        leases.subtract(ended)
        locks.end(ended, at: time)
        return claims.end(ended, at: time, view) ?? partitions.look(nil, view)
    }

    /// L5: a write with a fencing token is applied if and only if the token is valid.
    private mutating func check(_ fences: [Fence], _ outcome: Outcome) -> Finding? {
        guard outcome.isFinal else { return nil }
        let isRejected =
            if case .success(.rejected(let rejection)) = outcome.result { rejection.code == .staleToken } else { false }
        for fence in fences {
            writes[isRejected ? .fencedOff : .writtenUnderFences] += 1
            guard isGranted(fence) == isRejected else { continue }
            let decision = isRejected ? "rejects a write under" : "lets somebody write under"
            let fact = isRejected ? "exists" : "does not exist"
            return (.l5, "\(decision) token \(fence.token) of \(fence.resource), which \(fact)")
        }
        return nil
    }

    private func isGranted(_ fence: Fence) -> Bool {
        switch fence.resource {
        case .hold(let queue): locks.holds(fence.token, of: queue, at: time)
        case .claim(let name): claims.isOwned(name, by: fence.token, at: time)
        case .partition(_, let partition): partitions.isOwned(partition, in: fence.token)
        case .queue, .lease, .item: unreachable("no client writes under such a fence here")
        }
    }
}
