import Coordination
import EtcdAPI
import GRPC
import HoldfastAPI
import MVCC
import Protobuf
import Raft
import Reactor
import Replica
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

/// Every method under every condition that can reject it. `RejectionTableWaysTests` has the ways in which a call can arrive.
@Suite struct RejectionTableTests {
    enum Condition: CaseIterable {
        case none, storeQuota, memoryLimit, tenantQuota, rate, noPermission, expiredToken, noSpace, corruptMember
        case corruptCluster, migrationTarget, mirrorTarget, learner, staleFencingToken
        case repeatedRequestID, reusedRequestID, forgottenRequestID, noLeader, fullQueue, stopping
        case belowFloor, joining, catchingUp, cutOff

        // A new error of the store, a registry, the users or the replica does not compile until it has a condition here, or is named as one
        // that only its request can cause.
        static func of(_ error: StoreError) -> [Condition] {
            switch error {
            case .noSpace: [.storeQuota, .memoryLimit, .noSpace]
            case .corrupt: [.corruptMember, .corruptCluster]
            case .keyNotProvided, .keyNotFound, .valueProvided, .leaseProvided, .leaseNotFound, .tooManyOperations,
                .duplicateKey, .compacted, .futureRevision, .invalidSortOption, .requestTooLarge, .reservedKey,
                .leaseExists, .overBudget:
                []
            }
        }

        static func of(_ code: RegistryError.Code) -> [Condition] {
            switch code {
            case .limit: [.tenantQuota, .rate]
            case .staleToken: [.staleFencingToken]
            case .operationMismatch: [.reusedRequestID]
            case .operationForgotten, .operationAbandoned: [.forgottenRequestID]
            case .busy: [.migrationTarget, .mirrorTarget]
            case .notFound, .taken, .notOwner, .expired, .policyRejected, .quarantined, .stalePlan, .exists,
                .offsetGone, .stalePolicy:
                []
            }
        }

        static func of(_ error: AuthError) -> [Condition] {
            switch error {
            case .permissionDenied: [.noPermission]
            case .userEmpty, .oldRevision: [.expiredToken]
            case .rootUserNotFound, .rootRoleNotGranted, .userExists, .userNotFound, .roleEmpty, .roleExists,
                .roleNotFound, .roleNotGranted, .permissionNotGranted, .invalidManagement, .notEnabled,
                .authenticationFailed, .nameTooLong, .malformedHash, .storeFull, .tooManyTokens, .tooManyRoles,
                .tooManyPermissions, .certificateRevoked, .tooManyRevocations:
                []
            }
        }

        /// Services cannot tell the replica's reasons apart, except by whether the outcome is certain.
        static func of(_ reason: RequestFailureReason) -> [Condition] {
            switch reason {
            case .noLeader, .timedOutBeforeHandOver: [.noLeader, .cutOff, .joining]
            case .tooManyRequests, .diskFull: [.fullQueue]
            case .featureLevel: [.belowFloor]
            case .stopping, .timedOut, .leaderLost: [.stopping]
            case .tooLarge, .membership: []
            }
        }

        /// What the errors of this condition contain.
        var mark: String {
            switch self {
            case .none, .repeatedRequestID: ""
            case .storeQuota, .memoryLimit, .noSpace: "database space exceeded"
            case .tenantQuota: "allows 1 keys"
            case .rate: "writes per second"
            case .noPermission: "permission denied"
            case .expiredToken: "invalid auth token"
            case .corruptMember, .corruptCluster: "corrupt cluster"
            case .migrationTarget, .mirrorTarget: "holdfast migrate"
            case .learner: "learner"
            case .staleFencingToken: "STALE_TOKEN"
            case .reusedRequestID: "OPID_MISMATCH"
            case .forgottenRequestID: "OPID_FORGOTTEN"
            case .noLeader, .cutOff, .belowFloor: "timed out"
            case .joining: "is joining"
            case .catchingUp: "user name is empty"
            case .fullQueue: "too many requests"
            case .stopping: "server stopped"
            }
        }

        /// The only methods that may succeed, for the conditions in which a member is unfit. This does not use the rows, so that it checks them.
        var served: Set<AnyMethod>? {
            let probes: Set<AnyMethod> = [.status, .healthCheck, .healthWatch, .reflection, .reflectionAlpha]
            let local: Set<AnyMethod> = [.inspectCluster, .operationsTime, .defragment, .hash, .hashKV]
            return switch self {
            case .joining: probes
            case .belowFloor:
                probes.union([
                    .inspectCluster, .memberList, .memberAdd, .memberUpdate, .moveLeader, .alarm, .authStatus,
                    .leaseKeepAlive, .snapshot, .upgradeStatus, .migrationStatus,
                ])
            case .catchingUp: probes.union([.authStatus, .migrationStatus, .authenticate, .inspectCluster])
            case .corruptMember:
                probes.union(local).union([
                    .memberList, .memberAdd, .memberUpdate, .moveLeader, .alarm, .authStatus, .leaseKeepAlive,
                    .upgradeStatus, .upgradeFinish, .migrationStatus,
                ])
            case .cutOff:
                probes.union(local).union([
                    .watch, .snapshot, .quotasList, .inspectKeys, .inspectHistory, .inspectLocks, .inspectLeases,
                    .inspectGroups, .inspectQueues, .inspectMessages, .inspectChanges, .inspectRevision,
                ])
            case .none, .storeQuota, .memoryLimit, .tenantQuota, .rate, .noPermission, .expiredToken, .noSpace,
                .corruptCluster, .migrationTarget, .mirrorTarget, .learner, .staleFencingToken,
                .repeatedRequestID, .reusedRequestID, .forgottenRequestID, .noLeader, .fullQueue, .stopping:
                nil
            }
        }
    }

    /// All that a client's request can change. Stored results and the member's own alarm are no effects of a request.
    private struct Contents: Equatable {
        var numbers: [Int]
        var alarms: [Coordination.Alarm]
        var quotas: QuotaTable
        var configuration: Configuration

        init(_ member: MemberInMemory) throws {
            let node = member.host.node
            let state = node.state
            numbers = [
                Int(state.revision.number), Int(state.view.compacted.number), state.leases.count,
                Int(state.auth.revision.number), state.auth.isEnabled ? 1 : 0, state.auth.tokenCount,
                state.audit.ranges.count, state.operations.clientCount, Int(state.featureLevel),
                state.isMigrating ? 1 : 0,
            ]
            alarms = state.alarms.raised.filter { !$0.isOwn }.map(\.alarm)
            (quotas, configuration) = (state.quotas, node.raft.configuration)
        }
    }

    /// A member in the condition, and a token for the calls.
    private func member(in condition: Condition) throws -> (MemberInMemory, token: [UInt8]?) {
        if condition == .belowFloor {
            let unfinished = CommandSet.earlier(level: CommandSet.floor, clusterLevel: CommandSet.floor - 1)
            return (try MemberInMemory(commandSet: unfinished), nil)
        }
        var member = try MemberInMemory(
            voters: condition == .noLeader ? 3 : 1,
            joins: condition == .joining)
        if ![.noLeader, .joining, .migrationTarget, .mirrorTarget].contains(condition) {
            try SampleRequests.prepare(member)
        }
        var (quota, token) = (Quota(.prefix([])), [UInt8]?.none)
        func raise(_ kind: Coordination.Alarm.Kind, of id: UInt64) throws {
            try member.apply(.alarm(AlarmChange(Alarm(member: id, kind: kind), isRaised: true)))
        }
        switch condition {
        case .storeQuota: member = try MemberInMemory(copying: member, flags: ["--quota-backend-bytes=10"])
        case .memoryLimit: member = try MemberInMemory(copying: member, flags: ["--memory-limit=1GiB"])
        case .tenantQuota, .rate:
            if condition == .rate { quota.writesPerSecond = 1 } else { quota.keys = 1 }
            try member.apply(.policy(.quota(quota)))
        case .noPermission: token = try member.logIn("ann")
        case .expiredToken:
            token = try member.logIn("root")
            try member.pass(.seconds(61))
            try member.apply(.stamp)
        case .noSpace: try raise(.noSpace, of: 1)
        case .corruptMember: try raise(.corrupt, of: 1)
        case .corruptCluster: try raise(.corrupt, of: 0)
        case .migrationTarget, .mirrorTarget:
            let claim = try member.apply(.migration(.claim(source: 7)))
            guard condition == .mirrorTarget, case .success(.migration(.copying(_, let attempt, _))) = claim.result
            else { break }
            let step = MigrationStep.report(MirrorReport(prefix: [], sourceRevision: Revision(5), lagMilliseconds: 0))
            _ = try member.apply(.migration(.step(attempt: attempt, number: 1, step))).success()
        case .catchingUp:
            // Its calls arrive at the empty state, in which authentication is off.
            try member.apply(.auth(.enable))
            // The commit index is stored with the next entry.
            try member.apply(.stamp)
            member = try MemberInMemory(after: member, settles: false, knowsRestrictions: false)
        case .cutOff:
            member.host.enqueue(notice: .stepDown(for: .seconds(3_600)))
            member.settle()
        case .none, .learner, .staleFencingToken, .repeatedRequestID, .reusedRequestID,
            .forgottenRequestID, .noLeader, .joining, .fullQueue, .stopping, .belowFloor:
            break
        }
        return (member, token)
    }

    /// The part of a condition that a copy of a member does not have. Returns what it does to each call.
    private func begin(_ condition: Condition, on member: MemberInMemory) throws -> (RecordedCall) -> Void {
        let id = Array("u/order;expires=\((member.host.node.state.time) / 1_000_000 + 600_000)".utf8)
        switch condition {
        case .memoryLimit:
            let room = member.host.room
            member.host.room.set(quota: room.quota, memory: StoreRoom.Space(kind: .memory, limit: 0), disk: room.disk)
        case .rate: _ = try SampleRequests.send(.kvPut, to: member)
        case .learner:
            member.host.condition.isLearner = true
            member.host.readFlags()
        case .staleFencingToken: return { $0.fences = [Array("held/held=3".utf8)] }
        case .repeatedRequestID: return { $0.requestID = id }
        case .reusedRequestID:
            _ = try SampleRequests.send(.kvPut, #"{"key":"eg=="}"#, to: member) { $0.requestID = id }
            return { $0.requestID = id }
        case .forgottenRequestID: return { $0.requestID = Array("c/99/1".utf8) }
        case .fullQueue:
            return { _ in for _ in 0..<MemberInMemory.requestsPendingMax { member.host.submit(.read) } }
        case .stopping: _ = member.host.step(.close, now: member.host.loop.now, boottime: nil)
        default: break
        }
        return { _ in }
    }

    @Test(
        "each call gets a response, or an error that is true about whether it was applied",
        arguments: isLongRun
            ? Condition.allCases
            : [.none, .noSpace, .noPermission, .catchingUp, .corruptMember, .cutOff])
    func table(_ condition: Condition) throws {
        let (base, token) = try member(in: condition)
        var (responded, rejected, byCondition) = (0, 0, 0)
        for method in AnyMethod.all {
            let member = try MemberInMemory(copying: base)
            let setUp = try begin(condition, on: member)
            func send() throws -> RecordedCall {
                try SampleRequests.send(method, to: member) {
                    $0.token = token
                    setUp($0)
                }
            }
            let first = condition == .repeatedRequestID ? try send() : nil
            let before = try Contents(member)
            let call = try send()
            // A rate rejects after a pause, and a request without a leader after its timeout.
            let waits = method.streaming == .unary || condition.served != nil
            for _ in 0..<20 where call.status == nil && call.responses.isEmpty && waits { try member.pass(.seconds(2)) }
            if method == .authenticate, condition == .catchingUp { try member.finishPassword(of: call) }
            // A member that catches up changes by itself.
            let isUnchanged = try condition == .catchingUp || Contents(member) == before
            let what: Comment = "\(method) under \(condition): \(call.error?.message ?? "no error")"
            expectEqual(member.host.metrics.internalErrors, 0, what)
            expectTrue(call.status != nil || method.streaming != .unary || !member.connection.lists.isEmpty, what)
            guard let error = call.error else {
                responded += 1
                // A batch and a watch stream report errors in their responses.
                let isCancelled =
                    try method == .watch && call.responses.contains { try WatchResponse(decoding: $0).canceled }
                if let served = condition.served, method != .batchesSend, !isCancelled {
                    #expect(served.contains(method), what)
                }
                // A write that accepts a request ID and is sent twice has the effect of one.
                if first?.status == .ok, method.streaming == .unary { expectTrue(isUnchanged, what) }
                continue
            }
            rejected += 1
            if error.message.contains(condition.mark) { byCondition += 1 }
            expectTrue(isUnchanged || error.outcome == .unknown, what)
            if condition == .none { #expect(Self.rejectedAnyway.contains(method), what) }
        }
        expectEqual(responded + rejected, AnyMethod.all.count)
        #expect(byCondition > 0, "\(condition) rejects something")
        Attachment.record(
            "\(responded) responses, \(rejected) errors, \(byCondition) of them its own", named: "\(condition).txt")
    }

    /// Their samples name a member or a plan that does not exist, or need another state.
    private static let rejectedAnyway: Set<AnyMethod> = [
        .memberRemove, .memberPromote, .downgrade, .authenticate, .partitionsRelease, .partitionsDecide,
        .migrationApply,
        .migrationDigest, .topicsErase, .migrationKeys,
    ]

    @Test("the errors of the store, the registries and the users have their conditions")
    func exhaustive() {
        let named =
            StoreError.allCases.flatMap(Condition.of) + RegistryError.Code.allCases.flatMap(Condition.of)
            + AuthError.allCases.flatMap(Condition.of)
            + [RequestFailureReason.noLeader, .tooManyRequests, .featureLevel(needed: 9, heldBackBy: []), .timedOut]
            .flatMap(Condition.of)
        let others: Set<Condition> = [.none, .learner, .repeatedRequestID, .catchingUp]
        expectEqual(Set(Condition.allCases).subtracting(named), others)
    }
}
