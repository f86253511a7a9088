internal import Coordination
public import Raft

/// Limits the commands in the log to those that every member supports.
///
///     every member recorded with a higher level ──► the raise is logged ──► applied: commands of that level may be logged
///
/// A member proposes a command only after it has applied the raise that allows it. The raise is committed then and precedes the command in every
/// leader's log, so the leader that appends the command need not check the level again.
///
/// After an upgrade the level stays, so that members can go back to the older release, until an operator requests the raise at any member.
/// That request is a write of ``Coordination/Command/raiseFeatureLevel(_:)``. It is held until the member's own raise has been applied.
///
/// Below ``Coordination/CommandSet/floor`` every member requests the raise by itself, because a leader of the previous release does not.
extension ReplicaNode {
    /// Whether the cluster's feature level, as far as this member has applied the log, is too low to serve clients.
    @inline(__always)
    public var isBelowFloor: Bool { state.featureLevel < CommandSet.floor }

    /// The other members that last ran a release without the floor's level.
    public var membersBelowFloor: [MemberID] {
        raft.configuration.members.filter {
            $0 != id && state.members[$0.rawValue]?.featureLevel ?? .max < CommandSet.floor
        }
    }

    /// Whether the applied state lacks this process's registration. The member then has not caught up, and knows
    /// neither the level nor the other members.
    private var isCatchingUp: Bool { state.members[id.rawValue] != attributes }

    /// Whether the leader was elected too recently to have recorded all members.
    private var isLeaderNew: Bool { levelRequests.isLeaderNew(at: ticks, electionTicks: options.electionTicks) }

    /// The level that the cluster gets without a request. A new cluster has no older release to go back to.
    private var automaticFeatureLevel: UInt32 {
        if options.finishesUpgrades { return options.commandSet.level }
        return state.featureLevel == Command.firstFeatureLevel
            ? options.commandSet.levelOfNewCluster : options.commandSet.levelRaisedAtOnce
    }

    /// The highest level that all members, learners included, are recorded as supporting.
    ///
    /// A member that was never recorded does not keep a cluster below the floor, where it would serve nobody.
    private var commonFeatureLevel: UInt32? {
        let members = raft.configuration.members
        let levels = members.compactMap { state.members[$0.rawValue]?.featureLevel }
        guard levels.count < members.count else { return levels.min() }
        guard isBelowFloor, !isLeaderNew else { return nil }
        // Only a new cluster may exceed the floor here: it has no release to go back to, and no operator would finish
        // an upgrade.
        return levels.min().map { state.featureLevel == Command.firstFeatureLevel ? $0 : min($0, CommandSet.floor) }
    }

    /// Raises the cluster's feature level as far as requested, if the members support it.
    mutating func keepFeatureLevel(_ effects: inout Effects) {
        if levelRequests.wanted > 0 { levelRequests.keepWanted(by: pending.held.requests) }
        let wanted = max(automaticFeatureLevel, levelRequests.wanted)
        guard state.featureLevel < wanted, mode == .serving, !isDiskFull, !isCatchingUp,
            let common = commonFeatureLevel,
            common >= min(wanted, CommandSet.floor)
        else { return }
        // A request that was forwarded to the leader may be lost, so it is repeated once per election timeout.
        if !raft.facts.isLeader, ticks % UInt64(options.electionTicks) < Self.housekeepingTicks {
            levelRequests.forgetSent()
        }
        let level = min(common, wanted)
        guard level > state.featureLevel, !levelRequests.hasSent(level) else { return }
        if raft.facts.isLeader {
            guard raft.mayServeReads, raft.transferTarget == nil else { return }
            if proposeOwn(.raiseFeatureLevel(level), &effects) != nil { levelRequests.recordSent(level) }
        } else if level <= levelRequests.wanted || isBelowFloor, let leader = reachableLeader {
            forwardOwn(.raiseFeatureLevel(level), to: leader, &effects)
            levelRequests.recordSent(level)
        }
    }

    /// Handles a raised feature level. A release that does not support the level stops here with a clear error,
    /// before it reads an unsupported command.
    mutating func applyFeatureLevel(_ effects: inout Effects) {
        guard state.featureLevel <= options.commandSet.level else {
            return fail(.releaseTooOld(clusterLevel: state.featureLevel), &effects)
        }
        effects.events.append(.featureLevelRaised(state.featureLevel))
    }

    /// Whether every member supports the command.
    @inline(__always)
    func mayLog(_ command: ArraySlice<UInt8>) -> Bool {
        if state.featureLevel >= options.commandSet.newestLevel { return true }
        let isKnown = options.commandSet.levelNeeded(by: command) <= state.featureLevel
        return isKnown
    }

    /// Returns the writes that every member supports. Rejects the others, or holds them if the level will be raised soon.
    @inline(__always)
    mutating func withholdNewKinds(from writes: [Request], _ effects: inout Effects) -> [Request] {
        if state.featureLevel >= options.commandSet.newestLevel { return writes }
        var allowed: [Request] = []
        for request in writes {
            guard case .write(let command) = request.operation else { continue }
            let raised = Command.featureLevelRaised(by: command)
            if isBelowFloor, request.needsFloor || raised != nil || !mayLog(command) {
                withholdBelowFloor(request, &effects)
            } else if let level = raised, level > state.featureLevel {
                withhold(request, level, raises: true, &effects)
            } else if !mayLog(command) {
                withhold(request, options.commandSet.levelNeeded(by: command), raises: false, &effects)
            } else {
                allowed.append(request)
            }
        }
        return allowed
    }

    /// Holds the request while the rise to the floor is expected, and otherwise rejects it.
    mutating func withholdBelowFloor(_ request: Request, _ effects: inout Effects) {
        let behind = membersBelowFloor
        guard !isCatchingUp, !isLeaderNew, !behind.isEmpty else { return hold([request], &effects) }
        effects.reject(request.id, .featureLevel(needed: CommandSet.floor, heldBackBy: behind))
    }

    private mutating func withhold(_ request: Request, _ level: UInt32, raises: Bool, _ effects: inout Effects) {
        let behind = raft.configuration.members.filter { (state.members[$0.rawValue]?.featureLevel ?? 0) < level }
        let isExpected = behind.allSatisfy { isLeaderNew && state.members[$0.rawValue] == nil }
        let isCatchingUp = level <= options.commandSet.level && self.isCatchingUp
        if isCatchingUp {
            hold([request], &effects)
        } else if isExpected, raises || level <= automaticFeatureLevel {
            if raises { levelRequests.want(level) }
            hold([request], &effects)
        } else {
            effects.reject(request.id, .featureLevel(needed: level, heldBackBy: behind))
        }
    }
}
