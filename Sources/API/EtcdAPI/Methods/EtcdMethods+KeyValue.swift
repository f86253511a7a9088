/// etcdserverpb.KV.
extension AnyMethod {
    package static let ofKV: [AnyMethod] = [.kvRange, .kvRangeStream, .kvPut, .kvDeleteRange, .kvTxn, .kvCompact]

    /// A learner serves only serializable ranges, as in etcd.
    public static let kvRange = Method<RangeRequest, RangeResponse>(
        "/etcdserverpb.KV/Range", .unary, json: .etcd(["/v3/kv/range"]), page: .call,
        access: .byContents, effect: .read, needs: .read.subtracting([.voter, .current]))
    public static let kvRangeStream = Method<RangeRequest, RangeStreamResponse>(
        "/etcdserverpb.KV/RangeStream", .serverStreaming, json: .none, page: .none,
        access: .byContents, effect: .read, needs: .read.subtracting(.current))
    public static let kvPut = Method<PutRequest, PutResponse>(
        "/etcdserverpb.KV/Put", .unary, json: .etcd(["/v3/kv/put"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let kvDeleteRange = Method<DeleteRangeRequest, DeleteRangeResponse>(
        "/etcdserverpb.KV/DeleteRange", .unary, json: .etcd(["/v3/kv/deleterange"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    /// A transaction that has only ranges is a read, and the service checks its fencing tokens.
    public static let kvTxn = Method<TxnRequest, TxnResponse>(
        "/etcdserverpb.KV/Txn", .unary, json: .etcd(["/v3/kv/txn"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .read)
    public static let kvCompact = Method<CompactionRequest, CompactionResponse>(
        "/etcdserverpb.KV/Compact", .unary, json: .etcd(["/v3/kv/compaction"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
}

/// etcdserverpb.Watch.
extension AnyMethod {
    package static let ofWatch: [AnyMethod] = [.watch]

    public static let watch = Method<WatchRequest, WatchResponse>(
        "/etcdserverpb.Watch/Watch", .bidirectional, json: .etcd(["/v3/watch"]), page: .none,
        access: .byContents, effect: .read,
        needs: [.joined, .localData, .permissions, .noMigration, .intactData, .floor, .current])
}

/// etcdserverpb.Lease.
extension AnyMethod {
    package static let ofLease: [AnyMethod] = [
        .leaseGrant, .leaseRevoke, .leaseKeepAlive, .leaseTimeToLive, .leaseLeases,
    ]

    /// Every user may use leases. Beyond that, the permissions for the attached keys decide.
    public static let leaseGrant = Method<LeaseGrantRequest, LeaseGrantResponse>(
        "/etcdserverpb.Lease/LeaseGrant", .unary, json: .etcd(["/v3/lease/grant"]), page: .none,
        access: .anyUser, effect: .conditionalWrite, needs: .write)
    public static let leaseRevoke = Method<LeaseRevokeRequest, LeaseRevokeResponse>(
        "/etcdserverpb.Lease/LeaseRevoke", .unary, json: .etcd(["/v3/lease/revoke", "/v3/kv/lease/revoke"]),
        page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let leaseKeepAlive = Method<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(
        "/etcdserverpb.Lease/LeaseKeepAlive", .bidirectional, json: .etcd(["/v3/lease/keepalive"]), page: .none,
        access: .anyUser, effect: .plainWrite, needs: .read.subtracting([.noCorruptAlarm, .floor]))
    public static let leaseTimeToLive = Method<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>(
        "/etcdserverpb.Lease/LeaseTimeToLive", .unary,
        json: .etcd(["/v3/lease/timetolive", "/v3/kv/lease/timetolive"]), page: .none,
        access: .anyUser, effect: .read, needs: .read)
    public static let leaseLeases = Method<LeaseLeasesRequest, LeaseLeasesResponse>(
        "/etcdserverpb.Lease/LeaseLeases", .unary, json: .etcd(["/v3/lease/leases", "/v3/kv/lease/leases"]),
        page: .none,
        access: .anyUser, effect: .read, needs: .read)
}
