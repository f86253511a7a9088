internal import EtcdAPI

extension APISchema {
    /// Messages of etcdserverpb.Cluster.
    static let messagesCluster: [MessageDescriptor] = [
        Member.descriptor,
        MemberAddRequest.descriptor,
        MemberAddResponse.descriptor,
        MemberRemoveRequest.descriptor,
        MemberRemoveResponse.descriptor,
        MemberUpdateRequest.descriptor,
        MemberUpdateResponse.descriptor,
        MemberListRequest.descriptor,
        MemberListResponse.descriptor,
        MemberPromoteRequest.descriptor,
        MemberPromoteResponse.descriptor,
    ]
}
