internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
package import ServiceCore

/// etcdserverpb.Maintenance.
package final class MaintenanceService: Service {
    unowned let member: ServiceHost
    var hashings: [Hashing] = []
    var defragmentations = Defragmentations()
    /// Builds the backups of clients; nil before the first.
    private(set) var backupThread: WorkerThread?

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.alarm, alarm), Route(.moveLeader, moveLeader),
            .returning(.status, { [self] _, call throws(RequestError) in status(call.memberFacts) }),
            Route(.defragment) { [self] _, call throws(RequestError) in try defragment(call) },
            Route(.hash) { [self] _, call throws(RequestError) in try hash(at: nil, call) },
            Route(.hashKV) { [self] request, call throws(RequestError) in try hash(at: Revision(request.revision), call)
            },
            Route(.snapshot) { [self] _, call throws(RequestError) in try snapshot(call) },
            Route(.downgrade) { [self] request, _ throws(RequestError) in try downgrade(request) },
        ]
    }

    package func cancelled(_ call: Call) {
        hashings.removeAll { $0.call == call }
        defragmentations.served?.removeAll { $0 == call }
        defragmentations.waiting.removeAll { $0 == call }
    }

    package func stop() { backupThread?.stop() }

    package func endTurn() { advanceHashings() }

    private func status(_ facts: any MemberFacts) -> StatusResponse {
        var response = StatusResponse()
        response.header = member.header()
        response.version = EtcdCompatibility.version
        response.storageVersion = EtcdCompatibility.storageVersion
        let node = member.node
        let view = node.state.storedView
        response.dbSize = Int64(member.quota.reportedBytes(of: view))
        // As in etcd, retained old revisions count as in use.
        response.dbSizeInUse = response.dbSize
        response.leader = node.raft.leader?.rawValue ?? 0
        response.raftIndex = node.raft.commitIndex.position
        response.raftTerm = node.raft.term.number
        response.raftAppliedIndex = node.appliedIndex.position
        response.isLearner = member.isLearner
        response.downgradeInfo = DowngradeInfo()
        if node.raft.leader == nil { response.errors.append(EtcdError.noLeader.message) }
        response.dbSizeQuota = Int64(member.quota.reportedBytesMax)
        for raised in node.state.alarms.raised {
            let kind = raised.alarm.kind == .noSpace ? "NOSPACE" : "CORRUPT"
            response.errors.append("memberID:\(raised.alarm.member) alarm:\(kind) ")
        }
        if node.isOutOfSpace { response.errors.append(Failover.diskFull) }
        if member.condition.isJoining { response.errors.append("holdfast: \(MemberCondition.joiningText)") }
        if let problem = member.floorProblem { response.errors.append("holdfast: \(problem)") }
        if member.isMigrating { response.errors.append(RequestError.closedForMigration.message) }
        response.errors += facts.backupProblems.map { "holdfast: \($0)" }
        return response
    }

    /// Only the leader accepts this call, as in etcd: the client must know which member loses leadership.
    private func moveLeader(_ request: MoveLeaderRequest, _ call: Call) throws(RequestError) {
        guard member.node.raft.isLeader else { throw RequestError(.notLeader) }
        let completion = { [unowned member] (reply: Reply) throws(RequestError) in
            switch reply {
            case .leader: call.respond(MoveLeaderResponse().encoded())
            case .rejected(.membership(.unknownMember)): throw RequestError(.badLeaderTransferee)
            case .rejected(let rejection): throw RequestError(rejection)
            case .applied, .readable, .configuration:
                throw member.unexpected("a transfer of leadership has the result of another request")
            }
        }
        member.submit(.transferLeadership(to: MemberID(request.targetID)), call, .reply(completion))
    }

    /// No older release can read the data, so there is no version to downgrade to, and never a downgrade to cancel.
    private func downgrade(_ request: DowngradeRequest) throws(RequestError) {
        switch request.action {
        case .validate, .enable:
            guard Self.isVersion(request.version) else { throw RequestError(.wrongDowngradeVersionFormat) }
            throw RequestError(.invalidDowngradeTargetVersion)
        case .cancel: throw RequestError(.noInflightDowngrade)
        default: throw RequestError(.unknown, "etcdserver: unknown method")
        }
    }

    /// `major.minor` or a complete semantic version: three numbers, optionally followed by a hyphen or a plus and more text.
    static func isVersion(_ text: String) -> Bool {
        let core = text.prefix { $0 != "-" && $0 != "+" }
        let parts = core.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 3 || (parts.count == 2 && core.endIndex == text.endIndex) else { return false }
        return parts.allSatisfy { part in
            (1...Self.versionDigitsMax).contains(part.utf8.count) && part.utf8.allSatisfy { (0x30...0x39).contains($0) }
        }
    }

    /// Any number of this many digits fits into 64 bits.
    private static let versionDigitsMax = 18
}

/// Maintenance.Snapshot: sends the state after a linearizable read as a backup.
extension MaintenanceService {
    func snapshot(_ call: Call) throws(RequestError) {
        guard call.number(of: Self.rescueField) != 1 else { return try sendOwnState(call) }
        member.read(call) { [unowned self] () throws(RequestError) in try sendOwnState(call) }
    }

    private func sendOwnState(_ call: Call) throws(RequestError) {
        if member.condition.unmet.contains(.intactData), call.number(of: Self.ignoresAlarmField) != 1 {
            throw RequestError(
                .dataLoss,
                "holdfast: this member has a CORRUPT alarm, so its data may be wrong; use another member, or `holdfast snapshot save --ignore-alarm`"
            )
        }
        guard call.memberFacts.backupsBeingSent < Self.backupsMax else {
            throw RequestError(
                .resourceExhausted,
                "holdfast: this member already sends its maximum of \(Self.backupsMax) backups; retry later", .wait)
        }
        let caller = try member.caller(of: call)
        if backupThread == nil {
            backupThread = try? WorkerThread(name: "backup-stream", hasLowPriority: true, for: member.loop)
        }
        guard let backupThread else {
            throw RequestError(.unavailable, "holdfast: cannot start the thread that builds backups")
        }
        call.stream(
            BackupStreaming(for: call, of: member, on: backupThread) { [unowned member] in
                let auth = member.node.state.auth
                return auth.loginError(of: caller)
                    ?? auth.adminError(caller.map(auth.principal)).map { RequestError($0) }
            })
    }

    /// Metadata with the value 1: send a backup in spite of a CORRUPT alarm.
    private static let ignoresAlarmField = Array("holdfast-ignore-alarm".utf8)

    /// Metadata with the value 1: send this member's state without a proof that it is current.
    private static let rescueField = Array("holdfast-rescue".utf8)

    /// The maximum number of backups that are sent at a time. Each holds a view of the store, so writes need additional
    /// memory meanwhile.
    static let backupsMax = 4
}

/// etcdserverpb.Maintenance/Hash and HashKV.
extension MaintenanceService {
    /// A hash that is being computed.
    struct Hashing {
        var call: Call
        var hash: StoreHash
        var isWhole: Bool
    }

    /// Hashes this member's own data, as in etcd.
    func hash(at revision: Revision?, _ call: Call) throws(RequestError) {
        let view = member.node.state.view
        guard hashings.count < Self.hashingsMax else { throw RequestError(EtcdError.tooManyRequests) }
        do throws(StoreError) {
            let hash = try StoreHash(view, at: revision ?? .zero, withRegistries: revision == nil)
            hashings.append(Hashing(call: call, hash: hash, isWhole: revision == nil))
        } catch {
            throw RequestError(error)
        }
        member.loop.requestTurn()
    }

    /// The maximum number of hashes that are computed at a time. Each holds a view of the store.
    private static let hashingsMax = 64
    private static let hashBytesPerTurn = 1 << 20

    /// Hashes another slice for the first request.
    func advanceHashings() {
        guard !hashings.isEmpty else { return }
        guard let value = hashings[0].hash.advance(bytesMax: Self.hashBytesPerTurn) else {
            return member.loop.requestTurn()
        }
        let done = hashings.removeFirst()
        if done.isWhole {
            done.call.respond(HashResponse(header: member.header(), hash: value).encoded())
        } else {
            let response = HashKVResponse(
                header: member.header(), hash: value, compactRevision: done.hash.compacted.number,
                hashRevision: done.hash.revision.number)
            done.call.respond(response.encoded())
        }
        if !hashings.isEmpty { member.loop.requestTurn() }
    }
}
