internal import ChaosCore
internal import EtcdAPI
internal import LinuxSystem
internal import LocalCluster

/// The effects of faults on each member.
extension NemesisDriver {
    func victims(of plannedFault: PlannedFault) -> [Int] {
        let running = cluster.running.sorted()
        switch plannedFault.target {
        case .leader: return monitor.leader(among: cluster.running).map { [$0] } ?? []
        case .follower:
            guard let leader = monitor.leader(among: cluster.running) else { return [] }
            let followers = running.filter { $0 != leader }
            return followers.isEmpty ? [] : [followers[Int(plannedFault.choice % UInt64(followers.count))]]
        case .all:
            if plannedFault.nemesis == .copy { return StartedCopies.pair(of: running, choice: plannedFault.choice) }
            return [.kill, .power].contains(plannedFault.nemesis) ? cluster.alive.sorted() : running
        }
    }

    /// Starts a fault and returns its details for the output.
    func injectDamage(_ members: [Int], _ plannedFault: PlannedFault) throws(SystemError) -> String {
        switch plannedFault.nemesis {
        case .kill, .damage: for member in members { try cluster.kill(member) }
        case .pause: for member in members { try cluster.pause(member) }
        case .power:
            let counts = try cluster.cutPower(of: members, keeping: Int(plannedFault.choice % 1_000))
            if counts.contains(where: { $0 > 0 }) { unnoticed.remove(.power) }
            return "discarded writes: \(counts.map { "\($0)" }.joined(separator: ", "))"
        case .clock:
            let jumps = members.map { (member: $0, jump: ClockFault.jump(plannedFault.choice, of: $0)) }
            for (member, jump) in jumps { cluster.kernel(of: member)?.setTimeOfDay(wrongBy: jump) }
            return "time of day wrong by \(jumps.map { "\($0.jump.components.seconds) s" }.joined(separator: ", "))"
        case .disk:
            let isFull = plannedFault.choice.isMultiple(of: 2)
            for member in members { cluster.breakDisk(of: member, isFull ? .full : .fails) }
            return isFull ? "disk full" : "fsync fails"
        case .partition, .slow, .flap, .clients, .transfer, .rolling, .members, .compact, .copy, .setback, .overload:
            break
        }
        return ""
    }

    /// Ends a fault.
    ///
    /// - Parameter pid: the process that was affected, so that a later one is not resumed instead.
    func repair(_ member: Int, _ plannedFault: PlannedFault, pid: Int32?) throws(SystemError) {
        switch plannedFault.nemesis {
        case .kill, .damage, .power: try cluster.start(member)
        case .pause: if cluster.pid(of: member) == pid { try cluster.resume(member) }
        case .clock:
            cluster.kernel(of: member)?.setTimeOfDay(wrongBy: .zero)
            if cluster.kernel(of: member)?.hasLiedAboutTime == true { unnoticed.remove(.clock) }
        case .disk:
            if cluster.kernel(of: member)?.hasRejected == true { unnoticed.remove(.disk) }
            try cluster.repairDisk(of: member, keeping: Int(plannedFault.choice % 1_000))
        case .partition, .slow, .flap, .clients, .transfer, .rolling, .members, .compact, .copy, .setback, .overload:
            break
        }
    }

    /// Returns nil if the fault is not an operator action, or if the action is not possible now.
    func operatorAction(_ plannedFault: PlannedFault, _ members: [Int]) throws(SystemError) -> (any OperatorAction)? {
        switch plannedFault.nemesis {
        case .kill, .pause, .partition, .slow, .flap, .clients, .damage, .clock, .disk, .power, .overload: return nil
        case .transfer:
            let others = cluster.running.subtracting(members).sorted().compactMap { monitor.identity(of: $0) }
            guard !others.isEmpty else { return nil }
            let transfer = LeadershipTransfer(
                leader: cluster.layout.members[members[0] - 1].clientAddress,
                successor: others[Int(plannedFault.choice % UInt64(others.count))])
            return try BackgroundCallAction("transfer") { try transfer.run() }
        case .rolling: return RollingRestart(members, cluster, monitor)
        case .members:
            return try MemberReplacement(members[0], asLearner: plannedFault.choice.isMultiple(of: 2), cluster, monitor)
        case .compact:
            let compaction = HistoryCompaction(members: cluster.present, options: options, evidenceStore: evidenceStore)
            return try BackgroundCallAction("compact") { try compaction.run() }
        case .copy: return try StartedCopies(of: members, cluster)
        case .setback:
            // Other nemeses may kill or isolate the members that know what this member had acknowledged.
            let isCertain = options.nemeses.allSatisfy(\.isOperatorAction)
            let others = cluster.running.subtracting(members).sorted()
            let hasAbsent = isCertain && (plannedFault.choice / 2).isMultiple(of: 2) && !others.isEmpty
            return try DiskReturn(
                members[0], whole: plannedFault.choice.isMultiple(of: 2),
                isReported: isCertain && !hasAbsent && plannedFault.target == .follower,
                absent: hasAbsent ? others[Int(plannedFault.choice / 4 % UInt64(others.count))] : nil, cluster, monitor)
        }
    }
}

/// Asks the leader to transfer leadership to another member.
struct LeadershipTransfer: Sendable {
    /// Longer than an election.
    private static let timeout = Duration.seconds(5)

    let leader: SocketAddress
    /// The member ID of the new leader.
    let successor: UInt64

    func run() throws(CallError) {
        let _: MoveLeaderResponse = try UnaryClient(address: leader).call(
            .moveLeader, MoveLeaderRequest(targetID: successor), timeout: Self.timeout)
    }
}

/// An operator action that consists of one background call.
final class BackgroundCallAction: OperatorAction {
    private let backgroundRequest: BackgroundCall<String?>

    /// - Parameter body: throws the reason if the action fails.
    init(_ name: String, _ body: @escaping @Sendable () throws -> Void) throws(SystemError) {
        backgroundRequest = try BackgroundCall(name) {
            do {
                try body()
                return nil
            } catch {
                return "\(error)"
            }
        }
    }

    func tick() -> OperatorActionProgress {
        guard let failure = backgroundRequest.result else { return .going }
        return failure.map { .failed($0) } ?? .done
    }
}

/// Reads the history from every member and then compacts it.
struct HistoryCompaction: Sendable {
    private static let timeout = Duration.seconds(5)
    /// The time limit in nanoseconds for each call, including delays by other faults.
    private static let timeLimit: UInt64 = 20_000_000_000

    let members: [MemberSpec]
    let options: RunOptions
    let evidenceStore: EvidenceStore

    func run() throws {
        let retryLoop = RetryLoop(timeLimit: Self.timeLimit) { false }
        let revision = try evidenceStore.read(members, options, retryLoop)
        let clients = members.map { UnaryClient(address: $0.clientAddress) }
        var turn = 0
        try retryLoop.call { () throws(CallError) in
            turn += 1
            try Self.compact(revision, clients[turn % clients.count])
        }
    }

    private static func compact(_ revision: Int64, _ client: UnaryClient) throws(CallError) {
        do throws(CallError) {
            let _: CompactionResponse = try client.call(
                .kvCompact, CompactionRequest(revision: revision, physical: true), timeout: timeout)
        } catch {
            // An earlier attempt may have succeeded although its response was lost.
            guard error.etcdError == .compacted else { throw error }
        }
    }
}

/// Stops the members like an operator and restarts them, each after the previous one is healthy.
///
///     healthy ─► ending ─► healthy ─► … ─► done
final class RollingRestart: OperatorAction {
    private enum State {
        /// Waits until all members follow one leader, based on responses after this time.
        case settling(since: UInt64)
        case ending(member: Int, pid: Int32?)
    }

    /// The time limit in nanoseconds until the members agree, including delays by other faults.
    private static let timeLimit: UInt64 = 30_000_000_000

    private let cluster: ChaosCluster
    private let monitor: ClusterMonitor
    private var rest: ArraySlice<Int>
    private var state = State.settling(since: Clocks.monotonic())

    init(_ members: [Int], _ cluster: ChaosCluster, _ monitor: ClusterMonitor) {
        self.cluster = cluster
        self.monitor = monitor
        rest = members[...]
    }

    func tick() throws(SystemError) -> OperatorActionProgress {
        switch state {
        case .settling(let since):
            guard monitor.isAgreed(memberCount: cluster.present.count, since: since) else {
                guard Clocks.monotonic() - since > Self.timeLimit else { return .going }
                return .failed("the members did not follow one leader within \(Seconds.text(Self.timeLimit))")
            }
            guard let member = rest.popFirst() else { return .done }
            state = .ending(member: member, pid: cluster.pid(of: member))
            cluster.awaitEnd(of: member)
            try cluster.requestStop(member)
        case .ending(let member, let pid):
            // Another fault may have killed and restarted the member in the meantime.
            guard cluster.pid(of: member) != pid else { return .going }
            cluster.forgetGoodEnd(of: member)
            try cluster.start(member)
            state = .settling(since: Clocks.monotonic())
        }
        return .going
    }
}
