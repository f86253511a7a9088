internal import Bytes
package import Coordination
internal import Determinism
internal import EtcdAPI
internal import MVCC
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration

/// The work in progress with which a member enforces its ``StoreRoom``.
struct RoomWork {
    /// A write that waits for room. Its call is among the pending requests, unless it was cancelled.
    struct Waiting {
        let id: RequestID
        let need: Int
        let usesReserve: Bool
        let deadline: Instant
    }

    /// In the order of their arrival.
    var waiting: ArraySlice<Waiting> = []
    /// The last applied entry at the last measurement; nil if the state was still changing without further entries.
    var measuredAt: UInt64?
    /// A compaction waits for the log.
    var isCompacting = false
    /// The last compaction has failed in this second.
    var isPaused = false
    /// The limit for which this member has compacted in this second.
    var compactedFor: StoreRoom.Kind?
    /// The alarm has been requested in this second.
    var isAlarmRequested = false
    var wasNearQuota = false
    var refusals = RoomRefusals()
}

/// For the simulation: how often a member has found no room.
package struct RoomRefusals {
    package internal(set) var alarms = 0
    package internal(set) var writes = 0
    /// The room that the last rejected write needed.
    package internal(set) var lastNeed = 0
}

/// Admits writes, compacts, and raises the NOSPACE alarm, by the rule of ``StoreRoom``.
extension ServiceHost {
    /// The memory of the state without its compactable history, doubled to allow for a second copy.
    public var storeMemoryBytes: Int { 2 * room.memory.live }

    /// Whether live data fills this member's memory, so that a NOSPACE alarm must stay.
    public var isOutOfMemory: Bool { room.memory.isFull }

    package var roomRefusals: RoomRefusals { roomWork.refusals }

    func measureRoom() {
        quota.auditBytes = node.state.audit.bytes
        room.measure(
            node.state, quotaBytes: quota.bytesMax, memoryBytes: memory.storeBytesMax,
            diskBytes: node.stateBytesMaxOnDisk, requestBytesMax: settings.requestBytesMax,
            compactsKeys: settings.compactsNearQuota)
        roomWork.measuredAt = node.state.storedView.isSwept ? flags.appliedIndex : nil
    }

    /// Call this at the end of each turn.
    @inline(__always)
    func keepRoom() {
        guard roomWork.measuredAt != flags.appliedIndex || !roomWork.waiting.isEmpty else { return }
        makeRoom()
    }

    func makeRoom() {
        measureRoom()
        if !roomWork.waiting.isEmpty { resumeWaitingWrites() }
        if let space = room.crowded(for: roomWork.waiting.first?.need, knowsQuota: node.raft.isLeader) {
            compact(for: space)
        }
        // Raise the alarm even without a rejected write: a member without clients of its own must stop the writes that
        // arrive through the others.
        if room.memory.live > room.memory.limit, node.raft.leader != nil, !isMigrating {
            raiseNoSpace(for: room.memory)
        }
    }

    // MARK: Writes

    /// The room that a command needs; 0 if it also works in a full store.
    @inline(__always)
    package func roomNeeded(by command: Command, encoded bytes: Int) -> Int {
        if case .put(let put) = command, !put.ignoresValue {
            return WriteSize.putOverheadBytes &+ put.key.count &+ put.value.count
        }
        guard command.needsRoom else { return 0 }
        // A put that keeps its value is a small entry, so the log's limits do not see how much it adds to the store.
        // Count it once for each member, because all may admit such puts at the same time.
        return WriteSize.bytes(of: command, encoded: bytes) { key in
            (node.state.view.get(key)?.value.count ?? 0) * max(node.raft.configuration.members.count, 1)
        }
    }

    /// Whether a write may proceed at once. If not, pass it to ``waitForRoom(_:of:keeping:_:then:)``.
    @inline(__always)
    package func hasRoom(for need: Int) -> Bool { need == 0 || (room.fits(need) && roomWork.waiting.isEmpty) }

    /// Runs `body` when the write is admitted, which may be at once.
    ///
    /// - Parameter bytes: the memory that `body` keeps.
    @inline(never)
    package func waitForRoom(
        _ need: Int, of command: Command, keeping bytes: Int, _ call: Call,
        then body: @escaping () throws(RequestError) -> Void
    ) throws(RequestError) {
        let usesReserve = node.state.passesNoSpace(command, hasID: call.requestIDField != .absent)
        switch admission(of: need, usesReserve: usesReserve) {
        case .noSpace(let kind):
            try rejectUnlessRetry(call, need: need, lacking: kind)
            try body()
        case .admitted where roomWork.waiting.isEmpty: try body()
        case .admitted, .waits:
            // Do not delete history for a write that will be denied for lack of permission.
            guard (try? requirePermission(call) { $0.keyError(of: command, $1) }) != nil else { return try body() }
            try call.hold(bytes + Self.waitingWriteBytes)
            let write = RoomWork.Waiting(
                id: call.requestID, need: need, usesReserve: usesReserve, deadline: deadline(of: call))
            roomWork.waiting.append(write)
            pending.set(.call(call, .read(body), isWrite: true, growth: 0), for: write.id.number)
            loop.requestTurn()
        }
    }

    /// What a waiting write keeps beside its command.
    private static let waitingWriteBytes = 512

    private func admission(of need: Int, usesReserve: Bool) -> StoreRoom.Admission {
        let admission = room.admission(of: need, usesReserve: usesReserve)
        // With a full disk no compaction can be stored. Admit the write, so that the replica rejects it with that
        // reason.
        return admission == .waits && node.isOutOfSpace ? .admitted : admission
    }

    private func resumeWaitingWrites() {
        while let write = roomWork.waiting.first {
            let admission = admission(of: write.need, usesReserve: write.usesReserve)
            if admission == .waits, loop.now < write.deadline, pending[write.id.number] != nil { return }
            roomWork.waiting.removeFirst()
            if roomWork.waiting.isEmpty { roomWork.waiting = [] }
            guard case .call(let call, .read(let body), _, _) = pending.remove(write.id.number) else { continue }
            resume(
                { () throws(RequestError) in
                    switch admission {
                    case .admitted: break
                    case .waits: throw RequestError(EtcdError.tooManyRequests)
                    case .noSpace(let kind): try rejectUnlessRetry(call, need: write.need, lacking: kind)
                    }
                    try body()
                }, call)
            loop.requestTurn()
        }
    }

    /// A retry gets its stored result, which needs no room.
    private func rejectUnlessRetry(_ call: Call, need: Int, lacking kind: StoreRoom.Kind) throws(RequestError) {
        guard !isRetry(call) else { return }
        (roomWork.refusals.writes, roomWork.refusals.lastNeed) = (roomWork.refusals.writes &+ 1, need)
        // The alarm stops the writes of all users. So a request that is merely too large for the remaining room, or has
        // no user, fails without raising it.
        if room[kind].isFull, (try? requirePermission(call) { $0.anyUserError($1) }) != nil {
            raiseNoSpace(for: room[kind])
        }
        throw RequestError(EtcdError.noSpace)
    }

    // MARK: The alarm

    private func raiseNoSpace(for space: StoreRoom.Space) {
        guard !roomWork.isAlarmRequested, !node.state.alarms.isRaised(.noSpace) else { return }
        roomWork.isAlarmRequested = true
        roomWork.refusals.alarms &+= 1
        let change = AlarmChange(Alarm(member: id.rawValue, kind: .noSpace), isRaised: true, isOwn: true)
        submit(.write(command: Command.alarm(change).encode()), usesReserve: true)
        let largest = StoreUsage(node.state).text
        if space.kind == .quota {
            log.error(
                "NOSPACE alarm: store quota reached; writes fail, reads still work. Delete what fills the store, or raise --quota-backend-bytes.",
                ["quota": .count(space.limit), "largest": .text(largest)])
        } else {
            log.error(
                "NOSPACE alarm: memory limit reached; writes fail, reads and deletions still work. Delete what fills the store, or give the member more memory.",
                ["limit": .count(memory.limit), "state": .count(space.live), "largest": .text(largest)])
        }
    }

    // MARK: Compaction

    /// Deletes the older half of the larger history. Any member may do so, because members can differ in memory and
    /// disk size.
    private func compact(for space: StoreRoom.Space) {
        let view = node.state.view
        guard !roomWork.isCompacting, !roomWork.isPaused, view.isSwept, node.raft.leader != nil else { return }
        let isOfUsers = space.history.users >= space.history.registries
        let floor = isOfUsers ? view.compacted : view.registriesCompacted
        let command: Command =
            if floor >= view.revision {
                // A compaction keeps the tombstones of its own revision. This entry creates a further revision, so that
                // they can go too.
                .policy(.reclaim(.registryHistory(before: view.revision.next)))
            } else if isOfUsers {
                .compactByItself(Compaction(revision: view.middle(after: floor)))
            } else {
                .policy(.reclaim(.registryHistory(before: view.middle(after: floor))))
            }
        roomWork.isCompacting = true
        if space.kind == .memory { metrics.compactionsForMemory &+= 1 }
        let before = revisionsOfCompaction
        submit(.write(command: command.encode()), usesReserve: true) { [unowned self] _ in
            (roomWork.isCompacting, roomWork.isPaused) = (false, revisionsOfCompaction == before)
            if !roomWork.isPaused { roomWork.compactedFor = space.kind }
        }
    }

    /// Each step of a compaction changes one of these.
    private var revisionsOfCompaction: [Revision] {
        [node.state.view.compacted, node.state.view.registriesCompacted, node.state.revision]
    }
}
