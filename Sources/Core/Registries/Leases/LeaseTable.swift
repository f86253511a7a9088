internal import Bytes
public import MVCC

/// All leases of the cluster, and the keys that are attached to them.
///
/// Leases are stored in shards: a snapshot that is being written shares them, and each change copies at most one small shard.
/// The keys of each lease and the order of deadlines are derived data, which is stored separately and is in no snapshot.
public struct LeaseTable: Sendable {
    /// Empty until the first grant.
    public private(set) var shards: [[LeaseID: Lease]] = []
    public private(set) var count = 0
    /// The number of leases with ``Lease/waitsForEtcd``.
    public private(set) var waitingForEtcd = 0
    /// The number of leases that were ever granted.
    public private(set) var grants: UInt64 = 0
    public package(set) var counts = LeaseCounts()
    public private(set) var attached = LeasedKeys()
    private var wheel = DeadlineWheel()
    /// Grants whose slot has passed, and which may be due.
    private var passed: [LeaseGrant] = []
    /// Leases with ``Lease/endsWithKeys`` from which a key was removed in the current write.
    private(set) var vacated: [LeaseID] = []
    /// Leases with ``Lease/endsWithKeys`` that have ended in the current write.
    private var ending: [KeyLease] = []
    public package(set) var endedKeyLeases = EndedKeyLeases()

    /// The number of leases that have ended since the wheel was built. The wheel keeps their grants until their
    /// deadlines, which may be years away.
    private var ended = 0

    static let shardCount = 256
    private static let endedKept = 16_384

    /// A lease has its entry in a shard and its grant in the wheel, at worst in a slot of its own.
    package var memoryBytes: Int { 192 * count + 96 * min(ended, wheel.count) + endedKeyLeases.memoryBytes }

    public init() {}

    /// A table without leases, in a cluster that has granted this many.
    package init(grants: UInt64) { self.grants = grants }

    public subscript(id: LeaseID) -> Lease? {
        shards.isEmpty ? nil : shards[Self.shard(of: id)][id]
    }

    /// The lease if it has ``Lease/endsWithKeys``, also if it is among the ``endedKeyLeases``.
    public func keyLease(_ id: LeaseID) -> KeyLease? {
        guard let lease = self[id] else {
            return endedKeyLeases[id]
        }
        return lease.endsWithKeys ? KeyLease(id, lease.timeToLive, deadline: lease.deadline) : nil
    }

    package static func exists(_ id: LeaseID, in shards: [[LeaseID: Lease]]) -> Bool {
        !shards.isEmpty && shards[shard(of: id)][id] != nil
    }

    /// The shard of a lease. It is the same in every process, so that equal tables have equal snapshots.
    package static func shard(of id: LeaseID) -> Int {
        var hash = StableHash()
        hash.add(UInt64(bitPattern: id.rawValue))
        return Int(hash.value % UInt64(shardCount))
    }

    /// All leases, ordered by deadline.
    public var byDeadline: [(id: LeaseID, lease: Lease)] {
        var all: [(id: LeaseID, lease: Lease)] = []
        all.reserveCapacity(count)
        for shard in shards {
            for (id, lease) in shard { all.append((id, lease)) }
        }
        all.sort { ($0.lease.deadline, $0.id) < ($1.lease.deadline, $1.id) }
        return all
    }

    // MARK: Changes

    /// Grants a lease; nil if the ID is in use.
    package mutating func grant(_ id: LeaseID, _ timeToLive: TimeToLive, at stamp: UInt64, endsWithKeys: Bool = false)
        -> Lease?
    {
        guard self[id] == nil else { return nil }
        grants += 1
        var lease = Lease(
            generation: grants, timeToLive: timeToLive, deadline: Lease.deadline(timeToLive, from: stamp))
        lease.endsWithKeys = endsWithKeys
        insert(id, lease)
        counts.granted &+= 1
        return lease
    }

    /// Grants a lease of another cluster, unless its ID is in use. Its deadline must be in this cluster's time.
    package mutating func `continue`(_ other: KeyLease) {
        guard self[other.id] == nil else { return }
        grants += 1
        var lease = Lease(generation: grants, timeToLive: other.timeToLive, deadline: other.deadline)
        lease.endsWithKeys = true
        insert(other.id, lease)
    }

    /// Later grants get higher generations than this.
    package mutating func raiseGrants(to number: UInt64) { grants = max(grants, number) }

    /// Adds a lease whose ID is not in use.
    package mutating func insert(_ id: LeaseID, _ lease: Lease) {
        if shards.isEmpty { shards = Array(repeating: [:], count: Self.shardCount) }
        shards[Self.shard(of: id)][id] = lease
        count += 1
        if lease.waitsForEtcd { waitingForEtcd += 1 }
        wheel.add(LeaseGrant(id, generation: lease.generation), at: lease.deadline)
    }

    /// Renews a lease for its full TTL, counted from `stamp`. Nil if the lease does not exist, or is broken.
    package mutating func renew(_ id: LeaseID, at stamp: UInt64) -> TimeToLive? {
        guard var lease = self[id] else { return nil }
        guard !lease.isBroken else { return nil }
        let deadline = Lease.deadline(lease.timeToLive, from: stamp)
        // The first renewal after a migration ends its grace period. The wheel would notice that only at the old deadline.
        if deadline < lease.deadline, !lease.isDeferred {
            wheel.add(LeaseGrant(id, generation: lease.generation), at: deadline)
        }
        setDeadline(of: &lease, to: deadline)
        lease.isDeferred = false
        shards[Self.shard(of: id)][id] = lease
        counts.renewed &+= 1
        return lease.timeToLive
    }

    /// Extends a lease until `deadline`, unless it was extended before and has not been renewed since.
    package mutating func `defer`(_ grant: LeaseGrant, until deadline: UInt64) {
        guard var lease = self[grant.lease], lease.generation == grant.generation, !lease.isDeferred else { return }
        setDeadline(of: &lease, to: max(lease.deadline, deadline))
        lease.isDeferred = true
        shards[Self.shard(of: grant.lease)][grant.lease] = lease
    }

    /// Gives each lease with ``Lease/waitsForEtcd`` its full TTL from `stamp`, because etcd may have renewed it until then.
    package mutating func stopWaitingForEtcd(at stamp: UInt64) {
        guard waitingForEtcd > 0 else { return }
        for (id, var lease) in byDeadline where lease.waitsForEtcd {
            setDeadline(of: &lease, to: Lease.deadline(lease.timeToLive, from: stamp))
            shards[Self.shard(of: id)][id] = lease
            wheel.add(LeaseGrant(id, generation: lease.generation), at: lease.deadline)
        }
    }

    @inline(__always)
    private mutating func setDeadline(of lease: inout Lease, to deadline: UInt64) {
        if lease.waitsForEtcd { waitingForEtcd -= 1 }
        lease.deadline = deadline
        if lease.waitsForEtcd { waitingForEtcd += 1 }
    }

    package mutating func markBroken(_ id: LeaseID) {
        if !shards.isEmpty { shards[Self.shard(of: id)][id]?.isBroken = true }
    }

    package func isBroken(_ id: LeaseID) -> Bool {
        return self[id]?.isBroken == true
    }

    package mutating func remove(_ id: LeaseID) {
        guard !shards.isEmpty, let lease = shards[Self.shard(of: id)].removeValue(forKey: id) else { return }
        if lease.endsWithKeys { ending.append(KeyLease(id, lease.timeToLive, deadline: lease.deadline)) }
        count -= 1
        if lease.waitsForEtcd { waitingForEtcd -= 1 }
        attached.remove(id)
        ended += 1
        guard ended > count + Self.endedKept else { return }
        ended = 0
        guard wheel.count > 2 * count else { return }
        (wheel, passed) = (DeadlineWheel(), [])
        for (id, lease) in byDeadline { wheel.add(LeaseGrant(id, generation: lease.generation), at: lease.deadline) }
    }

    /// The number of grants that wait for their deadline, whether their leases exist or not.
    var scheduledCount: Int { wheel.count }

    /// Updates the keys of leases after a write.
    package mutating func note(_ change: ChangeSummary, of key: [UInt8]) {
        attached.note(change, of: key)
        if let old = change.previous?.lease, old != .none, old != change.current?.lease, self[old]?.endsWithKeys == true
        {
            vacated.append(old)
        }
    }

    package mutating func noteIfAdjacentDeletions(_ changes: [Change]) -> Bool {
        attached.noteIfAdjacentDeletions(changes)
    }

    /// Whether ``endCommand(at:time:compacted:)`` has anything to do.
    package var followsCommands: Bool { !vacated.isEmpty || !ending.isEmpty || endedKeyLeases.count > 0 }

    /// Call this when a command is complete: a later change of the same write may have attached another key.
    package mutating func endCommand(at revision: Revision, time: UInt64, compacted: Revision) {
        guard followsCommands else { return }
        if !vacated.isEmpty { endVacated() }
        for lease in ending { endedKeyLeases.add(lease, endedAt: revision, time: time) }
        ending = []
        endedKeyLeases.forget(through: compacted, at: time)
    }

    private mutating func endVacated() {
        defer { vacated = [] }
        for id in vacated where self[id] != nil && attached.count(of: id) == 0 {
            remove(id)
            counts.revoked &+= 1
        }
    }

    package mutating func attach(_ keys: LeasedKeys) { attached = keys }

    // MARK: Deadlines

    /// Returns leases whose deadline has passed by `time`, at most `countMax` of them. They stay due until they are removed or renewed.
    ///
    /// Every member calls this regularly, whether it leads or not, so that a new leader need not scan all leases.
    public mutating func due(by time: UInt64, atMost countMax: Int) -> [(grant: LeaseGrant, lease: Lease)] {
        if passed.count < countMax { passed += wheel.take(passedBy: time, atMost: Self.passedMax) }
        guard !passed.isEmpty else { return [] }
        var due: [(grant: LeaseGrant, lease: Lease)] = []
        var looked = 0
        for grant in passed.prefix(Self.passedMax) where due.count < countMax {
            looked += 1
            guard let lease = self[grant.lease], lease.generation == grant.generation else { continue }
            if lease.deadline <= time {
                due.append((grant, lease))
            } else {
                wheel.add(grant, at: lease.deadline)
            }
        }
        passed.replaceSubrange(..<looked, with: due.map(\.grant))
        return due
    }

    /// The maximum number of grants that one call checks.
    private static let passedMax = 4_096
}
