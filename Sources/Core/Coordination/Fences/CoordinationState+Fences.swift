internal import MVCC
internal import OldRules

extension CoordinationState {
    /// The error for a write with these fences; nil if all of them are valid.
    public func rejection(of fences: [Fence], at time: UInt64) -> RegistryError? {
        for fence in fences {
            let current = token(of: fence, at: time)
            guard current != fence.token else { continue }
            let reason =
                current == 0
                ? "\(fence.resource) is granted to nobody; token \(fence.token) is not good"
                : "\(fence.resource) has token \(current); token \(fence.token) is not good"
            return RegistryError(.staleToken, reason, current: current)
        }
        return nil
    }

    /// The token of the current holder; that of the fence if it is one of several holders. 0 if there is no holder.
    private func token(of fence: Fence, at time: UInt64) -> Int64 {
        switch fence.resource {
        case .hold(let queue): return token(of: fence, in: .lock(queue), at: time)
        case .lease(let lease): return unlessBroken(lease, Int64(clamping: leases[lease]?.generation ?? 0))
        case .queue(let name) where allows(.oneLock):
            return token(of: fence, in: .election(EtcdLockQueue(name)), at: time)
        case .queue(let name):
            guard let oldest = holder(of: EtcdLockQueue(name)) else { return 0 }
            if oldest.created.number != fence.token,
                oldest.lease == .none || oldest.key != EtcdLockQueue(name).key(of: oldest.lease),
                allows(.dataBelowLocks),
                oldestEntry(of: EtcdLockQueue(name))?.created.number == fence.token
            {
                return fence.token
            }
            return oldest.created.number
        case .item(let mark):
            return view.get(mark).map { unlessBroken($0.lease, $0.modified.number) } ?? 0
        case .claim(let name):
            // The claims of a removed namespace are stored until they are swept.
            guard let claim = view.get(name.claimKey).flatMap(Claim.init), !claim.record.isOver(at: time),
                view.get(ClaimName.namespaceKey(name.namespace)) != nil
            else {
                return 0
            }
            return unlessBroken(claim.record.lease, claim.record.token.number)
        case .partition(let group, let partition):
            return PartitionGroup.owner(of: partition, in: group, view).map { unlessBroken($0.lease, $0.epoch.number) }
                ?? 0
        }
    }

    private func token(of fence: Fence, in name: LockName, at time: UInt64) -> Int64 {
        let locks = locks(at: time)
        guard locks.standing(of: fence.token, in: name) != .holds else { return fence.token }
        let first = locks.tickets(in: name, atMost: 1).first?.ticket.token ?? 0
        // Below level 7 the text of the rejection names no key of etcd's clients.
        let holder = allows(.oneLock) ? first : lockTable.records[name.bytes]?.firstEntry { _ in true }?.token ?? 0
        return holder == fence.token ? 0 : holder
    }

    private func unlessBroken(_ lease: LeaseID, _ token: Int64) -> Int64 { leases.isBroken(lease) ? 0 : token }

    /// The oldest key that is named after its lease.
    private func oldestEntry(of queue: EtcdLockQueue) -> KeyValue? {
        let keys = (try? view.range(RangeQuery(queue.range, keysOnly: true)))?.keyValues ?? []
        return keys.filter { $0.lease != .none && $0.key == queue.key(of: $0.lease) }.min { $0.created < $1.created }
    }

    /// With ``OldFeature/nestedLockNames``, keys of queues whose names continue this one's do not count.
    private func holder(of queue: EtcdLockQueue) -> KeyValue? {
        guard let oldest = (try? view.range(queue.oldest))?.keyValues.first else { return nil }
        func isOwn(_ key: [UInt8]) -> Bool { !key.dropFirst(queue.name.count + 1).contains(UInt8(ascii: "/")) }
        guard allows(.nestedLockNames), !isOwn(oldest.key) else { return oldest }
        let keys = (try? view.range(RangeQuery(queue.range, keysOnly: true)))?.keyValues ?? []
        return keys.filter { isOwn($0.key) }.min { $0.created < $1.created }
    }
}

extension Fence.Resource: CustomStringConvertible {
    public var description: String {
        switch self {
        case .queue(let name): "lock/\(String(decoding: name, as: UTF8.self))"
        case .hold(let queue): "held/\(String(decoding: queue.name, as: UTF8.self))"
        case .lease(let lease): "lease/\(String(lease.rawValue, radix: 16))"
        case .claim(let name): "claim/\(name)"
        case .item(let mark): "the item of key \(String(decoding: mark, as: UTF8.self))"
        case .partition(let group, let partition): "partition/\(String(decoding: group, as: UTF8.self))/\(partition)"
        }
    }
}
