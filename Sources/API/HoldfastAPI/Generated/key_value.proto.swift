// swift-format-ignore-file
// Generated from Definitions/etcd/key_value.proto. Change that file, and run `swift run APIGenerator`.

internal import EtcdAPI
internal import Protobuf

extension APISchema {
    static let messagesKeyValue: [MessageDescriptor] = [
        MessageDescriptor("mvccpb.KeyValue", [
            .bytes(1, "key"),
            .int64(2, "create_revision"),
            .int64(3, "mod_revision"),
            .int64(4, "version"),
            .bytes(5, "value"),
            .int64(6, "lease"),
        ]),
        MessageDescriptor("mvccpb.Event", [
            .enumeration(1, "type", "mvccpb.Event.EventType"),
            .message(2, "kv", "mvccpb.KeyValue"),
            .message(3, "prev_kv", "mvccpb.KeyValue"),
        ]),
    ]
}
