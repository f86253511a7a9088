// swift-format-ignore-file
// Generated from Definitions/etcd/lock.proto. Change that file, and run `swift run APIGenerator`.

internal import Protobuf

/// v3lockpb.Lock.
extension AnyMethod {
    public static let lock = Method<LockRequest, LockResponse>(
        "/v3lockpb.Lock/Lock", .waiting, json: .etcd(["/v3/lock/lock"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: [.write])
    public static let unlock = Method<UnlockRequest, UnlockResponse>(
        "/v3lockpb.Lock/Unlock", .unary, json: .etcd(["/v3/lock/unlock"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
}
