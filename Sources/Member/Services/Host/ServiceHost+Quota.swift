internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import MVCC
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration

/// The size of the store: its quota, and what the member does before the quota is reached.
extension ServiceHost {
    /// The leader compacts and clears the alarm by its quota. A follower with a lower one would raise the alarm again and again.
    public func useQuota(ofLeader bytes: UInt64) {
        let higher = Int(clamping: StoreQuota.higher(UInt64(settings.quotaBytes ?? 0), bytes))
        guard higher != quota.bytesMax ?? 0 else { return }
        quota.bytesMax = higher == 0 ? nil : higher
        guard quota.bytesMax != settings.quotaBytes else { return }
        log.info("using the leader's higher --quota-backend-bytes while this member follows", ["quota": .count(higher)])
    }

    /// Rejects a write for which the store has no room, and raises the alarm.
    func checkRoom(for bytes: Int, of call: Call? = nil, usesReserve: @autoclosure () -> Bool = false)
        throws(RequestError)
    {
        let view = node.state.view
        if quota.isTight(view) { reclaimForQuota(view) }
        guard !quota.hasRoom(for: bytes, in: view), try !isRetry(call) else { return }
        // No client can compact this history, and it is about to go.
        if quota.isWorthCompacting(view.registryHistoryBytes), isCompacting || !view.isSwept,
            quota.hasRoom(for: bytes - view.registryHistoryBytes, in: view)
        {
            throw RequestError(EtcdError.tooManyRequests)
        }
        if usesReserve(), quota.hasRoom(for: bytes - quota.reserveBytes - settings.requestBytesMax, in: view) { return }
        if mayRaiseNoSpace(call, isNearlyFull: quota.level(view) > .tight), raiseNoSpace() {
            log.error(
                "NOSPACE alarm: store quota reached; writes fail, reads still work. Delete what fills the store, or raise --quota-backend-bytes.",
                ["quota": .count(quota.bytesMax ?? 0), "largest": .text(StoreUsage(node.state).text)])
        }
        throw RequestError(EtcdError.noSpace)
    }

    /// The alarm stops the writes of all users. A large request of one of them, which may not even be permitted, only fails by itself.
    func mayRaiseNoSpace(_ call: Call?, isNearlyFull: Bool) -> Bool {
        guard let call else { return isNearlyFull || !isAuthEnabled }
        return (try? requirePermission(call) { isNearlyFull ? $0.anyUserError($1) : $0.adminError($1) }) != nil
    }

    func hasRoom(for bytes: Int) -> Bool { quota.hasRoom(for: bytes, in: node.state.view) }

    /// Whether the command empties a queue, or consumes or limits a topic.
    func freesSpace(_ command: Command, hasID: Bool = false) -> Bool {
        node.state.passesNoSpace(command, hasID: hasID)
    }

    /// Returns false if the alarm is active or was just requested.
    func raiseNoSpace() -> Bool {
        guard !isAlarmRequested, !node.state.alarms.isRaised(.noSpace) else { return false }
        isAlarmRequested = true
        let change = AlarmChange(Alarm(member: id.rawValue, kind: .noSpace), isRaised: true, isOwn: true)
        submit(.write(command: Command.alarm(change).encode()), usesReserve: true)
        return true
    }

    /// Called about once a second.
    func maintainStore() {
        let view = node.state.view
        quota.auditBytes = node.state.audit.bytes
        let target = autoCompaction.target(view, now: loop.now)
        feeds.advance(on: view, history: node.state.history.id)
        isAlarmRequested = false
        let level = quota.level(view)
        if level > quotaLevel, level != .reached {
            log.warn(
                "the store is near its quota; writes fail when it is reached. Delete what fills the store, or raise --quota-backend-bytes.",
                ["bytes": .count(quota.bytes(of: view)), "quota": .count(quota.bytesMax ?? 0)])
        }
        quotaLevel = level
        let isNearlyFull =
            quota.isTight(node.state.storedView) || memory.level >= .tight || node.state.alarms.isRaised(.noSpace)
        usageText = isNearlyFull ? StoreUsage(node.state).text : ""
        if metrics.compactionsForMemory != compactionsLogged {
            compactionsLogged = metrics.compactionsForMemory
            log.warn(
                "memory is short: deleting old revisions",
                ["compacted": .unsigned(UInt64(max(view.compacted.number, 0))), "limit": .count(memory.limit)])
        }
        guard node.raft.isLeader, node.raft.mayServeReads else { return }
        // Change feeds delay the regular compaction, but not the one that keeps the store below its quota.
        let regular = target.map(feeds.limit) ?? .zero
        let wanted = max(regular, relief(at: level, view))
        if wanted > view.compacted, wanted > .initial {
            log.info("automatic compaction: deleting old revisions", ["revision": .unsigned(UInt64(wanted.number))])
            propose(.compactByItself(Compaction(revision: wanted)))
        }
        if level >= .tight {
            reclaimForQuota(view)
            if quota.isWorthCompacting(view.historyBytes) { compactLastRevision(view) }
        }
        if level <= .tight, !isOutOfMemory, !isPeerOutOfMemory {
            for raised in node.state.alarms.raised where raised.isOwn && raised.alarm.kind == .noSpace {
                log.info(
                    "store size is below the quota again: clearing the NOSPACE alarm",
                    ["raised_by": .identifier(raised.alarm.member)])
                propose(.alarm(AlarmChange(raised.alarm, isRaised: false, isOwn: true)))
            }
        }
    }

    /// The registries compact their history by themselves, but may keep more than a small quota. So this ignores `--quota-compaction`.
    private func reclaimForQuota(_ view: StoreView) {
        let floor = view.changesFloor(ofKeysLike: SystemKeyspace.prefix)
        guard quota.isWorthCompacting(view.registryHistoryBytes), floor < view.revision, view.isSwept else { return }
        let half = Revision((floor.number + view.revision.number + 1) / 2)
        compact(with: .policy(.reclaim(.registryHistory(before: quota.level(view) > .tight ? view.revision : half))))
    }

    /// A compaction keeps the tombstones of its own revision. If that deleted many keys, a full store has no other way to a further one.
    func compactLastRevision(_ view: StoreView) {
        let registryFloor = view.changesFloor(ofKeysLike: SystemKeyspace.prefix)
        let isStuck =
            view.registryHistoryBytes > view.historyBytes / 2
            ? registryFloor == view.revision : view.compacted == view.revision
        guard isStuck, view.isSwept else { return }
        // If the users' keys were compacted up to the last revision, this also frees the tombstones of that revision.
        let (next, goesOn) = (view.revision.next, view.compacted == view.revision)
        compact(with: .policy(.reclaim(.registryHistory(before: next)))) { [unowned self] in
            if goesOn { compact(with: .compactByItself(Compaction(revision: next))) }
        }
    }

    /// Does nothing while an earlier command has no result.
    func compact(with command: Command, then next: @escaping () -> Void = {}) {
        guard !isCompacting else { return }
        isCompacting = true
        submit(.write(command: command.encode()), usesReserve: true) { [unowned self] _ in
            isCompacting = false
            next()
        }
    }

    /// The revision up to which old revisions are deleted when the store is near its quota.
    private func relief(at level: StoreQuota.Level, _ view: StoreView) -> Revision {
        guard settings.compactsNearQuota else { return .zero }
        switch level {
        case .comfortable: return .zero
        case .tight: return Revision(max(0, view.revision.number - Self.revisionsKeptNearQuota))
        case .critical, .reached: return view.revision
        }
    }

    /// How many revisions stay until nine tenths of the quota are used.
    private static let revisionsKeptNearQuota: Int64 = 1_000
}
