internal import Arguments
internal import LocalCluster

/// The options of `chaos history`.
public struct HistoryOptions: Hashable, Sendable {
    private static let format = Flag(
        "format", FlagValueType<String>(placeholder: "jepsen", allowed: "jepsen") { $0 == "jepsen" ? $0 : nil })
    private static let key = Flag("key", .text("KEY"))

    public private(set) var directory = ""
    /// The one register to export; nil for all.
    public private(set) var key: String?

    init(_ arguments: [String]) throws(CommandError) {
        try ChaosFlags.parse(arguments, [Self.format, Self.key], wordsMax: 1) { given throws(UsageError) in
            _ = try given.value(of: Self.format)
            guard let word = given.words.first else {
                throw given.problem("missing DIR: the directory of a run with --data or --keep")
            }
            (directory, key) = (word, try given.value(of: Self.key))
        }
    }
}
