internal import Determinism
internal import Raft
internal import Replica
internal import StorageTestKit

/// Begins and ends the planned faults. A fault is identified by its index in ``plan``.
///
/// Extensions implement the kinds of faults. A fault that has its own state is a separate type, which lives as long as it has a scheduled event.
final class FaultInjector: EventHandler {
    enum Event {
        case faultBegins(Int)
        case faultEnds(Int)
        /// The links of one member fail during a swizzle.
        case clog(Swizzle.Clog, fault: Int)
        case oldRequest(fault: Int)
        case missedElection(fault: Int, follower: Int)
        /// The operator requests changes from a new leader.
        case requestChanges(fault: Int, member: Int, incarnation: UInt32)
    }

    /// An action that ends a fault.
    enum Cleanup {
        case release(Int)
        case resume(Int)
        case wake(Int)
        case restoreDisk(Int)
        case speedUpDisk(Int)
        case speedUp(Int)
        case reachable(Int)
        case depart(Int)
        case rejoin(Int)
        case lift(NetworkLayer.ID)
        /// Messages that wait on a slow link are lost with its connection.
        case reset(from: Int, to: Int)
        case stopReplaying
    }

    private struct Trigger {
        var fault: Int
        var trigger: TriggerPoint
        var effect: TriggeredFault
    }

    unowned(unsafe) let world: World
    let plan: [PlannedFault]
    let clusterOperator: ClusterOperator
    /// True when no more faults begin.
    private(set) var isOver = false
    private var cleanups: [[Cleanup]]
    /// Faults that wait for the message that triggers them. Unchecked for speed: each message reads it.
    @exclusivity(unchecked) private var triggers: [Trigger] = []
    /// For each member, the number of faults that keep clients from it.
    private var clientCuts: [Int] = []

    init(_ world: World) {
        self.world = world
        plan = world.options.plan
        clusterOperator = ClusterOperator(world)
        cleanups = [[Cleanup]](repeating: [], count: plan.count)
    }

    func begin() {
        for (index, fault) in plan.enumerated() {
            schedule(.faultBegins(index), due: Instant(nanoseconds: fault.begins))
        }
    }

    func handle(_ event: Event) {
        switch event {
        case .faultBegins(let index): beginFault(index)
        case .faultEnds(let index): endFault(index)
        case .clog(let clog, let fault):
            if !isOver { add(.lift(world.network.add(clog.layer(among: world.nodes))), to: fault) }
        case .oldRequest(let fault): continueOldRequest(fault)
        case .missedElection(let fault, let follower): beginElection(missedBy: follower, fault)
        case .requestChanges(let fault, let index, let incarnation):
            if isDue(event, at: index, incarnation) { requestChanges(of: members[index], by: fault) }
        }
    }

    // MARK: Start and end

    private func beginFault(_ index: Int) {
        let fault = plan[index]
        guard !isOver else { return }
        var chance = SplitMix64(seed: fault.seed)
        world.log("fault \(fault.number): \(fault.kind) until \(Trace.stamp(fault.ends))")
        guard begin(fault, index, &chance) else { return }
        world.counters[fault.kind.class.counter] += 1
        world.trace.record(TraceEvent(now, .faultBegan, other: fault.number, "\(fault.kind.class): \(fault.kind)"))
        schedule(.faultEnds(index), due: Instant(nanoseconds: max(fault.ends, now)))
    }

    /// False if the fault is not possible at the moment.
    private func begin(_ fault: PlannedFault, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        switch fault.kind.class {
        case .network: beginNetworkFault(fault, index, &chance)
        case .process: beginProcessFault(fault.kind, index, &chance)
        case .clock: beginClockFault(fault.kind, index, &chance)
        case .disk: beginDiskFault(fault, index, &chance)
        case .damage:
            switch fault.kind {
            case .loneRepair: LoneRepairFault(world).begin(fault, index, &chance)
            case .corruption: beginCorruption(&chance)
            case .snapshotDamage(let target): beginSnapshotDamage(target, index, &chance)
            case .setBack: SetBackFault(world).begin(fault, index, &chance)
            case .setBackToUncommitted: SetBackFault(world).beginWithUncommittedEntries(index, &chance)
            case .startCopy: DirectoryCopyFault(world).begin(index, &chance)
            default: beginDamage(fault.kind, index, &chance)
            }
        case .membership: beginMembershipChange(fault.kind, index, &chance)
        case .load:
            if case .burst(let requests) = fault.kind {
                world.workloads.keyValue.burst(requests, &chance)
            } else {
                false
            }
        }
    }

    private func endFault(_ index: Int) {
        world.trace.record(TraceEvent(now, .faultEnded, other: plan[index].number))
        cleanUp(index)
    }

    func endAllFaults() {
        isOver = true
        for index in plan.indices { endFault(index) }
        world.network.heal()
        world.network.options = BaselineConditions.fair.network
        for member in members where !member.isBeyondRepair { member.disk.faults = .init() }
    }

    // MARK: Cleanup

    func add(_ cleanup: Cleanup, to fault: Int) { cleanups[fault].append(cleanup) }

    /// Undoes what a fault has done so far.
    func cleanUp(_ fault: Int) {
        triggers.removeAll { $0.fault == fault }
        let pending = cleanups[fault]
        cleanups[fault] = []
        for cleanup in pending { apply(cleanup) }
    }

    private func apply(_ cleanup: Cleanup) {
        switch cleanup {
        case .release(let member):
            members[member].holds = max(0, members[member].holds - 1)
            members[member].crashPoint = nil
            world.start(members[member])
        case .resume(let member): world.resume(members[member])
        case .wake(let member):
            members[member].clock.resume(at: Instant(nanoseconds: now))
            world.resume(members[member])
        case .restoreDisk(let member): members[member].disk.faults = .init()
        case .speedUpDisk(let member): world.speedUpDisk(of: members[member])
        case .speedUp(let member): members[member].stepNanoseconds = 0
        case .reachable(let member): cutFromClients(member, by: -1)
        case .depart(let member):
            world.step(members[member], .close)
            world.events.insert(.start(member: member), due: later(2 * world.options.electionNanoseconds))
        case .rejoin(let member): rejoin(members[member])
        case .lift(let layer): world.network.remove(layer)
        case .reset(let from, let to):
            world.network.reset(from: world.node(from), to: world.node(to))
            world.loseConnection(from: members[from], to: members[to], isRefused: false, after: 0)
        case .stopReplaying: world.network.options.replays = world.options.replays
        }
    }

    // MARK: Targets

    /// Selects the members that a fault hits, among those that are up. Each fault does this when it begins.
    func hit(_ target: Target, _ chance: inout SplitMix64) -> [SimulatedMember] {
        let up = members.filter { $0.isUp && !$0.isBarred }.map(\.index)
        return target.choose(among: up, leader: leader, voters: configuration.voters.count, &chance).map { members[$0] }
    }

    // MARK: Clients

    func isCutFromClients(_ member: Int) -> Bool { member < clientCuts.count && clientCuts[member] > 0 }

    func cutFromClients(_ member: Int, by count: Int) {
        while clientCuts.count <= member { clientCuts.append(0) }
        clientCuts[member] += count
    }

    // MARK: Triggered faults

    /// Makes a fault wait for a message.
    func arm(_ effect: TriggeredFault, at trigger: TriggerPoint, by fault: Int) {
        triggers.append(Trigger(fault: fault, trigger: trigger, effect: effect))
    }

    /// Called for each message that a member sends. Starts the fault that waits for such a message.
    func triggerFault(_ envelope: PeerEnvelope, from sender: SimulatedMember) {
        guard !triggers.isEmpty, case .raft(let message) = envelope.message,
            let place = triggers.firstIndex(where: { $0.trigger.isMet(by: message) })
        else { return }
        let waiting = triggers.remove(at: place)
        world.log("trigger \(waiting.trigger): m\(sender.index + 1) \(waiting.effect)")
        switch waiting.effect {
        case .losesPower:
            hold(sender, waiting.fault)
            world.losePower(sender)
        case .stops:
            hold(sender, waiting.fault)
            world.stop(sender)
        case .isIsolated: isolate(sender.index, by: waiting.fault)
        case .isPaused:
            world.pause(sender)
            add(.resume(sender.index), to: waiting.fault)
        case .receiverLosesPower:
            guard let receiver = members.first(where: { $0.id == envelope.to }), receiver.isUp else { return }
            hold(receiver, waiting.fault)
            receiver.crashPoint = .beforeFlush(after: 0)
        case .isAskedForChange:
            schedule(
                .requestChanges(fault: waiting.fault, member: sender.index, incarnation: sender.incarnation),
                due: later(world.random.members.draw(below: Self.hasteNanoseconds)))
        }
    }

    /// About the time that a new leader needs to commit its first entry.
    private static let hasteNanoseconds: UInt64 = 2_000_000
}
