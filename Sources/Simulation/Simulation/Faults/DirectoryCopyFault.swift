internal import Determinism
internal import Raft
internal import Replica
internal import Storage
internal import StorageTestKit

/// A copy of a member's directory, started on another machine.
private struct StartedCopy {
    /// The index of the original member.
    var member: Int
    var disk: SimulatedDisk
    var replica: ReplicaNode
    /// The indexes of the members that accept the copy's connection.
    var letIn: Set<Int> = []
    var turns = 0
}

/// Starts copies of directories while their members run.
///
/// The other members dial the original member's address, so the copy receives nothing. Members that are connected to the original reject the
/// copy; the rest accept its connection and process its messages. This must not exclude the original member.
final class DirectoryCopyFault: WorldPart {
    unowned let world: World
    /// Nil after the copy has stopped.
    private var running: StartedCopy?

    init(_ world: World) { self.world = world }

    func begin(_ index: Int, _ chance: inout SplitMix64) -> Bool {
        let candidates = members.filter {
            $0.isUp && !$0.isLost && !$0.wasDiskDamaged && $0.oracle.durable.term > 0 && configuration.contains($0.id)
        }
        guard !candidates.isEmpty, configuration.voters.count > 1 else { return false }
        let member = chance.pick(candidates)
        var disk = member.disk
        disk.faults = DiskFaults()
        _ = disk.crash(.losesAll, using: &chance)
        guard let replica = start(&disk, of: member, &chance) else { return false }
        running = StartedCopy(member: member.index, disk: disk, replica: replica)
        world.schedule(at: later(member.options.tickNanoseconds)) { self.advanceCopy(index) }
        world.log("a copy of m\(member.index + 1) is started")
        return true
    }

    private func start(
        _ disk: inout SimulatedDisk, of member: SimulatedMember, _ chance: inout SplitMix64
    ) -> ReplicaNode? {
        var replicaOptions = member.options
        replicaOptions.commandSet = world.commandSet(of: member)
        replicaOptions.reportsConsensusSteps = false
        var recovery = ReplicaRecovery(
            member: member.id, options: replicaOptions,
            storage: DurableLog(
                options: world.options.storage,
                identity: Identity(clusterID: World.clusterID, memberID: member.id, storeID: chance.next() | 1)),
            start: member.isJoiner ? .existingCluster : .newCluster(world.bootstrap), seed: chance.next())
        var progress = recovery.begin(now: later(0))
        while case .working(let operations) = progress {
            guard !operations.isEmpty else { return nil }
            progress = recovery.completed(operations.map { disk.perform($0) }, now: later(0))
        }
        guard case .ready(var replica, _, let operations) = progress else { return nil }
        carryOut(operations, on: &disk, of: &replica)
        return replica
    }

    private func carryOut(
        _ operations: [DiskOperation], on disk: inout SimulatedDisk, of replica: inout ReplicaNode
    ) {
        var operations = operations
        while !operations.isEmpty {
            operations = replica.step(.disk(operations.map { disk.perform($0) }), now: later(0)).disk
        }
    }

    private func advanceCopy(_ index: Int) {
        guard !world.faults.isOver, world.faults.plan[index].ends > now, var copy = running.take() else {
            return
        }
        var inputs: [Replica.Input] = []
        for peer in members where peer.index != copy.member && peer.isUp && configuration.contains(peer.id) {
            let isLetIn = copy.letIn.contains(peer.index)
            if let rejectionReason = rejectionReason(of: peer, to: copy) {
                copy.letIn.remove(peer.index)
                if isLetIn { inputs.append(.disconnected(peer.id)) }
                // Members dial again after a second at most.
                if isLetIn || copy.turns % 50 == 0 {
                    inputs.append(
                        .rejectedByPeer(PeerRejection(copy.replica.sender, because: rejectionReason), by: peer.id))
                }
            } else if !isLetIn {
                copy.letIn.insert(peer.index)
                inputs.append(.connected(peer.id))
            }
        }
        copy.turns += 1
        for input in inputs + [.tick] {
            let effects = copy.replica.step(input, now: later(0))
            carryOut(effects.disk, on: &copy.disk, of: &copy.replica)
            for envelope in effects.send {
                let peer = Int(envelope.to.rawValue) - 1
                guard copy.letIn.contains(peer), members[peer].isUp else { continue }
                world.step(members[peer], .received([envelope.message], from: copy.replica.sender))
            }
            for event in effects.events {
                guard case .failed(let failure) = event else { continue }
                return copyStopped(copy, failure)
            }
        }
        world.schedule(at: later(members[copy.member].options.tickNanoseconds)) { self.advanceCopy(index) }
        running = copy
    }

    /// Why the peer's transport or replica rejects the copy; nil if it accepts the copy.
    private func rejectionReason(of peer: SimulatedMember, to copy: StartedCopy) -> PeerRejectionReason? {
        if world.isLinked(peer.index, copy.member) { return .memberInUse }
        return peer.process?.replica.rejectionReason(for: copy.replica.sender)
    }

    private func copyStopped(_ copy: StartedCopy, _ failure: ReplicaError) {
        world.log("the copy of m\(copy.member + 1) stops: \(failure)")
        switch failure {
        case .memberInUse, .directoryOutdated: world.marks.hit(.copyStopped)
        default: violate(.s15, "a copy of m\(copy.member + 1) stops without a cause: \(failure)")
        }
    }
}
