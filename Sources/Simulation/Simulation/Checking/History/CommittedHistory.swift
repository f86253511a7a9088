package import Coordination
package import MVCC
package import Raft

/// The model of one cluster in a whole run: what each committed entry has done, checked as soon as any member commits it.
///
/// The product's state machine gives the result of an entry, and plain models say whether it is right. A *moment* is the state after a command.
package final class CommittedHistory {
    package struct Moment {
        package fileprivate(set) var revision: Int64
        /// The compacted revisions of users' keys and of registry keys. Reads below them fail.
        package let compacted: (users: Int64, registries: Int64)
        /// Cluster time in nanoseconds.
        package let time: UInt64
        package let featureLevel: UInt32
        package let hasNoSpace: Bool
        /// The command that produced this state, without its user and conditions.
        package let command: Command?
        /// The command's request ID and fencing tokens.
        package let conditions: Conditions
        package let outcome: Outcome?
        package let brokenLeases: Set<LeaseID>
        /// Whether the entry is a membership change.
        package fileprivate(set) var isConfiguration = false
    }

    /// One lease, from its grant to its end.
    package struct LeaseLife {
        package var moments: Range<Int>
        package let milliseconds: UInt64
        /// Whether the lease belongs to a key with a TTL. No client renews such a lease.
        let endsWithKeys: Bool
        /// The lease's deadlines, each with the moment that set it.
        package var deadlines: [(moment: Int, time: UInt64)]
    }

    package private(set) var moments: [Moment] = []
    package private(set) var keys: KeyVersions
    /// The first moment whose keys are known. A restore, a takeover and a migration replace them.
    package private(set) var firstMoment = 0
    package private(set) var requests: RequestIDModel
    private(set) var reference: ReferenceState
    private(set) var lives: [LeaseID: [LeaseLife]] = [:]
    /// The state's hash, the moment and the term of each entry, by index. The term is nil for the entry before the
    /// model's first.
    private(set) var entries: [UInt64: (hash: UInt64, moment: Int, term: UInt64?)] = [:]
    private(set) var registries = RegistryModel()
    var quotas: QuotaModel
    /// Each version of the users and roles, with the moment from which it applies.
    private(set) var permissions: [(moment: Int, model: PermissionModel)] = []
    private var lastAccessRecord: UInt64 = 0
    private var leases: LeaseModel
    private var sweeps = SweepChecker()
    /// For each lease that is past its deadline: the term and time at which that was first seen, and the number of
    /// entries since.
    private var overdue: [LeaseID: (term: UInt64, since: UInt64, entries: Int)] = [:]
    private var lateDeadline: (term: UInt64, end: UInt64, since: UInt64, entries: Int)?
    private let electionNanoseconds: UInt64
    let violate: (Invariant, String) -> Void

    package init(
        from state: CoordinationState, electionNanoseconds: UInt64, violate: @escaping (Invariant, String) -> Void
    ) {
        (self.electionNanoseconds, self.violate) = (electionNanoseconds, violate)
        (reference, keys, requests) = (ReferenceState(state), KeyVersions(state.view), RequestIDModel(state))
        (quotas, leases) = (QuotaModel(state), LeaseModel(electionNanoseconds: electionNanoseconds))
        load(state)
        entries[state.appliedIndex] = (state.hash, now, nil)
    }

    /// The latest moment.
    package var now: Int { moments.count - 1 }

    /// Applies and checks committed entries. Ignores those that another member has already reported.
    package func record(_ committed: [Entry]) {
        for entry in committed where entry.index.position > reference.state.appliedIndex {
            let index = entry.index.position
            guard index == reference.state.appliedIndex + 1 else {
                return violate(.s14, "entry \(index) is applied, and no member has applied the one before")
            }
            // Moved out of `reference`, because the closure must not access a property while it is mutated.
            var applying = ReferenceState(resultsKept: 0)
            swap(&applying, &reference)
            do throws(ReferenceState.Failure) {
                try applying.apply(index: index, EntryOracle.Entry(entry)) { check($0, $1.state) }
            } catch {
                violate(.e1, "entry \(index) is not understood")
            }
            reference = applying
            if entry.kind == .configuration { moments[now].isConfiguration = true }
            entries[index] = (reference.state.hash, now, entry.term.number)
        }
    }

    private func load(_ state: CoordinationState) {
        for (id, all) in lives where all.last?.moments.upperBound == .max { end(id) }
        (keys, quotas, firstMoment, overdue) = (KeyVersions(state.view), QuotaModel(state), moments.count, [:])
        leases.load(state)
        registries.load(state)
        permissions.append((moments.count, PermissionModel(state.auth)))
        for (id, _) in state.leases.byDeadline { begin(id) }
        addMoment(state)
        if let finding = ClaimIndexes.check(keys) { violate(.s20, "the state at the start of a history \(finding)") }
        checkWhole(state, at: now, of: "the start of a history")
    }

    private func addMoment(_ state: CoordinationState, after parts: CommandParts? = nil, _ outcome: Outcome? = nil) {
        let view = state.view
        moments.append(
            Moment(
                revision: view.revision.number,
                compacted: (view.compacted.number, view.changesFloor(ofKeysLike: SystemKeyspace.prefix).number),
                time: state.time, featureLevel: state.featureLevel,
                hasNoSpace: state.alarms.isRaised(.noSpace), command: parts?.command,
                conditions: parts?.conditions ?? Conditions(), outcome: outcome, brokenLeases: registries.locks.broken))
    }

    // MARK: Entries

    private func check(_ entry: CommittedEntry, _ state: CoordinationState) {
        func report(_ invariant: Invariant, _ finding: String?) {
            if let finding { violate(invariant, "entry \(entry.index) \(finding)") }
        }
        if !state.isMigrating { report(.l8, checkAdvance(to: entry.stamp)) }
        leases.passed(stamp: entry.stamp, term: entry.term)
        registries.passed(stamp: entry.stamp)
        guard let outcome = entry.outcome, let nested = entry.decodeCommand() else { return addMoment(state) }
        let parts = CommandParts(nested)
        if state.featureLevel < CommandSet.floor, parts.command.needsRoom {
            report(.e3, "is a client's write at feature level \(state.featureLevel)")
        }
        if entry.steps > EntryBudget.steps, state.allows(.entryBudget) {
            report(.r5, "takes \(entry.steps) steps, and may take \(EntryBudget.steps)")
        }
        if replacesKeys(parts.command, state) { return load(state) }
        guard !state.isMigrating else {
            // A mirror copies the users of the first site to the second.
            if case let model = PermissionModel(state.auth), permissions.last?.model.hasSameRules(as: model) == false {
                permissions.append((moments.count, model))
            }
            return addMoment(state, after: parts, outcome)
        }
        let before = now
        recordStandIns(through: outcome.revision.number - (outcome.changes.isEmpty ? 0 : 1), entry, state)
        leases.broken = registries.locks.broken
        report(.r1, checkPermission(nested, outcome, entry.index, state))
        report(.k6, requests.record(parts, outcome, at: moments.count, level: state.featureLevel))
        registries.record(nested, index: entry.index, outcome, state.view) { [keys] in keys.list($0, at: keys.last) }
        if !outcome.changes.isEmpty { report(.k2, keys.record(outcome.changes)) }
        if outcome.result == .failure(.noSpace), !moments[now].hasNoSpace {
            report(.k9, "has no space without an alarm")
        }
        if outcome.isFinal, !outcome.isDecidedByID {
            report(.r4, quotas.record(parts.command, outcome, keys, level: state.featureLevel))
            if outcome.rejection == nil { followLeases(parts.command, entry, outcome) }
        }
        report(.k7, checkCompaction(parts.command, outcome, state))
        report(.l2, checkOverdue(at: state.time, in: entry.term))
        report(.l9, checkDeadlines(state, in: entry.term))
        report(.v6, sweeps.check(parts.command, outcome, in: entry.term, keys, state))
        addMoment(state, after: parts, outcome)
        moments[now].revision = keys.last
        recordStandIns(through: state.revision.number, entry, state)
        if state.revision.number != moments[before].revision || state.time != moments[before].time || outcome.hasEffect
        {
            registries.finish(state, index: entry.index)
        }
        report(.s20, checkIndexes(after: outcome.changes, state))
        for finding in [leases.finding, registries.finding] {
            if let finding { violate(finding.invariant, finding.text) }
        }
    }

    /// K2: an entry may create extra revisions only for `StandIn` keys and the marks of lock keys. Each such
    /// revision becomes a moment of its own.
    private func recordStandIns(through revision: Int64, _ entry: CommittedEntry, _ state: CoordinationState) {
        while keys.last < revision, registries.finding == nil {
            var unlimited = Int.max
            let changes = [KeyRange.all, .prefix(SystemKeyspace.prefix)].flatMap {
                state.view.changes(at: Revision(keys.last + 1), in: $0, withPrevious: true, budget: &unlimited)
            }
            registries.record(beside: changes, index: entry.index)
            if let finding = keys.record(changes) { violate(.k2, "entry \(entry.index) \(finding)") }
            addMoment(state)
            moments[now].revision = keys.last
        }
    }

    /// L9: the leader must end a lock delay or a recovery soon after it is due. A leader may be slow, so only a long
    /// time with many entries is a violation.
    private func checkDeadlines(_ state: CoordinationState, in term: UInt64) -> String? {
        let delays = state.view.list(.prefix(FencedLockQueue.delays)).compactMap { FencedLockQueue(delayKey: $0.key) }
        let first =
            (delays.map { $0.delays(in: state.view).end } + [registries.locks.recoveryEnd ?? .max]).min() ?? .max
        guard first <= state.time, state.allows(.deadlines), !state.alarms.isCorrupt(Alarm.everyone),
            let known = lateDeadline, known.term == term, known.end == first
        else {
            lateDeadline = (term, first, state.time, 0)
            return nil
        }
        lateDeadline?.entries += 1
        return known.entries > 20 && state.time - known.since > 4_000_000_000
            ? "comes long after the end of a delay" : nil
    }

    private func replacesKeys(_ command: Command, _ state: CoordinationState) -> Bool {
        switch command {
        case .migration: !state.isMigrating
        case .timeOfDay: state.revision.number != keys.last
        default: false
        }
    }

    private func checkPermission(_ nested: Command, _ outcome: Outcome, _ index: UInt64, _ state: CoordinationState)
        -> String?
    {
        guard var model = permissions.last?.model else { return nil }
        model.record(nested, index: index, level: state.featureLevel, outcome) {
            leases[$0].map { Array($0.keys) } ?? []
        }
        if let finding = model.finding { violate(.r1, finding) }
        guard case .success(.auth) = outcome.result, !model.hasSameRules(as: permissions[permissions.count - 1].model)
        else { return nil }
        permissions.append((moments.count, model))
        if state.allows(.accessRecord) {
            let record = state.audit.records(of: AuditLog.accessPrefix, isExact: false, atMost: 1).records.first
            guard let record, record.number > lastAccessRecord, record.time == state.time,
                record.author.user == CommandParts(nested).user.utf8
            else { return "changes access, and the audit log does not say who did" }
            lastAccessRecord = record.number
        }
        return model.hasSameRules(as: PermissionModel(state.auth)) ? nil : "leaves other users or roles than it says"
    }

    private func checkCompaction(_ command: Command, _ outcome: Outcome, _ state: CoordinationState) -> String? {
        let before = moments[now]
        var expected = before.compacted.users
        switch command {
        case .compact(let compaction), .compactByItself(let compaction):
            guard outcome.isFinal, !outcome.isDecidedByID, outcome.rejection == nil else { break }
            let revision = compaction.revision.number
            let result: Result<CommandResult, StoreError> =
                revision <= expected
                ? .failure(.compacted) : revision > before.revision ? .failure(.futureRevision) : .success(.compact)
            guard outcome.result == result else {
                return "compacts to \(revision) after \(expected), with \(outcome.result)"
            }
            if result == .success(.compact) { expected = revision }
        case .policy(.erase(let erasure)) where outcome.result == .success(.policy):
            let revision = erasure.revision.number
            let hasDeletions =
                revision > keys.first
                && keys.changes(at: revision).contains {
                    $0.kind == .delete && !SystemKeyspace.contains($0.current.key)
                }
            expected = max(expected, hasDeletions ? revision + 1 : revision)
        default: break
        }
        let compacted = state.view.compacted.number
        return compacted == expected ? nil : "leaves the history compacted to \(compacted), and not to \(expected)"
    }

    private func checkIndexes(after changes: [Change], _ state: CoordinationState) -> String? {
        for change in changes {
            let key = change.current.key
            guard state.view.get(key) == keys[key, at: keys.last] else {
                return "stores \(state.view.get(key).text) for \(key.text)"
            }
            for lease in [change.current.lease, change.previous?.lease ?? .none] where lease != .none {
                guard (state.leases[lease] == nil) == (leases[lease] == nil) else {
                    return "\(leases[lease] == nil ? "keeps" : "ends") lease \(lease.rawValue) of \(key.text)"
                }
                let indexed = state.leases.attached.keys(of: lease)
                if Set(indexed) != leases[lease]?.keys ?? [] {
                    return "gives lease \(lease.rawValue) the keys \(indexed.map(\.text))"
                }
            }
        }
        if !changes.isEmpty, let finding = checkUsage(state) { return finding }
        return changes.contains { $0.current.key.starts(with: ClaimIndexes.root) } ? ClaimIndexes.check(keys) : nil
    }

    // MARK: Leases

    private func followLeases(_ command: Command, _ entry: CommittedEntry, _ outcome: Outcome) {
        leases.record(command, index: entry.index, term: entry.term, stamp: entry.stamp, outcome)
        var extended: [LeaseID] = []
        switch (command, outcome.result) {
        case (.grantLease(let id, _), .success): begin(id)
        case (.revokeLease(let id), .success), (.breakLease(let id), .success(.revokeLease)): end(id)
        case (.registry(.hold(.take(let take)), _), _) where lease(take.lease, at: now) == nil: begin(take.lease)
        case (.registry(.hold(.take(let take)), _), _) where take.timeToLive != nil: extended = [take.lease]
        case (.registry(.hold(.leave), _), _):
            if case .hold(.releasedWithLease(let id)) = outcome.registryOutput { end(id) }
        case (.registry(.key, _), _): if case .key(.put(let id, _)) = outcome.registryOutput { begin(id) }
        case (_, .success(.expireLeases(let ended))): ended.forEach(end)
        case (.renewLeases(let ids), _): extended = ids
        case (.deferLeases(let deferral), _): extended = deferral.leases.map(\.grant.lease)
        default: break
        }
        for id in outcome.changes.compactMap(\.previous?.lease) where id != .none && leases[id] == nil { end(id) }
        for id in extended {
            guard let deadline = leases[id]?.deadline, let last = lives[id]?.indices.last else { continue }
            lives[id]?[last].deadlines.append((moments.count, deadline))
        }
    }

    private func begin(_ id: LeaseID) {
        guard let held = leases[id] else { return }
        lives[id, default: []].append(
            LeaseLife(
                moments: moments.count..<Int.max, milliseconds: held.milliseconds, endsWithKeys: held.endsWithKeys,
                deadlines: [(moments.count, held.deadline)]))
    }

    private func end(_ id: LeaseID) {
        guard let last = lives[id]?.indices.last, let from = lives[id]?[last].moments.lowerBound else { return }
        lives[id]?[last].moments = from..<moments.count
    }

    /// L8: an outage may use up at most a second of a lease, so no entry may advance cluster time by more.
    private func checkAdvance(to stamp: UInt64) -> String? {
        let advance = stamp - min(stamp, moments[now].time)
        return advance > 1_000_000_000 && !leases.isEmpty ? "takes \(advance / 1_000_000) ms from all leases" : nil
    }

    /// L2: the leader must expire a lease soon after it is due. A leader may be slow, so only a long time with many
    /// entries is a violation.
    private func checkOverdue(at time: UInt64, in term: UInt64) -> String? {
        let before = overdue
        overdue = [:]
        for id in leases.due(by: time) {
            var known = before[id].flatMap { $0.term == term ? $0 : nil } ?? (term: term, since: time, entries: 0)
            known.entries += 1
            if known.entries > 200, time - known.since > 10_000_000_000 {
                return "comes long after the deadline of lease \(id.rawValue)"
            }
            overdue[id] = known
        }
        return nil
    }
}
