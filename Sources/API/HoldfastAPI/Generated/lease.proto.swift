// swift-format-ignore-file
// Generated from Definitions/etcd/lease.proto. Change that file, and run `swift run APIGenerator`.

internal import EtcdAPI
internal import Protobuf

extension APISchema {
    static let messagesLease: [MessageDescriptor] = [
        LeaseGrantRequest.descriptor,
        LeaseGrantResponse.descriptor,
        LeaseRevokeRequest.descriptor,
        MessageDescriptor("etcdserverpb.LeaseRevokeResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        LeaseCheckpoint.descriptor,
        LeaseCheckpointRequest.descriptor,
        MessageDescriptor("etcdserverpb.LeaseCheckpointResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        MessageDescriptor("etcdserverpb.LeaseKeepAliveRequest", [
            .int64(1, "ID"),
        ]),
        MessageDescriptor("etcdserverpb.LeaseKeepAliveResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
            .int64(2, "ID"),
            .int64(3, "TTL"),
        ]),
        LeaseTimeToLiveRequest.descriptor,
        LeaseTimeToLiveResponse.descriptor,
        MessageDescriptor("etcdserverpb.LeaseLeasesRequest", []),
        LeaseStatus.descriptor,
        LeaseLeasesResponse.descriptor,
    ]
}
