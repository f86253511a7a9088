internal import Bytes
internal import Determinism
internal import Raft

/// The requests of this member's clients that have no result yet, and the numbers that identify them to the leader and in the log.
struct PendingRequests: Sendable {
    var held = HeldRequests()
    var reads = PendingReads()
    var transfers = Transfers()
    private(set) var writes = PendingWrites()
    /// The sequence number for the next entry or operation of this process.
    private(set) var nextSequence: UInt64 = 1
    private var nextReadNumber: UInt64
    /// The sequence number of this member's own membership change, from when its joint configuration is committed until the change is complete.
    private var jointChange: UInt64?
    /// The first entry of this member's own membership change, from when it appends that entry as the leader until it has applied it.
    private var begunChange: (sequence: UInt64, term: Term, index: LogIndex)?

    /// `firstReadNumber` is random, so that late responses to an earlier incarnation's reads match none of this one.
    init(firstReadNumber: UInt64) { nextReadNumber = firstReadNumber }

    @inline(__always)
    var count: Int { writes.count + held.count + reads.count + transfers.count }

    /// The bytes of all commands that are kept to hand them over.
    @inline(__always)
    var commandBytes: Int { held.commandBytes + writes.commandBytes }

    // MARK: Handing over

    /// Returns the first of `count` consecutive sequence numbers that this process has not used before.
    mutating func takeSequences(_ count: Int) -> UInt64 {
        invariant(count > 0, "each entry has a sequence number of its own")
        defer { nextSequence += UInt64(count) }
        return nextSequence
    }

    @inline(__always)
    mutating func wait(for write: consuming PendingWrite, sequence: UInt64) {
        invariant(sequence < nextSequence, "a write waits under a sequence number that was taken")
        let entry = write.entry
        invariant(entry <= sequence, "an entry has the sequence number of its first write")
        writes.insert(write, sequence: sequence)
    }

    /// Adds reads that share one request to the leader, and returns the number of that request.
    mutating func wait(forReads requests: [Request]) -> UInt64 {
        defer { nextReadNumber &+= 1 }
        reads.append(requests, number: nextReadNumber)
        return nextReadNumber
    }

    /// Removes a write that has its result.
    @inline(__always)
    mutating func removeWrite(_ sequence: UInt64) -> PendingWrite? { writes.remove(sequence) }

    /// Removes the writes that the leader did not append, and returns their requests in the order of their handover.
    mutating func takeBack(_ rejection: ForwardError, from leader: MemberID) -> [Request] {
        let entries = Set(rejection.sequences)
        let rejected = writes.removeAll { _, write in
            write.leader == leader && write.term == rejection.term && write.retry != nil
                && entries.contains(write.entry)
        }
        return rejected.compactMap(\.retry)
    }

    /// Copies each command that has waited since the last call into an array of its own.
    mutating func unshareCommands() { writes.unshare(before: nextSequence) }

    // MARK: Membership changes

    /// This member, as the leader, has appended the first entry of a change that its own client requested.
    mutating func beganChange(_ change: PendingWrite, at index: LogIndex) {
        invariant(change.retry == nil, "a change that was appended is not handed over again")
        wait(for: change, sequence: change.entry)
        begunChange = (change.entry, change.term, index)
    }

    /// A configuration was applied. `ownSequence` is that of its tag, if this process requested it. Returns the change that is complete now.
    /// For a joint change the tag was in the joint configuration before it.
    mutating func appliedConfiguration(isJoint: Bool, ownSequence: UInt64?) -> PendingWrite? {
        if let ownSequence { (jointChange, begunChange) = (ownSequence, nil) }
        guard !isJoint, let sequence = jointChange.take() else { return nil }
        return writes.remove(sequence)
    }

    /// A snapshot replaces the entries that were not applied, so the next configuration need not be the end of the own change.
    mutating func forgetJointChange() { jointChange = nil }

    // MARK: Ending without a result

    /// Removes and returns the writes whose leader is lost: they may or may not be applied later.
    mutating func removeLost(by member: MemberID, in term: Term, isLeader: Bool, commit: LogIndex) -> [PendingWrite] {
        guard !writes.isEmpty else { return [] }
        // With a slow disk, a leader that removes itself commits the whole change and steps down before it has applied any of it.
        if let begun = begunChange, begun.term == term, begun.index <= commit { jointChange = begun.sequence }
        // A change whose joint configuration is committed will complete under any leader.
        let certain = jointChange
        return writes.removeAll { sequence, write in
            sequence != certain && (write.term != term || (write.leader == member && !isLeader))
        }
    }

    mutating func expire(at now: Instant, _ effects: inout Effects) {
        for request in held.removeAll(where: { $0.deadline <= now }) {
            effects.reject(request.id, .timedOutBeforeHandOver)
        }
        for request in reads.removeAll(where: { $0.deadline <= now }) {
            effects.reject(request.id, .timedOutBeforeHandOver)
        }
        for write in writes.removeAll(where: { $1.deadline <= now }) { effects.reject(write.id, .timedOut) }
        for request in transfers.removeAll(where: { $0.deadline <= now }) { effects.reject(request, .timedOut) }
    }

    /// Ends the held requests, because the member stops.
    mutating func rejectHeld(_ effects: inout Effects) {
        for request in held.takeAll() { effects.reject(request.id, .stopping(handedOver: false)) }
    }

    /// Ends all requests that were not handed over. If no more results can arrive, ends the others too.
    mutating func rejectAll(includingHandedOver isLast: Bool, _ effects: inout Effects) {
        rejectHeld(&effects)
        for request in reads.removeAll(where: { _ in true }) {
            effects.reject(request.id, .stopping(handedOver: false))
        }
        guard isLast else { return }
        for write in writes.removeAll(where: { _, _ in true }) {
            effects.reject(write.id, .stopping(handedOver: true))
        }
        for request in transfers.removeAll(where: { _ in true }) {
            effects.reject(request, .stopping(handedOver: true))
        }
        invariant(count == 0, "a closed member has responded to every request")
        invariant(commandBytes == 0, "a closed member keeps no command")
    }

    /// Drops a request that was not handed over.
    mutating func cancel(_ request: RequestID) {
        held.removeAll { $0.id == request }
        reads.removeAll { $0.id == request }
    }
}
