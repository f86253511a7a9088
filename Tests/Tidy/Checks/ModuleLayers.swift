/// The allowed dependencies of each module, and the list of cores.
enum ModuleLayers {
    /// Pure values and the basic types below them: no I/O, no clock, no threads, no Foundation.
    static let cores: Set = [
        "Bytes", "Determinism", "Raft", "MVCC", "Coordination", "Storage", "Replica", "HPACK", "HTTP1", "HTTP2", "GRPC",
        "Protobuf", "EtcdAPI", "HoldfastAPI", "JSON", "JSONAPI", "Linearizability", "Credentials", "YAML",
        "WebSocket", "Identifiers", "EtcdFiles", "Arguments", "CoreMessages", "UnicodeNames", "OldRules", "Registries",
        "UserRules", "TopicRules", "NameRules", "PartitionRules",
    ]

    /// The modules that decide what an entry does.
    static let stateMachine: Set = [
        "Coordination", "Registries", "UserRules", "TopicRules", "NameRules", "PartitionRules",
    ]

    /// The modules that handle the calls of clients.
    static let services: Set = [
        "Services", "ServiceCore", "LockServices", "NameServices", "PartitionServices", "TopicServices", "UserServices",
        "OperatorServices",
    ]

    /// Modules with which a core could perform I/O.
    static let ioModules: Set = [
        "Foundation", "FoundationEssentials", "Glibc", "Musl", "Dispatch", "Synchronization", "LinuxSystem", "Reactor",
        "TLS", "Age", "Observability",
    ]

    /// For cores and the system modules below the shells: all allowed dependencies of a target.
    static let mayDependOn: [String: Set<String>] = [
        "CLinux": [],
        "Bytes": ["CLinux"],
        "Determinism": [],
        "Identifiers": [],
        "CTaskThreads": ["CLinux"],
        "LinuxSystem": ["CLinux", "CTaskThreads", "Bytes"],
        "CGuards": ["CLinux"],
        "Guards": ["CGuards", "LinuxSystem"],
        "Raft": ["Identifiers", "Determinism", "Bytes"],
        "MVCC": ["Bytes"],
        "CUnicode": [],
        "UnicodeNames": ["CUnicode"],
        "OldRules": [],
        "Registries": ["OldRules", "MVCC", "Bytes"],
        "UserRules": ["Registries", "OldRules", "MVCC", "Bytes"],
        "TopicRules": ["Registries", "OldRules", "MVCC", "Bytes"],
        "NameRules": ["TopicRules", "Registries", "OldRules", "MVCC", "Bytes", "UnicodeNames"],
        "PartitionRules": ["TopicRules", "Registries", "OldRules", "MVCC", "Bytes"],
        "Coordination": [
            "NameRules", "PartitionRules", "TopicRules", "UserRules", "Registries", "OldRules", "MVCC", "Bytes",
        ],
        "Storage": ["Raft", "Bytes"],
        "StorageTestKit": ["Storage", "Determinism"],
        "ModelChecking": ["Raft", "Bytes"],
        "Replica": ["Raft", "Storage", "Coordination", "MVCC", "Determinism", "Bytes"],
        "HPACK": ["Bytes"],
        "HTTP1": ["Bytes"],
        "HTTP2": ["HPACK", "Bytes"],
        "GRPC": ["HTTP2", "HPACK", "Bytes"],
        "Protobuf": ["Bytes"],
        "CoreMessages": ["Protobuf", "Bytes"],
        "EtcdAPI": ["CoreMessages", "Protobuf", "Bytes"],
        "HoldfastAPI": ["EtcdAPI", "Protobuf", "Bytes"],
        "APIGenerator": [],
        "EtcdFiles": ["Coordination", "MVCC", "EtcdAPI", "Protobuf", "Bytes"],
        "JSON": ["Bytes"],
        "JSONAPI": ["EtcdAPI", "HoldfastAPI", "JSON", "Protobuf", "Bytes"],
        "WebSocket": ["Bytes"],
        "Linearizability": [],
        "Credentials": ["JSON", "Bytes"],
        "YAML": [],
        "Arguments": ["Bytes"],
        "COpenSSL": [],
        "CZlib": [],
        "TLS": ["COpenSSL", "LinuxSystem", "Bytes"],
        "Age": ["COpenSSL", "TLS", "LinuxSystem", "Bytes"],
        "Reactor": ["TLS", "LinuxSystem", "Bytes", "Determinism"],
        "PeerTransport": ["Identifiers", "Bytes", "Determinism", "LinuxSystem", "Reactor", "TLS"],
        "Observability": ["Bytes"],
    ]
}
