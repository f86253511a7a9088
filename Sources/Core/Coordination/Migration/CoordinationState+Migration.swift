internal import MVCC
internal import OldRules

/// Applies the commands of a migration.
///
///     none ── claim ──► copying ── finish, takeover ──► finished
///       ▲                │   ▲ │
///       └──── abort ─────┘   └─┘ claim, other steps
extension CoordinationState {
    /// The error for clients' commands during a migration.
    static let closedForMigration = RegistryError(.busy, "a migration into this cluster is not finished")

    mutating func apply(
        _ command: MigrationCommand, at place: Place, about payload: ArraySlice<UInt8>, _ budget: inout Int
    ) -> ApplyProgress {
        do throws(RegistryError) {
            switch command {
            case .claim(let source): try claim(source, at: place)
            case .takeOver(let source): try takeOver(from: source, at: place)
            case .step(let attempt, let number, let step):
                budget -= step.versions.count
                try take(step, number, of: attempt, at: place)
            }
        } catch {
            return finish(.success(.rejected(error)), at: place, about: payload, result: UInt64(error.code.rawValue))
        }
        return finish(.migration(migration?.status ?? .none), at: place, about: payload)
    }

    /// A claim of a finished migration changes nothing: its result says that it is finished.
    private mutating func claim(_ source: UInt64, at place: Place) throws(RegistryError) {
        switch migration {
        case nil:
            guard isUnwritten else {
                throw RegistryError(.exists, "this cluster has been written to; a migration needs a new one")
            }
            // An empty store may have been compacted, and a snapshot does not record that while it holds the copy.
            replaceStore(with: StoreView())
            history.dataID = 0
            migration = .copying(MigrationCopy(source: source, attempt: place.index))
        case .copying(var copy) where copy.source == source:
            copy.begin(attempt: place.index)
            migration = .copying(copy)
        case .finished(source, _): break
        case .copying(let copy): throw Self.otherSource(copy.source)
        case .finished(let other, _): throw Self.otherSource(other)
        }
    }

    private static func otherSource(_ source: UInt64) -> RegistryError {
        RegistryError(.exists, "this cluster is the target of a migration from cluster \(String(source, radix: 16))")
    }

    private mutating func take(
        _ step: MigrationStep, _ number: UInt64, of attempt: UInt64, at place: Place
    ) throws(RegistryError) {
        guard case .copying(var copy) = migration, copy.attempt == attempt else {
            throw RegistryError(.staleToken, "the migration has ended, or another `holdfast migrate` has taken it over")
        }
        guard number > copy.steps else { return }
        let keepsCopy = copy.mirror != nil && copy.isComplete && allows(.newCopyBesideOld)
        guard number - 1 == copy.steps, copy.allows(step, keepsCopy: keepsCopy) else { throw Self.contradiction }
        // Leaves `copy` as the only reference, so that its trees are changed in place.
        migration = nil
        switch step {
        case .restart(let compacted) where keepsCopy: copy.newKeys = KeyspaceImport(compacted: compacted)
        case .restart(let compacted): (copy.keys, copy.complete) = (KeyspaceImport(compacted: compacted), .zero)
        case .add(let versions, let complete):
            for version in versions { _ = copy.keys.add(version) }
            copy.complete = complete
        case .mirror(let versions, let complete, let leases):
            copy.receive { $0.receive(versions, leases) { $0.addToItsKeyspace($1) } }
            guard complete > .zero else { break }
            if let keys = copy.newKeys.take() { copy.keys = keys }
            copy.complete = complete
        case .fill(let versions, let leases):
            copy.receive { keys in
                keys.receive(versions, leases) { $0.fill($1) }
                keys.compact(to: Revision(keys.last.revision))
            }
        case .rules:
            guard let rules = AccessRules(decoding: copy.tables), allows(.accessRecord) || !rules.needsAccessRecord
            else {
                migration = .copying(copy)
                throw Self.contradiction
            }
            copy.tables = []
            protect(&copy, by: rules)
        case .report(var report):
            let now = time(at: place)
            // A mirror of etcd knows only the holds that it has seen since its start.
            if let earlier = copy.mirror?.report.details?.longestHoldMilliseconds, let details = report.details,
                details.sourceBookmark != nil
            {
                report.details?.longestHoldMilliseconds = max(earlier, details.longestHoldMilliseconds)
            }
            copy.mirror = copy.newKeys == nil ? MirrorState(report, at: now) : copy.mirror?.aged(by: report, at: now)
            copy.dropOutdatedUsers()
            // A takeover keeps no history.
            if copy.complete > .zero { copy.keys.compact(to: copy.complete) }
        case .compact(let revision): copy.keys.compact(to: revision)
        case .tables(let piece): copy.tables += piece
        case .abort:
            removeLentUsers(of: &copy)
            return returnToFounding(at: place)
        case .finish(let revision, let grace):
            guard open(copy, at: revision, leasesFrom: Lease.deadline(grace, from: time(at: place))) else {
                migration = .copying(copy)
                throw Self.contradiction
            }
            migration = .finished(source: copy.source, revision: revision)
            return
        }
        copy.steps = number
        migration = .copying(copy)
    }

    private static let contradiction = RegistryError(.stalePlan, "the step does not fit what was copied before")

    /// Replaces the empty store by the copy. Returns false, and changes nothing, if the copy is newer than `revision` or lacks its tables.
    private mutating func open(_ copy: MigrationCopy, at revision: Revision, leasesFrom start: UInt64) -> Bool {
        guard let tables = MigrationTables(decoding: copy.tables) else { return false }
        var table = LeaseTable(grants: leases.grants)
        for lease in tables.leases { _ = table.grant(lease.id, lease.timeToLive, at: start) }
        var keys = copy.keys
        _ = keys.detachKeys { table[$0] != nil }
        guard let view = StoreView(emptyAt: revision).withUsersKeys(keys, at: revision) else { return false }
        begin(NewHistory(keys: view, leases: table, rules: tables.auth.map { AccessRules(auth: $0) }), at: time)
        if allows(.inheritedLocks) { inheritLocks() }
        return true
    }

    /// Frees compacted versions of the copy. Returns whether none is left.
    mutating func sweepMigration(budget: Int) -> Bool {
        guard case .copying(var copy) = migration else { return true }
        migration = nil
        defer { migration = .copying(copy) }
        guard copy.keys.sweep(budget: budget) else { return false }
        return copy.newKeys?.sweep(budget: budget) ?? true
    }
}

extension MigrationCopy {
    /// Changes the keys that receive the steps: those of the new copy, if there is one.
    fileprivate mutating func receive(_ change: (inout KeyspaceImport) -> Void) {
        guard var new = newKeys.take() else { return change(&keys) }
        change(&new)
        newKeys = new
    }

    /// - Parameter keepsCopy: whether only a newer copy may replace this one.
    fileprivate func allows(_ step: MigrationStep, keepsCopy: Bool) -> Bool {
        switch step {
        case .restart(let compacted): !keepsCopy || compacted >= complete
        case .abort: true
        case .add(let versions, let next): mirror == nil && follows(versions, completing: next)
        case .mirror(_, let next, _) where newKeys != nil: next == .zero || next >= complete
        case .mirror(let versions, let next, _): mirror != nil && follows(versions, completing: next)
        case .fill: mirror != nil && (complete == .zero || newKeys != nil)
        case .rules: mirror != nil
        case .report(let report): mirror.map { $0.report.prefix == report.prefix } ?? (complete == .zero)
        case .compact(let revision): revision <= complete
        case .tables(let piece): tables.count + piece.count <= MigrationTables.bytesMax
        case .finish(let revision, _): mirror == nil && revision == complete
        }
    }

    private func follows(_ versions: [StoredVersion], completing next: Revision) -> Bool {
        next >= complete && versions.first.map { $0.keyValue.modified > complete } ?? true
    }
}

extension Command {
    /// Whether the command would change the store or the leases of a cluster whose store is about to be replaced.
    var isForbiddenDuringMigration: Bool {
        switch self {
        case .put, .deleteRange, .transaction, .compact, .compactByItself, .grantLease, .revokeLease, .breakLease,
            .registry,
            .operation, .conditional:
            true
        case .policy(.erase): true
        case .policy(.reclaim(let reclaim)): reclaim.kind == .reclaimKeys
        case .pledgeVote, .renewLeases, .expireLeases, .deferLeases, .stamp, .timeOfDay, .publish, .raiseFeatureLevel,
            .alarm,
            .checkpoint, .compareStates, .auth, .authorised, .migration, .policy, .attributed:
            false
        }
    }
}
