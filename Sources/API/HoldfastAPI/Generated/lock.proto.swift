// swift-format-ignore-file
// Generated from Definitions/etcd/lock.proto. Change that file, and run `swift run APIGenerator`.

internal import EtcdAPI
internal import Protobuf

extension APISchema {
    static let messagesLock: [MessageDescriptor] = [
        MessageDescriptor("v3lockpb.LockRequest", [
            .bytes(1, "name"),
            .int64(2, "lease"),
        ]),
        MessageDescriptor("v3lockpb.LockResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
            .bytes(2, "key"),
        ]),
        MessageDescriptor("v3lockpb.UnlockRequest", [
            .bytes(1, "key"),
        ]),
        MessageDescriptor("v3lockpb.UnlockResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
    ]
}
