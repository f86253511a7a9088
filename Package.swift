// swift-tools-version: 6.2

// A target may depend only on targets above it. Cores are pure values: no I/O, no clock, no threads, no Foundation.
// Shells do the input and output. See Sources/Manual/architecture.md for what each module does.

import PackageDescription

let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .treatAllWarnings(as: .error),
    // Backtraces need only the line tables, and release builds take less time without the rest.
    .unsafeFlags(["-Xfrontend", "-gline-tables-only"], .when(configuration: .release)),
    // Two passes of LLVM that are not worth their time: one checks the compiler itself, the other finds little to vectorise.
    .unsafeFlags(["-Xfrontend", "-disable-llvm-verify", "-Xllvm", "-vectorize-slp=false"]),
    // The run-time checks of exclusive access cost time on every request. Debug builds and those with mutations keep them.
    .unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release)),
    .unsafeFlags(["-enforce-exclusivity=checked"], .when(traits: ["Mutations"])),
]

extension Target {
    /// For code that runs seldom, or only calls optimised code. Optimising it would take three quarters of its build time.
    /// In other modules such functions have the attribute `@_optimize(none)`.
    var unoptimised: Target { optimised("-Onone") }

    /// For code that no request to a member passes through. It builds faster this way.
    var optimisedForSize: Target { optimised("-Osize") }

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

func module(_ name: String, _ dependencies: [Target.Dependency] = [], exclude: [String] = []) -> Target {
    .target(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: strict)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
    // The line tables are enough for failures and backtraces, and tests build faster without the rest.
    let settings = strict + [.unsafeFlags(["-Xfrontend", "-gline-tables-only"])]
    return .testTarget(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: settings)
}

/// A module that tests the product. It is not part of the server, and has its own folder.
func testSupport(_ name: String, _ dependencies: [Target.Dependency] = [], path: String? = nil) -> Target {
    .target(name: name, dependencies: dependencies, path: path ?? "Sources/TestSupport/\(name)", swiftSettings: strict)
}

/// Known bugs, compiled only with the trait of the same name. See Sources/TestSupport/Mutations/Mutations.docc.
let mutations: Target.Dependency = .target(name: "Mutations", condition: .when(traits: ["Mutations"]))

// MARK: System and basic types

let basics: [Target] = [
    testSupport("Mutations"),
    .target(name: "CLinux"),
    .target(name: "CFaultInjection", path: "chaos/Kernel"),
    .target(name: "COpenSSL"),
    .target(name: "CZlib"),
    .target(name: "CWebPage", exclude: ["Files"]),
    .target(name: "CUnicode", exclude: ["generate.py", "tables.inc"]),
    module("Bytes", ["CLinux", mutations]),
    module("Determinism"),
    module("Identifiers"),
    module("LinuxSystem", ["CLinux", "Bytes"]),
]

// MARK: Pure cores

let cores: [Target] = [
    module("Raft", ["Determinism", "Bytes", "Identifiers", mutations]),
    module("MVCC", ["Bytes", mutations]),
    module("UnicodeNames", ["CUnicode"]),
    module("Coordination", ["MVCC", "Bytes", "UnicodeNames", mutations]),
    module("Storage", ["Raft", "Bytes", mutations]),
    module("Replica", ["Raft", "Storage", "Coordination", "MVCC", "Determinism", "Bytes", mutations]),
    module("HPACK", ["Bytes"]),
    module("HTTP1", ["Bytes"]),
    module("HTTP2", ["HPACK", "Bytes"]),
    module("GRPC", ["HTTP2", "HPACK", "Bytes"]),
    module("Protobuf", ["Bytes"]),
    module("EtcdCoreAPI", ["Protobuf"]),
    // Its `Protos` is a link for scripts that know the former place of `holdfast.proto`.
    module("EtcdAPI", ["EtcdCoreAPI", "Protobuf"], exclude: ["Protos"]).unoptimised,
    module("HoldfastAPI", ["Bytes", "EtcdAPI", "Protobuf"], exclude: ["Protos"]).unoptimised,
    module("EtcdFiles", ["Bytes", "Coordination", "EtcdAPI", "MVCC", "Protobuf"]),
    module("JSON", ["Bytes"]),
    module("Gateway", ["EtcdAPI", "JSON", "Protobuf", "Bytes", "HoldfastAPI"]),
    module("WebSocket", ["Bytes"]),
    module("Security", ["JSON", "Bytes"]),
    module("YAML").unoptimised,
    module("Arguments", ["Bytes"]).unoptimised,
    module("WebPage", ["CWebPage"]).unoptimised,
    module("ClientCore", ["Bytes", "Determinism", "EtcdAPI", "GRPC", "Protobuf", "HoldfastAPI"]),
]

// MARK: Shells

let shells: [Target] = [
    module("TLS", ["COpenSSL", "LinuxSystem", "Bytes"]),
    module("Reactor", ["TLS", "LinuxSystem", "Bytes", "Determinism"]),
    module("Transport", ["Bytes", "Determinism", "Identifiers", "LinuxSystem", "Reactor", "TLS"]),
    module("Observability"),
    module(
        "ServerConfiguration",
        [
            "Arguments", "Bytes", "HTTP1", "Identifiers", "LinuxSystem", "Observability", "Reactor", "Security", "TLS",
            "YAML",
        ]
    ).unoptimised,
    module(
        "Services",
        [
            "Bytes", "Coordination", "Determinism", "EtcdAPI", "GRPC", "HTTP2", "HoldfastAPI", "LinuxSystem", "MVCC",
            "Observability", "Protobuf", "Raft", "Reactor", "Replica", "Security", "ServerConfiguration", "TLS",
            "EtcdFiles", "Storage", mutations,
        ]),
    module(
        "BackupArchive",
        ["Bytes", "Coordination", "LinuxSystem", "MVCC", "Observability", "Raft", "Replica", mutations]
    )
    .optimisedForSize,
    module(
        "Server",
        [
            "Bytes", "CZlib", "Coordination", "Determinism", "EtcdAPI", "GRPC", "Gateway", "HPACK", "HTTP1", "HTTP2",
            "JSON", "LinuxSystem", "MVCC", "Observability", "Raft", "Reactor", "Replica", "ServerConfiguration",
            "Services", "Storage", "TLS", "Transport", "WebSocket", "YAML", "EtcdFiles", "HoldfastAPI", "Protobuf",
            "WebPage", "BackupArchive", mutations,
        ]),
    module("Forwarder", ["Arguments", "Bytes", "Determinism", "LinuxSystem", "Observability", "Reactor"]),
    module(
        "Holdfast",
        [
            "ClientCore", "EtcdAPI", "GRPC", "HTTP2", "Protobuf", "Reactor", "TLS", "LinuxSystem", "Determinism",
            "Bytes", "HoldfastAPI", mutations,
        ]),
    module("HoldfastFoundation", ["Holdfast"]),
    module("Supervision", ["Holdfast", mutations]).unoptimised,
    module(
        "LiveMigration",
        ["Coordination", "EtcdAPI", "EtcdFiles", "Holdfast", "HoldfastAPI", "MVCC", "Protobuf", mutations]
    ).optimisedForSize,
    module(
        "Mirroring",
        [
            "Coordination", "EtcdAPI", "Holdfast", "HoldfastAPI", "LinuxSystem", "LiveMigration", "MVCC", "Protobuf",
            mutations,
        ]
    ).optimisedForSize,
    module(
        "ClientCommands",
        [
            "EtcdAPI", "Holdfast", "JSON", "LinuxSystem", "Protobuf", "Bytes", "HoldfastAPI", "Coordination",
            "EtcdFiles", "LiveMigration", "Mirroring", "MVCC", "Observability", "Arguments", "Supervision",
            "Determinism",
        ]
    )
    .optimisedForSize,
    module(
        "ServerCommands",
        [
            "Arguments", "BackupArchive", "Bytes", "ClientCommands", "Coordination", "EtcdFiles", "Forwarder", "JSON",
            "LinuxSystem", "MVCC", "Observability", "Raft", "Server", "ServerConfiguration",
        ]
    ).unoptimised,
    module("LocalCluster", ["Arguments", "Bytes", "EtcdAPI", "GRPC", "HTTP2", "LinuxSystem", "Protobuf"])
        .unoptimised,
]

// MARK: Test support

let support: [Target] = [
    testSupport("TimeTestKit"),
    testSupport("TLSTestKit", ["TLS", "LinuxSystem"]),
    testSupport("MVCCTestKit", ["MVCC"]),
    testSupport("StorageTestKit", ["Storage", "Determinism"]),
    // Checks histories of clients. Shares no code with the product.
    testSupport("Linearizability"),
    testSupport("ModelChecking", ["Raft", "Bytes"]),
    testSupport(
        "Simulation",
        [
            "Replica", "Raft", "Storage", "Coordination", "MVCC", "Linearizability", "ModelChecking", "Determinism",
            "Bytes", "StorageTestKit", "Arguments",
        ]),
    .target(name: "CSimulation", path: "Sources/TestSupport/CSimulation"),
    testSupport(
        "WholeSimulation",
        [
            "Bytes", "CLinux", "Coordination", "CSimulation", "Determinism", "EtcdAPI", "Holdfast", "LinuxSystem",
            "Observability", "Raft", "Replica", "Server", "ServerConfiguration", "Services", "Simulation", "Storage",
            "StorageTestKit", "Transport",
        ]),
    testSupport(
        "Workloads", ["ClientCore", "Determinism", "EtcdAPI", "Holdfast", "HoldfastAPI", "Protobuf", "Supervision"]
    ).unoptimised,
    testSupport(
        "WholeRuns",
        [
            "BackupArchive", "Coordination", "Determinism", "EtcdAPI", "EtcdFiles", "Holdfast", "HoldfastAPI",
            "LinuxSystem", "LiveMigration", "Mirroring", "MVCC", "Raft", "Server", "ServerConfiguration", "Simulation",
            "WholeSimulation", "Workloads",
        ]
    ).unoptimised,
    testSupport(
        "HoldfastTestKit",
        ["Determinism", "Holdfast", "LinuxSystem", "Reactor", "Server", "Simulation", "WholeSimulation"]),
    testSupport("FaultyNetwork", ["Determinism", "LinuxSystem", "Reactor"], path: "chaos/Network"),
    testSupport(
        "ChaosCore",
        [
            "Arguments", "ClientCore", "Determinism", "FaultyNetwork", "GRPC", "JSON", "Linearizability", "LinuxSystem",
            "LocalCluster",
        ],
        path: "chaos/Core"
    ).optimisedForSize,
    // Fuzz targets for all parsers. See Sources/TestSupport/Fuzzing/Fuzzing.docc.
    testSupport(
        "Fuzzing",
        [
            "ClientCommands", "Holdfast", "LocalCluster", "Server", "Transport", "TLS", "Replica", "Raft", "Storage",
            "StorageTestKit", "Coordination", "MVCC", "WebSocket", "Gateway", "JSON", "YAML", "Security", "EtcdAPI",
            "Protobuf", "GRPC", "HTTP2", "HPACK", "LinuxSystem", "Determinism", "Bytes", "HTTP1", "ChaosCore",
            "Simulation", "TLSTestKit", "HoldfastAPI", "ServerConfiguration", "EtcdFiles", "BackupArchive",
            "Observability", "Forwarder", "ServerCommands", "Arguments",
        ]
    ).unoptimised,
]

// MARK: Programs

func program(_ name: String, _ dependencies: [Target.Dependency], path: String? = nil, exclude: [String] = []) -> Target
{
    .executableTarget(name: name, dependencies: dependencies, path: path, exclude: exclude, swiftSettings: strict)
}

let programs: [Target] = [
    program("HoldfastCLI", ["ClientCommands", "LinuxSystem", "ServerCommands", "ServerConfiguration"]).selfContained,
    program(
        "cluster",
        ["EtcdAPI", "Holdfast", "LinuxSystem", "LocalCluster", "Server", "ServerConfiguration", "Transport"],
        path: "cluster",
        exclude: ["helm", "monitoring", "package"]
    )
    .unoptimised.selfContained,
    program(
        "SimulateCLI",
        [
            "Arguments", "LinuxSystem", "Simulation", "ModelChecking", "Bytes", "WholeRuns", "WholeSimulation",
            mutations,
        ],
        path: "Sources/TestSupport/SimulateCLI"
    ).selfContained,
    program(
        "chaos",
        [
            "CFaultInjection", "EtcdAPI", "FaultyNetwork", "Holdfast", "LinuxSystem", "LocalCluster", "Server",
            "Arguments", "ChaosCore", "Determinism", "Workloads", mutations,
        ],
        path: "chaos/Program"),
    program("WorkersCLI", ["Holdfast"], path: "Sources/TestSupport/WorkersCLI").unoptimised,
    program("FuzzCLI", ["Arguments", "Fuzzing", "LinuxSystem"], path: "Sources/TestSupport/FuzzCLI"),
]

// MARK: Tests

let testTargets: [Target] = [
    tests("BytesTests", ["Bytes"]),
    tests("MutationsTests", ["Mutations"]),
    tests("DeterminismTests", ["Determinism"]),
    tests("SecurityTests", ["Security", "Bytes"]),
    tests("LinuxSystemTests", ["LinuxSystem", "TimeTestKit"]),
    tests(
        "SimulationTests",
        [
            "Arguments", "Simulation", "Replica", "Raft", "Storage", "Coordination", "Determinism", "MVCC",
            "StorageTestKit",
        ],
        exclude: ["Seeds"]),
    tests(
        "WholeSimulationTests", ["Holdfast", "HoldfastTestKit", "LinuxSystem", "Simulation", "WholeRuns", "Workloads"]),
    tests("ModelCheckingTests", ["ModelChecking", "Raft"]),
    tests("RaftTests", ["Raft", "ModelChecking", "Determinism", "Bytes"], exclude: ["Transcripts", "Vectors"]),
    tests("MVCCTests", ["MVCC", "MVCCTestKit", "Bytes"]),
    tests("UnicodeNamesTests", ["UnicodeNames", "Bytes"]),
    tests("CoordinationTests", ["Coordination", "MVCC", "MVCCTestKit", "Bytes"]),
    tests("StorageTests", ["Storage", "StorageTestKit", "Raft", "Determinism"]),
    tests(
        "ReplicaTests",
        ["Replica", "Raft", "Storage", "StorageTestKit", "Coordination", "MVCC", "Determinism", "Bytes"],
        exclude: ["Fixtures"]),
    tests("HPACKTests", ["HPACK"]),
    tests("HTTP2Tests", ["HTTP2", "HPACK"]),
    tests("HTTP1Tests", ["HTTP1", "Determinism"]),
    tests("GRPCTests", ["GRPC", "HTTP2", "HPACK"]),
    tests("ProtobufTests", ["Protobuf"]),
    tests("EtcdAPITests", ["EtcdAPI", "Protobuf", "HoldfastAPI"], exclude: ["Golden"]),
    tests("EtcdFilesTests", ["EtcdFiles", "Bytes", "Coordination", "Determinism", "EtcdAPI", "MVCC", "Protobuf"]),
    tests("LiveMigrationTests", ["LiveMigration", "Coordination", "Determinism", "MVCC"]),
    tests("BackupArchiveTests", ["BackupArchive", "Coordination", "LinuxSystem", "MVCC", "Raft", "Replica"]),
    tests("JSONTests", ["JSON"]),
    tests("YAMLTests", ["YAML"]),
    tests(
        "ArgumentsTests",
        [
            "Arguments", "ChaosCore", "ClientCommands", "Forwarder", "LocalCluster", "ServerCommands",
            "ServerConfiguration", "Simulation",
        ]),
    tests("GatewayTests", ["Gateway", "EtcdAPI", "JSON", "Protobuf", "HoldfastAPI"]),
    tests("WebSocketTests", ["WebSocket"]),
    tests("TLSTests", ["TLS", "TLSTestKit", "LinuxSystem"]),
    tests("ReactorTests", ["Reactor", "TLS", "TLSTestKit", "LinuxSystem", "Determinism", "TimeTestKit"]),
    tests(
        "TransportTests",
        ["Transport", "Bytes", "Determinism", "LinuxSystem", "Raft", "Reactor", "TimeTestKit", "Identifiers"]),
    tests(
        "ServicesTests",
        [
            "Coordination", "Determinism", "EtcdAPI", "GRPC", "HTTP2", "HoldfastAPI", "LinuxSystem", "MVCC",
            "Observability", "Protobuf", "Raft", "Reactor", "Replica", "Security", "ServerConfiguration", "Services",
            "Storage", "StorageTestKit", "Bytes", "Gateway", "JSON", "MVCCTestKit",
        ]),
    tests(
        "ServerTests",
        [
            "Server", "LinuxSystem", "Observability", "Bytes", "Coordination", "Determinism", "MVCC", "Raft", "Replica",
            "Reactor", "LocalCluster", "EtcdAPI", "GRPC", "HTTP2", "HPACK", "Protobuf", "Gateway", "Security", "TLS",
            "TimeTestKit", "HTTP1", "HoldfastAPI", "ServerConfiguration", "Services", "EtcdFiles", "JSON",
            "Arguments", "Forwarder",
        ]),
    tests("ClientCoreTests", ["ClientCore", "Determinism", "EtcdAPI", "GRPC"]),
    tests(
        "HoldfastTests",
        [
            "ClientCore", "Determinism", "EtcdAPI", "Holdfast", "HoldfastAPI", "HoldfastFoundation", "HoldfastTestKit",
            "LinuxSystem",
            "Protobuf", "Server", "ServerConfiguration", "TimeTestKit",
        ]),
    tests(
        "ClientCommandsTests",
        [
            "ClientCommands", "EtcdAPI", "Holdfast", "HoldfastTestKit", "LinuxSystem", "Server", "TLS", "TLSTestKit",
            "TimeTestKit", "ServerConfiguration", "Bytes", "Coordination", "EtcdFiles", "MVCC", "ServerCommands",
            "HoldfastAPI",
        ]),
    // Programs written for the first release. They use old names, so deprecation warnings are not errors here.
    .testTarget(
        name: "ReleasedAPITests", dependencies: ["Holdfast", "HoldfastTestKit", "TimeTestKit"],
        swiftSettings: strict + [.treatWarning("DeprecatedDeclaration", as: .warning)]),
    tests("FaultyNetworkTests", ["FaultyNetwork", "LinuxSystem", "TimeTestKit", "Determinism"]),
    tests("ObservabilityTests", ["Observability"]),
    tests("LocalClusterTests", ["LocalCluster", "EtcdAPI", "GRPC", "LinuxSystem", "Protobuf", "TimeTestKit"]),
    tests("ChaosCoreTests", ["ChaosCore", "FaultyNetwork", "EtcdAPI", "GRPC", "LinuxSystem", "LocalCluster"]),
    tests("LinearizabilityTests", ["Linearizability", "Determinism"]),
    tests("FuzzingTests", ["Fuzzing", "Storage"], exclude: ["Findings"]),
    tests("TidyTests", []),
]

let package = Package(
    name: "holdfast",
    products: [
        .library(name: "Holdfast", targets: ["Holdfast"]),
        .library(name: "HoldfastFoundation", targets: ["HoldfastFoundation"]),
        .library(name: "HoldfastTestKit", targets: ["HoldfastTestKit"]),
        .executable(name: "holdfast", targets: ["HoldfastCLI"]),
        .executable(name: "cluster", targets: ["cluster"]),
        .executable(name: "chaos", targets: ["chaos"]),
        .executable(name: "simulate", targets: ["SimulateCLI"]),
        .executable(name: "fuzz", targets: ["FuzzCLI"]),
    ],
    traits: [
        .trait(
            name: "Mutations",
            description: "Known bugs that can be switched on, to test the tests; never for a member that serves."),
        .trait(name: "Zoo", description: "The former name of Mutations.", enabledTraits: ["Mutations"]),
    ],
    dependencies: [],
    targets: basics + cores + shells + support + programs + testTargets
)
