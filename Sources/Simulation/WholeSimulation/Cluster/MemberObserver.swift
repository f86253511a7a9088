internal import Coordination
internal import Raft
internal import Replica
internal import Server
internal import Services
internal import Simulation

/// Looks into one process of a member. Unchecked `Sendable`: only the kernel's thread uses it.
final class MemberObserver: @unchecked Sendable {
    /// The whole state is compared with the model after this many entries, and after each start and snapshot.
    private static let entriesBetweenComparisons: UInt64 = 400

    private unowned let member: MemberService
    private let process: SimulatedProcess
    private let model: ClusterModel?
    /// The entries at which the hash and the whole state were last compared, and the last one that was committed.
    private var (checked, compared, committed): (UInt64, UInt64?, UInt64) = (0, nil, 0)
    private var isOutOfSpace = false
    /// Since when the clients have exceeded their share of memory, and for how many turns that has been overdue.
    private var overdraft: (since: Duration, turns: Int)?
    private var turnsWithStaleCalls = 0
    private var room = RoomChecker()

    init(of member: MemberService, _ process: SimulatedProcess) {
        (self.member, self.process, model) = (member, process, member.model)
    }

    func attach(to limits: inout MemberLimits) {
        limits.observeTurn = { [self] in if !process.isDead { endedTurn($0) } }
        guard model != nil else { return }
        limits.replica = { [change = limits.replica] in
            change(&$0)
            $0.reportsCommittedEntries = true
        }
        limits.observeStart = { [self] in if !process.isDead { model?.started(with: $0) } }
        limits.observeEntries = { [self] entries in
            guard !process.isDead else { return }
            if entries.first?.index.position != committed + 1 { compared = nil }
            committed = entries.last?.index.position ?? committed
            model?.record(entries, at: member.world.elapsed)
        }
    }

    /// V6: checks the member's memory accounting. A process that was paused needs some turns to notice the time.
    private func check(_ ledger: MemoryLedger, of name: String) {
        if let imbalance = ledger.imbalance { member.kernel.violate(.v6, "in the ledger of \(name), \(imbalance)") }
        guard ledger.hasOverdraft else { return overdraft = nil }
        let (since, turns) = overdraft ?? (member.world.elapsed, 0)
        let isLate = member.world.elapsed > since + MemoryLedger.patience + .seconds(2)
        overdraft = (since, isLate ? turns + 1 : 0)
        if turns == 20 { member.kernel.violate(.v6, "the clients of \(name) have had all their room since \(since)") }
    }

    private func endedTurn(_ services: ServiceHost) {
        let name = member.machine.name
        check(services.memory, of: name)
        if let token = services.overlookedLockToken {
            member.kernel.violate(.l10, "\(name) lets a call wait for token \(token), which holds its lock or is gone")
        }
        if services.areWatchersAhead { member.kernel.violate(.w3, "the watchers of \(name) skip the next revisions") }
        turnsWithStaleCalls =
            services.node.isLeftBehind && services.lastingCallCount > 0 ? turnsWithStaleCalls + 1 : 0
        if turnsWithStaleCalls == 3 {
            member.kernel.violate(.v11, "\(name) keeps calls waiting, although it cannot store what is committed")
        }
        if let finding = room.finding(in: services) { member.kernel.violate(.k9, "\(name) \(finding)") }
        if isOutOfSpace != services.node.isOutOfSpace {
            isOutOfSpace.toggle()
            if isOutOfSpace { member.world.faults?.beginPhase() }
        }
        let index = services.node.appliedIndex.position
        guard let history = model?.history, index != checked, index <= committed, !services.node.state.isApplying else {
            return
        }
        let isWhole =
            index == history.lastIndex && compared.map { index >= $0 + Self.entriesBetweenComparisons } ?? true
        history.check(services.node.state, of: name, isWhole: isWhole)
        (checked, compared) = (index, isWhole ? index : compared)
    }
}
