package import Coordination
package import MVCC

/// D1: compares the whole state of a backup or a recovered cluster with its source.
extension CommittedHistory {
    /// How the state of a backup differs from this cluster's; nil if it does not.
    package func difference(ofBackup state: CoordinationState) -> String? {
        let revision = state.revision.number
        // The model does not know states before its first revision.
        guard revision >= keys.first else { return nil }
        guard revision <= keys.last else { return "has revision \(revision), which the cluster has not reached" }
        let leased = Set(state.leases.byDeadline.map(\.id))
        return Self.difference(state.view.everything, keys.everything(at: revision))
            ?? (moments(at: revision).contains { leases(at: $0) == leased } ? nil : "has leases of another moment")
            ?? difference(ofRules: PermissionModel(state.auth), from: moments(at: revision).lowerBound)
            ?? difference(ofQuotas: Set(state.quotas.quotas))
    }

    /// How the first state of a recovered cluster differs from this cluster's state at `revision`; nil if it does not.
    ///
    /// - Parameter isTakeover: a mirror that lags does not know in which revision access was added, so it may lack some
    ///   that is older than its keys.
    package func difference(ofSuccessor other: CommittedHistory, from revision: Int64, isTakeover: Bool = false)
        -> String?
    {
        guard revision >= keys.first else { return nil }
        let kept = other.leases(at: other.firstMoment)
        let keepsLeases = kept.contains { other.lease($0, at: other.firstMoment)?.endsWithKeys == false }
        let expected = keys.everything(at: revision).filter {
            keepsLeases || $0.lease == .none || isOfKey($0.lease, at: revision)
        }
        let first = other.keys.everything(at: other.keys.first)
        let (found, source) = (first.compactMap(Self.lasting), expected.compactMap(Self.lasting))
        let rules = other.permissions.last { $0.moment <= other.firstMoment }?.model
        return Self.difference(found, source) ?? rules.flatMap {
            isTakeover && isHeldBack($0, at: revision)
                ? nil : difference(ofRules: $0, from: moments(at: revision).lowerBound, mayBeLimited: true)
        }
            ?? difference(ofQuotas: other.quotas.versions[0]) ?? repeatedAuthRevision(in: other)
            ?? difference(ofTimesLeft: other, from: revision)
            ?? (keepsLeases ? nil : missingRecovery(in: other, after: revision))
    }

    /// Whether the lease belongs to a key with a TTL.
    package func isOfKey(_ id: LeaseID, at revision: Int64) -> Bool {
        moments(at: revision).contains { lease(id, at: $0)?.endsWithKeys == true }
    }

    /// Checks that each key with a TTL has at least as much time left in the recovered cluster as it had at the end of
    /// `revision`.
    ///
    /// - Parameter gainMax: how many nanoseconds more it may have than at the start of `revision`.
    package func difference(ofTimesLeft other: CommittedHistory, from revision: Int64, gainMax: Int = .max) -> String? {
        let (span, start) = (moments(at: revision), other.moments[other.firstMoment].time)
        // Allow 1 second by which cluster time may be ahead of the last entry, and 1 for the first election.
        let end = moments[min(span.upperBound, now)].time + 2_000_000_000
        for id in other.leases(at: other.firstMoment).sorted() {
            guard let kept = other.lease(id, at: other.firstMoment), kept.endsWithKeys,
                let source = span.lazy.compactMap({ self.lease(id, at: $0) }).first
            else { continue }
            let (left, deadline) = (Int(kept.deadlines[0].time) - Int(start), Int(source.deadlines[0].time))
            let gain = left - (deadline - Int(moments[span.lowerBound].time))
            guard kept.milliseconds != source.milliseconds || left < deadline - Int(end) || gain > gainMax else {
                continue
            }
            return
                "gives lease \(id.rawValue) \(left / 1_000_000) ms, which is \(gain / 1_000_000) ms more than it had left"
        }
        return nil
    }

    /// L13: if a recovery has ended leases, the new cluster must wait for their former holders.
    private func missingRecovery(in other: CommittedHistory, after revision: Int64) -> String? {
        let start = other.moments[other.firstMoment]
        guard start.featureLevel >= Feature.oneLock.level,
            keys.everything(at: revision).contains(where: { $0.lease != .none && !isOfKey($0.lease, at: revision) })
        else { return nil }
        let end = other.keys[Recovery.key, at: other.keys.first].map { Recovery.end(in: $0.value) } ?? 0
        // Allow some time for the first election.
        return end > start.time + 8_000_000_000 ? nil : "does not wait for former holders"
    }

    /// A JSON web token identifies its login only by the auth revision, so a restored cluster must continue with a
    /// higher one.
    private func repeatedAuthRevision(in other: CommittedHistory) -> String? {
        let (old, new) = (reference.state, other.reference.state)
        let isNewHistory = new.revision.number > old.revision.number + 100_000
        return isNewHistory && new.auth.revision <= old.auth.revision ? "accepts the tokens of its source" : nil
    }

    private func difference(ofQuotas found: Set<Quota>) -> String? {
        quotas.versions.contains(found) ? nil : "has quotas that its source did not have"
    }

    /// Like `difference(ofSuccessor:from:)`, for `--force-new-cluster` on a log with this last entry. Checks nothing if
    /// no member had committed that entry.
    package func difference(ofForced other: CommittedHistory, after last: (index: UInt64, term: UInt64)) -> String? {
        guard let entry = entries[last.index], entry.term ?? last.term == last.term else { return nil }
        return difference(ofSuccessor: other, from: moments[entry.moment].revision)
    }

    /// Checks that the users and roles are those of `moment`, from which the keys are, or of a later one.
    ///
    /// - Parameter mayBeLimited: whether they may lack access that was revoked later.
    private func difference(ofRules rules: PermissionModel, from moment: Int, mayBeLimited: Bool = false) -> String? {
        let models = permissions[(permissions.lastIndex { $0.moment <= moment } ?? 0)...].map(\.model)
        let isKnown =
            models.contains { $0.hasSameRules(as: rules, ignoringRevision: true) }
            || (mayBeLimited && models.indices.contains { rules.isLimited(from: models[$0], by: models[$0...]) })
        return isKnown ? nil : "has users and roles that its source did not have"
    }

    /// Whether these are earlier users and roles that lack only access which was revoked since, and that allow no more
    /// than those of some moment from `revision` on. Without authentication they would allow everything.
    private func isHeldBack(_ rules: PermissionModel, at revision: Int64) -> Bool {
        let (models, moment) = (permissions.map(\.model), moments(at: revision).lowerBound)
        let first = permissions.lastIndex { $0.moment <= moment } ?? 0
        return models[first...].contains { rules.allowsNoMore(than: $0) && (rules.isEnabled || !$0.isEnabled) }
            && (0..<first).contains { rules.isLimited(from: models[$0], by: models[$0...]) }
    }

    /// Keys that a recovery may rewrite: those that depend on the end of leases, or on cluster time.
    private static let rewritten = [
        "lock-delay/", "unique/b/", "unique/d/", "partition", "topic-floor", "topic-clock", "recovery", "stand-in/",
        "lock-key/",
    ]
    .map { SystemKeyspace.prefix + $0.utf8 }

    /// The part of a key that every recovery keeps.
    private static func lasting(_ keyValue: KeyValue) -> KeyValue? {
        if let claim = Claim(keyValue), claim.record.expires != 0 {
            return KeyValue(key: keyValue.key, value: claim.record.owner, created: claim.record.token)
        }
        guard StandIn(key: keyValue.key) == nil else { return nil }
        let isSettings =
            keyValue.key.starts(with: PartitionGroup.prefix) && keyValue.key.suffix(9).elementsEqual("/settings".utf8)
        return isSettings || !rewritten.contains { keyValue.key.starts(with: $0) } ? keyValue : nil
    }
}

extension AuthStore {
    /// Whether this store has no user, role or permission that `other` lacks.
    package func allowsNoMore(than other: AuthStore) -> Bool {
        PermissionModel(self).allowsNoMore(than: PermissionModel(other))
    }
}
