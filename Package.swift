// swift-tools-version: 6.2

// Each layer is a folder of Sources, and a target may depend only on targets above it here. Cores are pure values: no I/O, no clock, no threads, no Foundation.
// Shells do the input and output. See Sources/Manual/explanations/architecture.md for what each module does.

import PackageDescription

/// A debug build takes a quarter less time with one compiler run for each module. The compiler remarks on that for each,
/// so a package that depends on this one builds it as usual.
let wholeModule: SwiftSetting = .unsafeFlags(
    Context.packageDirectory.contains("/checkouts/")
        ? [] : ["-wmo", "-num-threads", "1", "-disable-batch-mode", "-no-emit-module-separately-wmo"],
    .when(configuration: .debug))

/// Set by `run.py reach`: `simulate` then counts how often each line of the client and the commands runs.
let countsLines = Context.environment["COUNT_LINES"] == "1"

let strict: [SwiftSetting] =
    [
        // The verifier looks for bugs of the compiler, and takes time.
        .unsafeFlags(["-Xfrontend", "-disable-llvm-verify"]),
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("InternalImportsByDefault"),
        .enableUpcomingFeature("MemberImportVisibility"),
        // Backtraces need only the line tables, and release builds take less time without the rest.
        .unsafeFlags(["-Xfrontend", "-gline-tables-only"], .when(configuration: .release)),
        // This pass of LLVM finds too little to vectorise to be worth its time.
        .unsafeFlags(["-Xllvm", "-vectorize-slp=false"]),
        // The run-time checks of exclusive access cost time on every request. Debug builds keep them.
        .unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release)),
    ]

extension Target {
    /// For code that runs seldom, or only calls optimised code. Optimising it would take three quarters of its build time.
    var unoptimised: Target { optimised("-Onone") }

    /// For code that no request to a member passes through. It builds faster this way.
    var optimisedForSize: Target { optimised("-Osize") }

    /// For a small module that every request passes. A debug build still checks its assertions and unsafe buffers.
    var alwaysOptimised: Target {
        swiftSettings?.append(.unsafeFlags(["-O", "-assert-config", "Debug"], .when(configuration: .debug)))
        return self
    }

    /// For a large module. A debug build compiles its files on all processors, and after an edit only those that it affects.
    var builtByFile: Target {
        swiftSettings = strict
        return self
    }

    /// Links the Swift runtime into the program, which then needs no Swift on its machine and calls the runtime faster.
    var selfContained: Target {
        let libraries = ["-ldispatch", "-lBlocksRuntime"]
        linkerSettings = [.unsafeFlags(["-static-stdlib"] + libraries, .when(configuration: .release))]
        return self
    }

    private func optimised(_ flag: String) -> Target {
        swiftSettings?.append(.unsafeFlags([flag], .when(configuration: .release)))
        return self
    }
}

func module(_ name: String, _ dependencies: [Target.Dependency] = [], path: String? = nil, exclude: [String] = [])
    -> Target
{
    .target(name: name, dependencies: dependencies, path: path, exclude: exclude, swiftSettings: strict + [wholeModule])
}

func program(_ name: String, _ dependencies: [Target.Dependency], path: String? = nil) -> Target {
    .executableTarget(name: name, dependencies: dependencies, path: path, swiftSettings: strict + [wholeModule])
}

func tests(_ name: String, _ dependencies: [Target.Dependency], path: String? = nil, exclude: [String] = []) -> Target {
    // The line tables are enough for failures and backtraces, and tests build faster without the rest.
    let settings = strict + [wholeModule, .unsafeFlags(["-Xfrontend", "-gline-tables-only"])]
    return .testTarget(
        name: name, dependencies: dependencies + ["TestKit"], path: path, exclude: exclude, swiftSettings: settings)
}

/// Each of the targets has a folder with its name there.
func inFolder(_ folder: String, _ targets: [Target]) -> [Target] {
    for target in targets { target.path = "\(folder)/\(target.name)" }
    return targets
}

// MARK: Layers

let base = inFolder(
    "Sources/Base",
    [
        .target(name: "CLinux"),
        .target(name: "CUnicode", exclude: ["generate.py", "tables.inc"]),
        module("Bytes", ["CLinux"]).alwaysOptimised,
        module("Determinism").alwaysOptimised,
        module("Identifiers"),
        module("Observability"),
        module("Arguments", ["Bytes"]).unoptimised,
        module("JSON", ["Bytes"]),
        module("YAML").unoptimised,
        module("Credentials", ["JSON", "Bytes"]),
        module("UnicodeNames", ["CUnicode"]),
    ])

let linux = inFolder(
    "Sources/Linux",
    [
        .target(name: "CTaskThreads", dependencies: ["CLinux"]),
        module("LinuxSystem", ["CLinux", "CTaskThreads", "Bytes"]),
        .target(name: "CGuards", dependencies: ["CLinux"]),
        module("Guards", ["CGuards", "LinuxSystem"]).optimisedForSize,
        .target(name: "COpenSSL"),
        .target(name: "CZlib"),
        module("TLS", ["COpenSSL", "LinuxSystem", "Bytes"]),
        module("Age", ["COpenSSL", "TLS", "LinuxSystem", "Bytes"]).optimisedForSize,
        module("Reactor", ["TLS", "LinuxSystem", "Bytes", "Determinism"]).alwaysOptimised,
    ])

let protocols = inFolder(
    "Sources/Protocols",
    [
        module("HPACK", ["Bytes"]).alwaysOptimised,
        module("HTTP1", ["Bytes"]),
        module("HTTP2", ["HPACK", "Bytes"]).alwaysOptimised,
        module("GRPC", ["HTTP2", "HPACK", "Bytes"]),
        module("WebSocket", ["Bytes"]),
        module("Protobuf", ["Bytes"]),
    ])

let api = inFolder(
    "Sources/API",
    [
        module("CoreMessages", ["Bytes", "Protobuf"]),
        module("EtcdAPI", ["CoreMessages", "Protobuf"]).unoptimised,
        module("HoldfastAPI", ["Bytes", "EtcdAPI", "Protobuf"], exclude: ["Protos"]).unoptimised,
        module("JSONAPI", ["EtcdAPI", "JSON", "Protobuf", "Bytes", "HoldfastAPI"]),
        program("APIGenerator", []).unoptimised,
    ])

let core = inFolder(
    "Sources/Core",
    [
        module("Raft", ["Determinism", "Bytes", "Identifiers"]),
        module("MVCC", ["Bytes"]),
        module("OldRules"),
        module("Registries", ["Bytes", "MVCC", "OldRules"]),
        module("UserRules", ["Bytes", "MVCC", "Registries"]),
        module("TopicRules", ["Bytes", "MVCC", "OldRules", "Registries"]),
        module("NameRules", ["Bytes", "MVCC", "OldRules", "Registries", "TopicRules", "UnicodeNames"]),
        module("PartitionRules", ["Bytes", "MVCC", "OldRules", "Registries", "TopicRules"]),
        module(
            "Coordination",
            ["Bytes", "MVCC", "NameRules", "OldRules", "PartitionRules", "Registries", "TopicRules", "UserRules"]
        ).builtByFile,
        module("Storage", ["Raft", "Bytes"]),
        module("Replica", ["Raft", "Storage", "Coordination", "MVCC", "Determinism", "Bytes"]),
    ])

let member = inFolder(
    "Sources/Member",
    [
        .target(name: "CWebPage", exclude: ["Files"]),
        module("WebPage", ["CWebPage"]).unoptimised,
        module("PeerTransport", ["Bytes", "Determinism", "Identifiers", "LinuxSystem", "Reactor", "TLS"])
            .alwaysOptimised,
        module(
            "ServerConfiguration",
            [
                "Arguments", "Bytes", "HTTP1", "Identifiers", "LinuxSystem", "Observability", "Reactor", "Credentials",
                "TLS", "YAML", "Age",
            ]
        ).unoptimised,
        module("EtcdFiles", ["Bytes", "Coordination", "EtcdAPI", "MVCC", "Protobuf"]),
        module(
            "ServiceCore",
            [
                "Bytes", "Coordination", "Credentials", "Determinism", "EtcdAPI", "GRPC", "HTTP2", "HoldfastAPI",
                "LinuxSystem", "MVCC", "Observability", "Protobuf", "Raft", "Reactor", "Replica", "ServerConfiguration",
                "Storage", "TLS",
            ]
        ).builtByFile,
        module(
            "TopicServices",
            ["Coordination", "EtcdAPI", "GRPC", "HoldfastAPI", "MVCC", "Protobuf", "Reactor", "Replica", "ServiceCore"]),
        module(
            "NameServices",
            [
                "Bytes", "Coordination", "Determinism", "EtcdAPI", "GRPC", "HoldfastAPI", "LinuxSystem", "MVCC",
                "Protobuf", "Raft", "Reactor", "Replica", "ServerConfiguration", "ServiceCore",
            ]),
        module(
            "PartitionServices",
            [
                "Bytes", "Coordination", "Determinism", "EtcdAPI", "GRPC", "HoldfastAPI", "MVCC", "Observability",
                "Protobuf", "Raft", "Reactor", "Replica", "ServerConfiguration", "ServiceCore",
            ]),
        module(
            "UserServices",
            [
                "Bytes", "Coordination", "Credentials", "Determinism", "EtcdAPI", "GRPC", "HoldfastAPI", "LinuxSystem",
                "MVCC", "Protobuf", "Reactor", "Replica", "ServerConfiguration", "ServiceCore",
            ]
        ).unoptimised,
        module(
            "LockServices",
            [
                "Bytes", "Coordination", "Determinism", "EtcdAPI", "GRPC", "HTTP2", "HoldfastAPI", "LinuxSystem",
                "MVCC", "Protobuf", "Raft", "Reactor", "Replica", "ServerConfiguration", "ServiceCore",
            ]),
        module(
            "OperatorServices",
            [
                "Bytes", "Coordination", "Determinism", "EtcdAPI", "EtcdFiles", "GRPC", "HTTP2", "HoldfastAPI",
                "LinuxSystem", "LockServices", "MVCC", "Observability", "Protobuf", "Raft", "Reactor", "Replica",
                "ServerConfiguration", "ServiceCore",
            ]),
        module(
            "Services",
            [
                "LockServices", "NameServices", "OperatorServices", "PartitionServices", "Raft", "Replica",
                "ServiceCore", "TopicServices", "UserServices",
            ]
        ).unoptimised,
        module(
            "BackupArchive",
            ["Age", "Bytes", "Coordination", "LinuxSystem", "MVCC", "Observability", "Raft", "Replica"]
        )
        .optimisedForSize,
        module("MemberDisk", ["LinuxSystem", "Observability", "Reactor", "Storage"]),
        module(
            "MemberSetup",
            [
                "Age", "BackupArchive", "Bytes", "Coordination", "Determinism", "EtcdFiles", "GRPC", "HTTP2",
                "HoldfastAPI", "JSON", "LinuxSystem", "MVCC", "MemberDisk", "Observability", "PeerTransport", "Raft",
                "Reactor", "Replica", "ServerConfiguration", "Services", "Storage", "TLS",
            ]
        ).unoptimised,
        module(
            "Server",
            [
                "Age", "BackupArchive", "Bytes", "CZlib", "Coordination", "Determinism", "EtcdAPI", "GRPC", "Guards",
                "HPACK", "HTTP1", "HTTP2", "HoldfastAPI", "JSON", "JSONAPI", "LinuxSystem", "MVCC", "MemberDisk",
                "MemberSetup", "Observability", "PeerTransport", "Protobuf", "Raft", "Reactor", "Replica",
                "ServerConfiguration", "Services", "Storage", "TLS", "WebPage", "WebSocket", "YAML",
            ]
        ).builtByFile,
    ])

let client = inFolder(
    "Sources/Client",
    [
        module("ClientCore", ["Bytes", "Determinism", "EtcdAPI", "GRPC", "Protobuf", "HoldfastAPI"]),
        module(
            "ClientEngine",
            [
                "Arguments", "Bytes", "ClientCore", "Determinism", "EtcdAPI", "GRPC", "HTTP2", "HoldfastAPI",
                "LinuxSystem", "Protobuf", "Reactor", "TLS",
            ]),
        module(
            "Holdfast", ["Bytes", "ClientCore", "ClientEngine", "EtcdAPI", "HoldfastAPI", "LinuxSystem", "Protobuf"]
        ).builtByFile,
        module("HoldfastFoundation", ["Holdfast"]),
    ])

let examples = inFolder("Sources/Examples", [program("AccountService", ["Holdfast"]).unoptimised])

let commands = inFolder(
    "Sources/Commands",
    [
        module("Forwarder", ["Arguments", "Bytes", "Determinism", "LinuxSystem", "Observability", "Reactor"]),
        module("ClusterSetup", ["Age", "Bytes", "LinuxSystem", "Observability", "ServerConfiguration", "TLS"])
            .unoptimised,
        module("ChildPrograms", ["Bytes", "Holdfast", "LinuxSystem"]).unoptimised,
        module(
            "LiveMigration",
            ["Coordination", "EtcdAPI", "EtcdFiles", "Holdfast", "HoldfastAPI", "MVCC", "Protobuf"]
        ).optimisedForSize,
        module(
            "Mirroring",
            [
                "Coordination", "EtcdAPI", "Holdfast", "HoldfastAPI", "LinuxSystem", "LiveMigration", "MVCC",
                "Protobuf", "Bytes",
            ]
        ).optimisedForSize,
        module(
            "CommandCore",
            [
                "Arguments", "Bytes", "ChildPrograms", "Coordination", "EtcdAPI", "Guards", "Holdfast", "HoldfastAPI",
                "JSON", "LinuxSystem", "Protobuf",
            ]
        ).optimisedForSize,
        module(
            "KeyCommands",
            [
                "Arguments", "Bytes", "ChildPrograms", "ClientCore", "CommandCore", "Coordination", "EtcdAPI",
                "Holdfast", "HoldfastAPI", "JSON", "LinuxSystem", "MVCC", "Mirroring", "Observability", "Protobuf",
            ]
        ).optimisedForSize,
        module(
            "LockCommands",
            ["Bytes", "ChildPrograms", "CommandCore", "EtcdAPI", "Holdfast", "HoldfastAPI", "JSON", "LinuxSystem"]
        ).unoptimised,
        module(
            "NameCommands",
            [
                "CommandCore", "Coordination", "EtcdAPI", "Holdfast", "HoldfastAPI", "JSON", "LinuxSystem",
                "Observability",
            ]
        ).optimisedForSize,
        module(
            "PartitionCommands",
            [
                "Arguments", "ChildPrograms", "CommandCore", "Coordination", "EtcdAPI", "Holdfast", "HoldfastAPI",
                "JSON", "LinuxSystem", "Protobuf",
            ]
        ).unoptimised,
        module(
            "TopicCommands", ["Arguments", "Bytes", "ChildPrograms", "CommandCore", "Holdfast", "JSON", "LinuxSystem"]
        ).optimisedForSize,
        module(
            "UserCommands", ["CommandCore", "EtcdAPI", "Holdfast", "HoldfastAPI", "JSON", "LinuxSystem", "Protobuf"]
        ).unoptimised,
        module(
            "BenchCommands",
            ["Bytes", "CommandCore", "Determinism", "EtcdAPI", "Holdfast", "JSON", "LinuxSystem", "Protobuf"]
        ).optimisedForSize,
        module(
            "OperatorCommands",
            [
                "Age", "Arguments", "BenchCommands", "Bytes", "ClusterSetup", "CommandCore", "Coordination", "EtcdAPI",
                "EtcdFiles", "Holdfast", "HoldfastAPI", "JSON", "KeyCommands", "LinuxSystem", "LiveMigration",
                "LockCommands", "MVCC", "Mirroring", "Observability", "UserCommands",
            ]
        ).unoptimised,
        module(
            "ClientCommands",
            [
                "BenchCommands", "Bytes", "ChildPrograms", "CommandCore", "EtcdAPI", "Guards", "Holdfast",
                "KeyCommands", "LinuxSystem", "LockCommands", "NameCommands", "OperatorCommands", "PartitionCommands",
                "Protobuf", "TopicCommands", "UserCommands",
            ]
        ).unoptimised,
        module(
            "ServerCommands",
            [
                "Arguments", "BackupArchive", "Bytes", "ClientCommands", "Coordination", "EtcdFiles", "Forwarder",
                "JSON",
                "LinuxSystem", "MVCC", "Observability", "Raft", "Server", "ServerConfiguration", "Age",
            ]
        ).unoptimised,
        program("HoldfastCLI", ["ClientCommands", "LinuxSystem", "ServerCommands", "ServerConfiguration"])
            .selfContained,
    ])

let simulation = inFolder(
    "Sources/Simulation",
    [
        module("StorageTestKit", ["Storage", "Determinism"]),
        // Checks histories of clients. Shares no code with the product.
        module("Linearizability"),
        module("ModelChecking", ["Raft", "Bytes"]),
        module(
            "Simulation",
            [
                "Replica", "Raft", "Storage", "Coordination", "MVCC", "Linearizability", "ModelChecking", "Determinism",
                "Bytes", "StorageTestKit", "Arguments",
            ]),
        module(
            "ResponseChecks",
            ["ClientCore", "Coordination", "EtcdAPI", "HoldfastAPI", "MVCC", "Protobuf", "Simulation"]
        ).optimisedForSize,
        .target(name: "CSimulation"),
        .target(
            name: "CSingleThread",
            linkerSettings: ["malloc", "free", "swift_retain", "swift_release"].map {
                .unsafeFlags(["-Xlinker", "--wrap=\($0)"])
            }),
        module(
            "WholeSimulation",
            [
                "Bytes", "CLinux", "Coordination", "CSimulation", "Determinism", "EtcdAPI", "Holdfast", "LinuxSystem",
                "Observability", "Raft", "Replica", "Server", "ServerConfiguration", "Services", "Simulation",
                "Storage",
                "StorageTestKit", "PeerTransport", "ClientCore", "Protobuf",
            ]),
        module(
            "Workloads",
            ["ClientCore", "Determinism", "EtcdAPI", "Holdfast", "HoldfastAPI", "Protobuf"]
        ).unoptimised,
        module(
            "WholeRuns",
            [
                "BackupArchive", "Coordination", "Determinism", "EtcdAPI", "EtcdFiles", "Holdfast", "HoldfastAPI",
                "LinuxSystem", "LiveMigration", "Mirroring", "MVCC", "Raft", "Server", "ServerConfiguration",
                "Simulation", "WholeSimulation", "Workloads", "ClientCommands", "ClientCore", "Protobuf",
                "ResponseChecks", "ServerCommands", "Bytes", "JSON", "ChildPrograms", "Age", "Observability",
            ]
        ).unoptimised,
        module("HoldfastTestServer", ["Determinism", "Holdfast", "LinuxSystem", "Reactor", "Server"]),
        module(
            "HoldfastTestKit",
            ["Determinism", "Holdfast", "HoldfastTestServer", "LinuxSystem", "Simulation", "WholeSimulation"]),
        program(
            "SimulateCLI",
            [
                "Arguments", "LinuxSystem", "Simulation", "ModelChecking", "Bytes", "WholeRuns", "WholeSimulation",
                "CSingleThread",
            ]
        ).selfContained,
    ])

if countsLines {
    for target in client + commands {
        target.swiftSettings?.append(.unsafeFlags(["-profile-generate", "-profile-coverage-mapping"]))
    }
    for target in simulation { target.linkerSettings?.append(.unsafeFlags(["-profile-generate"])) }
}

// MARK: `cluster` and `chaos`

let tools: [Target] = [
    module(
        "LocalCluster", ["Arguments", "Bytes", "EtcdAPI", "GRPC", "HTTP2", "LinuxSystem", "Protobuf"],
        path: "cluster/Core"
    )
    .unoptimised,
    program(
        "cluster",
        ["LinuxSystem", "LocalCluster", "Server", "ServerConfiguration", "PeerTransport"],
        path: "cluster/Program"
    )
    .unoptimised.selfContained,
    .target(name: "CFaultInjection", path: "chaos/Kernel"),
    module("FaultyNetwork", ["Determinism", "LinuxSystem", "Reactor"], path: "chaos/Network"),
    module(
        "ChaosCore",
        [
            "Arguments", "ClientCore", "Determinism", "FaultyNetwork", "GRPC", "JSON", "Linearizability", "LinuxSystem",
            "LocalCluster",
        ],
        path: "chaos/Core"
    ).optimisedForSize,
    program(
        "chaos",
        [
            "CFaultInjection", "EtcdAPI", "FaultyNetwork", "Holdfast", "LinuxSystem", "LocalCluster", "Server",
            "Arguments", "ChaosCore", "ClientCore", "Determinism", "HoldfastAPI", "Protobuf", "ServerConfiguration",
            "Workloads", "Guards",
        ],
        path: "chaos/Program"),
]

// MARK: Tests

let support = inFolder(
    "Tests/Support",
    [
        module("TestKit"),
        module("TimeTestKit"),
        module("ManualTestKit"),
        module("TLSTestKit", ["TLS", "LinuxSystem"]),
        module("MVCCTestKit", ["MVCC"]),
        // Fuzz targets for all parsers. See Tests/Support/Fuzzing/Fuzzing.docc.
        module(
            "Fuzzing",
            [
                "ClientCommands", "Holdfast", "LocalCluster", "Server", "PeerTransport", "TLS", "Replica", "Raft",
                "Storage",
                "StorageTestKit", "Coordination", "MVCC", "WebSocket", "JSONAPI", "JSON", "YAML", "Credentials",
                "EtcdAPI",
                "Protobuf", "GRPC", "HTTP2", "HPACK", "LinuxSystem", "Determinism", "Bytes", "HTTP1", "ChaosCore",
                "Simulation", "TLSTestKit", "HoldfastAPI", "ServerConfiguration", "EtcdFiles", "BackupArchive",
                "Observability", "Forwarder", "ServerCommands", "Arguments", "Age",
            ]
        ).unoptimised,
        program("FuzzCLI", ["Arguments", "Fuzzing", "LinuxSystem"]),
        program("WorkersCLI", ["Holdfast"]).unoptimised,
        program("TransfersCLI", ["Holdfast"]).unoptimised,
        tests("FuzzingTests", ["Fuzzing", "Storage"], exclude: ["Findings"]),
    ])

let baseTests = inFolder(
    "Tests/Base",
    [
        tests("BytesTests", ["Bytes"]),
        tests("DeterminismTests", ["Determinism"]),
        tests("CredentialsTests", ["Credentials", "Bytes"]),
        tests("UnicodeNamesTests", ["UnicodeNames", "Bytes"]),
        tests("JSONTests", ["JSON"]),
        tests("YAMLTests", ["YAML"]),
        tests(
            "ArgumentsTests",
            [
                "Arguments", "ChaosCore", "ClientCommands", "Forwarder", "LocalCluster", "ServerCommands",
                "ServerConfiguration", "Simulation",
            ]),
        tests("ObservabilityTests", ["Observability"]),
    ])

let linuxTests = inFolder(
    "Tests/Linux",
    [
        tests("LinuxSystemTests", ["Guards", "LinuxSystem", "TimeTestKit"]),
        tests("TLSTests", ["TLS", "TLSTestKit", "LinuxSystem"]),
        tests("AgeTests", ["Age", "LinuxSystem"]),
        tests("ReactorTests", ["Reactor", "TLS", "TLSTestKit", "LinuxSystem", "Determinism", "TimeTestKit"]),
    ])

let protocolsTests = inFolder(
    "Tests/Protocols",
    [
        tests("HPACKTests", ["HPACK"]),
        tests("HTTP2Tests", ["HTTP2", "HPACK"]),
        tests("HTTP1Tests", ["HTTP1", "Determinism"]),
        tests("GRPCTests", ["GRPC", "HTTP2", "HPACK"]),
        tests("ProtobufTests", ["Protobuf"]),
        tests("WebSocketTests", ["WebSocket"]),
    ])

let apiTests = inFolder(
    "Tests/API",
    [
        tests("EtcdAPITests", ["EtcdAPI", "Protobuf", "HoldfastAPI", "ManualTestKit"], exclude: ["Golden"]),
        tests("JSONAPITests", ["JSONAPI", "EtcdAPI", "JSON", "Protobuf", "HoldfastAPI"]),
        tests("APIGeneratorTests", ["APIGenerator"]),
    ])

let coreTests = inFolder(
    "Tests/Core",
    [
        tests("RaftTests", ["Raft", "ModelChecking", "Determinism", "Bytes"], exclude: ["Transcripts", "Vectors"]),
        tests("MVCCTests", ["MVCC", "MVCCTestKit", "Bytes"]),
        tests("CoordinationTests", ["Coordination", "MVCC", "MVCCTestKit", "Bytes"]),
        tests("StorageTests", ["Storage", "StorageTestKit", "Raft", "Determinism"]),
        tests(
            "ReplicaTests",
            ["Replica", "Raft", "Storage", "StorageTestKit", "Coordination", "MVCC", "Determinism", "Bytes"],
            exclude: ["Fixtures"]),
    ])

let memberTests = inFolder(
    "Tests/Member",
    [
        tests("EtcdFilesTests", ["EtcdFiles", "Bytes", "Coordination", "Determinism", "EtcdAPI", "MVCC", "Protobuf"]),
        tests(
            "BackupArchiveTests", ["Age", "BackupArchive", "Coordination", "LinuxSystem", "MVCC", "Raft", "Replica"]),
        tests(
            "PeerTransportTests",
            ["PeerTransport", "Bytes", "Determinism", "LinuxSystem", "Raft", "Reactor", "TimeTestKit", "Identifiers"]),
        tests(
            "ServicesTests",
            [
                "Coordination", "Determinism", "EtcdAPI", "GRPC", "HTTP2", "HoldfastAPI", "LinuxSystem", "MVCC",
                "Observability", "Protobuf", "Raft", "Reactor", "Replica", "Credentials", "ServerConfiguration",
                "Services",
                "Storage", "StorageTestKit", "Bytes", "JSONAPI", "JSON", "MVCCTestKit", "ClientCore",
            ]),
        tests(
            "ServerTests",
            [
                "Server", "LinuxSystem", "Observability", "Bytes", "Coordination", "Determinism", "MVCC", "Raft",
                "Replica",
                "Reactor", "LocalCluster", "EtcdAPI", "GRPC", "HTTP2", "HPACK", "Protobuf", "JSONAPI", "Credentials",
                "TLS",
                "TimeTestKit", "HTTP1", "HoldfastAPI", "ServerConfiguration", "Services", "EtcdFiles", "JSON",
                "Arguments", "Forwarder",
            ]),
    ])

let clientTests = inFolder(
    "Tests/Client",
    [
        tests("ClientCoreTests", ["ClientCore", "Determinism", "EtcdAPI", "GRPC", "HoldfastAPI"]),
        tests(
            "HoldfastTests",
            [
                "ClientCore", "Determinism", "EtcdAPI", "Holdfast", "HoldfastAPI", "HoldfastFoundation",
                "HoldfastTestKit", "HoldfastTestServer", "LinuxSystem", "Protobuf", "Server", "ServerConfiguration",
                "TimeTestKit",
            ]),
    ])

let commandsTests = inFolder(
    "Tests/Commands",
    [
        tests("LiveMigrationTests", ["LiveMigration", "Coordination", "Determinism", "MVCC"]),
        tests(
            "ClientCommandsTests",
            [
                "ClientCommands", "EtcdAPI", "Holdfast", "HoldfastTestServer", "LinuxSystem", "Server", "TLS",
                "TLSTestKit",
                "TimeTestKit", "ServerConfiguration", "Bytes", "Coordination", "EtcdFiles", "MVCC", "ServerCommands",
                "HoldfastAPI", "ChildPrograms", "Mirroring",
            ]),
        tests(
            "ManualTests",
            [
                "Arguments", "ChaosCore", "ClientCommands", "Coordination", "Credentials", "EtcdAPI", "GRPC",
                "Holdfast",
                "HoldfastAPI", "HoldfastTestServer", "HTTP2", "JSONAPI", "LocalCluster", "ManualTestKit", "MVCC",
                "Protobuf", "Server", "ServerCommands", "ServerConfiguration", "Services", "Simulation",
                "TimeTestKit",
            ]),
        tests("LocalClusterTests", ["LocalCluster", "EtcdAPI", "GRPC", "LinuxSystem", "Protobuf", "TimeTestKit"]),
    ])

let simulationTests = inFolder(
    "Tests/Simulation",
    [
        tests(
            "SimulationTests",
            [
                "Arguments", "Simulation", "Replica", "Raft", "Storage", "Coordination", "Determinism", "MVCC",
                "StorageTestKit",
            ],
            exclude: ["Seeds"]),
        tests(
            "WholeSimulationTests",
            [
                "EtcdAPI", "Holdfast", "HoldfastAPI", "HoldfastTestKit", "LinuxSystem", "Simulation", "TimeTestKit",
                "WholeRuns", "WholeSimulation",
                "Workloads",
            ]),
        tests("ModelCheckingTests", ["ModelChecking", "Raft"]),
        tests("FaultyNetworkTests", ["FaultyNetwork", "LinuxSystem", "TimeTestKit", "Determinism"]),
        tests("ChaosCoreTests", ["ChaosCore", "FaultyNetwork", "EtcdAPI", "GRPC", "LinuxSystem", "LocalCluster"]),
        tests("LinearizabilityTests", ["Linearizability", "Determinism"]),
    ])

let mutations = inFolder("Tests/Mutations", [program("MutationsCLI", []), tests("MutationsTests", ["MutationsCLI"])])

let tidyTests = [tests("TidyTests", [], path: "Tests/Tidy")]

let package = Package(
    name: "holdfast",
    products: [
        .library(name: "Holdfast", targets: ["Holdfast"]),
        .library(name: "HoldfastFoundation", targets: ["HoldfastFoundation"]),
        .library(name: "HoldfastTestServer", targets: ["HoldfastTestServer"]),
        .library(name: "HoldfastTestKit", targets: ["HoldfastTestKit"]),
        .executable(name: "holdfast", targets: ["HoldfastCLI"]),
        .executable(name: "cluster", targets: ["cluster"]),
        .executable(name: "chaos", targets: ["chaos"]),
        .executable(name: "simulate", targets: ["SimulateCLI"]),
        .executable(name: "fuzz", targets: ["FuzzCLI"]),
    ],
    dependencies: [],
    targets: Array(
        [
            base, linux, protocols, api, core, member, client, examples, commands, simulation, tools, support,
            baseTests, linuxTests, protocolsTests, apiTests, coreTests, memberTests, clientTests, commandsTests,
            simulationTests, mutations, tidyTests,
        ].joined())
)
