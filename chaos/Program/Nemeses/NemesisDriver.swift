internal import ChaosCore
internal import EtcdAPI
internal import FaultyNetwork
internal import LinuxSystem
internal import LocalCluster
internal import Synchronization

/// Injects the planned faults of all nemeses, and ends each one when its time is over.
///
///     lane: waiting ─► striking ─► waiting ─► … ─► done
///              └ no target for too long: the fault is skipped
final class NemesisDriver {
    private struct ActiveFault {
        var plannedFault: PlannedFault
        /// Nil if the fault affects processes.
        var networkFault: NetworkFault?
        /// Nil if the fault has a fixed duration.
        var operatorAction: (any OperatorAction)?
        var burst: LoadBurst?
        /// The affected members with their process IDs, so that the end of the fault does not affect a later process.
        var victims: [Int: Int32]
        var start: UInt64
        var due: UInt64
    }

    private struct Lane {
        var plannedFaults: ArraySlice<PlannedFault>
        var activeFault: ActiveFault?
    }

    /// In nanoseconds.
    private static let timeLimit = UInt64(FaultSchedule.timeLimit) * 1_000_000

    let options: RunOptions
    let cluster: ChaosCluster
    let monitor: ClusterMonitor
    private let progress: Progress
    let evidenceStore: EvidenceStore
    private let origin: UInt64
    /// When the last operator action ended.
    private var operatorIdleSince: UInt64 = 0
    private var lanes: [Lane]
    /// The conditions that the network has now.
    private var states: [NetworkLink: LinkCondition] = [:]
    /// Completed faults.
    private(set) var records: [FaultRecord] = []
    /// Nemeses whose faults no member has noticed yet, according to the injected system calls.
    var unnoticed: Set<Nemesis>

    /// - Parameters:
    ///   - evidenceStore: stores the history that is about to be compacted.
    ///   - origin: the start of the run on the monotonic clock.
    init(
        _ options: RunOptions, _ cluster: ChaosCluster, _ monitor: ClusterMonitor, _ progress: Progress,
        _ evidenceStore: EvidenceStore, origin: UInt64
    ) {
        self.options = options
        self.evidenceStore = evidenceStore
        self.cluster = cluster
        self.monitor = monitor
        self.progress = progress
        self.origin = origin
        for kernel in cluster.kernels { kernel.setDisk(kernel.usualDisk) }
        unnoticed = Set(options.nemeses.filter(\.isOfKernel))
        lanes = options.schedule.lanes.map { Lane(plannedFaults: $0[...]) }
    }

    /// The active faults, for the progress output.
    var text: String {
        let activeFaults = lanes.compactMap(\.activeFault).map {
            "\($0.plannedFault.nemesis.rawValue) \(Self.names($0.victims.keys.sorted()))"
        }
        return activeFaults.isEmpty ? "" : ", " + activeFaults.joined(separator: ", ")
    }

    /// Whether a fault is active.
    var isBusy: Bool { lanes.contains { $0.activeFault != nil } }

    /// - Parameter phaseStart: the start of the fault phase on the monotonic clock.
    func tick(phaseStart: UInt64) throws(SystemError) {
        for index in lanes.indices {
            let now = Clocks.monotonic()
            if let activeFault = lanes[index].activeFault {
                if let operatorAction = activeFault.operatorAction {
                    try look(operatorAction, lane: index)
                } else if now >= activeFault.due {
                    try heal(index)
                }
            } else if let plannedFault = lanes[index].plannedFaults.first {
                guard !plannedFault.nemesis.isOperatorAction || isNextOperatorAction(plannedFault) else { continue }
                let planned = max(
                    phaseStart + UInt64(plannedFault.start) * 1_000_000,
                    plannedFault.nemesis.isOperatorAction ? operatorIdleSince : 0
                )
                guard now >= planned else { continue }
                if try fall(plannedFault, lane: index, now: now) || now - planned > patience(for: plannedFault) {
                    lanes[index].plannedFaults.removeFirst()
                }
            }
        }
        reportNetwork()
    }

    /// How long a fault waits for its target. Other nemeses can keep the cluster without a leader for a long time, and
    /// a run in which a nemesis never hits the leader is inconclusive.
    private func patience(for plannedFault: PlannedFault) -> UInt64 {
        let hasHitLeader = records.contains { $0.nemesis == plannedFault.nemesis && $0.target == .leader }
        return plannedFault.target == .leader && !hasHitLeader ? 3 * Self.timeLimit : Self.timeLimit
    }

    /// Operator actions run one after the other, in the planned order.
    private func isNextOperatorAction(_ plannedFault: PlannedFault) -> Bool {
        lanes.allSatisfy { lane in
            guard let next = lane.plannedFaults.first, next.nemesis.isOperatorAction else {
                return lane.activeFault?.operatorAction == nil
            }
            return lane.activeFault == nil && next.start >= plannedFault.start
        }
    }

    private func look(_ operatorAction: any OperatorAction, lane: Int) throws(SystemError) {
        switch try operatorAction.tick() {
        case .going: return
        case .done: try heal(lane)
        case .failed(let reason):
            progress.note(
                "\(lanes[lane].activeFault?.plannedFault.nemesis.rawValue ?? "") injected no fault: \(reason)")
            lanes[lane].activeFault = nil
        }
        operatorIdleSince = Clocks.monotonic()
    }

    /// Combines the link conditions of all active faults and applies them.
    private func reportNetwork() {
        guard let network = cluster.network else { return }
        let now = Clocks.monotonic()
        var states: [NetworkLink: LinkCondition] = [:]
        for activeFault in lanes.compactMap(\.activeFault) {
            let new = activeFault.networkFault?.states(after: Int((now - activeFault.start) / 1_000_000)) ?? [:]
            states.merge(new) { $0.joined(with: $1) }
        }
        guard states != self.states else { return }
        self.states = states
        network.set(states)
    }

    /// Ends all active faults, except operator actions, which end on their own.
    func healAll() throws(SystemError) {
        for index in lanes.indices {
            lanes[index].plannedFaults = []
            if lanes[index].activeFault?.operatorAction == nil { try heal(index) }
        }
        reportNetwork()
    }

    private func fall(_ plannedFault: PlannedFault, lane: Int, now: UInt64) throws(SystemError) -> Bool {
        let members = victims(of: plannedFault)
        guard !members.isEmpty else { return false }
        var victims: [Int: Int32] = [:]
        for member in members { victims[member] = cluster.pid(of: member) }
        let networkFault = NetworkFault(plannedFault, against: members[0], of: cluster.layout.memberCount)
        let operatorAction = try operatorAction(plannedFault, members)
        guard operatorAction != nil || !plannedFault.nemesis.isOperatorAction else { return false }
        let burst =
            plannedFault.nemesis == .overload ? try LoadBurst(on: members.map { cluster.layout.members[$0 - 1] }) : nil
        let special = try injectDamage(members, plannedFault)
        lanes[lane].activeFault = ActiveFault(
            plannedFault: plannedFault, networkFault: networkFault, operatorAction: operatorAction, burst: burst,
            victims: victims, start: now,
            due: now + UInt64(plannedFault.duration) * 1_000_000)
        let manner = networkFault?.name ?? special
        let who = plannedFault.target == .all ? "" : "\(plannedFault.target.rawValue) "
        progress.note(
            "\(plannedFault.nemesis.rawValue)\(manner.isEmpty ? "" : " (\(manner))") \(who)\(Self.names(members))"
                + (operatorAction == nil ? " for \(plannedFault.duration) ms" : ""))
        return true
    }

    private func heal(_ lane: Int) throws(SystemError) {
        guard let activeFault = lanes[lane].activeFault else { return }
        lanes[lane].activeFault = nil
        activeFault.burst?.stop()
        let members = activeFault.victims.keys.sorted()
        for member in members { try repair(member, activeFault.plannedFault, pid: activeFault.victims[member]) }
        records.append(
            FaultRecord(
                nemesis: activeFault.plannedFault.nemesis, target: activeFault.plannedFault.target, members: members,
                start: activeFault.start - origin,
                end: Clocks.monotonic() - origin))
        progress.note("\(activeFault.plannedFault.nemesis.rawValue) \(Self.names(members)) ended")
    }

    private static func names(_ members: [Int]) -> String { members.map { "m\($0)" }.joined(separator: " ") }
}

/// Sends more requests than the members can process. The requests are transactions with a false comparison and a large value, so they pass through
/// the log and change nothing.
final class LoadBurst {
    private final class Switch: Sendable { let isOff = Atomic(false) }

    /// The total number of threads for all members.
    private static let callerCount = 96
    private static let valueBytes = 8_192
    private static let timeout = Duration.seconds(1)

    private let off = Switch()
    private var callers: [Worker] = []

    init(on members: [MemberSpec]) throws(SystemError) {
        for number in 0..<Self.callerCount {
            let (off, address) = (off, members[number % members.count].clientAddress)
            callers.append(
                try Worker("load \(number)") {
                    let client = UnaryClient(address: address)
                    while !off.isOff.load(ordering: .relaxed) { Self.call(client) }
                })
        }
    }

    /// Running requests end on their own.
    func stop() { off.isOff.store(true, ordering: .relaxed) }

    private static func call(_ client: UnaryClient) {
        let key = Array("load".utf8)
        let put = PutRequest(key: key, value: [UInt8](repeating: 0x6C, count: valueBytes))
        // No client writes this key, so the comparison of its version is false.
        let request = TxnRequest(
            compares: [Compare(target: .version, key: key, operand: .version(1))],
            success: [RequestOp(request: .put(put))])
        do throws(CallError) {
            _ = try client.call(.kvTxn, request, timeout: timeout)
        } catch {
            if case .rejected = error.cause { Clocks.sleep(.milliseconds(10)) }
        }
    }
}
