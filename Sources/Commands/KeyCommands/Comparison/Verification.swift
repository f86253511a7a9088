internal import Arguments
package import CommandCore
internal import JSON

extension ExitCode {
    /// A `verify` has compared all keys, and some differ. One that could not compare has ``failed``.
    static let differs = ExitCode(rawValue: 3)
}

/// Prints the differences, the progress and the result of `mirror verify` and `feed verify`.
package struct Verification {
    package static let exitCodes =
        "The exit code is 0 if no key differs, 3 if one does, and 1 if they could not be compared."

    private let context: CommandContext
    private var differences = 0

    package init(_ context: CommandContext) { self.context = context }

    package mutating func report(_ found: [RangeDifference], afterKeys count: Int) throws(OutputClosed) {
        try context.show(found)
        differences += found.count
        context.showProgress(summary(ofKeys: count))
    }

    /// - Parameter revision: the lowest one at which keys were compared.
    package func finish(keys count: Int, at revision: Int64) throws(OutputClosed) -> ExitCode {
        context.showProgress("")
        try context.show(
            Lines("\(summary(ofKeys: count)), as of revision \(revision)"),
            json: .members(["keys": .number(count), "differences": .number(differences), "revision": .number(revision)]
            ), table: TextTable([], []))
        return differences == 0 ? .done : .differs
    }

    private func summary(ofKeys count: Int) -> String {
        "\(CountText.text(count, "key")) compared, \(CountText.text(differences, "difference"))"
    }
}
