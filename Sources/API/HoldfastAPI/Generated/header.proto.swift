// swift-format-ignore-file
// Generated from Definitions/holdfast/header.proto. Change that file, and run `swift run APIGenerator`.

internal import EtcdAPI
internal import Protobuf

extension APISchema {
    static let messagesHeader: [MessageDescriptor] = [
        MessageDescriptor("holdfast.v1.Header", [
            .uint64(1, "cluster_id"),
            .uint64(2, "member_id"),
            .int64(3, "revision"),
            .uint64(4, "raft_term"),
            .string(100, "cursor"),
        ]),
    ]
}
