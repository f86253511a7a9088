internal import Coordination
internal import Determinism
internal import MVCC
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration

/// The size of the store: its quota, and the retention of its history.
extension ServiceHost {
    /// The leader compacts and clears the alarm by its quota. A follower with a lower one would raise the alarm again and again.
    public func useQuota(ofLeader bytes: UInt64) {
        let higher = Int(clamping: StoreQuota.higher(UInt64(settings.quotaBytes ?? 0), bytes))
        guard higher != quota.bytesMax ?? 0 else { return }
        quota.bytesMax = higher == 0 ? nil : higher
        measureRoom()
        guard quota.bytesMax != settings.quotaBytes else { return }
        log.info("using the leader's higher --quota-backend-bytes while this member follows", ["quota": .count(higher)])
    }

    /// Called about once a second.
    func maintainStore() {
        logRoom()
        (roomWork.isAlarmRequested, roomWork.isPaused) = (false, false)
        makeRoom()
        let view = node.state.view
        let target = autoCompaction.target(view, now: loop.now, quotaBytes: quota.bytesMax)
        feeds.advance(on: view, history: node.state.history.id)
        let isNearlyFull = room.quota.isNearlyFull || room.memory.isNearlyFull || node.state.alarms.isRaised(.noSpace)
        usageText = isNearlyFull ? StoreUsage(node.state).text : ""
        guard node.raft.isLeader, node.raft.mayServeReads else { return }
        // Change feeds delay this compaction, but not the one that makes room.
        if let wanted = target.map(feeds.limit), wanted > view.compacted, wanted > .initial, !node.isBelowFloor {
            log.info("automatic compaction: deleting old revisions", ["revision": .unsigned(UInt64(wanted.number))])
            propose(.compactByItself(Compaction(revision: wanted)))
        }
        guard !room.quota.isFull, !isOutOfMemory, !isPeerOutOfMemory else { return }
        for raised in node.state.alarms.raised where raised.isOwn && raised.alarm.kind == .noSpace {
            log.info(
                "store size is below the quota again: clearing the NOSPACE alarm",
                ["raised_by": .identifier(raised.alarm.member)])
            propose(.alarm(AlarmChange(raised.alarm, isRaised: false, isOwn: true)))
        }
    }

    private func logRoom() {
        if room.quota.isNearlyFull, !roomWork.wasNearQuota {
            log.warn(
                "the store is near its quota; writes fail when it is reached. Delete what fills the store, or raise --quota-backend-bytes.",
                ["bytes": .count(room.quota.live), "quota": .count(room.quota.limit)])
        }
        roomWork.wasNearQuota = room.quota.isNearlyFull
        guard let kind = roomWork.compactedFor.take() else { return }
        log.info(
            "the store needs room: deleting old revisions",
            [
                "limit": .text(kind.rawValue), "bytes": .count(room[kind].limit),
                "compacted": .unsigned(UInt64(max(node.state.view.compacted.number, 0))),
            ])
    }
}
