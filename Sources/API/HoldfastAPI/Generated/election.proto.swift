// swift-format-ignore-file
// Generated from Definitions/etcd/election.proto. Change that file, and run `swift run APIGenerator`.

internal import EtcdAPI
internal import Protobuf

extension APISchema {
    static let messagesElection: [MessageDescriptor] = [
        CampaignRequest.descriptor,
        CampaignResponse.descriptor,
        LeaderKey.descriptor,
        LeaderRequest.descriptor,
        MessageDescriptor("v3electionpb.LeaderResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
            .message(2, "kv", "mvccpb.KeyValue"),
        ]),
        ResignRequest.descriptor,
        MessageDescriptor("v3electionpb.ResignResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        ProclaimRequest.descriptor,
        MessageDescriptor("v3electionpb.ProclaimResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
    ]
}
