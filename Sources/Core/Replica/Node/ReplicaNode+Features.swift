#if Mutations
    internal import Mutations
#endif

internal import Coordination
internal import Raft

/// Limits the commands in the log to those that every member supports.
///
///     every member recorded with a higher level ──► the raise is logged ──► applied: commands of that level may be logged
///
/// A member proposes a command only after it has applied the raise that allows it. The raise is committed then and precedes the command in every
/// leader's log, so the leader that appends the command need not check the level again.
///
/// After an upgrade the level stays, so that members can go back to the older release, until an operator requests the raise at any member.
/// That request is a write of ``Coordination/Command/raiseFeatureLevel(_:)``. It is held until the member's own raise has been applied.
extension ReplicaNode {
    /// The level that the cluster gets without a request. A new cluster has no older release to go back to.
    private var automaticFeatureLevel: UInt32 {
        #if Mutations
            if state.featureLevel < options.commandSet.level, hasMutation(.finishesUpgradeByItself) {
                return options.commandSet.level
            }
        #endif
        return options.finishesUpgrades || state.featureLevel == Command.firstFeatureLevel
            ? options.commandSet.level : options.commandSet.levelRaisedAtOnce
    }

    /// Raises the cluster's feature level as far as requested, if all members, learners included, are recorded as supporting it.
    mutating func keepFeatureLevel(_ effects: inout Effects) {
        if levelRequests.wanted > 0 { levelRequests.keepWanted(by: pending.held.requests) }
        let wanted = max(automaticFeatureLevel, levelRequests.wanted)
        guard state.featureLevel < wanted, mode == .serving, !isDiskFull,
            let common = state.members.featureLevel(of: raft.configuration.members.map(\.rawValue))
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
        } else if level <= levelRequests.wanted, let leader = reachableLeader {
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
        if options.commandSet.allowsEverything(at: state.featureLevel, bytesMax: command.count) { return true }
        let isKnown = options.commandSet.levelNeeded(by: command) <= state.featureLevel
        #if Mutations
            if !isKnown, hasMutation(.ignoresFeatureLevel) { return true }
        #endif
        return isKnown
    }

    /// Returns the writes that every member supports. Rejects the others, or holds them if the level will be raised soon.
    @inline(__always)
    mutating func withholdNewKinds(from writes: [Request], _ effects: inout Effects) -> [Request] {
        let longest = writes.reduce(0) { max($0, $1.commandBytes) }
        if options.commandSet.allowsEverything(at: state.featureLevel, bytesMax: longest) { return writes }
        var allowed: [Request] = []
        for request in writes {
            guard case .write(let command) = request.operation else { continue }
            if let level = Command.featureLevelRaised(by: command), level > state.featureLevel {
                withhold(request, level, raises: true, &effects)
            } else if !mayLog(command) {
                withhold(request, options.commandSet.levelNeeded(by: command), raises: false, &effects)
            } else {
                allowed.append(request)
            }
        }
        return allowed
    }

    private mutating func withhold(_ request: Request, _ level: UInt32, raises: Bool, _ effects: inout Effects) {
        let behind = raft.configuration.members.filter { (state.members[$0.rawValue]?.featureLevel ?? 0) < level }
        // Members are recorded soon after a leader is elected. So a new cluster holds requests that it will support in a moment.
        let isNew = levelRequests.isLeaderNew(at: ticks, electionTicks: options.electionTicks)
        let isExpected = behind.allSatisfy { isNew && state.members[$0.rawValue] == nil }
        // A member whose state lacks its own release has not caught up, and knows neither the level nor the other members.
        var isCatchingUp = level <= options.commandSet.level && (state.members[id.rawValue]?.featureLevel ?? 0) < level
        #if Mutations
            if isCatchingUp, hasMutation(.judgesLevelByOldState) { isCatchingUp = false }
        #endif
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
