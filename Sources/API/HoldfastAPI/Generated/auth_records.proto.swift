// swift-format-ignore-file
// Generated from Definitions/etcd/auth_records.proto. Change that file, and run `swift run APIGenerator`.

internal import EtcdAPI
internal import Protobuf

extension APISchema {
    static let messagesAuthRecords: [MessageDescriptor] = [
        UserAddOptions.descriptor,
        User.descriptor,
        Permission.descriptor,
        Role.descriptor,
    ]
}
