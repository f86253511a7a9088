internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Observability
internal import Protobuf
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
public import ServiceCore

/// Keeps the reported loads of partition groups, and at the leader makes their plans.
///
///     Report ─► this member and its peers ─► each round at the leader: a plan, made on a thread ─► the log
///
/// All members get each report. So any of them can show the loads, and a new leader can go on at once.
final class LoadTracker {
    private struct Group {
        var loads = GroupLoads()
        var balancer = LoadBalancer()
        /// The seconds since the last plan during which this member was the leader.
        var waited = 0
        var isPlanning = false
        /// The size of the reports that clients have sent to this member in this second.
        var bytes = 0
    }

    /// Limits what one group can send through the connections between members.
    private static let bytesPerSecondMax = 4 << 20

    private unowned let member: ServiceHost
    private var groups: [[UInt8]: Group] = [:]
    private var second = 0
    /// The memory of all loads: as of the last second, and what may have been added since.
    private let memory: Reservation
    private var thread: WorkerThread?

    init(_ member: ServiceHost) {
        self.member = member
        let account = MemoryAccount(in: member.memory, of: "loads of partitions", isConnection: false)
        memory = Reservation(for: .loads, in: account)
        // When memory is short, drop all loads. Workers report them again.
        account.close = { [unowned self] in (groups, memory.bytes, memory.account.isClosed) = ([:], 0, false) }
    }

    func stop() { thread?.stop() }

    func summary(of name: [UInt8], _ group: PartitionGroup) -> LoadSummary {
        groups[name]?.loads.summary(of: group) ?? LoadSummary()
    }

    /// Takes the report of a client. The caller passes it on to the peers.
    func admit(_ request: ReportLoadsRequest, bytes: Int) throws(RequestError) {
        guard member.node.raft.leader != nil else { throw RequestError(EtcdError.noLeader) }
        guard request.loads.count <= ReportLoadsRequest.loadsMax,
            request.loads.allSatisfy({
                $0.keys.count <= PartitionLoadMessage.keysMax && $0.keys.count == $0.keyLoadsMilli.count
            })
        else {
            throw RequestError(
                .invalidArgument,
                "holdfast: a report can have \(ReportLoadsRequest.loadsMax) partitions with \(PartitionLoadMessage.keysMax) keys each, and each key needs its load"
            )
        }
        let name = Array(request.group.utf8)
        guard groups[name]?.bytes ?? 0 < Self.bytesPerSecondMax, hasRoom(for: name) else {
            throw RequestError(
                .resourceExhausted,
                "holdfast: too many reports of load for this group, or memory is short; retry later", .wait
            )
        }
        guard take(request) else {
            throw RequestError(RegistryError(.notFound, "there is no group of partitions of this name"))
        }
        groups[name]?.bytes += bytes
    }

    /// Returns false if the group does not exist.
    @discardableResult
    func take(_ request: ReportLoadsRequest) -> Bool {
        let store = member.node.state.view
        let name = Array(request.group.utf8)
        guard hasRoom(for: name) else { return false }
        // Without its keys, a partition is still balanced, and split in the middle.
        let keysMax = 3 * memory.bytes < member.memory.growth(of: .loads) ? Int.max : 0
        var group = groups.removeValue(forKey: name) ?? Group()
        guard group.loads.refresh(name, in: store) else { return false }
        let reports = request.loads.map { load in
            GroupLoads.Report(
                PartitionGrant(Int(load.partition), epoch: Revision(load.epoch)), load: Double(load.loadMilli) / 1_000,
                keys: zip(load.keys, load.keyLoadsMilli).prefix(keysMax).map { ($0, Double($1) / 1_000) })
        }
        memory.bytes += request.loads.reduce(0) { sum, load in
            load.keys.prefix(keysMax).reduce(sum + GroupLoads.entryBytes) { $0 + GroupLoads.keyBytes + $1.count }
        }
        group.loads.take(reports, from: Revision(request.member), of: name, in: store, at: second)
        groups[name] = group
        return true
    }

    /// Whether there is memory for a group's loads. When memory gets short, new groups are rejected before those that
    /// already have loads.
    private func hasRoom(for name: [UInt8]) -> Bool {
        member.memory.growth(of: .loads) > (groups[name] == nil ? memory.bytes : 0)
    }

    func everySecond() {
        second += 1
        memory.bytes = groups.values.reduce(0) { $0 + $1.loads.memoryBytes }
        guard !groups.isEmpty else { return }
        let node = member.node
        let leads = node.raft.isLeader && node.raft.mayServeReads && !member.isMigrating
        for name in groups.keys.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            guard var group = groups.removeValue(forKey: name), group.loads.refresh(name, in: node.state.view) else {
                continue
            }
            group.loads.expire(at: second)
            guard !group.loads.isEmpty || group.isPlanning else { continue }
            (group.bytes, group.waited) = (0, leads ? group.waited + 1 : 0)
            if !leads { group.balancer = LoadBalancer() }
            if let round = group.loads.roundSeconds, group.waited >= round, !group.isPlanning {
                (group.waited, group.isPlanning) = (0, plan(name, group, node.state.view))
            }
            groups[name] = group
        }
    }

    /// Returns whether the planning has begun.
    private func plan(_ name: [UInt8], _ group: Group, _ store: StoreView) -> Bool {
        if thread == nil { thread = try? WorkerThread(name: "balancer", for: member.loop) }
        guard let thread else { return false }
        let (began, bytesMax, level) = (
            member.loop.now, member.settings.requestBytesMax / 2, member.node.state.featureLevel
        )
        thread.submit { [loads = group.loads, balancer = group.balancer] in
            var balancer = balancer
            let plan = PartitionGroup(name, in: store, featureLevel: level).flatMap {
                balancer.plan(for: $0, loads, at: store.revision, bytesMax: bytesMax)
            }
            return (balancer, plan)
        } then: { [weak self] (balancer: LoadBalancer, plan: LoadPlan?) in
            guard let self else { return }
            groups[name]?.balancer = balancer
            groups[name]?.isPlanning = false
            guard let plan, member.node.raft.isLeader, let command = PartitionCommand(name, .propose(plan))
            else { return }
            member.log.info(
                "planned changes of partitions by their load",
                [
                    "group": .text(String(decoding: name, as: UTF8.self)), "changes": .count(plan.changes.count),
                    "ms": .count(Int((member.loop.now - began) / .milliseconds(1))),
                ])
            member.propose(.registry(.partitions(command), nil))
        }
        return true
    }
}

extension ServiceHost {
    /// Takes a report of load that a peer has passed on with ``MemberFacts/sendToPeers(loadReport:)``.
    public func take(loadReport bytes: UnsafeRawBufferPointer) {
        if let request = try? ReportLoadsRequest(decoding: bytes) {
            services.find(PartitionsService.self).loads.take(request)
        }
    }
}
