/// A parser, or several small ones, with the properties that must hold for any input.
public struct FuzzTarget: Sendable {
    /// The name for the program `fuzz` and for directories.
    public let name: String
    /// A short description of the input.
    public let summary: String
    /// The maximum length of useful inputs.
    public let inputBytesMax: Int
    /// The largest allocation that the parser may make for such an input, in mebibytes.
    public let allocationMebibytesMax: Int
    /// Keywords of the format, for libFuzzer's dictionary.
    public let dictionary: [String]
    private let makeSeeds: @Sendable () -> [[UInt8]]
    private let check: @Sendable ([UInt8]) throws -> Void

    /// - Parameters:
    ///   - seeds: valid and almost valid inputs, from which other inputs are derived.
    ///   - check: passes the bytes to the parser as the product does. Throws a ``BrokenProperty`` if a property is violated; a trap ends the process.
    init(
        _ name: String, _ summary: String, inputBytesMax: Int = 4_096, allocationMebibytesMax: Int = 16,
        dictionary: [String] = [], seeds: @escaping @Sendable () -> [[UInt8]],
        check: @escaping @Sendable ([UInt8]) throws -> Void
    ) {
        self.name = name
        self.summary = summary
        self.inputBytesMax = inputBytesMax
        self.allocationMebibytesMax = allocationMebibytesMax
        self.dictionary = dictionary
        makeSeeds = seeds
        self.check = check
    }

    public var seeds: [[UInt8]] { makeSeeds() }

    /// Runs one input. Throws a ``BrokenProperty`` if a property is violated.
    public func run(_ input: [UInt8]) throws { try check(input) }

    /// Returns the target with that name.
    public static func named(_ name: String) -> FuzzTarget? { all.first { $0.name == name } }
}

extension FuzzTarget {
    /// All targets: first those that read bytes from the network before authentication.
    public static let all: [FuzzTarget] = [
        HPACKTarget.target, HTTP2Target.server, HTTP2PairTarget.target, GRPCServerTarget.target,
        DecompressionTarget.target, HTTP1Target.target, WebSocketTarget.target, ProtobufTargets.requests,
        JSONTargets.json, JSONTargets.gateway, HTTP2Target.client, GRPCClientTarget.target, ProtobufTargets.responses,
        PeerFrameTarget.target, PeerMessageTarget.target, RaftTarget.target, CommandTarget.target,
        StateSnapshotTarget.snapshot, StateSnapshotTarget.backup, DirectoryTarget.target, TokenTarget.target,
        SmallFormatsTarget.target, SettingsTargets.file, SettingsTargets.line, SettingsTargets.values,
        CredentialTarget.target, TestProgramTarget.target, EtcdFileTargets.snapshot, EtcdFileTargets.log,
        LogChunkTarget.target, AgeTarget.target,
    ]
}
