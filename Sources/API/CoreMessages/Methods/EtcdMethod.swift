/// All methods of the API. The raw value is the path on the wire.
public enum EtcdMethod: String, CaseIterable, Hashable, Sendable {
    // etcdserverpb.KV
    case kvRange = "/etcdserverpb.KV/Range"
    case kvRangeStream = "/etcdserverpb.KV/RangeStream"
    case kvPut = "/etcdserverpb.KV/Put"
    case kvDeleteRange = "/etcdserverpb.KV/DeleteRange"
    case kvTxn = "/etcdserverpb.KV/Txn"
    case kvCompact = "/etcdserverpb.KV/Compact"

    // etcdserverpb.Watch
    case watch = "/etcdserverpb.Watch/Watch"

    // etcdserverpb.Lease
    case leaseGrant = "/etcdserverpb.Lease/LeaseGrant"
    case leaseRevoke = "/etcdserverpb.Lease/LeaseRevoke"
    case leaseKeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive"
    case leaseTimeToLive = "/etcdserverpb.Lease/LeaseTimeToLive"
    case leaseLeases = "/etcdserverpb.Lease/LeaseLeases"

    // etcdserverpb.Cluster
    case memberAdd = "/etcdserverpb.Cluster/MemberAdd"
    case memberRemove = "/etcdserverpb.Cluster/MemberRemove"
    case memberUpdate = "/etcdserverpb.Cluster/MemberUpdate"
    case memberList = "/etcdserverpb.Cluster/MemberList"
    case memberPromote = "/etcdserverpb.Cluster/MemberPromote"

    // etcdserverpb.Maintenance
    case alarm = "/etcdserverpb.Maintenance/Alarm"
    case status = "/etcdserverpb.Maintenance/Status"
    case defragment = "/etcdserverpb.Maintenance/Defragment"
    case hash = "/etcdserverpb.Maintenance/Hash"
    case hashKV = "/etcdserverpb.Maintenance/HashKV"
    case snapshot = "/etcdserverpb.Maintenance/Snapshot"
    case moveLeader = "/etcdserverpb.Maintenance/MoveLeader"
    case downgrade = "/etcdserverpb.Maintenance/Downgrade"

    // etcdserverpb.Auth
    case authEnable = "/etcdserverpb.Auth/AuthEnable"
    case authDisable = "/etcdserverpb.Auth/AuthDisable"
    case authStatus = "/etcdserverpb.Auth/AuthStatus"
    case authenticate = "/etcdserverpb.Auth/Authenticate"
    case userAdd = "/etcdserverpb.Auth/UserAdd"
    case userGet = "/etcdserverpb.Auth/UserGet"
    case userList = "/etcdserverpb.Auth/UserList"
    case userDelete = "/etcdserverpb.Auth/UserDelete"
    case userChangePassword = "/etcdserverpb.Auth/UserChangePassword"
    case userGrantRole = "/etcdserverpb.Auth/UserGrantRole"
    case userRevokeRole = "/etcdserverpb.Auth/UserRevokeRole"
    case roleAdd = "/etcdserverpb.Auth/RoleAdd"
    case roleGet = "/etcdserverpb.Auth/RoleGet"
    case roleList = "/etcdserverpb.Auth/RoleList"
    case roleDelete = "/etcdserverpb.Auth/RoleDelete"
    case roleGrantPermission = "/etcdserverpb.Auth/RoleGrantPermission"
    case roleRevokePermission = "/etcdserverpb.Auth/RoleRevokePermission"

    // v3lockpb.Lock
    case lock = "/v3lockpb.Lock/Lock"
    case unlock = "/v3lockpb.Lock/Unlock"

    // v3electionpb.Election
    case electionCampaign = "/v3electionpb.Election/Campaign"
    case electionProclaim = "/v3electionpb.Election/Proclaim"
    case electionLeader = "/v3electionpb.Election/Leader"
    case electionObserve = "/v3electionpb.Election/Observe"
    case electionResign = "/v3electionpb.Election/Resign"

    // holdfast.v1.Operations
    case operationsOpen = "/holdfast.v1.Operations/Open"
    case operationsClose = "/holdfast.v1.Operations/Close"
    case operationsOutcome = "/holdfast.v1.Operations/Outcome"
    case operationsTime = "/holdfast.v1.Operations/Time"

    // holdfast.v1.Batches
    case batchesSend = "/holdfast.v1.Batches/Send"

    // holdfast.v1.Fences
    case fencesCheck = "/holdfast.v1.Fences/Check"
    case fencesAdvance = "/holdfast.v1.Fences/Advance"

    // holdfast.v1.Topics
    case topicsConfigure = "/holdfast.v1.Topics/Configure"
    case topicsPublish = "/holdfast.v1.Topics/Publish"
    case topicsSubscribe = "/holdfast.v1.Topics/Subscribe"
    case topicsCommit = "/holdfast.v1.Topics/Commit"
    case topicsDescribe = "/holdfast.v1.Topics/Describe"
    case topicsDelete = "/holdfast.v1.Topics/Delete"

    // holdfast.v1.Locks
    case locksAcquire = "/holdfast.v1.Locks/Acquire"
    case locksWait = "/holdfast.v1.Locks/Wait"
    case locksRelease = "/holdfast.v1.Locks/Release"
    case locksDescribe = "/holdfast.v1.Locks/Describe"

    // holdfast.v1.Unique
    case uniqueChange = "/holdfast.v1.Unique/Change"
    case uniqueFind = "/holdfast.v1.Unique/Find"
    case uniqueList = "/holdfast.v1.Unique/List"
    case uniqueDefine = "/holdfast.v1.Unique/Define"
    case uniqueAllocate = "/holdfast.v1.Unique/Allocate"
    case uniqueNamespaces = "/holdfast.v1.Unique/Namespaces"

    // holdfast.v1.Partitions
    case partitionsConfigure = "/holdfast.v1.Partitions/Configure"
    case partitionsJoin = "/holdfast.v1.Partitions/Join"
    case partitionsRelease = "/holdfast.v1.Partitions/Release"
    case partitionsDecide = "/holdfast.v1.Partitions/Decide"
    case partitionsRemove = "/holdfast.v1.Partitions/Remove"
    case partitionsTable = "/holdfast.v1.Partitions/Table"
    case partitionsPlan = "/holdfast.v1.Partitions/Plan"
    case partitionsFind = "/holdfast.v1.Partitions/Find"
    case partitionsReport = "/holdfast.v1.Partitions/Report"
    case partitionsLoads = "/holdfast.v1.Partitions/Loads"

    // holdfast.v1.Migration
    case migrationStatus = "/holdfast.v1.Migration/Status"
    case migrationApply = "/holdfast.v1.Migration/Apply"
    case migrationDigest = "/holdfast.v1.Migration/Digest"
    case migrationRules = "/holdfast.v1.Migration/Rules"

    // holdfast.v1.Upgrade
    case upgradeStatus = "/holdfast.v1.Upgrade/Status"
    case upgradeFinish = "/holdfast.v1.Upgrade/Finish"

    // holdfast.v1.Inspect
    case inspectCluster = "/holdfast.v1.Inspect/Cluster"
    case inspectKeys = "/holdfast.v1.Inspect/Keys"
    case inspectHistory = "/holdfast.v1.Inspect/History"
    case inspectLocks = "/holdfast.v1.Inspect/Locks"
    case inspectLeases = "/holdfast.v1.Inspect/Leases"
    case inspectGroups = "/holdfast.v1.Inspect/Groups"
    case inspectQueues = "/holdfast.v1.Inspect/Queues"
    case inspectMessages = "/holdfast.v1.Inspect/Messages"

    // holdfast.v1.Audit
    case auditConfigure = "/holdfast.v1.Audit/Configure"
    case auditRanges = "/holdfast.v1.Audit/Ranges"
    case auditRead = "/holdfast.v1.Audit/Read"

    // holdfast.v1.Quotas
    case quotasSet = "/holdfast.v1.Quotas/Set"
    case quotasList = "/holdfast.v1.Quotas/List"
    case quotasClear = "/holdfast.v1.Quotas/Clear"

    // grpc.health.v1.Health
    case healthCheck = "/grpc.health.v1.Health/Check"
    case healthWatch = "/grpc.health.v1.Health/Watch"

    // grpc.reflection
    case reflection = "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo"
    case reflectionAlpha = "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo"
}

extension EtcdMethod {
    /// Which side may send more than one message.
    public enum Streaming: Hashable, Sendable {
        case unary
        case serverStreaming
        case bidirectional
    }

    public var streaming: Streaming {
        switch self {
        case .watch, .leaseKeepAlive, .reflection, .reflectionAlpha: .bidirectional
        case .kvRangeStream, .snapshot, .electionObserve, .healthWatch: .serverStreaming
        case .topicsSubscribe, .batchesSend: .serverStreaming
        default: .unary
        }
    }

    /// The path on the wire, `/package.Service/Method`.
    public var path: String { rawValue }

    /// The full name of the service, `package.Service`, as used in metrics and by the health service.
    public var service: Substring { rawValue.dropFirst().prefix { $0 != "/" } }

    /// The method's name within its service.
    public var name: Substring { rawValue.dropFirst(service.count + 2) }
}
