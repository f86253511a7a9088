// swift-format-ignore-file
// Generated from Definitions/etcd/cluster.proto. Change that file, and run `swift run APIGenerator`.

internal import EtcdAPI
internal import Protobuf

extension APISchema {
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
