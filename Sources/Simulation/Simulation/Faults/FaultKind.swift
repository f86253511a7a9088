/// The members that a fault hits.
package enum Target: UInt8, CaseIterable, Hashable {
    case anyone
    case leader
    case follower
    case minority
    case half
    case majority
    case all
}

/// The links that a network partition cuts.
package enum NetworkPartitionShape: UInt8, CaseIterable, Hashable {
    /// Isolates one member.
    case one
    case leader
    case minority
    case halves
    /// Two halves that both reach one member.
    case bridge
    /// Each member reaches a different majority.
    case ring
    case chain
    /// All members reach only the one in the centre.
    case star
    /// One member can send but not receive.
    case deaf
    /// One member can receive but not send.
    case mute
    /// Only the direction from one member to another.
    case pair
}

/// The kinds of messages that a filter lets pass, or blocks.
package enum FilterShape: UInt8, CaseIterable, Hashable {
    case onlyVotes
    case onlyHeartbeats
    case noSnapshots
    case noForwards
    case noAppends
    case noVotes
}

/// The message that triggers a fault.
package enum TriggerPoint: UInt8, CaseIterable, Hashable {
    case vote
    case firstAppendOfTerm
    case configuration
    case snapshotHalfSent
    case timeoutNow
    case acknowledgement
}

/// What a triggered fault does to the sender of the message.
package enum TriggeredFault: UInt8, Hashable {
    case losesPower
    case stops
    case isIsolated
    case isPaused
    /// Not the sender: the receiver of the message loses power before the next flush of its log.
    case receiverLosesPower
    /// The operator requests one or two membership changes from the sender.
    case isAskedForChange

    /// The triggered faults that can happen to any process.
    static let ofProcesses: [TriggeredFault] = [.losesPower, .stops, .isIsolated, .isPaused, .receiverLosesPower]
}

/// What happens at a point of a client's call.
package enum AimedEffect: UInt8, CaseIterable, Hashable {
    /// A request, a response or the rest of a stream is lost, and perhaps the next requests.
    case cut
    /// The task of the call does not run for a moment.
    case pause
    /// The task of the call does not run until its workload has lost its session.
    case sessionLoss
    /// The process is killed or frozen, or its requests arrive late.
    case crash
    /// The task does not run until the operator has restored the cluster. This effect is never part of a fault plan.
    case restore
}

/// A kind of fault.
package enum FaultKind: Hashable {
    // Network.
    case cut(NetworkPartitionShape)
    /// Cuts and restores links periodically; the period is in nanoseconds.
    case flap(NetworkPartitionShape, period: UInt64)
    /// The links of half of the members fail one by one and return one by one.
    case swizzle
    case filter(FilterShape)
    /// All messages are slow, and some are lost or duplicated.
    case degradedNetwork
    /// Limits the bandwidth of a link.
    case slowLink(bytesPerSecond: UInt64)
    /// Messages to and from the other members take a fifth of an election timeout.
    case slowNetwork(Target)
    /// Closes all connections of one member.
    case reset(Target)
    /// Delivers old messages again.
    case replay(count: Int)
    /// Sometimes closes a connection of one member while a message is in flight.
    case fragile(Target)
    /// Clients cannot reach some members.
    case cutClients(Target)
    /// Only in runs whose leaders may read by leases.
    case leaseScenario(LeaderLeaseScenario)

    /// A follower misses an election, and learns of the new term from its first entry.
    case missedElection

    // Processes.
    case stop(Target)
    case losePower(Target)
    /// Power loss between the effects of one step.
    case losePowerWithin(Target, effects: Int)
    /// Each start ends in another crash, at any step of recovery.
    case crashLoop(Target, times: Int)
    case pause(Target)
    /// Each step takes this long.
    case slow(Target, nanoseconds: UInt64)
    /// Graceful stop: the member transfers leadership, closes and restarts.
    case depart(Target)
    /// Restarts with other timeouts and limits.
    case reconfigure(Target)
    case trigger(TriggerPoint, TriggeredFault)

    // Processes of clients, in whole runs.
    case killClients(Target)
    case pauseClients(Target)
    /// The clients reach no member.
    case isolateClients(Target)
    /// Responses reach the clients late, and then not at all.
    case delayClients(Target)
    /// Hits the calls that clients make meanwhile, at the points that `AimedFaults` chooses.
    case aimed(AimedEffect)

    // Clocks.
    case drift(Target, Drift)
    /// Suspends the machine: no process runs, and its monotonic clock stops.
    case suspend(Target)

    // Disks.
    case flushFails(Target)
    case writeFails(Target)
    case full(Target)
    case slowDisk(Target, factor: Int)
    case stall(Target)

    // Damage.
    case damage
    case wipe
    /// Damages one member while others fall behind. After its restart it reaches only those.
    case loneRepair
    /// Corrupts data of a running member.
    case corruption
    /// Damages the newest snapshots of some members; each still has the previous one.
    case snapshotDamage(Target)
    /// Sets a disk back to its earlier contents: all of it, or only the last segment.
    case setBack(lastSegmentAlone: Bool, whileOneIsAway: Bool)
    /// Sets the disk of a former leader back to a copy with entries that were never committed.
    case setBackToUncommitted
    /// Starts a copy of a member's directory while the member runs.
    case startCopy

    // Membership.
    case transfer
    case addMember
    case removeMember
    case replaceMember
    /// Requests membership changes from the next leader before it can have committed an entry.
    case hastyChange

    // Load.
    case burst(requests: Int)
    /// In whole runs: the process appears to use this percentage of its memory limit.
    case memoryShortage(Target, percent: Int)

    /// The classes of faults. Each run uses some of them.
    package enum Class: UInt8, CaseIterable, Hashable {
        case network
        case process
        case clock
        case disk
        case damage
        case membership
        case load
    }

    package var `class`: Class {
        switch self {
        case .cut, .flap, .swizzle, .filter, .degradedNetwork, .slowLink, .reset, .replay, .fragile, .cutClients,
            .leaseScenario, .missedElection, .isolateClients, .delayClients, .slowNetwork:
            .network
        case .stop, .losePower, .losePowerWithin, .crashLoop, .pause, .slow, .depart, .reconfigure, .trigger,
            .killClients, .pauseClients, .aimed:
            .process
        case .drift, .suspend: .clock
        case .flushFails, .writeFails, .full, .slowDisk, .stall: .disk
        case .damage, .wipe, .loneRepair, .corruption, .snapshotDamage, .setBack, .setBackToUncommitted, .startCopy:
            .damage
        case .transfer, .addMember, .removeMember, .replaceMember, .hastyChange: .membership
        case .burst, .memoryShortage: .load
        }
    }
}
