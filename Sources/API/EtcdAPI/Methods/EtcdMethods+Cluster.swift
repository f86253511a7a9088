/// etcdserverpb.Cluster.
extension AnyMethod {
    package static let ofCluster: [AnyMethod] = [.memberAdd, .memberRemove, .memberUpdate, .memberList, .memberPromote]

    public static let memberAdd = Method<MemberAddRequest, MemberAddResponse>(
        "/etcdserverpb.Cluster/MemberAdd", .unary, json: .etcd(["/v3/cluster/member/add"]), page: .none,
        access: .root, effect: .plainWrite, needs: .administration.union(.readFirst))
    public static let memberRemove = Method<MemberRemoveRequest, MemberRemoveResponse>(
        "/etcdserverpb.Cluster/MemberRemove", .unary, json: .etcd(["/v3/cluster/member/remove"]), page: .none,
        access: .root, effect: .plainWrite, needs: .administration.union(.readFirst))
    public static let memberUpdate = Method<MemberUpdateRequest, MemberUpdateResponse>(
        "/etcdserverpb.Cluster/MemberUpdate", .unary, json: .etcd(["/v3/cluster/member/update"]), page: .none,
        access: .root, effect: .plainWrite, needs: .administration.union(.readFirst))
    /// For every user, as in etcd since 3.6.11. An older etcdctl requests the members without its user if `--cluster` is given.
    public static let memberList = Method<MemberListRequest, MemberListResponse>(
        "/etcdserverpb.Cluster/MemberList", .unary, json: .etcd(["/v3/cluster/member/list"]), page: .none,
        access: .anyUser, effect: .read, needs: [.joined, .voter])
    public static let memberPromote = Method<MemberPromoteRequest, MemberPromoteResponse>(
        "/etcdserverpb.Cluster/MemberPromote", .unary, json: .etcd(["/v3/cluster/member/promote"]), page: .none,
        access: .root, effect: .plainWrite, needs: .administration.union(.readFirst))
}

/// etcdserverpb.Maintenance.
extension AnyMethod {
    package static let ofMaintenance: [AnyMethod] = [
        .alarm, .status, .defragment, .hash, .hashKV, .snapshot, .moveLeader, .downgrade,
    ]

    /// Every user may list alarms; only root may change them.
    public static let alarm = Method<AlarmRequest, AlarmResponse>(
        "/etcdserverpb.Maintenance/Alarm", .unary, json: .etcd(["/v3/maintenance/alarm"]), page: .none,
        access: .anyUser, effect: .plainWrite, needs: .administration)
    public static let status = Method<StatusRequest, StatusResponse>(
        "/etcdserverpb.Maintenance/Status", .unary, json: .etcd(["/v3/maintenance/status"]), page: .none,
        access: .anyUser, effect: .read, needs: [])
    public static let defragment = Method<DefragmentRequest, DefragmentResponse>(
        "/etcdserverpb.Maintenance/Defragment", .unary, json: .etcd(["/v3/maintenance/defragment"]), page: .none,
        access: .root, effect: .plainWrite, needs: .read.subtracting([.noCorruptAlarm, .current, .voter, .noMigration]))
    public static let hash = Method<HashRequest, HashResponse>(
        "/etcdserverpb.Maintenance/Hash", .unary, json: .etcd(["/v3/maintenance/hash"]), page: .none,
        access: .root, effect: .read, needs: .read.subtracting([.noCorruptAlarm, .current]))
    public static let hashKV = Method<HashKVRequest, HashKVResponse>(
        "/etcdserverpb.Maintenance/HashKV", .unary, json: .etcd(["/v3/maintenance/hashkv"]), page: .none,
        access: .root, effect: .read, needs: .read.subtracting([.noCorruptAlarm, .current]))
    /// The service rejects the call at a corrupt member, unless the call ignores the alarm.
    public static let snapshot = Method<SnapshotRequest, SnapshotResponse>(
        "/etcdserverpb.Maintenance/Snapshot", .serverStreaming, json: .etcd(["/v3/maintenance/snapshot"]), page: .none,
        access: .root, effect: .read, needs: .read.subtracting([.noCorruptAlarm, .voter, .floor, .current]))
    public static let moveLeader = Method<MoveLeaderRequest, MoveLeaderResponse>(
        "/etcdserverpb.Maintenance/MoveLeader", .unary, json: .etcd(["/v3/maintenance/transfer-leadership"]),
        page: .none,
        access: .root, effect: .plainWrite, needs: .administration.union(.readFirst))
    public static let downgrade = Method<DowngradeRequest, DowngradeResponse>(
        "/etcdserverpb.Maintenance/Downgrade", .unary, json: .etcd(["/v3/maintenance/downgrade"]), page: .none,
        access: .root, effect: .plainWrite, needs: .read.subtracting(.noCorruptAlarm))
}
