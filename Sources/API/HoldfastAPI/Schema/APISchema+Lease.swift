internal import EtcdAPI

extension APISchema {
    /// Messages of etcdserverpb.Lease.
    static let messagesLease: [MessageDescriptor] = [
        LeaseGrantRequest.descriptor,
        LeaseGrantResponse.descriptor,
        LeaseRevokeRequest.descriptor,
        MessageDescriptor(
            "etcdserverpb.LeaseRevokeResponse",
            [.message(1, "header", "etcdserverpb.ResponseHeader")]),
        LeaseCheckpoint.descriptor,
        LeaseCheckpointRequest.descriptor,
        MessageDescriptor(
            "etcdserverpb.LeaseCheckpointResponse",
            [.message(1, "header", "etcdserverpb.ResponseHeader")]),
        MessageDescriptor(
            "etcdserverpb.LeaseKeepAliveRequest",
            [.int64(1, "ID")]),
        MessageDescriptor(
            "etcdserverpb.LeaseKeepAliveResponse",
            [.message(1, "header", "etcdserverpb.ResponseHeader"), .int64(2, "ID"), .int64(3, "TTL")]),
        LeaseTimeToLiveRequest.descriptor,
        LeaseTimeToLiveResponse.descriptor,
        MessageDescriptor(
            "etcdserverpb.LeaseLeasesRequest",
            []),
        LeaseStatus.descriptor,
        LeaseLeasesResponse.descriptor,
    ]
}
