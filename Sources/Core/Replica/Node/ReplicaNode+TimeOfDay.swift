internal import Coordination
internal import Determinism
internal import Raft

/// Logs how cluster time relates to the time of day. That dates every entry, the same on all members.
extension ReplicaNode {
    /// What the owner has reported with ``Input/timeOfDay(offset:random:)``.
    struct WallClock: Sendable {
        var offset: UInt64
        var random: UInt64
    }

    /// Smaller differences, in nanoseconds, are not logged.
    public static let timeOfDayToleranceNanoseconds: UInt64 = 50_000_000

    /// A new leader calls this before it appends any request: after a restore, the entry raises the revision.
    ///
    /// - Parameter beforeWrites: whether writes come next. They need a correct time of day even while cluster time
    ///   stands still.
    mutating func keepTimeOfDay(beforeWrites: Bool = false, _ effects: inout Effects) {
        guard raft.facts.isLeader, mode == .serving, let wall = wallClock, knowsTimeOfDay else { return }
        let epoch = now.nanoseconds &+ wall.offset &- clock.reading(at: now).nanoseconds
        if let logged = leadership?.loggedEpoch {
            let difference = Int64(bitPattern: epoch &- logged).magnitude
            guard difference > Self.timeOfDayToleranceNanoseconds, !isDiskFull, !isCommitStalled,
                beforeWrites || !clock.isStanding(at: now)
            else { return }
        }
        let command = Command.timeOfDay(TimeOfDay(epoch: epoch, random: wall.random))
        if appendOwn(command.encode(), &effects) != nil { leadership?.loggedEpoch = epoch }
    }

    /// Whether every member supports the ``Coordination/TimeOfDay`` entry. A member that has just started may become
    /// leader before it has applied the raise of the feature level, so unapplied entries count too.
    private var knowsTimeOfDay: Bool {
        !isBelowFloor
            || raft.unappliedEntries.contains { entry in
                let command = entry.payload.dropFirst(ProposalHeader.byteCount)
                return entry.kind == .command
                    && Command.featureLevelRaised(by: command) ?? 0 >= CommandSet.floor
            }
    }
}
