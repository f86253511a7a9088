internal import Bytes
public import MVCC
internal import OldRules

/// The replicated state machine: a function of the entries that were applied, in their order, and of nothing else.
///
/// Two states with the same entries have equal results, an equal ``hash`` and equal snapshots by key, whatever their budgets and sweeps were.
public struct CoordinationState: Sendable {
    /// The index of the last entry that was applied; 0 if there is none.
    public private(set) var appliedIndex: UInt64
    /// The term of that entry.
    public private(set) var appliedTerm: UInt64
    /// Cluster time in nanoseconds: the highest time stamp of all applied entries.
    public private(set) var time: UInt64
    /// A ``StableHash`` of all applied entries and all their changes. Members with the same `appliedIndex` have the same hash.
    public var hash: UInt64 { beforeBatch?.hash ?? runningHash }
    private var runningHash: UInt64
    /// The state after the last complete entry, while some commands of a batch are applied and others are not.
    private var beforeBatch: (hash: UInt64, revision: Revision)?
    // These two are caches, and are not part of the state.
    private var reusedFields = ReusedFields.lasting
    var checkedPermissions = CheckedPermissions()
    /// Whether an outcome has all its changes. Members need none: watchers read the store.
    public var reportsAllChanges: Bool {
        get { store.keepsAllChanges }
        set { store.keepsAllChanges = newValue }
    }
    /// Determines which kinds of entries may be logged: those that all members understood when this level was raised.
    public private(set) var featureLevel: UInt32
    public private(set) var members: MemberTable
    public internal(set) var store: VersionedStore
    public internal(set) var leases: LeaseTable
    public internal(set) var alarms: AlarmTable
    public internal(set) var auth = AuthStore() { didSet { forgetPermissions() } }
    public internal(set) var operations = ClientRequestTable()
    /// The size of the history of the registries' keys.
    var registryHistory = RegistryHistory()
    /// The migration from etcd into this cluster; nil if there was none.
    public internal(set) var migration: Migration? {
        didSet { isMigrating = if case .copying = migration { true } else { false } }
    }
    /// Whether the cluster is the target of an unfinished migration, and serves no clients.
    public private(set) var isMigrating = false
    public internal(set) var history = ClusterHistory()
    public internal(set) var revisionTimes = RevisionTimes()
    public internal(set) var lockTable = LockTable()
    var deadlines = DeadlineIndex()
    public var registryBounds = RegistryBounds()
    public internal(set) var audit = AuditLog()
    public internal(set) var quotas = QuotaTable()
    /// The last entry of this log that has erased data; nil if there was none.
    public internal(set) var lastErasure: Erasure?
    var erasing: PendingErasure?
    /// How often an operator has removed auth tokens since this value was created. It is not part of the state.
    public internal(set) var tokenClears = TokenClears()
    /// The entry that is being applied in slices.
    private var unfinished: Place?
    /// The client's request that the current entry executes. Its result is stored when the entry is complete.
    var underWay: PendingClientRequest?

    struct Place: Sendable {
        var index: UInt64
        var term: UInt64
        var stamp: UInt64
        /// Whether the command is the last of its entry.
        var isLast = true
        /// Nil for a client's own write.
        var purpose: Purpose?

        var grant: (lease: LeaseID, timeToLive: TimeToLive)? {
            if case .registry(let work) = purpose { work.grant } else { nil }
        }
    }

    /// What a write is a part of. Indirect, because a place is copied often.
    indirect enum Purpose: Sendable {
        /// The leases that end with the write, if any, and the result of the command.
        case ending([LeaseID], CommandResult)
        /// The result of the registry that makes the changes.
        case registry(RegistryWork)
        case erasure(ErasurePiece)
    }

    /// The state before any entry.
    public init() {
        self.init(
            appliedIndex: 0, appliedTerm: 0, time: 0, hash: StableHash().value, featureLevel: Command.firstFeatureLevel,
            members: MemberTable(), store: VersionedStore(), leases: LeaseTable(),
            alarms: AlarmTable())
    }

    init(
        appliedIndex: UInt64, appliedTerm: UInt64, time: UInt64, hash: UInt64, featureLevel: UInt32,
        members: MemberTable, store: VersionedStore, leases: LeaseTable, alarms: AlarmTable
    ) {
        self.appliedIndex = appliedIndex
        self.appliedTerm = appliedTerm
        self.time = time
        runningHash = hash
        self.featureLevel = featureLevel
        self.members = members
        self.store = store
        self.leases = leases
        self.alarms = alarms
    }

    /// The revision of the store, for response headers.
    public var revision: Revision { store.revision }

    /// The revision after the entry at ``appliedIndex``. The store is ahead of it in the middle of a batch.
    public var appliedRevision: Revision { beforeBatch?.revision ?? revision }

    /// The store as it is now, for reads and snapshots. Later entries do not change it.
    public var view: StoreView { store.view }

    /// How many results are stored for each client, for retries. This is not part of the state: all members must use the same number.
    public var resultsKept: Int {
        get { operations.resultsKept }
        set { operations.resultsKept = newValue }
    }

    /// The maximum number of client IDs. This is not part of the state: all members must use the same number.
    public var clientIDsMax: Int {
        get { operations.clientsMax }
        set { operations.clientsMax = newValue }
    }

    /// The bytes of keys that the result of a write keeps; the others are deferred. This is not part of the state, and members may differ.
    public var keyBytesKept: Int {
        get { store.keyBytesKept }
        set { store.keyBytesKept = newValue }
    }

    /// Whether a part of an entry was applied. A snapshot of such a state cannot be continued with the log.
    public var isApplying: Bool { unfinished != nil || beforeBatch != nil }

    /// Applies the next command of the log completely.
    public mutating func apply(
        index: UInt64, term: UInt64, stamp: UInt64, payload: ArraySlice<UInt8>, isLast: Bool = true
    ) -> ApplyProgress {
        var unlimited = Int.max
        return apply(index: index, term: term, stamp: stamp, payload: payload, isLast: isLast, budget: &unlimited)
    }

    /// Applies the next command of the log, or as much of it as `budget` allows. Each key that is read or changed takes one from the budget.
    ///
    /// - Parameter isLast: whether it is the last of its ``EntryCommands``. Only then does the entry count as applied.
    public mutating func apply(
        index: UInt64, term: UInt64, stamp: UInt64, payload: ArraySlice<UInt8>, isLast: Bool = true, budget: inout Int
    ) -> ApplyProgress {
        checkFollows(index: index, term: term)
        var envelope = CommandEnvelope(.stamp)
        if let error = payload.withUnsafeBytes({ envelope.decode($0, reusing: &reusedFields) }) {
            return .unknownCommand(error)
        }
        if !isLast { beginPartOfEntry() }
        let place = Place(index: index, term: term, stamp: stamp, isLast: isLast)
        defer {
            reusedFields.takeLists(of: &envelope.command)
            if !lockTable.unsettled.isEmpty, unfinished == nil { settleStandIns(at: place) }
        }
        return admit(&envelope, at: place, about: payload, &budget)
    }

    /// Keeps the hash and the revision of the last complete entry. Call this before changes that do not complete the
    /// entry.
    mutating func beginPartOfEntry() { if beforeBatch == nil { beforeBatch = (runningHash, revision) } }

    /// Checks permissions, conditions, alarms and quotas, then executes the command. The envelope is `inout` only to prevent copies.
    @inline(__always)
    private mutating func admit(
        _ envelope: inout CommandEnvelope, at place: Place, about payload: ArraySlice<UInt8>, _ budget: inout Int
    ) -> ApplyProgress {
        let user = envelope.user
        if auth.isEnabled, let rejection = denial(of: &envelope) {
            return provisional(finish(.denied(rejection), at: place, about: payload))
        }
        if isMigrating, envelope.command.isForbiddenDuringMigration {
            return provisional(finish(.rejected(Self.closedForMigration), at: place, about: payload))
        }
        if !envelope.conditions.isEmpty, let outcome = settle(envelope.conditions, by: user, at: time(at: place)) {
            return conclude(outcome, at: place, about: payload)
        }
        if envelope.command.hasCostlyTransaction, exceedsBudget(envelope.command) {
            return forget(finish(.failure(.overBudget), at: place, about: payload))
        }
        if audit.isRecording { audit.attribute(to: envelope) }
        if !alarms.raised.isEmpty || !quotas.isEmpty, let rejection = rejectionByLimits(of: envelope.command) {
            return forget(finish(rejection, at: place, about: payload))
        }
        if leases.count > 0, envelope.command.mayConcernHolds(hasQueueKeys: lockTable.keyCount > 0), allows(.oneLock),
            let rejection = admitHolds(of: envelope.command, at: place)
        {
            return forget(finish(.rejected(rejection), at: place, about: payload))
        }
        if case .put(let put) = envelope.command { return execute(put, at: place) }
        switch envelope.command {
        case .policy, .auth: audit.attribute(to: envelope)
        default: break
        }
        let progress = execute(
            envelope.command, by: user, under: envelope.conditions.fences, at: place, about: payload, &budget)
        return underWay == nil ? progress : remember(progress)
    }

    /// Changes nothing, and is `mutating` only to avoid a copy of the state.
    private mutating func rejectionByLimits(of command: Command) -> Result<CommandResult, StoreError>? {
        if let rejection = alarms.prohibition(of: command),
            rejection != .noSpace || !passesNoSpace(command, hasID: underWay != nil)
        {
            return .failure(rejection)
        }
        guard !quotas.isEmpty else { return nil }
        return quotas.rejection(
            of: command, in: view, letsQueuesDrain: letsQueuesDrain, hasLongMarks: allows(.longMarks),
            isExact: allows(.exactQuotas),
            countsRegistries: allows(.tenants)
        ).map { .success(.rejected($0)) }
    }

    private mutating func execute(
        _ command: Command, by user: UserName, under fences: [Fence], at place: Place, about payload: ArraySlice<UInt8>,
        _ budget: inout Int
    ) -> ApplyProgress {
        switch command {
        case .put(let put): return execute(put, at: place)
        case .deleteRange(let delete): return execute(write: .deleteRange(delete), at: place, &budget)
        case .transaction(let transaction): return execute(write: .transaction(transaction), at: place, &budget)
        case .compact(let compaction) where compaction.physical:
            return compactPhysically(compaction, at: place, about: payload, &budget)
        case .compact(let compaction): return write(.compact(compaction), at: place, &budget)
        case .compactByItself(let compaction): return write(.compact(compaction), at: place, &budget)
        case .registry(.deadline(.due(let deadline)), nil) where deadline == .erasure:
            return continueErasure(at: place, about: payload, &budget)
        case .registry(let command, let transaction):
            return decide(command, with: transaction, by: user, under: fences, at: place, about: payload, &budget)
        case .operation(let command): return apply(command, by: user, at: place, about: payload)
        case .publish(let attributes):
            members.publish(attributes)
            return finish(.publish, at: place, about: payload)
        case .raiseFeatureLevel(let level):
            // What each member has recorded so far depends on when it was started.
            if !allows(.revisionTimes), level >= Feature.revisionTimes.level { revisionTimes = RevisionTimes() }
            let recordedHolds = allows(.oneLock)
            featureLevel = max(featureLevel, level)
            if !recordedHolds { noteExistingHolds() }
            if history.timelines.current == 0 { beginTimeline(at: place) }
            return finish(.raiseFeatureLevel, at: place, about: payload)
        case .pledgeVote(let pledge):
            members.take(pledge)
            return finish(.pledgeVote, at: place, about: payload)
        case .grantLease(let lease, let timeToLive):
            return grant(lease, timeToLive, at: place, about: payload)
        case .revokeLease(let lease): return revoke(lease, at: place, about: payload, &budget)
        case .breakLease(let lease): return breakLease(lease, at: place, about: payload, &budget)
        case .renewLeases(let leases): return renew(leases, at: place, about: payload, &budget)
        case .expireLeases(let expiry): return expire(expiry, at: place, about: payload, &budget)
        case .deferLeases(let deferral): return `defer`(deferral, at: place, about: payload)
        case .alarm(let change): return apply(change, at: place, about: payload)
        case .checkpoint(let checkpoint):
            return finish(.checkpoint(checkpoint), at: place, about: payload)
        case .compareStates(let result): return compare(result, at: place, about: payload)
        case .migration(let command): return apply(command, at: place, about: payload, &budget)
        case .policy(let command): return apply(command, at: place, about: payload, &budget)
        case .stamp: return finish(.stamp, at: place, about: payload)
        case .timeOfDay(let timeOfDay): return apply(timeOfDay, at: place, about: payload)
        case .auth(let command): return change(command, at: place)
        case .authorised, .conditional, .attributed:
            unreachable("a command is applied without its origin, its principal and its conditions")
        }
    }

    /// Continues the entry that is being applied.
    public mutating func continueApply(budget: inout Int) -> ApplyProgress {
        guard let place = unfinished else { unreachable("only an entry that is being applied is continued") }
        unfinished = nil
        let progress = store.continueApply(
            leaseExists: { [shards = leases.shards] in LeaseTable.exists($0, in: shards) || place.grant?.lease == $0 },
            budget: &budget)
        defer { if !lockTable.unsettled.isEmpty, unfinished == nil { settleStandIns(at: place) } }
        return remember(conclude(progress, at: place))
    }

    /// Stores the result of a client's request, if the entry is complete.
    mutating func remember(_ progress: ApplyProgress) -> ApplyProgress {
        guard case .done(let outcome) = progress, let operation = underWay else { return progress }
        guard stores(outcome, under: operation.id) else { return forget(progress) }
        let record = ClientRequestRecord(
            outcome, digest: operation.digest, keyBytesKept: keyBytesKept, reusing: &reusedFields.result)
        remember(record)
        return progress
    }

    mutating func remember(_ record: ClientRequestRecord) {
        guard let operation = underWay.take() else { return }
        var extended = StableHash(continuing: runningHash)
        operation.id.add(to: &extended)
        record.add(to: &extended)
        runningHash = extended.value
        var id = operation.id
        if case .named = id { id = storedID(ofNamed: id, of: operation.user, at: time) }
        operations.remember(id, of: operation.user, record, at: time)
    }

    /// Stores no result, so that the request can be sent again with the same ID.
    mutating func forget(_ progress: ApplyProgress) -> ApplyProgress {
        guard case .done = progress, underWay.take() != nil else { return progress }
        return provisional(progress)
    }

    private func provisional(_ progress: ApplyProgress) -> ApplyProgress {
        guard case .done(let outcome) = progress else { return progress }
        return .done(outcome.provisional)
    }

    /// Counts an entry without a command: the no-op with which a term begins.
    public mutating func skip(index: UInt64, term: UInt64, stamp: UInt64) {
        checkFollows(index: index, term: term)
        extendHash(at: Place(index: index, term: term, stamp: stamp), changes: StableHash())
    }

    /// Counts a configuration entry. `memberIDs` are all members: those of both halves of a joint configuration, and learners.
    /// Earlier members that are not among them are removed forever.
    public mutating func configure(index: UInt64, term: UInt64, stamp: UInt64, memberIDs: [UInt64]) {
        checkFollows(index: index, term: term)
        recordMembers(memberIDs, at: Place(index: index, term: term, stamp: stamp))
        members.configure(memberIDs)
        alarms.keep(for: memberIDs)
        var changes = StableHash()
        for id in memberIDs.sorted() { changes.add(id) }
        extendHash(at: Place(index: index, term: term, stamp: stamp), changes: changes)
    }

    /// Makes the state the start of another log, for a cluster that has no members yet.
    ///
    /// - Parameter backupRevision: the revision before the restore changed anything.
    mutating func startOver(hash: UInt64, backupRevision: Revision) {
        invariant(unfinished == nil, "a whole state begins anew")
        (appliedIndex, appliedTerm, runningHash, beforeBatch) = (1, 0, hash, nil)
        (members, alarms) = (MemberTable(), AlarmTable())
        // No file of the new log has erased data, but a member's former files may.
        lastErasure?.index = 0
        migration = migration?.inAnotherLog
        let ancestors = !isMigrating && allows(.predecessors) ? .after(history, at: backupRevision) : Ancestors()
        history = ClusterHistory(
            dataID: history.dataID, awaitsRevision: history.awaitsRevision, ancestors: ancestors,
            inheritsLocksThrough: history.inheritsLocksThrough, longestHoldMilliseconds: history.longestHoldMilliseconds
        )
        if history.awaitsRevision { featureLevel = max(featureLevel, Command.featureLevel) }
    }

    /// For a state that is being put together from a backup.
    mutating func replaceStore(with view: StoreView) {
        let kept = (keyBytesKept, reportsAllChanges)
        if view.revision != revision { revisionTimes = RevisionTimes() }
        store = VersionedStore(view)
        (keyBytesKept, reportsAllChanges) = kept
        quotas.recount(in: view)
    }

    /// Frees compacted data. See ``VersionedStore/sweep(budget:)``.
    @discardableResult
    public mutating func sweep(budget: Int) -> Bool {
        isMigrating ? sweepMigration(budget: budget) : store.sweep(budget: budget)
    }

    /// Reads without a budget. The header of the response contains ``revision``.
    public func range(_ query: RangeQuery) throws(StoreError) -> RangeResult { try view.range(query) }

    mutating func write(
        _ request: WriteRequest, by author: WriteRequest.Author = .client, at place: Place, _ budget: inout Int
    ) -> ApplyProgress {
        if lockTable.standInCount > 0 { spareStandIns(from: request) }
        let progress = store.apply(
            request, by: author,
            leaseExists: { [shards = leases.shards] in LeaseTable.exists($0, in: shards) || place.grant?.lease == $0 },
            budget: &budget)
        return conclude(progress, at: place)
    }

    /// Makes the changes that a registry has decided on.
    mutating func change(_ operations: [MVCC.Operation], at place: Place, _ budget: inout Int) -> ApplyProgress {
        let progress = store.change(
            operations,
            leaseExists: { [shards = leases.shards] in LeaseTable.exists($0, in: shards) || place.grant?.lease == $0 },
            budget: &budget)
        return conclude(progress, at: place)
    }

    mutating func conclude(_ progress: WriteProgress, at place: Place) -> ApplyProgress {
        guard case .done(let outcome) = progress else {
            unfinished = place
            return .unfinished
        }
        var changes = StableHash()
        changes.add(outcome.changesHash)
        var result = outcome.result.map(CommandResult.init)
        if let grant = place.grant, case .success = result { grantOrRenew(grant, at: place) }
        if outcome.rest == .none {
            record(outcome.changes, at: place)
        } else if outcome.rest == .withLeases || place.purpose != nil || audit.isRecording || !quotas.isEmpty {
            var all = RevisionChanges(view)
            while let part = all.next() { record(part, at: place) }
        }
        if store.spared != nil { breakSparedStandIns() }
        switch place.purpose {
        case nil: break
        case .ending(let ended, let endResult):
            for lease in ended {
                leases.remove(lease)
                changes.add(UInt64(bitPattern: lease.rawValue))
            }
            result = .success(endResult)
        case .registry(var registry):
            endLease(after: &registry, outcome.result)
            result = outcome.result.map(registry.commandResult)
            completeErasure(after: registry.result, at: place)
        case .erasure(let piece):
            changes.add(complete(piece, at: place))
            result = .success(piece.result)
        }
        if place.purpose != nil { forgetRegistryHistory(at: outcome.revision, &changes) }
        extendHash(at: place, changes: changes)
        return .done(Outcome(result: result, revision: outcome.revision, changes: outcome.changes))
    }

    /// Compacts the registries' keys automatically, in the entry that completes a part of their history. No client can request this.
    private mutating func forgetRegistryHistory(at revision: Revision, _ hash: inout StableHash) {
        guard let floor = registryHistory.endPart(at: revision) else { return }
        compactRegistries(before: floor)
        hash.add(UInt64(bitPattern: floor.number))
    }

    /// Compacts the registries' keys, unless they are already compacted further.
    mutating func compactRegistries(before floor: Revision) {
        _ = store.apply(.compact(Compaction(revision: floor)), by: .registry, leaseExists: { _ in false })
    }

    /// Whether the cluster's feature level includes the feature, so that every member supports it.
    public func allows(_ feature: Feature) -> Bool { featureLevel >= feature.level }

    /// Deletes the keys of leases that end, at one revision, and makes the registries' changes that follow from it.
    mutating func delete(_ keys: [[UInt8]], at place: Place, _ budget: inout Int) -> ApplyProgress {
        let puts = aftermath(of: keys, at: place)
        return conclude(store.delete(keys, putting: puts, budget: &budget), at: place)
    }

    /// Completes a command that changes something other than keys. Its payload contains the whole change.
    mutating func finish(_ result: CommandResult, at place: Place, about payload: ArraySlice<UInt8>) -> ApplyProgress {
        finish(.success(result), at: place, about: payload)
    }

    /// Completes an entry that changes nothing, because its outcome was already known.
    private mutating func conclude(
        _ outcome: Outcome, at place: Place, about payload: ArraySlice<UInt8>
    ) -> ApplyProgress {
        _ = finish(outcome.result, at: place, about: payload)
        return .done(outcome)
    }

    mutating func finish(
        _ response: Result<CommandResult, StoreError>, at place: Place, about payload: ArraySlice<UInt8>,
        result: UInt64 = 0
    ) -> ApplyProgress {
        var changes = StableHash()
        payload.withUnsafeBytes { changes.add($0) }
        if result != 0 { changes.add(result) }
        extendHash(at: place, changes: changes)
        return .done(Outcome(result: response, revision: revision))
    }

    /// Cluster time at an entry, which never goes back.
    func time(at place: Place) -> UInt64 { max(time, place.stamp) }

    mutating func extendHash(at place: Place, changes: StableHash) {
        if place.isLast { (appliedIndex, appliedTerm, beforeBatch) = (place.index, place.term, nil) }
        time = time(at: place)
        if let now = history.unixNanoseconds(at: time) {
            revisionTimes.record(revision, unixMilliseconds: now / 1_000_000)
        }
        audit.expire(at: time)
        leases.endCommand(at: revision, time: time, compacted: store.view.compacted)
        var extended = StableHash(continuing: runningHash)
        extended.add(place.index)
        extended.add(place.term)
        extended.add(time)
        extended.add(UInt64(bitPattern: revision.number))
        extended.add(UInt64(bitPattern: store.view.compacted.number))
        extended.add(changes.value)
        runningHash = extended.value
    }

    /// Inlined, because a call would copy the whole state.
    @inline(__always)
    private func checkFollows(index: UInt64, term: UInt64) {
        invariant(unfinished == nil, "one entry is applied at a time")
        invariant(index > appliedIndex && index - 1 == appliedIndex, "entries are applied in order, each once")
        invariant(term >= appliedTerm, "terms never go back along the log")
    }
}
