import Coordination
import EtcdAPI
import GRPC
import HoldfastAPI
import JSONAPI
import Raft
import Reactor
import Replica
import Testing

@testable import Services

/// A request of each method that is valid in the state that ``SampleRequests/prepare(_:)`` makes. The tables of tests fail for a method without one.
enum SampleRequests {
    private static let transcoder = JSONTranscoder()

    // Bytes in base64: the keys `t/a`, `t/new`, `t/lock`, `t/e` and `t/e/1`, and the prefix `t/`.
    private static let (key, newKey, lock, election, leaderKey) = ("dC9h", "dC9uZXc=", "dC9sb2Nr", "dC9l", "dC9lLzE=")
    private static let leader = #"{"name":"\#(election)","key":"\#(leaderKey)","rev":3,"lease":1}"#
    private static let mark = "MDEyMzQ1Njc4OWFiY2RlZg=="
    private static let hash = #""password":"secret""#

    /// The order matters: the candidate's key has revision 3, the lock's token is 4, and the group's member is 5 or later.
    static func prepare(_ member: MemberInMemory) throws {
        let steps: [(AnyMethod, String)] = [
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
        _ method: AnyMethod, _ json: String? = nil, at member: MemberInMemory,
        _ setUp: (RecordedCall) -> Void = { _ in }
    ) throws -> RecordedCall {
        let call = try member.connection.begin(method)
        setUp(call)
        let body = try #require(json ?? samples[method], "\(method) has a sample")
        let requests = try transcoder.requests(of: method, in: Array(body.utf8))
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
        _ method: AnyMethod, _ json: String? = nil, to member: MemberInMemory,
        _ setUp: (RecordedCall) -> Void = { _ in }
    ) throws -> RecordedCall {
        let call = try begin(method, json, at: member, setUp)
        member.finish(call, turns: 5)
        if [.authenticate, .userAdd, .userChangePassword].contains(method) { try member.finishPassword(of: call) }
        return call
    }

    private static let samples: [AnyMethod: String] = [
        .kvRange: #"{"key":"\#(key)"}"#,
        .kvRangeStream: #"{"key":"\#(key)"}"#,
        .kvDeleteRange: #"{"key":"\#(key)"}"#,
        .kvPut: #"{"key":"\#(newKey)"}"#,
        .kvTxn: #"{"success":[{"request_put":{"key":"\#(newKey)"}},{"request_range":{"key":"\#(key)"}}]}"#,
        .kvCompact: #"{"revision":1}"#,
        .watch: #"{"create_request":{"key":"\#(key)"}}"#,
        .leaseGrant: #"{"TTL":60}"#,
        .leaseRevoke: #"{"ID":1}"#,
        .leaseKeepAlive: #"{"ID":1}"#,
        .leaseTimeToLive: #"{"ID":1}"#,
        .memberAdd: #"{"peerURLs":["http://127.0.0.9:2380"],"isLearner":true}"#,
        .memberRemove: #"{"ID":9}"#,
        .memberPromote: #"{"ID":9}"#,
        .memberUpdate: #"{"ID":1,"peerURLs":["http://127.0.0.8:2380"]}"#,
        .memberList: #"{"linearizable":true}"#,
        .alarm: #"{"action":"ACTIVATE","alarm":"NOSPACE","memberID":5}"#,
        .moveLeader: #"{"targetID":1}"#,
        .downgrade: #"{"version":"3.5.0"}"#,
        .authenticate: #"{"name":"ann","password":"secret"}"#,
        .userAdd: #"{"name":"bob",\#(hash)}"#,
        .userChangePassword: #"{"name":"ann",\#(hash)}"#,
        .userGet: #"{"name":"ann"}"#,
        .userDelete: #"{"name":"ann"}"#,
        .userGrantRole: #"{"user":"ann","role":"root"}"#,
        .userRevokeRole: #"{"name":"ann","role":"app"}"#,
        .roleAdd: #"{"name":"new"}"#,
        .roleGet: #"{"role":"app"}"#,
        .roleDelete: #"{"role":"app"}"#,
        .roleGrantPermission: #"{"name":"app","perm":{"key":"eQ=="}}"#,
        .roleRevokePermission: #"{"role":"app","key":"eA=="}"#,
        .lock: #"{"name":"\#(lock)","lease":2}"#,
        .electionCampaign: #"{"name":"\#(lock)","lease":2}"#,
        .unlock: #"{"key":"\#(leaderKey)"}"#,
        .electionProclaim: #"{"leader":\#(leader),"value":"eA=="}"#,
        .electionResign: #"{"leader":\#(leader)}"#,
        .electionLeader: #"{"name":"\#(election)"}"#,
        .electionObserve: #"{"name":"\#(election)"}"#,
        .operationsClose: #"{"client":1}"#,
        .operationsOutcome: #"{"id":"c/1/1"}"#,
        .batchesSend: #"{"calls":[{"method":"RANGE","message":"CgF4"}]}"#,
        .fencesCheck: #"{"resource":"eA==","token":5}"#,
        .keysAdd: #"{"key":"bg==","amount":1}"#,
        .keysPutWithTTL: #"{"key":"eA==","value":"eA==","ttl_milliseconds":60000}"#,
        .fencesAdvance: #"{"resource":"eA==","token":5}"#,
        .queuesTake: #"{"queue":"dA==","own_ids":true,"lease":2,"mark":"\#(mark)"}"#,
        .queuesWait: #"{"queue":"dA==","own_ids":true}"#,
        .queuesFinish: #"{"queue":"dA==","action":"COMPLETE","id":"YQ==","token":2,"mark":"\#(mark)"}"#,
        .queuesStatus: #"{"queue":"dA=="}"#,
        .queuesFailed: #"{"queue":"dA=="}"#,
        .queuesClean: #"{"queue":"dA=="}"#,
        .queuesRetry: #"{"queue":"dA==","id":"YQ=="}"#,
        .topicsConfigure: #"{"topic":"other"}"#,
        .topicsUpdate: #"{"topic":"events","messages":5,"clear":["bytes"]}"#,
        .topicsPublish: #"{"topic":"events","payloads":["eA=="]}"#,
        .topicsSubscribe: #"{"topics":[{"topic":"events"}]}"#,
        .topicsCommit: #"{"topic":"events","consumer":"c","offset":1}"#,
        .topicsDescribe: #"{"topic":"events"}"#,
        .topicsErase: #"{"topic":"events","offset":1}"#,
        .erasureErase: #"{"revision":1}"#,
        .erasureWait: "{}",
        .topicsDelete: #"{"topic":"events"}"#,
        .locksAcquire: #"{"name":"other","lease":2}"#,
        .locksWait: #"{"name":"held","token":4}"#,
        .locksRelease: #"{"name":"held","token":4}"#,
        .locksKeep: #"{"name":"held","token":4,"milliseconds":1000}"#,
        .locksTake: #"{"names":["other"],"ttl_milliseconds":9000}"#,
        .locksBreak: #"{"lease":1}"#,
        .locksFinishRecovery: "{}",
        .locksDescribe: #"{"name":"held"}"#,
        .uniqueChange: #"{"changes":[{"namespace":"users","value":"ann","owner":"1"}]}"#,
        .uniqueFind: #"{"namespace":"users","values":["ann"]}"#,
        .uniqueList: #"{"namespace":"users"}"#,
        .uniqueDefine: #"{"namespace":{"name":"hosts","steps":["trim"]}}"#,
        .uniqueUpdate: #"{"namespace":{"name":"hosts","reserved":["a"]},"clear":["allowed"]}"#,
        .uniqueRemove: #"{"name":"users","force":true}"#,
        .uniqueAllocate: #"{"sequence":"orders","count":1}"#,
        .partitionsConfigure: #"{"group":"other","settings":{"partitions":2}}"#,
        .partitionsUpdate: #"{"group":"work","update":{"settings":{"draining":["w2"]},"undrain":["w1"]}}"#,
        .partitionsJoin: #"{"group":"work","member":{"name":"w1"},"lease":2}"#,
        .partitionsConsume: #"{"group":"readers","member":{"name":"w1"},"lease":2,"topic":"events","partitions":2}"#,
        .partitionsRelease: #"{"group":"work","member":9,"leave":true}"#,
        .partitionsDecide: #"{"group":"work","decision":{"plan":1}}"#,
        .partitionsReport: #"{"group":"work","member":"5","loads":[{"partition":1,"epoch":"5","load_milli":"9"}]}"#,
        .partitionsRemove: #"{"group":"work"}"#,
        .partitionsTable: #"{"group":"work"}"#,
        .partitionsPlan: #"{"group":"work"}"#,
        .partitionsLoads: #"{"group":"work"}"#,
        .partitionsFind: #"{"group":"work","key":"eA=="}"#,
        // A claim by the cluster 7.
        .migrationApply: #"{"command":"FgEBBw=="}"#,
        .inspectHistory: #"{"name":"\#(key)"}"#,
        .inspectMessages: #"{"name":"ZXZlbnRz"}"#,  // events
        .auditConfigure: #"{"prefix":"dC8="}"#,
        .certificatesRevoke: #"{"key_hash":"AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="}"#,
        .certificatesAccept: #"{"user":"root","key_hash":"AgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="}"#,
        .quotasSet: #"{"prefix":"eA==","keys":5}"#,
        .quotasUpdate: #"{"quota":{"prefix":"eA==","keys":5},"clear":["bytes"]}"#,
        .quotasClear: #"{"table":"client-ids"}"#,
        .reflection: #"{"list_services":"*"}"#,
        .reflectionAlpha: #"{"list_services":"*"}"#,
        .leaseLeases: "{}", .status: "{}", .defragment: "{}", .hash: "{}", .hashKV: "{}", .snapshot: "{}",
        .authEnable: "{}", .authDisable: "{}", .authStatus: "{}", .userList: "{}", .roleList: "{}",
        .operationsOpen: "{}", .operationsTime: "{}", .uniqueNamespaces: "{}", .migrationStatus: "{}",
        .migrationLeases: #"{"ids": [1]}"#, .migrationKeys: #"{"key": "AA==", "range_end": "AA=="}"#,
        .migrationDigest: "{}", .migrationRules: "{}", .upgradeStatus: "{}", .upgradeFinish: "{}",
        .inspectCluster: "{}", .inspectKeys: "{}", .inspectLocks: "{}", .inspectLeases: "{}", .inspectGroups: "{}",
        .inspectChanges: "{}", .inspectRevision: "{}",
        .inspectQueues: "{}", .auditRanges: "{}", .auditRead: "{}", .quotasList: "{}", .healthCheck: "{}",
        .healthWatch: "{}",
    ]
}

extension MemberInMemory {
    /// Passwords are checked and hashed on another thread.
    func finishPassword(of call: RecordedCall) throws {
        for _ in 0..<3_000 where call.status == nil && host.node.raft.isLeader == true {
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
        let revision = host.node.state.auth.revision
        let outcome = try apply(.auth(.authenticate(UserName(user), checkedAt: revision, token)))
        guard case .success(.auth(.authenticated(_, let index))) = outcome.result else { throw NotStarted() }
        return CallToken.text(letters, index: index)
    }
}
