// swift-format-ignore-file
// Generated from Definitions/etcd/maintenance.proto. Change that file, and run `swift run APIGenerator`.

internal import EtcdAPI
internal import Protobuf

extension APISchema {
    static let messagesMaintenance: [MessageDescriptor] = [
        MessageDescriptor("etcdserverpb.HashRequest", []),
        HashKVRequest.descriptor,
        HashKVResponse.descriptor,
        HashResponse.descriptor,
        MessageDescriptor("etcdserverpb.SnapshotRequest", []),
        MessageDescriptor("etcdserverpb.SnapshotResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
            .uint64(2, "remaining_bytes"),
            .bytes(3, "blob"),
            .string(4, "version"),
        ]),
        MessageDescriptor("etcdserverpb.DefragmentRequest", []),
        MessageDescriptor("etcdserverpb.DefragmentResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        MoveLeaderRequest.descriptor,
        MessageDescriptor("etcdserverpb.MoveLeaderResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        AlarmRequest.descriptor,
        AlarmMember.descriptor,
        AlarmResponse.descriptor,
        DowngradeRequest.descriptor,
        DowngradeResponse.descriptor,
        DowngradeVersionTestRequest.descriptor,
        MessageDescriptor("etcdserverpb.StatusRequest", []),
        StatusResponse.descriptor,
        DowngradeInfo.descriptor,
    ]
}
