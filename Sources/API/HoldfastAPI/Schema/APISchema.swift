public import EtcdAPI

/// Descriptions of all messages of the API, for code that handles messages generically, without their ``ProtobufMessage`` types.
public enum APISchema {
    public static let files: [FileDescriptor] = [
        FileDescriptor(
            keyValueFile, package: "mvccpb", messages: messagesKeyValue.filter { $0.name.hasPrefix("mvccpb.") },
            enums: enums(of: "mvccpb")),
        FileDescriptor(
            authFile, package: "authpb", messages: messagesKeyValue.filter { $0.name.hasPrefix("authpb.") },
            enums: enums(of: "authpb")),
        FileDescriptor(
            rpcFile, package: "etcdserverpb", dependencies: [keyValueFile, authFile],
            messages: messagesKV + messagesWatch + messagesLease + messagesCluster + messagesMaintenance
                + messagesAuth,
            enums: enums(of: "etcdserverpb")),
        FileDescriptor(
            "etcd/api/v3lockpb/v3lock.proto", package: "v3lockpb", dependencies: [rpcFile],
            messages: messagesRecipes.filter { $0.name.hasPrefix("v3lockpb.") }),
        FileDescriptor(
            "etcd/api/v3electionpb/v3election.proto", package: "v3electionpb", dependencies: [rpcFile, keyValueFile],
            messages: messagesRecipes.filter { $0.name.hasPrefix("v3electionpb.") }),
        holdfast,
        FileDescriptor(
            "grpc/health/v1/health.proto", package: "grpc.health.v1", messages: messagesHealth,
            enums: [
                EnumDescriptor(
                    "grpc.health.v1.HealthCheckResponse.ServingStatus",
                    ["UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"])
            ]),
        FileDescriptor(
            "grpc/reflection/v1/reflection.proto", package: "grpc.reflection.v1",
            messages: messagesReflection("grpc.reflection.v1")),
        FileDescriptor(
            "grpc/reflection/v1alpha/reflection.proto", package: "grpc.reflection.v1alpha",
            messages: messagesReflection("grpc.reflection.v1alpha")),
    ]

    private static let keyValueFile = "etcd/api/mvccpb/kv.proto"
    private static let authFile = "etcd/api/authpb/auth.proto"
    private static let rpcFile = "etcd/api/etcdserverpb/rpc.proto"

    private static func enums(of package: String) -> [EnumDescriptor] {
        enumsOfEtcd.filter { $0.name.hasPrefix(package + ".") }
    }

    private static let enumsByName = Dictionary(
        files.flatMap(\.enums).map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })

    /// The message with this full name. Describing all messages takes longer than most commands, so only the groups up to its own are built.
    public static func message(_ name: String) -> MessageDescriptor? {
        let groups: [() -> [MessageDescriptor]] = [
            { messagesKV }, { messagesWatch }, { messagesLease }, { messagesKeyValue }, { messagesMaintenance },
            { messagesCluster }, { messagesAuth }, { files.flatMap(\.messages) },
        ]
        for group in groups { if let found = group().first(where: { $0.name == name }) { return found } }
        return nil
    }

    /// The enum with this full name.
    public static func enumeration(_ name: String) -> EnumDescriptor? { enumsByName[name] }
}

extension APISchema {
    /// The enums of all etcd packages.
    static let enumsOfEtcd: [EnumDescriptor] = [
        EnumDescriptor("etcdserverpb.RangeRequest.SortOrder", ["NONE", "ASCEND", "DESCEND"]),
        EnumDescriptor("etcdserverpb.RangeRequest.SortTarget", ["KEY", "VERSION", "CREATE", "MOD", "VALUE"]),
        EnumDescriptor("etcdserverpb.Compare.CompareResult", ["EQUAL", "GREATER", "LESS", "NOT_EQUAL"]),
        EnumDescriptor("etcdserverpb.Compare.CompareTarget", ["VERSION", "CREATE", "MOD", "VALUE", "LEASE"]),
        EnumDescriptor("etcdserverpb.WatchCreateRequest.FilterType", ["NOPUT", "NODELETE"]),
        EnumDescriptor("etcdserverpb.AlarmType", ["NONE", "NOSPACE", "CORRUPT"]),
        EnumDescriptor("etcdserverpb.AlarmRequest.AlarmAction", ["GET", "ACTIVATE", "DEACTIVATE"]),
        EnumDescriptor("etcdserverpb.DowngradeRequest.DowngradeAction", ["VALIDATE", "ENABLE", "CANCEL"]),
        EnumDescriptor("mvccpb.Event.EventType", ["PUT", "DELETE"]),
        EnumDescriptor("authpb.Permission.Type", ["READ", "WRITE", "READWRITE"]),
    ]
}

extension APISchema {
    /// Messages of etcdserverpb.Watch.
    static let messagesWatch: [MessageDescriptor] = [
        MessageDescriptor(
            "etcdserverpb.WatchRequest",
            [
                .message(1, "create_request", "etcdserverpb.WatchCreateRequest", oneof: "request_union"),
                .message(2, "cancel_request", "etcdserverpb.WatchCancelRequest", oneof: "request_union"),
                .message(3, "progress_request", "etcdserverpb.WatchProgressRequest", oneof: "request_union"),
            ]),
        MessageDescriptor(
            "etcdserverpb.WatchCreateRequest",
            [
                .bytes(1, "key"), .bytes(2, "range_end"), .int64(3, "start_revision"), .bool(4, "progress_notify"),
                .enumeration(5, "filters", "etcdserverpb.WatchCreateRequest.FilterType", repeated: true),
                .bool(6, "prev_kv"), .int64(7, "watch_id"), .bool(8, "fragment"),
            ]),
        MessageDescriptor(
            "etcdserverpb.WatchCancelRequest",
            [.int64(1, "watch_id")]),
        MessageDescriptor(
            "etcdserverpb.WatchProgressRequest",
            []),
        MessageDescriptor(
            "etcdserverpb.WatchResponse",
            [
                .message(1, "header", "etcdserverpb.ResponseHeader"), .int64(2, "watch_id"), .bool(3, "created"),
                .bool(4, "canceled"), .int64(5, "compact_revision"), .string(6, "cancel_reason"), .bool(7, "fragment"),
                .message(11, "events", "mvccpb.Event", repeated: true),
            ]),
    ]
}

extension APISchema {
    /// Messages of mvccpb and authpb.
    static let messagesKeyValue: [MessageDescriptor] = [
        MessageDescriptor(
            "mvccpb.KeyValue",
            [
                .bytes(1, "key"), .int64(2, "create_revision"), .int64(3, "mod_revision"), .int64(4, "version"),
                .bytes(5, "value"), .int64(6, "lease"),
            ]),
        MessageDescriptor(
            "mvccpb.Event",
            [
                .enumeration(1, "type", "mvccpb.Event.EventType"), .message(2, "kv", "mvccpb.KeyValue"),
                .message(3, "prev_kv", "mvccpb.KeyValue"),
            ]),
        UserAddOptions.descriptor,
        User.descriptor,
        Permission.descriptor,
        Role.descriptor,
    ]
}

extension APISchema {
    /// Messages of v3lockpb and v3electionpb.
    static let messagesRecipes: [MessageDescriptor] = [
        MessageDescriptor(
            "v3lockpb.LockRequest",
            [.bytes(1, "name"), .int64(2, "lease")]),
        MessageDescriptor(
            "v3lockpb.LockResponse",
            [.message(1, "header", "etcdserverpb.ResponseHeader"), .bytes(2, "key")]),
        MessageDescriptor(
            "v3lockpb.UnlockRequest",
            [.bytes(1, "key")]),
        MessageDescriptor(
            "v3lockpb.UnlockResponse",
            [.message(1, "header", "etcdserverpb.ResponseHeader")]),
        CampaignRequest.descriptor,
        CampaignResponse.descriptor,
        LeaderKey.descriptor,
        LeaderRequest.descriptor,
        MessageDescriptor(
            "v3electionpb.LeaderResponse",
            [.message(1, "header", "etcdserverpb.ResponseHeader"), .message(2, "kv", "mvccpb.KeyValue")]),
        ResignRequest.descriptor,
        MessageDescriptor(
            "v3electionpb.ResignResponse",
            [.message(1, "header", "etcdserverpb.ResponseHeader")]),
        ProclaimRequest.descriptor,
        MessageDescriptor(
            "v3electionpb.ProclaimResponse",
            [.message(1, "header", "etcdserverpb.ResponseHeader")]),
    ]
}

extension APISchema {
    /// Messages of grpc.health.v1.
    static let messagesHealth: [MessageDescriptor] = [
        MessageDescriptor("grpc.health.v1.HealthCheckRequest", [.string(1, "service")]),
        MessageDescriptor(
            "grpc.health.v1.HealthCheckResponse",
            [.enumeration(1, "status", "grpc.health.v1.HealthCheckResponse.ServingStatus")]),
    ]

    /// Messages of the reflection service, which are the same in both of its versions.
    static func messagesReflection(_ package: String) -> [MessageDescriptor] {
        func message(_ name: String, _ fields: [FieldDescriptor]) -> MessageDescriptor {
            MessageDescriptor("\(package).\(name)", fields)
        }
        return [
            message(
                "ServerReflectionRequest",
                [
                    .string(1, "host"), .string(3, "file_by_filename", oneof: "message_request"),
                    .string(4, "file_containing_symbol", oneof: "message_request"),
                    .message(
                        5, "file_containing_extension", "\(package).ExtensionRequest", oneof: "message_request"),
                    .string(6, "all_extension_numbers_of_type", oneof: "message_request"),
                    .string(7, "list_services", oneof: "message_request"),
                ]),
            message("ExtensionRequest", [.string(1, "containing_type"), .int32(2, "extension_number")]),
            message(
                "ServerReflectionResponse",
                [
                    .string(1, "valid_host"), .message(2, "original_request", "\(package).ServerReflectionRequest"),
                    .message(
                        4, "file_descriptor_response", "\(package).FileDescriptorResponse", oneof: "message_response"),
                    .message(
                        5, "all_extension_numbers_response", "\(package).ExtensionNumberResponse",
                        oneof: "message_response"),
                    .message(
                        6, "list_services_response", "\(package).ListServiceResponse", oneof: "message_response"),
                    .message(7, "error_response", "\(package).ErrorResponse", oneof: "message_response"),
                ]),
            message("FileDescriptorResponse", [.bytes(1, "file_descriptor_proto", repeated: true)]),
            message(
                "ExtensionNumberResponse",
                [.string(1, "base_type_name"), .int32(2, "extension_number", repeated: true)]),
            message("ListServiceResponse", [.message(1, "service", "\(package).ServiceResponse", repeated: true)]),
            message("ServiceResponse", [.string(1, "name")]),
            message("ErrorResponse", [.int32(1, "error_code"), .string(2, "error_message")]),
        ]
    }
}
