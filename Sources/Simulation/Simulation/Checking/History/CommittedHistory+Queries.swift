package import Coordination
package import MVCC

/// Queries for the checkers of responses.
extension CommittedHistory {
    package func lease(_ id: LeaseID, at moment: Int) -> LeaseLife? { lives[id]?.first { $0.moments.contains(moment) } }

    package func leases(at moment: Int) -> Set<LeaseID> { Set(lives.keys.filter { lease($0, at: moment) != nil }) }

    /// The known moments that have this revision.
    package func moments(at revision: Int64) -> Range<Int> {
        func first(from revision: Int64) -> Int {
            var (low, high) = (firstMoment, moments.count)
            while low < high {
                let middle = (low + high) / 2
                if moments[middle].revision < revision { low = middle + 1 } else { high = middle }
            }
            return low
        }
        return first(from: revision)..<first(from: revision + 1)
    }

    package func mayRead(_ range: KeyRange, as user: String?, at moment: Int) -> Bool {
        permissions.last { $0.moment <= moment }?.model.mayRead(range, as: user.map { UserName($0) }) ?? true
    }

    /// Whether the user could log in at all of these moments.
    package func hasAuthentication(for user: String?, in moments: Range<Int>) -> Bool {
        let first = permissions.lastIndex { $0.moment <= moments.lowerBound } ?? 0
        return permissions[first...].allSatisfy { $0.model.admits(user.map { UserName($0) }) }
    }

    /// Whether the entry with this token has ever been first in its lock's queue, alone or among shared holders.
    package func hasReachedFront(_ token: Int64) -> Bool { registries.locks.fronts.contains(token) }
}

/// Comparison with the states of members.
extension CommittedHistory {
    /// S13 and S20: compares a member's state with the model. They could differ because a member applies entries in
    /// other ways, and rebuilds its indexes from snapshots.
    ///
    /// - Parameter isWhole: whether to compare all keys, leases and indexes, and not only the hash.
    package func check(_ state: CoordinationState, of member: String, isWhole: Bool) {
        guard !state.isApplying, let (hash, moment, _) = entries[state.appliedIndex] else { return }
        guard state.hash == hash else {
            return violate(.s13, "\(member) has another hash at entry \(state.appliedIndex)")
        }
        guard isWhole, moment >= firstMoment, !state.isMigrating else { return }
        checkWhole(state, at: moment, of: member)
        if state.appliedIndex == lastIndex,
            ReferenceState.snapshot(of: state) != ReferenceState.snapshot(of: reference.state)
        {
            violate(.s13, "\(member) has other bytes than the model at entry \(lastIndex)")
        }
    }

    /// The last entry that any member has committed.
    package var lastIndex: UInt64 { reference.state.appliedIndex }

    /// The snapshot of the state after that entry, in the format that members write.
    package var snapshot: [UInt8] {
        var encoder = StateSnapshotEncoder(reference.state, format: reference.state.fastestSnapshotFormat)
        var bytes: [UInt8] = []
        while let piece = encoder.next(bytesMax: 1 << 20) { bytes += piece }
        return bytes
    }

    package var isErasing: Bool { reference.state.isErasing }

    func checkWhole(_ state: CoordinationState, at moment: Int, of owner: String) {
        let (stored, expected) = (state.view.everything, keys.everything(at: moments[moment].revision))
        if let finding = Self.difference(stored, expected) { return violate(.s13, "\(owner) \(finding)") }
        let leased = Dictionary(grouping: expected.filter { $0.lease != .none }, by: \.lease)
        let live = leases(at: moment)
        guard Set(state.leases.byDeadline.map(\.id)) == live else {
            return violate(.s13, "\(owner) has other leases than the model")
        }
        guard Set(state.leases.attached.leases) == Set(leased.keys), live.isSuperset(of: leased.keys) else {
            return violate(
                .s20, "\(owner) has keys of a lease that it does not have, or lacks the index of a lease's keys")
        }
        for id in live.sorted() {
            let (found, life) = (state.leases[id], lease(id, at: moment))
            if found?.timeToLive.milliseconds != life?.milliseconds
                || found?.deadline != life?.deadlines.last(where: { $0.moment <= moment })?.time
            {
                return violate(.l1, "\(owner) has another TTL or deadline for lease \(id.rawValue) than the model")
            }
            if Set(state.leases.attached.keys(of: id)) != Set(leased[id]?.map(\.key) ?? []) {
                return violate(.s20, "\(owner) has a wrong index of the keys of lease \(id.rawValue)")
            }
        }
        if permissions.last(where: { $0.moment <= moment })?.model.hasSameRules(as: PermissionModel(state.auth))
            == false
        {
            return violate(.s13, "\(owner) has other users or roles than the model")
        }
        if let finding = checkUsage(state) { violate(.r3, "\(owner) \(finding)") }
    }

    func checkUsage(_ state: CoordinationState) -> String? {
        for (position, quota) in state.quotas.quotas.enumerated() where !quota.isOfUser {
            let used = quotas.recount(quota, keys, at: state.revision.number, state.allows(.tenants))
            let counted = state.usage(ofQuotaAt: position)
            if counted != used { return "counts \(counted) for \(quota), which has \(used)" }
        }
        return nil
    }

    static func difference(_ found: [KeyValue], _ expected: [KeyValue]) -> String? {
        guard found != expected else { return nil }
        let place = zip(found, expected).prefix { $0 == $1 }.count
        return "has \(found.dropFirst(place).first.text) in place of \(expected.dropFirst(place).first.text)"
    }
}
