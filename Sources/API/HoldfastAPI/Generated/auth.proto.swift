// swift-format-ignore-file
// Generated from Definitions/etcd/auth.proto. Change that file, and run `swift run APIGenerator`.

internal import EtcdAPI
internal import Protobuf

extension APISchema {
    static let messagesAuth: [MessageDescriptor] = [
        MessageDescriptor("etcdserverpb.AuthEnableRequest", []),
        MessageDescriptor("etcdserverpb.AuthDisableRequest", []),
        MessageDescriptor("etcdserverpb.AuthStatusRequest", []),
        AuthenticateRequest.descriptor,
        AuthUserAddRequest.descriptor,
        AuthUserGetRequest.descriptor,
        AuthUserDeleteRequest.descriptor,
        AuthUserChangePasswordRequest.descriptor,
        AuthUserGrantRoleRequest.descriptor,
        AuthUserRevokeRoleRequest.descriptor,
        AuthRoleAddRequest.descriptor,
        AuthRoleGetRequest.descriptor,
        MessageDescriptor("etcdserverpb.AuthUserListRequest", []),
        MessageDescriptor("etcdserverpb.AuthRoleListRequest", []),
        AuthRoleDeleteRequest.descriptor,
        AuthRoleGrantPermissionRequest.descriptor,
        AuthRoleRevokePermissionRequest.descriptor,
        MessageDescriptor("etcdserverpb.AuthEnableResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        MessageDescriptor("etcdserverpb.AuthDisableResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        AuthStatusResponse.descriptor,
        AuthenticateResponse.descriptor,
        MessageDescriptor("etcdserverpb.AuthUserAddResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        AuthUserGetResponse.descriptor,
        MessageDescriptor("etcdserverpb.AuthUserDeleteResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        MessageDescriptor("etcdserverpb.AuthUserChangePasswordResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        MessageDescriptor("etcdserverpb.AuthUserGrantRoleResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        MessageDescriptor("etcdserverpb.AuthUserRevokeRoleResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        MessageDescriptor("etcdserverpb.AuthRoleAddResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        AuthRoleGetResponse.descriptor,
        AuthRoleListResponse.descriptor,
        AuthUserListResponse.descriptor,
        MessageDescriptor("etcdserverpb.AuthRoleDeleteResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        MessageDescriptor("etcdserverpb.AuthRoleGrantPermissionResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
        MessageDescriptor("etcdserverpb.AuthRoleRevokePermissionResponse", [
            .message(1, "header", "etcdserverpb.ResponseHeader"),
        ]),
    ]
}
