package import CommandCore
internal import Holdfast
internal import JSON

/// `cas`: sets a key if it still has the expected value.
package struct CompareAndSetCommand: CheckingCommand {
    private static let expected = Flag("expect", .text("VALUE"), "expected value")
    private static let missing = Flag("missing", "expect that the key does not exist")
    private static let revision = Flag(
        "rev", .number(in: 1...Int.max), "expected revision of the last change: mod_revision of `get -w json`")

    package static let entry = CommandEntry(
        "cas", ["KEY", "NEW"], "compare and set: change a key only if it is as expected",
        details: """
            Comparing and setting are one atomic step. Use one of --expect, --missing and --rev.
            If the key is different, nothing is changed, its current value is printed, and the exit code is 1.
            """,
        flags: [expected, missing, revision, WriteFlags.lease, WriteFlags.requestID],
        examples: [
            .init("cas owner worker-7 --missing", "create the key if it does not exist"),
            .init("cas config/region us --expect eu", "change config/region to us, but only if it is still eu"),
        ]
    ) { line throws(UsageError) in try CompareAndSetCommand(line) }

    let key: Key
    let new: Value
    let expectation: Expectation
    let lease: LeaseID?
    let requestID: RequestID?

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        requestID = try line.value(of: WriteFlags.requestID)
        try line.reject([Self.expected, Self.missing, Self.revision])
        (key, new) = (Key(try line.bytes(0)), Value(try line.bytes(1)))
        lease = try line.value(of: WriteFlags.lease) ?? nil
        if let text = try line.value(of: Self.expected) {
            guard let bytes = line.options.notation.read(text) else {
                throw line.problem("--expect \(text) is not valid \(line.options.notation.rawValue)")
            }
            expectation = .value(Value(bytes))
        } else if let number = try line.value(of: Self.revision) {
            expectation = .revision(Revision(Int64(number)))
        } else if try line.has(Self.missing) {
            expectation = .missing
        } else {
            throw line.problem("missing expectation: use --expect VALUE, --missing or --rev N")
        }
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let outcome = try await context.withClient { client in
            try await client.compareAndSet(key, expected: expectation, to: new, lease: lease, id: requestID)
        }
        let notation = context.notation
        switch outcome {
        case .set(let revision):
            try context.show(
                Lines("OK"), json: .members(["header": .header(revision), "succeeded": .flag(true)]),
                table: TextTable(["set", "revision"], [["yes", "\(revision)"]]))
            return .done
        case .otherwise(let found):
            if context.options.format == .simple {
                let state = found.map { "it has been \(notation.text($0.value.bytes)) since revision \($0.modified)" }
                throw CommandError(
                    "\(notation.text(key: key.bytes)) is not as expected: \(state ?? "it does not exist")\nNothing was changed."
                )
            }
            try context.show(
                Lines(), json: .members(["succeeded": .flag(false), "kv": found.map { JSONValue($0) }]),
                table: notation.table(found.map { [$0] } ?? []))
            return .failed
        }
    }
}
