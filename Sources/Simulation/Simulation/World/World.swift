internal import Bytes
internal import Coordination
internal import Determinism
internal import MVCC
internal import Raft
internal import Replica
internal import Storage

/// Members with their real replicas on simulated disks, clocks and links, in one thread and from one seed.
///
/// Everything that happens is an event at some moment. The part that schedules the event draws the moment from its own random stream.
///
/// The world owns three parts: ``workloads`` send requests, ``faults`` injects faults, and ``consensus`` checks the members.
final class World {
    /// Receives a member's response. The number is the request ID minus the first one of the receiver's range.
    typealias ResponseHandler = (_ number: UInt64, Reply, SimulatedMember) -> Void

    /// The event of a part. A struct, because a generic table would allocate a wrapper for a bare closure.
    private struct Action {
        let perform: () -> Void
    }

    // Properties that most events use are unchecked for speed. Accesses to them never overlap.

    let options: RunOptions
    @exclusivity(unchecked) var random: RandomStreams
    /// Simulated time in nanoseconds.
    @exclusivity(unchecked) private(set) var now: UInt64 = 1_000_000_000
    @exclusivity(unchecked) var events = EventQueue<WorldEvent>()
    @exclusivity(unchecked) private var actions = SlotTable<Action>()

    @exclusivity(unchecked) private(set) var members: [SimulatedMember] = []
    let bootstrap: Configuration
    /// Whether all members tick at the same moments.
    @exclusivity(unchecked) var ticksTogether = false
    /// Decides at the end of each pause whether the member processes its overdue tick before the input that has arrived.
    var ticksFirstAfterPause = { false }

    @exclusivity(unchecked) var network: SimulatedNetwork
    /// Whether the connection that one member opened to another is up: a row for each member that opens connections.
    @exclusivity(unchecked) var links: [Bool] = []
    /// When each link was last disconnected.
    var disconnectedAt: [Int: UInt64] = [:]
    @exclusivity(unchecked) var underway = SlotTable<MessageInFlight>()
    /// Every incarnation of each member, in order, for repeated messages.
    var incarnations: [Int: [(began: UInt64, sender: Sender)]] = [:]
    /// The last TimeoutNow request from each member to each other one, by sender and receiver.
    var timeoutNowRequests: [Int: [Int: Message]] = [:]
    var rejections: [(PeerRejection, MemberID)] = []

    @exclusivity(unchecked) private(set) var violations: [Violation] = []
    @exclusivity(unchecked) var trace: Trace
    @exclusivity(unchecked) var counters = Counters()
    @exclusivity(unchecked) var marks = Marks()

    /// Nil only during initialisation, because the parts refer to the world.
    @exclusivity(unchecked) private var parts:
        (consensus: ConsensusChecker, faults: FaultInjector, workloads: Workloads)?
    @exclusivity(unchecked) var observers: [any MemberObserver] = []
    /// Sorted by the first request ID of their ranges.
    private var responseHandlers: [(first: UInt64, handle: ResponseHandler)] = []

    init(_ options: RunOptions, trace: Trace) {
        self.options = options
        self.trace = trace
        random = RandomStreams(seed: options.seed)
        network = options.makeNetwork()
        let ids = (1...UInt64(options.members)).map { MemberID($0) }
        bootstrap = Configuration(voters: ids, addresses: ids.map(Self.address))
        for _ in 0..<options.members { addMachine() }
        parts = (ConsensusChecker(self), FaultInjector(self), Workloads(self))
    }

    // MARK: Parts

    var consensus: ConsensusChecker {
        guard let part = parts?.consensus else { unreachable("no part uses another in its initialiser") }
        return part
    }

    var faults: FaultInjector {
        guard let part = parts?.faults else { unreachable("no part uses another in its initialiser") }
        return part
    }

    var workloads: Workloads {
        guard let part = parts?.workloads else { unreachable("no part uses another in its initialiser") }
        return part
    }

    /// Reserves the request IDs from `first` up to the next reserved range, and passes their responses to the handler.
    func routeResponses(from first: UInt64, to handler: @escaping ResponseHandler) {
        invariant(responseHandlers.allSatisfy { $0.first != first }, "a range of request IDs has one owner")
        responseHandlers.append((first, handler))
        responseHandlers.sort { $0.first < $1.first }
    }

    func deliver(_ response: RequestResult, from member: SimulatedMember) {
        guard let handler = responseHandlers.last(where: { $0.first <= response.id.number }) else {
            unreachable("the key-value workload owns the request IDs from 0")
        }
        if case .applied(let outcome) = response.result { checkKeysKept(by: outcome, of: member) }
        handler.handle(response.id.number - handler.first, response.result, member)
    }

    /// V6: every member builds the result of a write, so the result may retain only a few of the keys that the write
    /// has read.
    private func checkKeysKept(by outcome: Outcome, of member: SimulatedMember) {
        guard outcome.replay == .none, case .success(.transaction(let transaction)) = outcome.result else { return }
        var (keys, bytes) = (0, 0)
        for case .range(let range, _) in transaction.results {
            guard case .ready(let found) = range.found else { continue }
            (keys, bytes) = (keys + found.count, found.reduce(bytes) { $0 + $1.key.count })
        }
        // The store executes a compare-and-set in one step, and keeps the one key that it reads.
        if transaction.results.count == 1, keys == 1 { return }
        if bytes > member.options.keyBytesKept {
            violate(
                .v6, "a result of m\(member.index + 1) keeps \(bytes) bytes of keys, of \(member.options.keyBytesKept)")
        }
    }

    // MARK: Machines

    /// The leader with the highest term, if there is one.
    var leader: Int? {
        members.filter { $0.facts.isLeader && $0.isUp }.max { $0.facts.term < $1.facts.term }?.index
    }

    /// The indexes of all members that were not removed.
    var currentMembers: [Int] { members.filter { !$0.isBarred }.map(\.index) }

    static func address(_ id: MemberID) -> Configuration.Address {
        Configuration.Address(member: id, peerURLs: ["http://10.0.0.\(id.rawValue):2380"])
    }

    /// Adds a machine with an empty disk, without starting it.
    @discardableResult
    func addMachine() -> SimulatedMember {
        let index = members.count
        let member = SimulatedMember(
            index: index, options: options.replica, latency: options.baseline.disk,
            clock: options.makeClock(member: index))
        members.append(member)
        var grown = [Bool](repeating: false, count: members.count * members.count)
        for from in 0..<index {
            for to in 0..<index { grown[from * members.count + to] = links[from * index + to] }
        }
        links = grown
        return member
    }

    // MARK: Time

    func later(_ nanoseconds: UInt64) -> Instant { Instant(nanoseconds: now + nanoseconds) }

    /// Starts all members, and schedules the clients and faults.
    func begin() {
        RollingUpgrade(self).begin()
        for member in members { start(member) }
        for workload in workloads.all { workload.begin() }
        faults.begin()
    }

    /// An event that calls the closure. It may happen only once.
    func event(calling action: @escaping () -> Void) -> WorldEvent {
        .action(slot: actions.insert(Action(perform: action)))
    }

    func schedule(at due: Instant, _ action: @escaping () -> Void) { events.insert(event(calling: action), due: due) }

    /// Processes all events until the given moment, or until an invariant is violated.
    func run(until end: UInt64) {
        let end = Instant(nanoseconds: end)
        while violations.isEmpty, let (due, event) = events.popFirst(dueBy: end) {
            now = max(now, due.nanoseconds)
            happen(event)
            if counters[.events] > options.eventsMax {
                violate(.v6, "the run does not end: more than \(options.eventsMax) events until now")
            }
        }
        if violations.isEmpty { now = max(now, end.nanoseconds) }
    }

    /// Processes events until the condition holds, which is checked periodically. False if it does not hold within the time limit.
    func run(nanoseconds: UInt64, until condition: () -> Bool) -> Bool {
        let end = now + nanoseconds
        while violations.isEmpty {
            if condition() { return true }
            guard now < end else { return false }
            run(until: min(end, now + options.electionNanoseconds / 4))
        }
        return false
    }

    private func happen(_ event: WorldEvent) {
        counters[.events] += 1
        switch event {
        case .tick(let index, let incarnation):
            guard isDue(event, at: index, incarnation) else { return }
            tick(members[index])
        case .proceed(let index, let incarnation):
            guard isDue(event, at: index, incarnation) else { return }
            members[index].isProceeding = false
            step(members[index], .proceed)
        case .disk(let index, let lane, let incarnation, let ticket):
            guard members[index].lanes[lane].ticket == ticket, isDue(event, at: index, incarnation) else { return }
            operate(members[index], lane)
        case .retryRecovery(let index, let incarnation):
            guard isDue(event, at: index, incarnation) else { return }
            retryRecovery(members[index])
        case .arrival(let slot): arrive(slot, event)
        case .dial(let from, let to, let incarnation):
            guard isDue(event, at: from, incarnation) else { return }
            dial(members[from], members[to])
        case .disconnect(let from, let to, let incarnation, let isRefused):
            guard isDue(event, at: from, incarnation) else { return }
            disconnect(members[from], members[to], isRefused: isRefused)
        case .rejectedByPeer(let rejection, let index, let incarnation):
            guard isDue(event, at: index, incarnation) else { return }
            step(members[index], .rejectedByPeer(rejections[rejection].0, by: rejections[rejection].1))
        case .start(let index): start(members[index])
        case .losePower(let index): losePower(members[index])
        case .action(let slot):
            let action = actions[slot]
            actions.remove(slot)
            action?.perform()
        }
    }

    /// Whether a member's event may happen now: its incarnation must be current, and the member neither paused nor busy. Events that have to wait are
    /// postponed.
    func isDue(_ event: @autoclosure () -> WorldEvent, at index: Int, _ incarnation: UInt32) -> Bool {
        let member = members[index]
        guard member.incarnation == incarnation else { return false }
        if member.isPaused {
            member.backlog.append(event())
            return false
        }
        if member.busyUntil > now {
            events.insert(event(), due: Instant(nanoseconds: member.busyUntil))
            return false
        }
        return true
    }

    // MARK: Reporting

    /// Writes a line to the trace. It is not part of the hash.
    func log(_ text: @autoclosure () -> String) { trace.log(now, text()) }

    /// The state of all members, for the analysis of a failure.
    var memberSummary: String {
        let lines = members.map { member -> String in
            let name = "m\(member.index + 1)"
            guard let node = member.process?.replica else {
                return
                    "\(name): down, \(member.failure.map { "\($0)" } ?? (member.recovery == nil ? "stopped" : "starting"))"
            }
            let raft = node.raft
            return "\(name): \(raft.role) term \(raft.term.number) leader \(raft.leader?.rawValue ?? 0)"
                + " log \(raft.firstIndex.position)...\(raft.lastIndex.position) durable \(raft.durableIndex.position)"
                + " commit \(raft.commitIndex.position) applied \(raft.appliedIndex.position)/\(node.state.appliedIndex)"
                + " pending \(node.requestsPending) paused \(member.isPaused)"
                + " voters \(raft.configuration.voters.map(\.rawValue)) outgoing \(raft.configuration.outgoing.map(\.rawValue))"
                + " flow \(raft.memberStatuses.map { "\($0.member)>\($0.match.position):\($0.flow)" })"
        }
        return lines.joined(separator: "\n")
    }

    func violate(_ invariant: Invariant, _ finding: String) {
        let violation = Violation(invariant, at: now, finding)
        violations.append(violation)
        log("violated: \(violation)")
        trace.record(TraceEvent(now, .violated, 0, violation.description))
    }
}
