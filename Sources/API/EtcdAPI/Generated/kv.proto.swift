// swift-format-ignore-file
// Generated from Definitions/etcd/kv.proto. Change that file, and run `swift run APIGenerator`.

internal import Protobuf

/// etcdserverpb.KV.
extension AnyMethod {
    /// A learner serves only serializable ranges, as in etcd.
    public static let kvRange = Method<RangeRequest, RangeResponse>(
        "/etcdserverpb.KV/Range", .unary, json: .etcd(["/v3/kv/range"]), page: .call,
        access: .byContents, effect: .read, needs: MemberRequirements([.read]).subtracting([.voter, .current]))
    public static let kvRangeStream = Method<RangeRequest, RangeStreamResponse>(
        "/etcdserverpb.KV/RangeStream", .serverStreaming, json: .none, page: .none,
        access: .byContents, effect: .read, needs: MemberRequirements([.read]).subtracting([.current]))
    public static let kvPut = Method<PutRequest, PutResponse>(
        "/etcdserverpb.KV/Put", .unary, json: .etcd(["/v3/kv/put"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    public static let kvDeleteRange = Method<DeleteRangeRequest, DeleteRangeResponse>(
        "/etcdserverpb.KV/DeleteRange", .unary, json: .etcd(["/v3/kv/deleterange"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    /// A transaction that has only ranges is a read, and the service checks its fencing tokens.
    public static let kvTxn = Method<TxnRequest, TxnResponse>(
        "/etcdserverpb.KV/Txn", .unary, json: .etcd(["/v3/kv/txn"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.read])
    public static let kvCompact = Method<CompactionRequest, CompactionResponse>(
        "/etcdserverpb.KV/Compact", .unary, json: .etcd(["/v3/kv/compaction"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
}
