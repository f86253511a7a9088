import Coordination
import EtcdAPI
import GRPC
import JSONAPI
import Raft
import Reactor
import Replica
import Testing

@testable import Services

/// A request of each method that is valid in the state that ``SampleRequests/prepare(_:)`` makes. A new method does not compile without one.
enum SampleRequests {
    private static let transcoder = JSONTranscoder()

    // Bytes in base64: the keys `t/a`, `t/new`, `t/lock`, `t/e` and `t/e/1`, and the prefix `t/`.
    private static let (key, newKey, lock, election, leaderKey) = ("dC9h", "dC9uZXc=", "dC9sb2Nr", "dC9l", "dC9lLzE=")
    private static let leader = #"{"name":"\#(election)","key":"\#(leaderKey)","rev":3,"lease":1}"#
    private static let hash = #""password":"secret""#

    /// The order matters: the candidate's key has revision 3, the lock's token is 4, and the group's member is 5 or later.
    static func prepare(_ member: MemberInMemory) throws {
        let steps: [(EtcdMethod, String)] = [
            (.leaseGrant, #"{"ID":1,"TTL":9000}"#), (.leaseGrant, #"{"ID":2,"TTL":9000}"#),
            (.kvPut, #"{"key":"\#(key)"}"#), (.electionCampaign, #"{"name":"\#(election)","lease":1}"#),
            (.locksAcquire, #"{"name":"held","lease":1}"#), (.topicsConfigure, #"{"topic":"events"}"#),
            (.uniqueDefine, #"{"namespace":{"name":"users"}}"#),
            (.partitionsConfigure, #"{"group":"work","settings":{"partitions":4}}"#), (.operationsOpen, "{}"),
            (.userAdd, #"{"name":"root",\#(hash)}"#), (.userAdd, #"{"name":"ann",\#(hash)}"#),
            (.roleAdd, #"{"name":"root"}"#), (.roleAdd, #"{"name":"app"}"#),
            (.userGrantRole, #"{"user":"root","role":"root"}"#), (.userGrantRole, #"{"user":"ann","role":"app"}"#),
            (.roleGrantPermission, #"{"name":"app","perm":{"key":"eA=="}}"#),
        ]
        for (method, json) in steps {
            let call = try send(method, json, to: member)
            try #require(call.status == .ok, "\(method): \(String(describing: call.error))")
        }
    }

    /// Begins a call.
    static func begin(
        _ method: EtcdMethod, _ json: String? = nil, at member: MemberInMemory,
        _ setUp: (RecordedCall) -> Void = { _ in }
    ) throws -> RecordedCall {
        let call = try member.connection.begin(method)
        setUp(call)
        let requests = try transcoder.requests(of: method, in: Array((json ?? self.json(method)).utf8))
        if method.streaming == .bidirectional { member.host.open(call.method, call.call) }
        for request in requests where call.status == nil {
            request.withUnsafeBytes {
                if method.streaming == .bidirectional {
                    member.host.message(call.method, $0, call.call)
                } else {
                    member.host.request(call.method, $0, call.call)
                }
            }
        }
        return call
    }

    /// Begins a call, and runs the member until it is idle.
    static func send(
        _ method: EtcdMethod, _ json: String? = nil, to member: MemberInMemory,
        _ setUp: (RecordedCall) -> Void = { _ in }
    ) throws -> RecordedCall {
        let call = try begin(method, json, at: member, setUp)
        member.finish(call, turns: 5)
        if [.authenticate, .userAdd, .userChangePassword].contains(method) { try member.finishPassword(of: call) }
        return call
    }

    static func json(_ method: EtcdMethod) -> String {
        switch method {
        case .kvRange, .kvRangeStream, .kvDeleteRange: #"{"key":"\#(key)"}"#
        case .kvPut: #"{"key":"\#(newKey)"}"#
        case .kvTxn: #"{"success":[{"request_put":{"key":"\#(newKey)"}},{"request_range":{"key":"\#(key)"}}]}"#
        case .kvCompact: #"{"revision":1}"#
        case .watch: #"{"create_request":{"key":"\#(key)"}}"#
        case .leaseGrant: #"{"TTL":60}"#
        case .leaseRevoke, .leaseKeepAlive, .leaseTimeToLive: #"{"ID":1}"#
        case .memberAdd: #"{"peerURLs":["http://127.0.0.9:2380"],"isLearner":true}"#
        case .memberRemove, .memberPromote: #"{"ID":9}"#
        case .memberUpdate: #"{"ID":1,"peerURLs":["http://127.0.0.8:2380"]}"#
        case .memberList: #"{"linearizable":true}"#
        case .alarm: #"{"action":"ACTIVATE","alarm":"NOSPACE","memberID":5}"#
        case .moveLeader: #"{"targetID":1}"#
        case .downgrade: #"{"version":"3.5.0"}"#
        case .authenticate: #"{"name":"ann","password":"secret"}"#
        case .userAdd: #"{"name":"bob",\#(hash)}"#
        case .userChangePassword: #"{"name":"ann",\#(hash)}"#
        case .userGet, .userDelete: #"{"name":"ann"}"#
        case .userGrantRole: #"{"user":"ann","role":"root"}"#
        case .userRevokeRole: #"{"name":"ann","role":"app"}"#
        case .roleAdd: #"{"name":"new"}"#
        case .roleGet, .roleDelete: #"{"role":"app"}"#
        case .roleGrantPermission: #"{"name":"app","perm":{"key":"eQ=="}}"#
        case .roleRevokePermission: #"{"role":"app","key":"eA=="}"#
        case .lock, .electionCampaign: #"{"name":"\#(lock)","lease":2}"#
        case .unlock: #"{"key":"\#(leaderKey)"}"#
        case .electionProclaim: #"{"leader":\#(leader),"value":"eA=="}"#
        case .electionResign: #"{"leader":\#(leader)}"#
        case .electionLeader, .electionObserve: #"{"name":"\#(election)"}"#
        case .operationsClose: #"{"client":1}"#
        case .operationsOutcome: #"{"id":"c/1/1"}"#
        case .batchesSend: #"{"calls":[{"method":"RANGE","message":"CgF4"}]}"#
        case .fencesCheck, .fencesAdvance: #"{"resource":"eA==","token":5}"#
        case .topicsConfigure: #"{"topic":"other"}"#
        case .topicsPublish: #"{"topic":"events","payloads":["eA=="]}"#
        case .topicsSubscribe: #"{"topics":[{"topic":"events"}]}"#
        case .topicsCommit: #"{"topic":"events","consumer":"c","offset":1}"#
        case .topicsDescribe, .topicsDelete: #"{"topic":"events"}"#
        case .locksAcquire: #"{"name":"other","lease":2}"#
        case .locksWait, .locksRelease: #"{"name":"held","token":4}"#
        case .locksDescribe: #"{"name":"held"}"#
        case .uniqueChange: #"{"changes":[{"namespace":"users","value":"ann","owner":"1"}]}"#
        case .uniqueFind: #"{"namespace":"users","values":["ann"]}"#
        case .uniqueList: #"{"namespace":"users"}"#
        case .uniqueDefine: #"{"namespace":{"name":"hosts","steps":["trim"]}}"#
        case .uniqueAllocate: #"{"sequence":"orders","count":1}"#
        case .partitionsConfigure: #"{"group":"other","settings":{"partitions":2}}"#
        case .partitionsJoin: #"{"group":"work","member":{"name":"w1"},"lease":2}"#
        case .partitionsRelease: #"{"group":"work","member":9,"leave":true}"#
        case .partitionsDecide: #"{"group":"work","decision":{"plan":1}}"#
        case .partitionsReport: #"{"group":"work","member":"5","loads":[{"partition":1,"epoch":"5","load_milli":"9"}]}"#
        case .partitionsRemove, .partitionsTable, .partitionsPlan, .partitionsLoads: #"{"group":"work"}"#
        case .partitionsFind: #"{"group":"work","key":"eA=="}"#
        // A claim by the cluster 7.
        case .migrationApply: #"{"command":"FgEBBw=="}"#
        case .inspectHistory: #"{"name":"\#(key)"}"#
        case .inspectMessages: #"{"name":"ZXZlbnRz"}"#  // events
        case .auditConfigure: #"{"prefix":"dC8="}"#
        case .quotasSet: #"{"prefix":"eA==","keys":5}"#
        case .quotasClear: #"{"table":"client-ids"}"#
        case .reflection, .reflectionAlpha: #"{"list_services":"*"}"#
        case .leaseLeases, .status, .defragment, .hash, .hashKV, .snapshot, .authEnable, .authDisable, .authStatus,
            .userList, .roleList, .operationsOpen, .operationsTime, .uniqueNamespaces, .migrationStatus,
            .migrationDigest, .migrationRules, .upgradeStatus, .upgradeFinish, .inspectCluster, .inspectKeys,
            .inspectLocks, .inspectLeases, .inspectGroups, .inspectQueues, .auditRanges, .auditRead, .quotasList,
            .healthCheck, .healthWatch:
            "{}"
        }
    }
}

extension MemberInMemory {
    /// Passwords are checked and hashed on another thread.
    func finishPassword(of call: RecordedCall) throws {
        for _ in 0..<3_000 where call.status == nil && host.node?.raft.isLeader == true {
            try host.loop.turn(waitingAtMost: .milliseconds(100))
            settle()
        }
    }

    /// Enables authentication for the users of ``SampleRequests``, and returns a token that lasts a minute.
    func logIn(_ user: String) throws -> [UInt8] {
        if !host.isAuthEnabled { try apply(.auth(.enable)) }
        let letters = Array(
            (user + String(repeating: "x", count: CallToken.letterCount)).utf8.prefix(CallToken.letterCount))
        let token = AuthCommand.NewToken(digest: CallToken.digest(of: letters), lifetime: 60_000_000_000)
        let revision = try #require(host.node?.state.auth.revision)
        let outcome = try apply(.auth(.authenticate(UserName(user), checkedAt: revision, token)))
        guard case .success(.auth(.authenticated(_, let index))) = outcome.result else { throw NotStarted() }
        return CallToken.text(letters, index: index)
    }
}
