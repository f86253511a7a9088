package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// `put`: sets a key.
package struct PutCommand: ResponseCommand {
    private static let timeToLive = Flag(
        "ttl", .durationOrSeconds, "delete the key after this time, unless it is written again")
    static let previous = Flag("prev-kv", "also print the previous key and value")
    private static let ignoresValue = Flag(
        "ignore-value", "keep the current value of the key, and change only its lease")
    private static let ignoresLease = Flag("ignore-lease", "keep the current lease of the key")

    package static let entry = CommandEntry(
        "put", ["KEY", "[VALUE]"], "set the value of a key",
        details: """
            Without VALUE, or with -, reads the value from standard input, unchanged even with --hex or --base64. Empty input is an error: to store an empty value, write "".
            Put -- before a value that begins with -.
            """,
        flags: [WriteFlags.lease, timeToLive, previous, ignoresValue, ignoresLease, WriteFlags.requestID],
        examples: [
            .init("put config/region eu", "store a text"),
            .init("put config/certificate < server.pem", "store the contents of a file"),
            .init("put codes/ann 4711 --ttl 10m", "deleted after ten minutes"),
            .init(
                "put workers/7 busy --lease 32695410dcc0ca06",
                "deleted when the lease expires; `holdfast lease grant 60` makes one"),
        ]
    ) { line throws(UsageError) in try PutCommand(line) }

    /// The request. Has no value yet if the value comes from standard input.
    private(set) var request: PutRequest
    let readsInput: Bool
    let timeToLive: Duration?
    let requestID: RequestID?

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        requestID = try line.value(of: WriteFlags.requestID)
        timeToLive = try line.value(of: Self.timeToLive)
        for other in [WriteFlags.lease, Self.previous, Self.ignoresValue, Self.ignoresLease] as [any FlagDescription] {
            try line.reject([Self.timeToLive, other])
        }
        request = PutRequest(key: try line.bytes(0))
        guard !request.key.isEmpty else { throw line.problem("KEY is empty") }
        request.lease = try line.value(of: WriteFlags.lease)??.number ?? 0
        request.prevKV = try line.has(Self.previous)
        request.ignoreValue = try line.has(Self.ignoresValue)
        request.ignoreLease = try line.has(Self.ignoresLease)
        guard !request.ignoreValue || line.words.count == 1 else {
            throw line.problem("VALUE cannot be used with --ignore-value")
        }
        guard !request.ignoreLease || request.lease == 0 else {
            throw line.problem("--lease cannot be used with --ignore-lease")
        }
        readsInput = !request.ignoreValue && (line.word(1) == nil || line.word(1) == "-")
        if !readsInput, line.words.count > 1 { request.value = try line.bytes(1) }
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        var request = request
        if readsInput {
            request.value = try context.console.readInput()
            guard !request.value.isEmpty else {
                throw CommandError(
                    "standard input is empty. Nothing was changed. To store an empty value: holdfast put KEY \"\"",
                    code: .usage)
            }
        }
        let sent = request
        let response: PutResponse = try await context.withClient { client in
            guard let timeToLive else { return try await client.change(.kvPut, sent, id: requestID) }
            var put = PutWithTTLRequest()
            (put.key, put.value, put.ttlMilliseconds) = (sent.key, sent.value, timeToLive.wholeMilliseconds)
            return PutResponse(header: try await client.change(.keysPutWithTTL, put, id: requestID).header)
        }
        let notation = context.notation
        try context.show(
            response, Self.lines(response, notation),
            table: TextTable(
                ["key", "revision", "value before"],
                [
                    [
                        notation.text(key: request.key), "\(response.revision)",
                        response.prevKV.map { notation.text($0.value) } ?? "",
                    ]
                ]))
        return .done
    }

    static func lines(_ response: PutResponse, _ notation: ByteNotation) -> Lines {
        var lines = Lines("OK")
        if let previous = response.prevKV { lines.add(notation.lines([previous])) }
        return lines
    }
}
