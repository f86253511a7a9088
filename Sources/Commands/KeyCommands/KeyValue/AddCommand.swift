package import CommandCore
internal import Holdfast
internal import JSON

/// `add`: adds to a counter.
package struct AddCommand: CheckingCommand {
    private static let number = FlagValueType<Int>(placeholder: "N", allowed: "a whole number of 64 bits") { Int($0) }
    private static let amount = Flag("by", number, "amount to add; a negative one subtracts (default: 1)")
    private static let minimum = Flag("min", number, "do not subtract if the result would be below this")
    private static let maximum = Flag("max", number, "do not add if the result would be above this")

    package static let entry = CommandEntry(
        "add", ["KEY"], "add to the number in a key, and print the sum",
        details: """
            Reading, adding and writing are one atomic step. The value is a decimal number, a missing key counts as 0, and the key keeps its lease.
            If the sum would pass --min or --max, nothing is changed, and the exit code is 1.
            """,
        flags: [amount, minimum, maximum, WriteFlags.requestID],
        examples: [
            .init("add visits", "count one more"),
            .init(
                "add stock/lamp --by -2 --min 0 --request-id order-17", "take two, only once, and only if two are left"),
        ]
    ) { line throws(UsageError) in try AddCommand(line) }

    let key: Key
    let amount: Int
    let limits: ClosedRange<Int>
    let requestID: RequestID?

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        (key, amount) = (Key(try line.bytes(0)), try line.value(of: Self.amount) ?? 1)
        guard !key.bytes.isEmpty else { throw line.problem("KEY is empty") }
        let (minimum, maximum) = (try line.value(of: Self.minimum) ?? .min, try line.value(of: Self.maximum) ?? .max)
        guard minimum <= maximum else { throw line.problem("--min is above --max") }
        limits = minimum...maximum
        requestID = try line.value(of: WriteFlags.requestID)
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let sum = try await context.withClient { try await $0.counter(key).add(amount, within: limits, id: requestID) }
        let name = context.notation.text(key: key.bytes)
        guard let sum else {
            let limit = amount < 0 ? "below \(limits.lowerBound)" : "above \(limits.upperBound)"
            throw CommandError("\(name) would be \(limit)\nNothing was changed.")
        }
        try context.show(
            Lines("\(sum)"), json: .members(["value": .number(Int64(sum))]),
            table: TextTable(["key", "value"], [[name, "\(sum)"]]))
        return .done
    }
}
