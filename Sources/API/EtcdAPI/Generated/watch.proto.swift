// swift-format-ignore-file
// Generated from Definitions/etcd/watch.proto. Change that file, and run `swift run APIGenerator`.

internal import Protobuf

/// etcdserverpb.Watch.
extension AnyMethod {
    public static let watch = Method<WatchRequest, WatchResponse>(
        "/etcdserverpb.Watch/Watch", .bidirectional, json: .etcd(["/v3/watch"]), page: .none,
        access: .byContents, effect: .read, needs: [.joined, .localData, .permissions, .noMigration, .intactData, .floor, .current])
}
