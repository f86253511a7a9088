internal import Coordination
internal import Determinism
internal import LinuxSystem
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services
internal import Storage

/// Makes the host step the replica at the end of each turn, and carries out the replica's effects.
extension MemberServer {
    func endTurn() {
        connectionThreads?.receive()
        followTimeOfDay()
        host.drainInputs { step($0) }
        if host.revokedCount != revokedCountAtLastCheck { closeUntrustedSessions() }
        host.endTurn()
        observeTurn?(host)
        backups?.collect()
        flushSessions()
        advanceJSONLinks()
        connectionThreads?.send()
        sendCommitIndexes()
        backlog.endTurn()
        if host.memory.wantsMeasurement { measureMemory() }
    }

    /// Do this in each turn, so that no entry gets a wrong date after the machine was suspended.
    private func followTimeOfDay() {
        func differs(_ offset: UInt64) -> Bool {
            guard let timeOfDayOffset else { return true }
            return Int64(bitPattern: offset &- timeOfDayOffset).magnitude > ReplicaNode.timeOfDayToleranceNanoseconds
        }
        guard differs(Clocks.realtime() &- loop.now.nanoseconds) else { return }
        // Read both clocks again, because the turn may only have been long.
        let offset = Clocks.realtime() &- Clocks.monotonic()
        guard differs(offset) else { return }
        timeOfDayOffset = offset
        step(.timeOfDay(offset: offset, random: SystemRandom.seed()))
    }

    /// Connections are written in the order of their first output. So responses leave before messages that only report the commit index.
    private func sendCommitIndexes() {
        if !commitIndexes.isEmpty {
            for envelope in commitIndexes { send(envelope) }
            commitIndexes.removeAll(keepingCapacity: true)
        }
        if delayedCommits.isEmpty {
            if let timer = commitTimer.take() { loop.cancel(timer) }
        } else if commitTimer == nil {
            commitTimer = loop.schedule(after: DelayedCommits.delay) { [unowned self] in
                commitTimer = nil
                commitIndexes += delayedCommits.takeAll()
            }
        }
    }

    /// Steps the replica at once. Input from sockets, disk and timers goes through the host's queue instead.
    func step(_ input: Replica.Input) {
        // Entries are stamped with a clock reading taken after the last byte of their batch was read.
        let now = if case .requests = input { loop.readClock() } else { loop.now }
        // A leader lease is checked against the time of this step, however long ago the turn began.
        let boottime = settings.leaderLeaseReads ? Instant(nanoseconds: Clocks.boottime()) : nil
        let (began, applied) = (Clocks.monotonic(), host.node.appliedIndex)
        let effects = host.step(input, now: now, boottime: boottime)
        recordStep(input, began: began, applied: applied)
        // The heartbeats of a tick leave on time, and so do the last messages of a leader.
        let mayDelay = if case .tick = input { false } else { !effects.send.isEmpty && host.node.raft.facts.isLeader }
        carryOut(effects, mayDelayCommits: mayDelay)
    }

    private func carryOut(_ effects: Replica.Effects, mayDelayCommits: Bool) {
        if !effects.disk.isEmpty { disk.submit(effects.disk) }
        for envelope in effects.send {
            if mayDelayCommits, delayedCommits.delay(envelope) { continue }
            if !effects.results.isEmpty, envelope.isCommitIndex {
                commitIndexes.append(envelope)
            } else {
                send(envelope)
            }
        }
        for peerRejection in effects.rejectedPeers { rejectPeer(peerRejection) }
        for response in effects.results { host.complete(response) }
        for event in effects.events { handle(event) }
    }

    private func logDifference(_ result: CheckpointResult) {
        for member in result.corrupt {
            let (index, majority) = (LogValue.unsigned(result.index), LogValue.identifier(result.majority ?? 0))
            let hash = LogValue.identifier(result.hash(of: member) ?? 0)
            if member == Alarm.everyone {
                log.error(
                    "CORRUPT alarm: the members' data differs and no version has a majority; client requests are rejected. Keep every data directory and restore a backup.",
                    ["index": index])
            } else if member == id.rawValue {
                log.error(
                    "CORRUPT alarm: this member's data differs from the majority; it stopped serving clients. Remove the member and add it again with an empty data directory.",
                    ["index": index, "hash": hash, "majority": majority])
            } else {
                log.error(
                    "CORRUPT alarm: another member's data differs from the majority; that member stopped serving clients. Remove it and add it again with an empty data directory.",
                    ["differs": .identifier(member), "index": index, "hash": hash, "majority": majority])
            }
        }
    }

    private func logWaiting(for members: [MemberID]) {
        guard !members.isEmpty else {
            log.info("waiting for a leader to register this member: a majority of the members must run")
            return
        }
        let names = settings.initialCluster.members.filter { members.contains(settings.initialCluster.id(of: $0)) }
            .map(\.name)
        // A restored member needs no --initial-cluster.
        let urls = origin.configuration.addresses.filter { members.contains($0.member) }.flatMap(\.peerURLs)
        log.warn(
            "waiting for the other initial members: start them to form the cluster",
            ["missing": .text((names.isEmpty ? urls : names).joined(separator: ","))])
    }

    private func reportDifferentStart(of member: MemberID) {
        let cluster = settings.initialCluster
        log.error(
            "an initial member started with different data: keep the backups, and restore all members from the same one",
            ["differs": .text(cluster.members.first { cluster.id(of: $0) == member }?.name ?? "")])
    }

    private func handle(_ event: ReplicaEvent) {
        metrics.note(event, at: Clocks.monotonic())
        switch event {
        case .leadershipChanged(let change):
            metrics.leaders.note(change.leader)
            reporter.noteLeader(change.leader, in: change.term)
            log.info(
                "leadership",
                [
                    "term": .unsigned(change.term.number), "role": .text(String(describing: change.role)),
                    "leader": .identifier(change.leader?.rawValue ?? 0),
                ])
        case .configurationChanged(let configuration): connectPeers(configuration)
        case .snapshotStarted(let metadata):
            log.info("snapshot started", ["index": .unsigned(metadata.index.position)])
        case .snapshotTaken(let metadata, let bytes):
            log.info("snapshot taken", ["index": .unsigned(metadata.index.position), "bytes": .count(bytes)])
        case .snapshotFailed(let metadata, let failure):
            log.warn(
                "snapshot failed", ["index": .unsigned(metadata.index.position), "call": .text(failure.call)])
        case .restoredFromLeader(let metadata):
            log.info("installed a snapshot from the leader", ["index": .unsigned(metadata.index.position)])
        case .entriesRecovered(let first, let last, let peer):
            log.info(
                "recovered lost log entries from a peer",
                [
                    "first": .unsigned(first.position), "last": .unsigned(last.position),
                    "peer": .identifier(peer.rawValue),
                ])
        case .statesDiffer(let result): logDifference(result)
        case .featureLevelRaised(let level):
            log.info("raised the feature level: every member supports it", ["level": .count(Int(level))])
        case .diskSetBack(let end, let before, let peer):
            log.error(
                "the data directory was set back to an earlier copy: votes and log entries are missing. This member does not vote or acknowledge writes until its peers have reported what is missing.",
                [
                    "has_through": .unsigned(end.index.position),
                    "acknowledged_through": .unsigned(before.index.position),
                    "term": .unsigned(before.term.number), "peer": .identifier(peer.rawValue),
                ])
        case .abstaining(let missing):
            log.error(
                "this member may lack votes and log entries that only unreachable members have; it does not vote or acknowledge writes until they are back. Start them.",
                [
                    "missing": .text(
                        missing.map { host.name(of: $0) ?? String($0.rawValue, radix: 16) }.joined(separator: ","))
                ])
        case .registered: registered()
        case .committed(let entries): process.limitChanges.observeEntries?(entries)
        case .repairStalled(let wanted):
            log.error(
                "cannot recover a lost log entry: no connected peer has it. Start the missing members.",
                ["index": .unsigned(wanted.index.position), "term": .unsigned(wanted.term.number)])
        case .logRepaired(let promised):
            log.info(
                "log repaired: this member can vote for every member and become leader again",
                [
                    "through": .unsigned(promised.index.position),
                    "last": .unsigned(host.node.raft.lastIndex.position),
                ])
        case .damageFound(let damage):
            metrics.damageFound += 1
            log.error(
                "found a damaged file: its data is still in memory and is being written again. Do not stop this member until the file is replaced.",
                ["file": .text(damage.file.rawValue), "offset": .count(damage.offset)])
        case .damageRepaired(let damage):
            metrics.damageRepaired += 1
            log.info(
                "replaced the damaged file: its data is durable again",
                ["file": .text(damage.file.rawValue), "offset": .count(damage.offset)])
        case .filesRewritten(let index): rewriter.rewritten(through: index)
        case .rewriteFailed: rewriter.failed()
        case .diskFull(let failure):
            log.error(
                "disk full: rejecting writes; acknowledged data is safe. Free disk space to continue.",
                ["call": .text(failure.call), "directory": .text(settings.dataDirectory)])
        case .diskRecovered: log.info("disk space available: accepting writes again")
        case .diskSlow(let nanoseconds):
            log.warn(
                "slow disk: fsync takes too long, transferring leadership to another member",
                ["ms": .unsigned(nanoseconds / 1_000_000)])
        case .leaderMoved(let move):
            reporter.noteEvent(reporter.describe(move))
            log.info(
                "leadership was transferred",
                [
                    "from": .identifier(move.from.rawValue), "to": .identifier(move.to.rawValue),
                    "reason": .text(move.reason.text),
                ])
        case .commitsStalled:
            log.error(
                "no quorum acknowledges writes: they wait, and no lease expires. Check the members' disks with `holdfast check`."
            )
        case .commitsResumed: log.info("a quorum acknowledges writes again")
        case .waitingForAdmission(let members): logWaiting(for: members)
        case .initialStateDiffers(let member): reportDifferentStart(of: member)
        case .removed:
            exitWhenClosed = .removed(id, directory: settings.dataDirectory)
            log.error("this member was removed from the cluster; stopping")
            limitTimeToClose()
        case .failed(let failure):
            if case .directoryOutdated = failure { markOutdated(host.node.incarnation) }
            if case .otherCluster = failure, host.node.raft.configuration.members == [id] {
                FormerPeersMarker.leave(in: process.folder, log)
            }
            process.stop(MemberExit(failure, member: id, directory: process.folder))
        case .closed: process.stop(exitWhenClosed)
        }
    }
}
